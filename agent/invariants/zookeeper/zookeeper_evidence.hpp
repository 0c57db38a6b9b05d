#pragma once

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "cluster/zookeeper/zookeeper_view.hpp"

// Turns the answers of ZooKeeper's members into lines of evidence.

namespace druidwatch::invariants::zookeeper {

inline std::string describe_answer(const cluster::NewSession& session) {
    return session.read_only ? "new session: granted, read-only" : "new session: granted";
}

inline std::string describe_answer(const cluster::ServerState& state) {
    const auto mode = fmt::format("{}: {}", state.told_by, name_of(state.mode));
    return state.synced_followers
               ? fmt::format("{}, {} synced followers", mode, *state.synced_followers)
               : mode;
}

/// "conf: server 1 of 1, 2 and 3".
inline std::string describe_answer(const cluster::Membership& membership) {
    std::vector<std::string> ids;
    for (const auto& server : membership.servers) {
        ids.push_back(fmt::format("{}{}", server.id, server.participant ? "" : " (observer)"));
    }
    if (ids.empty())
        return fmt::format("conf: server {}, no list of servers", membership.server_id);
    return fmt::format("conf: server {} of {}", membership.server_id, enumerate(ids));
}

inline void add_session(cluster::EvidenceList& list, const cluster::ZooKeeperMember& member) {
    add_evidence(list, member.node, member.new_session,
                 [](const auto& s) { return describe_answer(s); });
}

inline void add_state(cluster::EvidenceList& list, const cluster::ZooKeeperMember& member) {
    add_evidence(list, member.node, member.state, [](const auto& s) { return describe_answer(s); });
}

inline void add_membership(cluster::EvidenceList& list, const cluster::ZooKeeperMember& member) {
    add_evidence(list, member.node, member.membership,
                 [](const auto& m) { return describe_answer(m); });
}

inline void add_member(cluster::EvidenceList& list, const cluster::ZooKeeperMember& member) {
    add_session(list, member);
    add_evidence(list, member.node, member.ruok, [](bool) { return "it runs"; });
    add_state(list, member);
}

}  // namespace druidwatch::invariants::zookeeper
