#include "net/http/proxy.hpp"

#include <cstdlib>
#include <ranges>

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/network_v4.hpp>
#include <boost/asio/ip/network_v6.hpp>

#include "base/text.hpp"
#include "base/url.hpp"

namespace druidwatch::net {

namespace {

bool is_in_network(const std::string& host, const std::string& network) {
    boost::system::error_code error;
    const auto address = boost::asio::ip::make_address(host, error);
    if (error) return false;
    const auto has = [&]<class Network>(const Network& all, const auto& one) {
        return !error && Network(one, all.prefix_length()).canonical() == all.canonical();
    };
    return address.is_v4() ? has(boost::asio::ip::make_network_v4(network, error), address.to_v4())
                           : has(boost::asio::ip::make_network_v6(network, error), address.to_v6());
}

/// As in Prometheus: a name stands for itself and all names below it. With a dot in front, it
/// stands only for those below.
bool matches(std::string_view entry, const Endpoint& server) {
    if (entry == "*" || is_same_host(entry, server.host)) return true;
    if (entry.contains('/')) return is_in_network(server.host, std::string(entry));
    const auto name = entry.substr(std::min(entry.find_first_not_of("*."), entry.size()));
    const auto named = parse_endpoint(name, server.port);
    if (!named || named->port != server.port) return false;
    return (name == entry && is_same_host(named->host, server.host)) ||
           one_name_of_host(server.host).ends_with("." + lower_case(named->host));
}

}  // namespace

Proxies Proxies::from_environment() {
    const auto variable = [](const char* name) -> std::string {
        const char* value = std::getenv(name);
        if (!value || *value == '\0') value = std::getenv(lower_case(name).c_str());
        return value ? value : "";
    };
    const auto url = [](const std::string& text) {
        return text.empty() || text.contains("://") ? text : "http://" + text;
    };
    // With any entry in `no_proxy`, `for_url` uses no proxy for a loopback address.
    return {url(variable("HTTP_PROXY")), url(variable("HTTPS_PROXY")),
            variable("NO_PROXY") + ",localhost"};
}

std::string_view Proxies::for_url(std::string_view url) const {
    const auto& proxy = url.starts_with("https:") ? for_https : for_http;
    const auto server = proxy.empty() ? std::nullopt : endpoint_of_url(url);
    if (!server || (!no_proxy.empty() && is_loopback(server->host))) return {};
    for (const auto entry : std::views::split(no_proxy, ',')) {
        if (matches(trimmed({entry.begin(), entry.end()}), *server)) return {};
    }
    return proxy;
}

std::optional<Endpoint> endpoint_of_proxy(std::string_view proxy) {
    if (!proxy.starts_with("socks")) return endpoint_of_url(proxy);
    const auto bare = without_login(without_path(proxy));
    return parse_endpoint(bare.substr(bare.rfind('/') + 1), 1080);
}

}  // namespace druidwatch::net
