#include "cli/discover/members.hpp"

#include <set>

#include "watch/gaps/suggested_sections.hpp"

namespace druidwatch::cli::discovering {
namespace {

bool is_any_host(const std::string& host) { return host == "0.0.0.0" || host == "::"; }

/// The host in "host:quorumPort:electionPort". It may be an IPv6 address in brackets.
std::string host_of(const std::string& address) {
    if (address.starts_with('[')) return address.substr(1, address.find(']') - 1);
    return address.substr(0, address.find(':'));
}

/// The client addresses as ZooKeeper tells them; empty if one of them is missing.
std::vector<Endpoint> by_client_address(const cluster::Membership& membership,
                                        const Endpoint& asked) {
    std::vector<Endpoint> endpoints;
    for (const auto& server : membership.servers) {
        auto client = parse_endpoint(server.client);
        if (!client || client->port == 0) return {};
        if (is_any_host(client->host)) client->host = host_of(server.address);
        endpoints.push_back(watch::as_seen_from_here(*std::move(client), to_string(asked)));
    }
    return endpoints;
}

/// Guesses the client addresses: the host of each server, with the port of the member that was
/// asked. Empty if two servers are on one host.
std::vector<Endpoint> by_usual_port(const cluster::Membership& membership, const Endpoint& asked) {
    std::vector<Endpoint> endpoints;
    std::set<std::string> hosts;
    for (const auto& server : membership.servers) {
        auto host = host_of(server.address);
        if (host.empty() || !hosts.insert(host).second) return {};
        endpoints.push_back({std::move(host), asked.port});
    }
    return endpoints;
}

}  // namespace

Members members_of(const Found& found) {
    const bool reported = found.membership && !found.membership->servers.empty();
    const std::size_t voters = reported ? found.membership->servers.size() : 0;
    const auto& asked = found.asked_members;
    if (reported && !asked.empty()) {
        auto members = by_client_address(*found.membership, asked.front());
        if (!members.empty()) return {std::move(members), to_string(asked.front()), voters};
    }
    if (const auto& from = found.properties_from) {
        auto named = watch::suggested_zookeeper(from->properties, from->node);
        if (named && named->ensemble.size() >= voters)
            return {std::move(named->ensemble), "druid.zk.service.host of " + from->node, voters};
    }
    if (reported && !asked.empty()) {
        auto members = by_usual_port(*found.membership, asked.front());
        if (members.size() > 1) {
            return {std::move(members),
                    to_string(asked.front()) + ", which reports hosts without client ports",
                    voters};
        }
    }
    return {asked, asked.empty() ? std::string{} : "the address that you gave", voters};
}

}  // namespace druidwatch::cli::discovering
