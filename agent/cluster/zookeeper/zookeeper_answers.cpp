#include "cluster/zookeeper/zookeeper_answers.hpp"

#include <tuple>
#include <utility>

#include "base/json_fields.hpp"

namespace druidwatch::cluster {

std::string_view name_of(ServerMode mode) {
    switch (mode) {
        case ServerMode::leader:
            return "leader";
        case ServerMode::follower:
            return "follower";
        case ServerMode::observer:
            return "observer";
        case ServerMode::standalone:
            return "standalone";
        case ServerMode::read_only:
            return "read-only";
        case ServerMode::not_serving:
            return "not serving";
    }
    std::unreachable();
}

bool takes_part(const ServerState& state) {
    return state.mode == ServerMode::leader || state.mode == ServerMode::follower ||
           state.mode == ServerMode::observer;
}

bool same_meaning(const ServerState& a, const ServerState& b) {
    const auto decisive = [](const ServerState& s) {
        return std::tie(s.mode, s.version, s.quorum_size, s.synced_followers,
                        s.synced_non_voting_followers);
    };
    return decisive(a) == decisive(b);
}

bool same_meaning(const Latch& a, const Latch& b) {
    return a.contenders == b.contenders && a.path == b.path;
}

bool same_meaning(const Announcements& a, const Announcements& b) {
    return a.processes == b.processes;
}

std::string_view host_of_server(std::string_view address) {
    auto host = address.substr(0, address.find('|'));
    for (int port = 0; port < 2; ++port) host = host.substr(0, host.rfind(':'));
    return host;
}

Announcement announcement_of(std::string role, const boost::json::object& node) {
    Announcement process{std::move(role), host_of_druid(node), port_of(node, "plaintextPort"),
                         port_of(node, "tlsPort"), text_of(node, "service")};
    // If it is not set, Druid writes the plaintext port (pull request 19598).
    if (const auto advertised = port_of(node, "advertisedPlaintextPort");
        !process.has_port(advertised))
        process.advertised_port = advertised;
    return process;
}

}  // namespace druidwatch::cluster
