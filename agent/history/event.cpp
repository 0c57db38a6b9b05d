#include "history/event.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "cluster/log_positions.hpp"
#include "config/maintenance.hpp"

namespace druidwatch::history {
namespace {

std::string lost(const LeaderChange& change) {
    if (!change.lost_bytes && !change.lost_transactions) return {};
    return "; " + cluster::describe_loss(change.lost_bytes, change.lost_transactions);
}

std::string reported(const LeaderChange& change) {
    const auto gap = change.gap > 0ms
                         ? fmt::format(". No leader was seen for {}", human(change.gap))
                         : std::string();  // both led for a while
    return fmt::format("{} leads now instead of {}{}{}.", change.to, change.from, gap,
                       lost(change));
}

std::string reported(const Overlap& overlap) {
    return fmt::format("{} and {} both led for at least {}.", overlap.one, overlap.other,
                       human(overlap.until - overlap.from));
}

std::string reported(const AlertChange& alert) {
    if (alert.resolved) return fmt::format("Resolved: {}", alert.description);
    return alert.description;
}

std::string reported(const AgentChange& change) {
    if (!change.stopped) return fmt::format("{} started.", change.agent);
    return fmt::format("{} {}.", change.agent, change.cut_off ? "ended unexpectedly" : "stopped");
}

std::string reported(const PartsChange& change) { return change.description; }

std::string reported(const WindowChange& change) {
    if (change.window.accepts_loss) return describe(change.window) + ".";
    if (!change.ended) return fmt::format("Maintenance of {}.", describe(change.window));
    const auto& by = change.window.ended_by;
    return fmt::format("The maintenance of {} {}.", title_of(change.window),
                       by.empty() ? "ended" : "was ended by " + by);
}

std::string reported(const cluster::Change& change) { return describe(change); }

}  // namespace

Kind kind_of(const Event& event) {
    if (const auto* change = std::get_if<WindowChange>(&event.what)) {
        if (change->window.accepts_loss) return Kind::loss_accepted;
        return change->ended ? Kind::maintenance_ended : Kind::maintenance_began;
    }
    if (std::holds_alternative<cluster::Change>(event.what)) return Kind::change;
    if (std::holds_alternative<PartsChange>(event.what)) return Kind::parts;
    if (std::holds_alternative<LeaderChange>(event.what)) return Kind::leader_change;
    if (std::holds_alternative<Overlap>(event.what)) return Kind::overlap;
    if (const auto* alert = std::get_if<AlertChange>(&event.what)) {
        return alert->resolved ? Kind::alert_resolved : Kind::alert_fired;
    }
    return std::get<AgentChange>(event.what).stopped ? Kind::agent_stopped : Kind::agent_started;
}

std::string_view name_of(Kind kind) {
    switch (kind) {
        case Kind::leader_change:
            return "leader_change";
        case Kind::overlap:
            return "overlap";
        case Kind::alert_fired:
            return "alert_fired";
        case Kind::alert_resolved:
            return "alert_resolved";
        case Kind::agent_started:
            return "agent_started";
        case Kind::agent_stopped:
            return "agent_stopped";
        case Kind::parts:
            return "parts";
        case Kind::maintenance_began:
            return "maintenance_began";
        case Kind::maintenance_ended:
            return "maintenance_ended";
        case Kind::loss_accepted:
            return "loss_accepted";
        case Kind::change:
            return "change";
    }
    std::unreachable();
}

std::optional<Kind> parse_kind(std::string_view name) {
    const auto* found =
        std::ranges::find_if(all_kinds, [&](Kind kind) { return name_of(kind) == name; });
    return found == std::end(all_kinds) ? std::nullopt : std::optional(*found);
}

std::string sentence(const Event& event) {
    return std::visit([](const auto& what) { return reported(what); }, event.what);
}

bool matches(const Event& event, const Query& query) {
    return event.at >= query.from && event.at <= query.to &&
           (!query.cluster || event.cluster.empty() || event.cluster == *query.cluster) &&
           (query.kind ? kind_of(event) == *query.kind : kind_of(event) != Kind::change);
}

}  // namespace druidwatch::history
