#include "base/endpoint.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include <arpa/inet.h>
#include <boost/url/grammar/ci_string.hpp>
#include <fmt/format.h>

#include "base/text.hpp"
#include "base/url.hpp"

namespace druidwatch {
namespace {

std::optional<std::uint16_t> parse_port(std::string_view text) {
    std::uint16_t port = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), port);
    if (error != std::errc{} || end != text.data() + text.size() || port == 0) return {};
    return port;
}

bool is_digit(char c) { return c >= '0' && c <= '9'; }

bool is_in_name(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || is_digit(c) || c == '.' ||
           c == '-' || c == '_';
}

// Accepts a name, an IPv4 address, and an IPv6 address with or without a zone. These characters
// need no quotes where the host is printed.
bool is_host(std::string_view text) {
    return !text.empty() &&
           std::ranges::all_of(text, [](char c) { return is_in_name(c) || c == ':' || c == '%'; });
}

bool is_same_text(std::string_view a, std::string_view b) {
    using boost::urls::grammar::to_lower;
    return std::ranges::equal(a, b, {}, to_lower, to_lower);
}

std::string_view without_last_dot(std::string_view host) {
    return host.ends_with('.') ? host.substr(0, host.size() - 1) : host;
}

using Ipv6 = std::array<unsigned char, 16>;

/// Returns the bytes of an IPv6 address, and nothing for a name or an IPv4 address. An IPv4 address
/// inside an IPv6 address is written ::ffff:10.0.0.1.
std::optional<Ipv6> ipv6(std::string_view host) {
    if (!host.contains(':')) return {};
    Ipv6 bytes{};
    if (inet_pton(AF_INET6, std::string(host).c_str(), bytes.data()) != 1) return {};
    return bytes;
}

struct HostAndPort {
    std::string_view host;  ///< without brackets
    std::string_view port;  ///< with its colon, or empty
};

HostAndPort parted(std::string_view address) {
    const auto colon = std::min(address.rfind(':'), address.size());
    auto host = address.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    return {host, address.substr(colon)};
}

/// Whether the text is 127.0.0.1, ::1 or a name that means them on every machine. Names that end
/// with .localhost are from RFC 6761, the others from the /etc/hosts of Linux distributions.
bool is_localhost(std::string_view host) {
    constexpr Ipv6 loopback{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
    constexpr std::string_view names[] = {"localhost", "localhost.localdomain", "localhost4",
                                          "localhost6", "ip6-localhost"};
    constexpr std::string_view domain = ".localhost";
    const auto text = without_last_dot(host);
    return std::ranges::any_of(names, [&](auto name) { return is_same_text(text, name); }) ||
           (text.size() > domain.size() &&
            is_same_text(text.substr(text.size() - domain.size()), domain)) ||
           host == "127.0.0.1" || ipv6(host) == loopback;
}

}  // namespace

bool is_same_host(std::string_view a, std::string_view b) {
    if (is_same_text(without_last_dot(a), without_last_dot(b))) return true;
    const auto one = ipv6(a);
    return (one && one == ipv6(b)) || (is_localhost(a) && is_localhost(b));
}

std::string one_name_of_host(std::string_view host) {
    if (is_localhost(host)) return "localhost";
    if (const auto bytes = ipv6(host)) {
        std::array<char, INET6_ADDRSTRLEN> text{};
        return inet_ntop(AF_INET6, bytes->data(), text.data(), text.size());
    }
    return lower_case(without_last_dot(host));
}

std::string one_name_of_address(std::string_view address) {
    const auto [host, port] = parted(address);
    return one_name_of_host(host).append(port);
}

bool is_same_address(std::string_view a, std::string_view b) {
    if (a == b) return true;
    const auto [host, port] = parted(a);
    const auto [other_host, other_port] = parted(b);
    return port == other_port && is_same_host(host, other_host);
}

bool is_numeric(std::string_view host) {
    in_addr address{};
    return ipv6(host) || inet_pton(AF_INET, std::string(host).c_str(), &address) == 1;
}

bool is_loopback(std::string_view host) { return is_localhost(host) || host.starts_with("127."); }

std::string to_string(const Endpoint& endpoint) {
    const fmt::format_int digits(endpoint.port);
    const std::string_view port(digits.data(), digits.size());
    return endpoint.host.contains(':') ? concatenate("[", endpoint.host, "]:", port)
                                       : concatenate(endpoint.host, ":", port);
}

std::optional<Endpoint> parse_endpoint(std::string_view text,
                                       std::optional<std::uint16_t> default_port) {
    std::string_view host;
    std::string_view rest;
    if (text.starts_with('[')) {
        const auto end = text.find(']');
        if (end == std::string_view::npos) return {};
        host = text.substr(1, end - 1);
        rest = text.substr(end + 1);
    } else {
        const auto colon = text.rfind(':');
        host = text.substr(0, colon);
        rest = colon == std::string_view::npos ? std::string_view{} : text.substr(colon);
    }
    if (!is_host(host)) return {};
    if (rest.empty()) {
        if (!default_port) return {};
        return Endpoint{std::string(host), *default_port};
    }
    if (!rest.starts_with(':')) return {};
    const auto port = parse_port(rest.substr(1));
    if (!port) return {};
    return Endpoint{std::string(host), *port};
}

std::optional<Endpoint> endpoint_of_url(std::string_view url) {
    url = without_path(url);
    std::uint16_t port = 0;
    if (url.starts_with("http://")) {
        port = 80;
        url.remove_prefix(7);
    } else if (url.starts_with("https://")) {
        port = 443;
        url.remove_prefix(8);
    } else {
        return {};
    }
    if (const auto at = url.rfind('@'); at != std::string_view::npos) url.remove_prefix(at + 1);
    return parse_endpoint(url, port);
}

std::string address_of_url(const std::string& url) {
    const auto endpoint = endpoint_of_url(url);
    return endpoint ? to_string(*endpoint) : url;
}

}  // namespace druidwatch
