#include "config/secret.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>
#include <fmt/format.h>
#include <sys/stat.h>

#include "base/utf8.hpp"
#include "config/read_file.hpp"
#include "config/yaml/document.hpp"

namespace druidwatch::config {
namespace {

constexpr std::size_t max_secret_bytes = 64 << 10;

std::unexpected<Complaint> complain(std::string message, std::string remedy) {
    return std::unexpected(Complaint{std::move(message), std::move(remedy)});
}

/// Removes the white space around a text, as strings.TrimSpace of Go does, and so Prometheus.
std::string_view without_white_space(std::string_view text) {
    constexpr std::string_view white_spaces[] = {" ",
                                                 "\t",
                                                 "\r",
                                                 "\n",
                                                 "\f",
                                                 "\v",
                                                 "\xc2\x85",
                                                 "\xc2\xa0",
                                                 "\xe1\x9a\x80",
                                                 "\xe2\x80\x80",
                                                 "\xe2\x80\x81",
                                                 "\xe2\x80\x82",
                                                 "\xe2\x80\x83",
                                                 "\xe2\x80\x84",
                                                 "\xe2\x80\x85",
                                                 "\xe2\x80\x86",
                                                 "\xe2\x80\x87",
                                                 "\xe2\x80\x88",
                                                 "\xe2\x80\x89",
                                                 "\xe2\x80\x8a",
                                                 "\xe2\x80\xa8",
                                                 "\xe2\x80\xa9",
                                                 "\xe2\x80\xaf",
                                                 "\xe2\x81\x9f",
                                                 "\xe3\x80\x80"};
    const auto find = [&](auto is_there) { return std::ranges::find_if(white_spaces, is_there); };
    const auto* end = std::end(white_spaces);
    for (const std::string_view* space = nullptr;
         (space = find([&](auto one) { return text.starts_with(one); })) != end;) {
        text.remove_prefix(space->size());
    }
    for (const std::string_view* space = nullptr;
         (space = find([&](auto one) { return text.ends_with(one); })) != end;) {
        text.remove_suffix(space->size());
    }
    return text;
}

/// Removes the byte-order mark and the white space around a secret, and checks that it is UTF-8.
/// `where` names the file or the variable in the complaint.
Parsed<std::string> clean_secret(std::string_view text, const std::string& where) {
    constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
    if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
    if (text.contains('\0') || !is_utf8(text)) {
        return complain(fmt::format("the secret in {} is not UTF-8 text", where),
                        "save it as UTF-8");
    }
    text = without_white_space(text);
    if (text.empty()) {
        return complain(fmt::format("the secret in {} is empty", where), "write the secret there");
    }
    if (text.find_first_of("\r\n") != std::string_view::npos) {
        return complain(fmt::format("the secret in {} has more than one line", where),
                        "write only the secret there");
    }
    if (const auto character = invisible_character_in(text)) {
        return complain(fmt::format("the secret in {} has {}", where, *character),
                        "type the secret again");
    }
    return std::string(text);
}

Parsed<Secret> from_environment(const std::string& name) {
    const char* value = std::getenv(name.c_str());
    if (!value || !*value) {
        return complain(fmt::format("the environment variable {} is not set", name),
                        "set it for the agent, or write the path of a file. The packaged service "
                        "has the variables in /etc/default/druidwatch");
    }
    auto secret = clean_secret(value, "the environment variable " + name);
    if (!secret) return std::unexpected(std::move(secret.error()));
    return Secret{*std::move(secret), {}};
}

/// Returns a warning if users other than the owner and the group may use the file. The group may,
/// because systemd and Kubernetes give secrets to a group.
std::optional<Complaint> too_open(const std::string& path) {
    struct stat status{};
    if (::stat(path.c_str(), &status) != 0 || (status.st_mode & S_IRWXO) == 0) return {};
    return Complaint{path + ": every user of this machine has access to it",
                     "run chmod o= " + path};
}

Complaint why_unreadable(const std::string& path, int error) {
    std::error_code forbidden;  // set if this user may not look into the folder
    if (!std::filesystem::exists(path, forbidden) && !forbidden) {
        return {"the file for the secret does not exist",
                "create it, or write the path of another file"};
    }
    return {fmt::format("the secret in {} can't be read: {}", path,
                        std::generic_category().message(error)),
            "allow the agent's user to read it"};
}

}  // namespace

Parsed<Secret> read_secret(const std::string& path) {
    if (path.starts_with("env:")) return from_environment(path.substr(4));
    const auto text = read_file(path, max_secret_bytes);
    if (!text && text.error() == EFBIG) {
        return complain(fmt::format("{} is too large for a secret", path),
                        "write the path of another file");
    }
    if (!text) return std::unexpected(why_unreadable(path, text.error()));
    auto secret = clean_secret(*text, path);
    if (!secret) return std::unexpected(std::move(secret.error()));
    return Secret{*std::move(secret), too_open(path)};
}

Parsed<std::string> parse_secret_url(std::string_view text) {
    constexpr std::string_view quotes = "\"'";
    if (text.size() > 1 && text.front() == text.back() && quotes.contains(text.front())) {
        text = text.substr(1, text.size() - 2);
    }
    auto url = with_lower_case_scheme(text);
    if (has_variable(url)) {
        return complain("the URL has a variable that was not replaced",
                        "write the whole URL in its file");
    }
    const auto parsed = boost::urls::parse_uri(url);
    if (parsed && endpoint_of_url(url)) return url;
    return complain("the secret is not a URL", url.contains("://")
                                                   ? "write https://host/path and nothing else"
                                                   : "write https:// before the host");
}

}  // namespace druidwatch::config
