#pragma once

#include <string>
#include <string_view>

namespace druidwatch {

/// Replaces a secret in the text of a server with ***: as it is, escaped as in JSON or in a URL,
/// and cut off after 12 bytes or more. A secret of less than 8 bytes counts only as a whole word.
void remove_secret(std::string& text, std::string_view secret);

}  // namespace druidwatch
