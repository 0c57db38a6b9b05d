#include "simulation/model/databases.hpp"

namespace druidwatch::simulation {

Databases::Databases(const Servers& servers, Store store) : store_(store) {
    for (auto* server : servers) nodes_.push_back({*server});
    primary().is_writable = true;
}

void Databases::step(Time now) {
    if (store_ == Store::patroni && now % 10s == 0s) run_patroni(now);
    for (auto& node : nodes_) {
        if (node.leads()) ++node.applied[node.server.index];
    }
    for (auto& node : nodes_) {
        replicate(node, now);
        node.write_waits_for = node.blocked.of(
            node.server.has(Defect::locked_tables) || node.server.has(Defect::stalled_disk), now);
        if (node.is_writable || node.applied == primary().applied) node.caught_up_at = now;
    }
}

void Databases::replicate(Node& standby, Time now) {
    const auto& source = primary();
    const bool is_heard = standby.server.works() && source.server.works() && !is_cut;
    const bool has_timed_out = standby.silence.of(!is_heard, now) >= 60s;
    if (has_timed_out || standby.is_writable || !source.is_writable ||
        standby.server.is_stopped() || source.server.is_stopped() ||
        standby.server.has(Defect::other_data)) {
        standby.streams = false;
    } else if (is_heard) {
        standby.streams = true;
        standby.timeline = source.timeline;
        standby.received = source.applied;
        if (!standby.server.has(Defect::slow_replay)) standby.applied = source.applied;
    }
}

void Databases::run_patroni(Time now) {
    if (is_store_lost) {
        if (now - store_seen_at_ >= 20s) primary().is_writable = has_leader_key_ = false;
        return;
    }
    store_seen_at_ = now;
    if (primary().server.works() && !primary().is_writable) promote(primary());
    for (auto& node : nodes_) {
        if (now - key_renewed_at_ >= 30s && !primary().leads() && node.server.is_sound())
            fail_over(node);
    }
    if (primary().leads()) key_renewed_at_ = now;
    has_leader_key_ = now - key_renewed_at_ < 30s;
}

void Databases::promote(Node& node) {
    node.is_writable = true;
    node.timeline = primary().timeline + 1;
}

void Databases::demote(Node& node) {
    node.is_writable = false;
    node.timeline = primary().timeline;
    node.received = node.applied = primary().applied;
}

void Databases::fail_over(Node& to) {
    auto& old = primary();
    promote(to);
    primary_ = to.server.index;
    demote(old);
}

const Databases::Node& Databases::used_by_druid() const {
    const auto keeping = std::ranges::find_if(
        nodes_, [](const Node& node) { return node.server.has(Defect::keeps_druid); });
    return keeping == nodes_.end() ? endpoint() : *keeping;
}

bool Databases::block_writes() const {
    return used_by_druid().write_waits_for > 0s ||
           used_by_druid().server.has(Defect::revoked_rights);
}

bool Databases::admit(const Server& master) const {
    const auto& server = used_by_druid().server;
    return !master.cuts.contains(&server) && master.defect != Defect::no_database &&
           !server.has(Defect::changed_password);
}

bool Databases::take_writes() const {
    return used_by_druid().leads() && !used_by_druid().server.has(Defect::waiting_commits);
}

}  // namespace druidwatch::simulation
