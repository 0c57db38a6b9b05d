#include "base/secrets.hpp"

#include <algorithm>
#include <cctype>

#include <boost/json.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

namespace druidwatch {

namespace {

void remove_form(std::string& text, std::string_view form) {
    const auto beginning = form.substr(0, 12);
    const auto is_letter = [&](std::size_t at) {
        return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
    };
    std::string clean;
    std::size_t copied = 0;
    for (auto at = text.find(beginning); at != text.npos;
         at = text.find(beginning, std::max(at + 1, copied))) {
        const auto same =
            std::ranges::mismatch(form, std::string_view(text).substr(at)).in1 - form.begin();
        const auto end = at + static_cast<std::size_t>(same);
        if (form.size() < 8 && (is_letter(at - 1) || is_letter(end))) continue;
        clean.append(text, copied, at - copied).append("***");
        copied = end;
    }
    if (copied > 0) text = clean.append(text, copied);
}

}  // namespace

void remove_secret(std::string& text, std::string_view secret) {
    if (secret.empty() || text.size() < std::min<std::size_t>(secret.size(), 12)) return;
    const auto json = boost::json::serialize(boost::json::string_view(secret));
    // All forms may begin alike. So the one that is there as a whole goes first.
    for (const auto& escaped : {json.substr(1, json.size() - 2),
                                boost::urls::encode(secret, boost::urls::unreserved_chars)}) {
        if (escaped != secret && text.contains(escaped)) remove_form(text, escaped);
    }
    remove_form(text, secret);
}

}  // namespace druidwatch
