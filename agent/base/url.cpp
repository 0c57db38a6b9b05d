#include "base/url.hpp"

#include <algorithm>

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

namespace druidwatch {
namespace {

/// Where the part with login, host and port begins.
std::size_t authority_of(std::string_view url) {
    const auto scheme = url.find("://");
    return scheme == std::string_view::npos ? 0 : scheme + 3;
}

}  // namespace

std::string_view path_of_url(std::string_view url) {
    // This is several times as fast as `find_first_of`, which calls memchr for each character.
    const auto begins_path = [](char c) { return c == '/' || c == '?' || c == '#'; };
    return {std::ranges::find_if(url.substr(authority_of(url)), begins_path), url.end()};
}

std::string_view without_path(std::string_view url) {
    return url.substr(0, url.size() - path_of_url(url).size());
}

std::string without_login(std::string_view url) {
    const auto authority = authority_of(url);
    const auto at = without_path(url).rfind('@');
    if (at == std::string_view::npos || at < authority) return std::string(url);
    return std::string(url.substr(0, authority)) + std::string(url.substr(at + 1));
}

std::string url_encoded(std::string_view text) {
    return boost::urls::encode(text, boost::urls::unreserved_chars);
}

}  // namespace druidwatch
