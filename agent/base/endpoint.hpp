#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace druidwatch {

/// A host and a port. Written as host:port, with brackets for an IPv6 address: [::1]:8081.
struct Endpoint {
    std::string host;  ///< a name or a numeric address, without brackets
    std::uint16_t port = 0;

    auto operator<=>(const Endpoint&) const = default;
};

std::string to_string(const Endpoint& endpoint);

/// Returns nothing if the host is empty or has a character that no host name has, if the port is
/// missing and there is no default, or if the port is not a number from 1 to 65535.
std::optional<Endpoint> parse_endpoint(std::string_view text,
                                       std::optional<std::uint16_t> default_port = {});

/// Whether both texts name the same host: "Master1." and "master1", "fd00::1" and
/// "fd00:0:0:0:0:0:0:1", "localhost" and "127.0.0.1". Compares the texts only and asks no DNS
/// server.
bool is_same_host(std::string_view a, std::string_view b);

/// Returns the same text for every way to write one host. Use it as the key to find a host among
/// many.
std::string one_name_of_host(std::string_view host);

/// The same for host:port.
std::string one_name_of_address(std::string_view address);

/// The same as `is_same_host`, for host:port.
bool is_same_address(std::string_view a, std::string_view b);

/// Ends the host name of a pod that has no address. No real name ends so (RFC 6761).
inline constexpr std::string_view pod_without_address = ".pod.invalid";

/// Whether this is a name in the DNS of Kubernetes: db.druid.svc, db.druid.svc.cluster.local.
inline bool is_kubernetes_name(std::string_view host) {
    return host.ends_with(".svc") || host.contains(".svc.");
}

/// Whether the host is a numeric address, not a name.
bool is_numeric(std::string_view host);

/// Whether the name leads to the machine on which it is used: localhost, 127.0.0.1, ::1.
bool is_loopback(std::string_view host);

/// Returns host:port of an http or https URL. A URL without a port gives 80 for http, 443 for
/// https.
std::optional<Endpoint> endpoint_of_url(std::string_view url);

/// host:port of a URL, as labels have it; the text itself if it is no URL.
std::string address_of_url(const std::string& url);

}  // namespace druidwatch
