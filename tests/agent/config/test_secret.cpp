#include <cstdlib>
#include <string>

#include <sys/stat.h>

#include "config/secret.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_secret {

using namespace druidwatch::config;

namespace {

/// A file that is gone with the test.
class SecretFile {
  public:
    SecretFile(const std::string& content, mode_t mode) : path_(folder_.write("secret", content)) {
        REQUIRE(::chmod(path_.c_str(), mode) == 0);
    }

    const std::string& path() const { return path_; }

  private:
    druidwatch::test::TemporaryFolder folder_;
    std::string path_;
};

}  // namespace

TEST_CASE("a secret is read without the characters that editors add") {
    for (const auto* content :
         {"hunter2", "hunter2\n", "hunter2\r\n", "hunter2 \n\n", "\xef\xbb\xbfhunter2\n",
          " hunter2\xc2\xa0\n", "\xc2\xa0hunter2\xe2\x80\x89\n"}) {
        const SecretFile file(content, 0640);
        const auto secret = read_secret(file.path());
        REQUIRE(secret);
        CHECK(secret->value == "hunter2");
        CHECK(!secret->warning);
    }
    CHECK(read_secret(SecretFile("a b \n\n", 0600).path())->value == "a b");
    const SecretFile two_lines("hunter2\nhunter3\n", 0600);
    CHECK(read_secret(two_lines.path()).error().message.ends_with("has more than one line"));
    const auto utf16 = read_secret(SecretFile(std::string("\xff\xfeh\0u\0", 6), 0600).path());
    REQUIRE(!utf16);
    CHECK(utf16.error().message.ends_with("is not UTF-8 text"));
}

TEST_CASE("a secret with an invisible character is refused, and not repeated") {
    for (const auto& [content, name] :
         {std::pair{"hunter2\u200b\n", "an invisible character (a zero-width space)"},
          {"\n\ufeffhunter2\n", "an invisible character (a byte-order mark)"},
          {"hunter\x1b[D2\n", "a control character (byte 0x1b)"}}) {
        const SecretFile file(content, 0600);
        const auto secret = read_secret(file.path());
        REQUIRE(!secret);
        CHECK(secret.error() ==
              Complaint{"the secret in " + file.path() + " has " + name, "type the secret again"});
    }
    CHECK(read_secret(SecretFile("a\tb\u201c\n", 0600).path())->value == "a\tb\u201c");
}

TEST_CASE("a secret may have any letters in UTF-8, but not in Latin-1") {
    CHECK(read_secret(SecretFile("gr\xc3\xbc"
                                 "n\n",
                                 0600)
                          .path())
              ->value == "gr\xc3\xbcn");
    const SecretFile file("gr\xfcn\n", 0600);
    const auto latin1 = read_secret(file.path());
    REQUIRE(!latin1);
    CHECK(latin1.error().message == "the secret in " + file.path() + " is not UTF-8 text");
    CHECK(latin1.error().remedy == "save it as UTF-8");
}

TEST_CASE("a secret that everybody may read is used, with a warning") {
    const SecretFile file("hunter2\n", 0644);
    const auto secret = read_secret(file.path());
    REQUIRE(secret);
    REQUIRE(secret->warning);
    CHECK(secret->warning->message ==
          file.path() + ": every user of this machine has access to it");
    CHECK(secret->warning->remedy == "run chmod o= " + file.path());
}

TEST_CASE("a missing, empty or endless secret is an error") {
    CHECK(read_secret("/nonexistent/hunter2").error().message ==
          "the file for the secret does not exist");
    CHECK(!read_secret(SecretFile("\n", 0600).path()));
    CHECK(!read_secret("/dev/zero"));
    CHECK(!read_secret("/"));
}

TEST_CASE("a secret may come from the environment") {
    ::setenv("DRUIDWATCH_TEST_SECRET", "hunter2", 1);
    CHECK(read_secret("env:DRUIDWATCH_TEST_SECRET")->value == "hunter2");
    ::unsetenv("DRUIDWATCH_TEST_SECRET");
    CHECK(read_secret("env:DRUIDWATCH_TEST_SECRET").error().message ==
          "the environment variable DRUIDWATCH_TEST_SECRET is not set");
}

TEST_CASE("the URL of a heartbeat may have quotes, and an error does not repeat it") {
    const std::string url = "https://hc-ping.com/6a1c?rid=1";
    for (const auto* text : {"https://hc-ping.com/6a1c?rid=1", "\"https://hc-ping.com/6a1c?rid=1\"",
                             "HTTPS://hc-ping.com/6a1c?rid=1"}) {
        CHECK(parse_secret_url(text) == url);
    }
    for (const auto* text : {"hc-ping.com/6a1c", "https://hc-ping.com/6a 1c", "ftp://h/6a1c", ""}) {
        const auto parsed = parse_secret_url(text);
        REQUIRE(!parsed);
        CHECK(!parsed.error().message.contains("6a"));
        CHECK(parsed.error().remedy.contains("https://"));
    }
    for (const auto* text : {"https://hc-ping.com/$UUID", "https://hc-ping.com/${UUID}"}) {
        const auto parsed = parse_secret_url(text);
        REQUIRE(!parsed);
        CHECK(parsed.error().message.ends_with("has a variable that was not replaced"));
    }
}

}  // namespace test_secret
