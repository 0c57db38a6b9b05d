#include <fmt/format.h>

#include "exporters/rows/tier_rows.hpp"

namespace druidwatch::exporters {
namespace {

using cluster::ServerMode;
using cluster::ZooKeeperMember;

/// Why a member that answers does not serve as it should; empty if it does.
std::string trouble(const ZooKeeperMember& member, bool alone, Monotonic now) {
    const auto* session = member.new_session.current(now);
    const auto* state = member.state.current(now);
    if (state && state->mode == ServerMode::not_serving) return "not serving";
    if (session && session->read_only) return "read-only";
    if (state && state->mode == ServerMode::standalone && !alone) return "standalone";
    if (const auto* failure = member.new_session.failure(now)) {
        const auto reach = cluster::probe_status_of(failure->reason);
        if (reach == cluster::ProbeStatus::no_response) return "no new sessions";
        if (reach != cluster::ProbeStatus::not_allowed) return "rejects new sessions";
    }
    return {};
}

NodeRow row_of(const ZooKeeperMember& member, bool alone, Monotonic now) {
    auto summary =
        NodeStatusSummary(now).add(member.new_session).add(member.state).add(member.ruok);
    // Words are asked less often than sessions, so their answers may be from before its end.
    const auto last_answer = summary.row({}).last_answer;
    if (probe_status(member.new_session, now) == cluster::ProbeStatus::down &&
        last_answer < member.new_session.newest()->asked.wall) {
        summary = NodeStatusSummary(now).add(member.new_session);
    }
    auto row = summary.row(member.node);
    row.last_answer = last_answer;
    if (!summary.answers()) return row;

    const auto* state = member.state.current(now);
    if (state) {
        row.note = cluster::name_of(state->mode);
        row.said =
            state->version.empty() ? row.note : fmt::format("{}, {}", row.note, state->version);
        row.claims = state->mode == ServerMode::leader;
    } else {
        row.note = member.new_session.current(now) ? "grants sessions" : "imok";
        row.said = row.note;
    }
    if (row.claims.value_or(false)) {
        row.state = NodeState::leading;
        row.leads = {name_of(Tier::zookeeper)};
    }
    if (const auto why = trouble(member, alone, now); !why.empty()) {
        row.state = NodeState::degraded;
        row.note = row.note == why ? why : fmt::format("{} · {}", row.note, why);
    }
    return row;
}

}  // namespace

std::vector<NodeRow> zookeeper_rows(const cluster::ZooKeeperView& view, Monotonic now) {
    std::vector<NodeRow> rows;
    for (const auto& member : view.members) {
        rows.push_back(row_of(member, view.members.size() == 1, now));
    }
    return rows;
}

}  // namespace druidwatch::exporters
