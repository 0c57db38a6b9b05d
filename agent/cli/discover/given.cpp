#include "cli/discover/given.hpp"

#include <fmt/format.h>

#include "alerting/webhooks/webhook_target.hpp"
#include "config/secret.hpp"

namespace druidwatch::cli::discovering {
namespace {

std::unexpected<std::string> error_of_flag(std::string_view flag, const config::Complaint& why) {
    return std::unexpected(fmt::format("--{}: {}: {}", flag, why.message, why.remedy));
}

}  // namespace

std::expected<watch::Secrets, std::string> read_given_secrets(const Given& given) {
    watch::Secrets secrets;
    if (const auto& file = given.database_password_file; !file.empty()) {
        const auto password = config::read_secret(file);
        if (!password) return error_of_flag("metadata.password-file", password.error());
        secrets.emplace(file, password->value);
    }
    if (!given.webhook) return secrets;
    const auto written = config::read_secret(given.webhook->url_file);
    if (!written) return error_of_flag("webhook.url-file", written.error());
    const auto url = config::parse_secret_url(written->value);
    if (!url) return error_of_flag("webhook.url-file", url.error());
    const alerting::WebhookTarget target{.settings = *given.webhook, .url = *url};
    if (const auto mistake = target.format_mistake())
        return error_of_flag("webhook.format", *mistake);
    secrets.emplace(given.webhook->url_file, written->value);
    return secrets;
}

}  // namespace druidwatch::cli::discovering
