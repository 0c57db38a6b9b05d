#include "base/masking.hpp"

#include <array>
#include <optional>

#include <boost/url/grammar/alnum_chars.hpp>
#include <boost/url/grammar/digit_chars.hpp>

#include "base/text.hpp"

namespace druidwatch {
namespace {

// All functions here get the rest of the text in lower case, from the position that they examine.

using boost::urls::grammar::alnum_chars;
using boost::urls::grammar::digit_chars;
using Words = std::initializer_list<std::string_view>;

constexpr std::string_view mask = "***";
constexpr std::string_view white_space = " \t\r\n";

/// Where a secret is in that rest.
struct SecretPlace {
    std::size_t begin;
    std::size_t end;
};

bool is_part_of_name(char c) { return alnum_chars(c) || c == '_' || c == '-' || c == '.'; }

std::string_view name_at(std::string_view rest) {
    return {rest.begin(), std::ranges::find_if_not(rest, is_part_of_name)};
}

/// The first of these words that the text has at this position; else empty.
std::string_view word_at(std::string_view text, std::size_t at, Words words) {
    const auto* found = std::ranges::find_if(
        words, [&](std::string_view word) { return text.substr(at).starts_with(word); });
    return found == words.end() ? "" : *found;
}

/// A quotation mark: plain, in JSON, in JSON within JSON, or in an error page of Jetty.
std::string_view quote_at(std::string_view text, std::size_t at) {
    return word_at(text, at, {"\"", "'", R"(\")", R"(\\\")", "&quot;", "&apos;", "&#39;"});
}

std::size_t first_of(std::string_view text, std::string_view characters, std::size_t from) {
    return std::min(text.find_first_of(characters, from), text.size());
}

std::size_t after_blanks(std::string_view text, std::size_t from) {
    return std::min(text.find_first_not_of(" \t", from), text.size());
}

/// How surely the value of a name is a secret.
enum class Secrecy {
    none,
    possible,  ///< the word is common in sentences, too: "Unexpected token: FROM"
    certain,
    password,  ///< a person has chosen it, so it may have spaces
};

Secrecy secrecy_of(std::string_view name) {
    name = name.substr(0, name.find_last_not_of("0123456789") + 1);  // MySQL has `password2`
    const auto ends_with = [name](Words words) {
        return std::ranges::any_of(words, [name](auto word) { return name.ends_with(word); });
    };
    if (ends_with({"password", "passwd", "pwd", "passphrase", "user.info"}))
        return Secrecy::password;
    if (name == "key" || name == "token" || name == "secret" || name == "sig" ||
        name == "credentials" || name == "signature")
        return Secrecy::possible;
    return ends_with({"key", "token", "secret", "credential", "credentials", "signature",
                      "authorization"})
               ? Secrecy::certain
               : Secrecy::none;
}

/// The value ends with the text if that was cut off before the closing mark.
std::size_t end_of_quoted(std::string_view text, std::size_t begin, std::string_view quote) {
    auto end = text.find(quote, begin);
    while (end != text.npos && text[end - 1] == '\\') end = text.find(quote, end + 1);
    return std::min(end, text.size());
}

/// Whether the next setting begins here, as in "&ssl=true" and ", user=druid", or a text of JSON
/// ends.
bool is_end_of_setting(std::string_view rest) {
    if (!word_at(rest, 0, {"\",", "\"}", "\"]"}).empty()) return true;
    const auto separator = word_at(rest, 0, {"&amp;", ", ", "; ", "&", ";", " "});
    rest.remove_prefix(separator.size());
    const auto name = name_at(rest);
    return !separator.empty() && !name.empty() && rest.substr(name.size()).starts_with('=');
}

std::size_t end_of_unquoted(std::string_view text, std::size_t begin, bool may_have_spaces) {
    const auto limit = first_of(text, may_have_spaces ? "\r\n" : white_space, begin);
    auto end = begin;
    while (end < limit && !is_end_of_setting(text.substr(end))) ++end;
    return end;
}

/// The value of a name that stands for a secret:
///
///     password=a    secretKey: a    "token":"a"    password="a"    PASSWORD 'a'    apiKey[a]
std::optional<SecretPlace> value_of_name(std::string_view rest) {
    const auto name = name_at(rest);
    // A line of JAAS has the password of each user: user_admin="a"
    const bool is_of_jaas = name.starts_with("user_") &&
                            rest.substr(name.size()).starts_with('=') &&
                            !quote_at(rest, name.size() + 1).empty();
    const auto secrecy = is_of_jaas ? Secrecy::password : secrecy_of(name);
    if (secrecy == Secrecy::none) return {};
    if (secrecy != Secrecy::possible && rest.substr(name.size()).starts_with('['))
        return SecretPlace{name.size() + 1, end_of_quoted(rest, name.size() + 1, "]")};

    const auto end_of_name = quote_at(rest, name.size());
    const auto at = after_blanks(rest, name.size() + end_of_name.size());
    const auto separator = word_at(rest, at, {"=", ":", "%3d"});
    auto begin = after_blanks(rest, at + separator.size());
    const auto quote = quote_at(rest, begin);
    if (separator.empty() && (secrecy != Secrecy::password || quote.empty())) return {};
    if (separator == ":" && secrecy == Secrecy::possible && end_of_name.empty()) return {};
    if (!quote.empty())
        return SecretPlace{begin + quote.size(), end_of_quoted(rest, begin + quote.size(), quote)};

    // An object has names of its own. MySQL writes "(using password: YES)". And "monkey:8083" is a
    // host with its port.
    const bool is_port = separator == ":" && begin == name.size() + 1 && begin < rest.size() &&
                         digit_chars(rest[begin]);
    if (is_port || !word_at(rest, begin, {"{\"", "{\\", "{&", "yes)", "no)", mask}).empty())
        return {};
    begin += word_at(rest, begin, {"basic ", "bearer ", "negotiate "}).size();
    const bool may_have_spaces = secrecy == Secrecy::password && separator == "=";
    return SecretPlace{begin, end_of_unquoted(rest, begin, may_have_spaces)};
}

/// The password, or a token in place of the user. A password may have any character, so it reaches
/// to the last @.
///
///     ://druid:a@db/druid    ://a@example.com
std::optional<SecretPlace> login_of_url(std::string_view rest) {
    constexpr std::string_view slashes = "://";
    if (!rest.starts_with(slashes)) return {};
    const auto word = rest.substr(0, first_of(rest, white_space, 0));
    const auto end_of_user = first_of(word, ":/[", slashes.size());
    const bool has_colon = word.substr(end_of_user).starts_with(':');
    auto end = word.substr(0, has_colon ? word.size() : end_of_user).rfind('@');
    const bool has_no_port =
        has_colon && end_of_user + 1 < word.size() && !digit_chars(word[end_of_user + 1]);
    if (end == word.npos && has_no_port) end = rest.substr(0, first_of(rest, "\r\n", 0)).find('@');
    if (end == word.npos) return {};
    return SecretPlace{end_of_user < end ? end_of_user + 1 : slashes.size(), end};
}

/// "Bearer eyJhbGciOi...", but not "bearer token".
std::optional<SecretPlace> bearer_token(std::string_view rest) {
    constexpr std::string_view scheme = "bearer ";
    constexpr std::size_t shortest = 16;
    if (!rest.starts_with(scheme)) return {};
    const auto end = end_of_unquoted(rest, scheme.size(), false);
    if (end < scheme.size() + shortest) return {};
    return SecretPlace{scheme.size(), end};
}

/// What follows "-----BEGIN RSA PRIVATE KEY-----".
std::optional<SecretPlace> private_key(std::string_view rest) {
    constexpr std::string_view end_of_title = "private key-----";
    constexpr std::size_t longest_title = 40;
    const auto at = name_at(rest).ends_with("-----begin")
                        ? rest.substr(0, name_at(rest).size() + longest_title).find(end_of_title)
                        : rest.npos;
    if (at == rest.npos) return {};
    return SecretPlace{at + end_of_title.size(), std::min(rest.find("-----end", at), rest.size())};
}

}  // namespace

std::string masked(std::string_view text, std::size_t enough_bytes) {
    if (!may_have_secret(text)) return std::string(text);
    const auto lower = lower_case(text);
    std::string clean;
    for (std::size_t at = 0; at < text.size() && clean.size() <= enough_bytes;) {
        const auto rest = std::string_view(lower).substr(at);
        std::optional<SecretPlace> secret;
        for (const auto find : std::array{value_of_name, login_of_url, bearer_token, private_key}) {
            if (!secret) secret = find(rest);
        }
        if (secret && secret->end > secret->begin) {
            clean.append(text.substr(at, secret->begin)).append(mask);
            at += secret->end;
        } else {
            const auto length = std::max<std::size_t>(name_at(rest).size(), 1);
            clean.append(text.substr(at, length));
            at += length;
        }
    }
    return clean;
}

}  // namespace druidwatch
