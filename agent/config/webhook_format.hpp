#pragma once

#include <string>
#include <string_view>

#include "config/config.hpp"
#include "config/values.hpp"
#include "config/yaml/codecs.hpp"

namespace druidwatch::config {

/// The words for the formats, in the configuration and on the command line.
Choices<WebhookFormat> webhook_formats();

Parsed<WebhookFormat> parse_webhook_format(std::string_view text);
std::string print_webhook_format(WebhookFormat format);

}  // namespace druidwatch::config
