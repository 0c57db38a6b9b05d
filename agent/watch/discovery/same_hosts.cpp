#include "watch/discovery/same_hosts.hpp"

#include <algorithm>
#include <set>

#include "base/endpoint.hpp"
#include "cluster/peer_reach.hpp"

namespace druidwatch::watch {
namespace {

/// Whether these may all belong to one host: it has one address of IPv4, one of IPv6, or both.
bool may_be_one_host(const net::Addresses& addresses) {
    const auto v4 = std::ranges::count_if(addresses, &boost::asio::ip::address::is_v4);
    return v4 <= 1 && std::ssize(addresses) - v4 <= 1;
}

}  // namespace

std::map<std::string, std::string> same_hosts(
    const cluster::ClusterView& view,
    const std::function<std::optional<net::Addresses>(const std::string& host)>& addresses_of) {
    // Names come before addresses, because a person reads the name that stands for the host.
    std::set<std::pair<bool, std::string>> hosts;
    cluster::for_each_node(view, [&](const auto& node) {
        const auto endpoint = parse_endpoint(node.node);
        if (endpoint) hosts.emplace(is_numeric(endpoint->host), endpoint->host);
    });
    if (view.metadata) {
        for (const auto& [origin, used_at] : view.metadata->activity.last_use) {
            if (is_numeric(origin)) hosts.emplace(true, origin);
        }
    }
    std::map<boost::asio::ip::address, std::string> name_at;
    std::map<std::string, std::string> same;
    for (const auto& [is_address, host] : hosts) {
        const auto addresses = addresses_of(host);
        if (!addresses || !may_be_one_host(*addresses)) continue;
        const auto own = one_name_of_host(host);
        const auto known = std::ranges::find_if(
            *addresses, [&](const auto& address) { return name_at.contains(address); });
        const auto name = known == addresses->end() ? own : name_at.at(*known);
        for (const auto& address : *addresses) name_at.try_emplace(address, name);
        if (name != own) same.emplace(own, name);
    }
    return same;
}

}  // namespace druidwatch::watch
