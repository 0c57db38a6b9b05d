#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/endpoint.hpp"

namespace druidwatch::net {

/// Chooses the proxy for a URL. libcurl could do that, but the agent must know where it connects
/// to.
struct Proxies {
    std::string for_http{};  ///< a URL, perhaps with a login; empty: no proxy
    std::string for_https{};
    std::string no_proxy{};  ///< "corp.example,.svc,10.0.0.0/8,am1:9093", or "*"

    /// Reads HTTP_PROXY, HTTPS_PROXY and NO_PROXY, or else these names in lower case.
    static Proxies from_environment();

    /// Empty: no proxy. As in Prometheus, requests to a loopback address use no proxy if `no_proxy`
    /// is set, or if the proxies come from the environment.
    std::string_view for_url(std::string_view url) const;

    bool operator==(const Proxies&) const = default;
};

std::optional<Endpoint> endpoint_of_proxy(std::string_view proxy);

}  // namespace druidwatch::net
