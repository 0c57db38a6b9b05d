#include "config/webhook_format.hpp"

namespace druidwatch::config {

Choices<WebhookFormat> webhook_formats() {
    using enum WebhookFormat;
    return {{"alertmanager", alertmanager}, {"slack", slack},
            {"mattermost", mattermost},     {"discord", discord},
            {"google_chat", google_chat},   {"teams", teams}};
}

Parsed<WebhookFormat> parse_webhook_format(std::string_view text) {
    return parse_choice(webhook_formats(), text);
}

std::string print_webhook_format(WebhookFormat format) {
    return print_choice(webhook_formats(), format);
}

}  // namespace druidwatch::config
