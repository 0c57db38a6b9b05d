#include "config/pem.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_pem {

using namespace druidwatch::config;

namespace {

/// Without the file's name in front.
std::string trouble_with(std::string_view content, PemContent wanted = PemContent::certificate) {
    const druidwatch::test::TemporaryFolder folder;
    const auto file = folder.write("file", content);
    const auto trouble = pem_error({file}, wanted, "no start line (PEM routines)");
    REQUIRE(trouble.starts_with(file + ": "));
    return trouble.substr(file.size() + 2);
}

}  // namespace

TEST_CASE("the error for a wrong certificate file says what it is, and how to convert it") {
    CHECK(trouble_with("\x30\x82\x03\x05\x30\x82\x01\xed").contains("openssl x509 -inform der"));
    CHECK(trouble_with("\x30\x82\x09\x05\x02\x01\x03\x30").contains("openssl pkcs12"));
    CHECK(trouble_with("\xff\xfe-").ends_with("in PEM format"));
    CHECK(trouble_with("") == "it is empty");
    CHECK(trouble_with("-----BEGIN PRIVATE KEY-----").contains("swapped?"));
    CHECK(trouble_with("hello") ==
          "no start line (PEM routines): the file needs a certificate in PEM format");
}

TEST_CASE("the error for a wrong key file says what it is") {
    const auto key = PemContent::key;
    CHECK(trouble_with({"\x30\x82\x04\xa4\x02\x01\x00\x02", 8}, key)
              .contains("openssl pkey -inform der"));
    CHECK(trouble_with("-----BEGIN ENCRYPTED PRIVATE KEY-----", key).contains("pass phrase"));
    CHECK(trouble_with("-----BEGIN CERTIFICATE-----", key).contains("swapped?"));
    CHECK(pem_error({"/nonexistent/key"}, key, "").contains("No such file or directory"));
}

}  // namespace test_pem
