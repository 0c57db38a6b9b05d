#include "config/yaml/foreign_keys.hpp"

#include <algorithm>
#include <string>

namespace druidwatch::config {

namespace {

struct ForeignKeys {
    std::string_view beside;  ///< a key of druidwatch that identifies the map
    std::string_view keys;    ///< with spaces between them
    std::string_view advice;
};

constexpr ForeignKeys foreign_keys[] = {
    {"webhooks",
     "receivers webhook_configs slack_configs mattermost_configs discord_configs msteams_configs "
     "msteamsv2_configs",
     "list each URL's file below `webhooks`: [{url_file: slack.url}]"},
    {"webhooks", "alert_relabel_configs", "add labels with `external_labels`"},
    {"url_file", "url api_url api_url_file webhook_url webhook_url_file",
     "save the URL in a file, and name that file in `url_file`"},
    {"min_severity", "max_alerts", "remove it: the agent splits a message that is too large"},
    {"min_severity", "timeout", "remove it: the agent waits a minute for the answer"},
    {"min_severity", "channel username icon_emoji icon_url avatar_url",
     "remove it, and set this for the webhook in the chat"},
    {"min_severity", "title title_link text message pretext footer color fields actions fallback",
     "remove it: the agent has no templates. For your own text, use an Alertmanager"},
    {"basic_auth", "scheme path_prefix static_configs api_version",
     "remove it, and list the whole URL of each server"},
    {"basic_auth", "timeout", "remove it. `global.poll_timeout` is the timeout of checks"},
    {"proxy_url", "proxy_connect_header",
     "write the proxy's user in `proxy_url`, and name its password in `proxy_password_file`"},
    {"username", "username_file username_ref", "write the name itself in `username`"},
    {"password_file", "password_ref", "name a file or env:NAME in `password_file`"},
    {"credentials_file", "credentials_ref", "name a file or env:NAME in `credentials_file`"},
    {"token_url", "client_secret_ref", "name a file or env:NAME in `client_secret_file`"},
    {"token_url",
     "client_certificate_key client_certificate_key_file client_certificate_key_id "
     "client_certificate_key_ref signature_algorithm iss claims",
     "the agent signs no JWT: use `client_secret_file`"},
    {"token_url", "audience", "write it below `endpoint_params`"},
    {"verify_name", "ca_ref cert_ref key_ref", "use `ca_file`, `cert_file` and `key_file`"},
    {"verify_name", "max_version", "remove it: the agent uses the server's newest version of TLS"},
    {"access_key", "profile role_arn external_id use_fips_sts_endpoint",
     "the agent assumes no role: use `access_key`, `secret_key_file` and `session_token_file`"},
    {"files", "secrets", "save each secret in a file, and list the files in `files`"},
};

}  // namespace

std::optional<std::string_view> advice_for_foreign_key(std::string_view key,
                                                       std::span<const std::string_view> known) {
    const auto spaced = [](std::string_view text) { return " " + std::string(text) + " "; };
    for (const auto& [beside, keys, advice] : foreign_keys) {
        if (std::ranges::count(known, beside) > 0 && spaced(keys).contains(spaced(key)))
            return advice;
    }
    return {};
}

}  // namespace druidwatch::config
