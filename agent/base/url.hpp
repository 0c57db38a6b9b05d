#pragma once

#include <string>
#include <string_view>

namespace druidwatch {

/// Returns the path of a URL, with its query; empty if the URL has none.
std::string_view path_of_url(std::string_view url);

/// Returns scheme://host:port, as the URL has it, with the login if there is one.
std::string_view without_path(std::string_view url);

/// Removes user and password: "https://u:p@am1:9093/path" becomes "https://am1:9093/path". The
/// scheme may be missing.
std::string without_login(std::string_view url);

/// Makes any text safe as one segment of a path, or as one value of a query: "a/b" becomes "a%2Fb".
std::string url_encoded(std::string_view text);

}  // namespace druidwatch
