#include "config/http_client.hpp"
#include "config/load.hpp"
#include "config/read_file.hpp"
#include "support/catch.hpp"

namespace test_pasted_sections {

using namespace druidwatch::config;

namespace {

auto with_webhook(const std::string& keys) {
    return parse_config(
        "clusters: [{name: p, druid: {brokers: ['http://b:8082']}}]\n"
        "alerting: {webhooks: [{url_file: /u, " +
            keys + "}]}",
        "c.yml");
}

}  // namespace

TEST_CASE("a receiver of Alertmanager means the same here") {
    const auto pasted = with_webhook(
                            "send_resolved: false, http_config: {bearer_token_file: /t, "
                            "enable_http2: true, tls_config: {min_version: TLS13}}")
                            .value();
    const auto& webhook = pasted.alerting.webhooks.front();
    CHECK_FALSE(webhook.send_resolved);
    CHECK(webhook.client ==
          Client{.authorization = Authorization{"Bearer", "/t"}, .tls = Tls{.min_version = 0x304}});
    CHECK(parse_config(config_as_yaml(pasted), "c.yml").value() == pasted);
}

TEST_CASE("a key that is not supported is refused with what to write instead") {
    for (const auto& [keys, advice] :
         {std::pair("api_url: secret", "`url_file`"),
          {"max_alerts: 5", "splits"},
          {"http_config: {bearer_token: secret}", "`bearer_token_file`"},
          {"http_config: {proxy_connect_header: {A: [secret]}}", "`proxy_password_file`"},
          {"http_config: {}, proxy_url: 'http://p:3128'", "move it into `http_config`"},
          {"bearer_token_file: a, authorization: {credentials_file: b}", "remove one"},
          {"tls_config: {max_version: TLS12}", "remove it"},
          {"basic_auth: {username_file: a, password_file: b}", "the name itself"}}) {
        CAPTURE(keys);
        const auto config = with_webhook(keys);
        REQUIRE_FALSE(config);
        CHECK(config.error().back().remedy.contains(advice));
        CHECK_FALSE(to_string(config.error().back()).contains("secret"));
    }
}

TEST_CASE("a key without effect is reported") {
    const auto unused = [](std::string_view text) {
        return unused_http_keys("c.yml", parse_yaml(text).value()).size();
    };
    CHECK(unused("{proxy_url: p, no_proxy: a, proxy_password_file: b, follow_redirects: true}") ==
          0);
    CHECK(unused("{no_proxy: a, oauth2: {proxy_from_environment: true, proxy_password_file: b}}") ==
          2);
    CHECK(unused("clusters: [{druid: {follow_redirects: true}}]") == 1);
}

TEST_CASE("a file above its limit is refused, not cut") {
    CHECK(read_file("/dev/zero", 100'000) == std::unexpected(EFBIG));
}

}  // namespace test_pasted_sections
