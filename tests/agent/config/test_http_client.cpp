#include <filesystem>

#include "config/http_client.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_http_client {

using namespace druidwatch::config;

namespace {

/// A file that is there as long as this is.
class Written {
  public:
    explicit Written(std::string_view text) : path_(folder_.write("client.yml", text)) {}

    const std::string& path() const { return path_; }

  private:
    druidwatch::test::TemporaryFolder folder_;
    std::string path_;
};

}  // namespace

TEST_CASE("a client's file has a login and TLS, with paths relative to the file") {
    const Written file(
        "basic_auth: {username: ops, password_file: ops.password}\n"
        "tls_config: {ca_file: /etc/ca.pem}\n");
    const auto config = load_http_client(file.path());
    REQUIRE(config);
    CHECK(config->basic_auth->username == "ops");
    const auto folder = std::filesystem::path(file.path()).parent_path();
    CHECK(config->basic_auth->password_file == (folder / "ops.password").string());
    CHECK(config->tls->ca_file == "/etc/ca.pem");
}

TEST_CASE("a client's file has the keys of Prometheus's HTTP clients") {
    const Written file(
        "authorization: {credentials_file: token}\n"
        "tls_config: {server_name: am.example, insecure_skip_verify: true}\n"
        "proxy_url: http://proxy:3128\n");
    const auto config = load_http_client(file.path());
    REQUIRE(config);
    CHECK(config->authorization->type == "Bearer");
    CHECK(config->authorization->credentials_file.ends_with("/token"));
    CHECK(config->tls->server_name == "am.example");
    CHECK(config->tls->insecure_skip_verify);
    CHECK(config->proxy.url == "http://proxy:3128");
}

TEST_CASE("two logins, two names of one section, or an unknown kind of proxy are errors") {
    const auto error_of = [](std::string_view text) {
        const Written file(text);
        const auto config = load_http_client(file.path());
        REQUIRE(!config);
        return to_string(config.error().front());
    };
    CHECK(error_of("basic_auth: {username: a, password_file: b}\n"
                   "authorization: {credentials_file: c}\n")
              .find("`basic_auth` and `authorization` can't be used together") !=
          std::string::npos);
    CHECK(
        error_of("tls: {ca_file: a}\ntls_config: {ca_file: b}\n").find("can't be used together") !=
        std::string::npos);
    CHECK(error_of("proxy_url: ftp://proxy:3128\n").find("not the URL of a proxy") !=
          std::string::npos);
}

TEST_CASE("a client's file that is wrong or unreadable is an error") {
    const Written file("basic_auth: {username: ops, password: hunter2}\n");
    const auto config = load_http_client(file.path());
    REQUIRE(!config);
    CHECK(to_string(config.error().front()).find("password") != std::string::npos);
    CHECK(to_string(config.error().front()).find("hunter2") == std::string::npos);
    CHECK(!load_http_client("/nonexistent/client.yml"));
}

}  // namespace test_http_client
