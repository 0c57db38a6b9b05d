#include "net/http/sigv4.hpp"

#include <set>

#include <boost/algorithm/string/replace.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <curl/curl.h>
#include <fmt/format.h>

#include "base/url.hpp"

namespace druidwatch::net {

namespace {

namespace urls = boost::urls;

/// "?team=a+b&env" becomes "?env=&team=a%20b".
std::string canonical_query(const urls::url_view& url) {
    const auto canonical = [](urls::pct_string_view written) {
        const auto text = boost::replace_all_copy(std::string(written), "+", "%20");
        return urls::encode(urls::pct_string_view(text).decode(), urls::unreserved_chars);
    };
    std::multiset<std::pair<std::string, std::string>> sorted;
    for (const auto& parameter : url.encoded_params())
        sorted.emplace(canonical(parameter.key), canonical(parameter.value));
    std::string query;
    for (const auto& [name, value] : sorted)
        query += fmt::format("{}{}={}", query.empty() ? '?' : '&', name, value);
    return query;
}

}  // namespace

SignableUrl signable_url(const std::string& url) {
    const auto parsed = urls::parse_uri(url);
    if (!parsed) return {url, url};
    const auto path = parsed->encoded_path().empty() ? "/" : std::string(parsed->encoded_path());
    const auto with_path = [&](const std::string& text) {
        return fmt::format("{}{}{}", without_path(url), text, canonical_query(*parsed));
    };
    const bool curl_encodes_path =
        curl_version_info(CURLVERSION_NOW)->version_num >= CURL_VERSION_BITS(8, 14, 0);
    return {with_path(curl_encodes_path ? path : urls::encode(path, urls::unreserved_chars + '/')),
            with_path(path)};
}

}  // namespace druidwatch::net
