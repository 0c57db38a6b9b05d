#include <algorithm>
#include <map>
#include <vector>

#include <fmt/format.h>

#include "cli/status/parts.hpp"

namespace druidwatch::cli {
namespace {

std::string_view mark_of(const ApiAlert& alert) {
    if (alert.in_maintenance) return "⏸";
    return alert.severity == "critical" || alert.severity == "warning" ? "✕" : "·";
}

/// "✕ critical DruidHaNoLeader, overlord, firing; fault since 2026-..., for 14 s"
std::string headline(const ApiAlert& alert, WallTime now) {
    auto place = alert.tier;
    if (!alert.node.empty()) place += " " + alert.node;
    const auto end = alert.resolved_at.value_or(now);
    const auto for_how_long = human(std::max(end - alert.since, WallTime::duration::zero()));
    std::string maintenance = alert.in_maintenance ? ", in maintenance" : "";
    if (alert.restart_awaited_until)
        maintenance =
            ", a normal restart: not sent before " + rfc3339(*alert.restart_awaited_until);
    return without_control_characters(fmt::format(
        "{} {} {}, {}, {}; fault since {}, for {}{}", mark_of(alert), alert.severity, alert.name,
        place, alert.state, rfc3339(alert.since), for_how_long, maintenance));
}

std::string reported_of(const ApiAlert& alert, WallTime now, const Look& look) {
    auto text = painted(wrapped(headline(alert, now), 0, look.columns),
                        colour_of_severity(alert.severity), look) +
                "\n";
    text += indented(alert.description, Colour::none, look);
    for (const auto& change : alert.changed_before)
        text += indented("Changed before: " + change, Colour::none, look);
    if (!alert.differs.empty()) text += indented(alert.differs, Colour::none, look);
    if (!alert.first_step.empty())
        text += indented("First: " + alert.first_step, Colour::none, look);
    if (!alert.cause.empty()) text += indented(alert.related(), Colour::none, look);
    for (const auto& [who, said, at] : alert.evidence) {
        text += indented(fmt::format("{}: {} ({})", who, said, rfc3339(at)), Colour::none, look);
    }
    if (!alert.runbook_url.empty()) {
        text += indented("runbook: " + alert.runbook_url, Colour::none, look);
    }
    return text;
}

/// An invariant that could not be checked, for the whole tier or for some nodes.
struct Concern {
    std::string invariant;
    std::vector<std::string> nodes;
};

void add(std::vector<Concern>& concerns, const ApiUnknown& unknown) {
    const auto invariant = unknown.tier + " " + unknown.name;
    auto found = std::ranges::find(concerns, invariant, &Concern::invariant);
    if (found == concerns.end()) found = concerns.insert(found, {.invariant = invariant});
    if (!unknown.node.empty()) found->nodes.push_back(unknown.node);
}

std::string words_of(const std::vector<Concern>& concerns) {
    std::string description;
    for (const auto& [invariant, nodes] : concerns) {
        description += (description.empty() ? "" : ", ") + invariant;
        if (nodes.size() == 1) description += " of " + nodes.front();
        if (nodes.size() > 1) description += fmt::format(" of {} nodes", nodes.size());
    }
    return description;
}

}  // namespace

std::string alert_list(const AgentView& view, std::string_view cluster, const Look& look) {
    // By urgency. Within a severity, causes come before their consequences.
    std::map<std::pair<bool, bool>, std::string> faults;
    std::string over;
    for (const auto& alert : view.alerts) {
        if (alert.cluster != cluster || !alert.is_open() || alert.name == watchdog_alert) continue;
        if (alert.over_since) {
            over += without_control_characters(fmt::format("· {}", alert_id(alert))) + "\n" +
                    indented(alert.description, Colour::none, look);
        } else {
            faults[{alert.severity != "critical",
                    !alert.cause.empty() || alert.severity == "info"}] +=
                reported_of(alert, view.taken, look);
        }
    }
    auto text = faults.empty() ? "" : painted("What is wrong", Colour::bold, look) + "\n";
    for (const auto& [urgency, lines] : faults) text += lines;
    return over.empty() ? text : text + painted("What is over", Colour::bold, look) + "\n" + over;
}

std::string window_list(const ApiCluster& cluster, const Look& look) {
    std::string text;
    for (const auto& window : cluster.windows) {
        const auto line = fmt::format("{} (id {})", window.text, window.id);
        text += "⏸ " + wrapped(without_control_characters(line), 2, look.columns) + "\n";
    }
    return text.empty() ? text : painted("Maintenance", Colour::bold, look) + "\n" + text;
}

std::string unknown_list(const ApiCluster& cluster, const Look& look) {
    // One missing answer may concern many invariants. So its text is printed once, with all of
    // them.
    std::vector<std::string> order;
    std::map<std::string, std::vector<Concern>> concerned;
    for (const auto& unknown : cluster.unknowns) {
        auto& concerns = concerned[unknown.text];
        if (concerns.empty()) order.push_back(unknown.text);
        add(concerns, unknown);
    }
    std::string text;
    for (const auto& description : order) {
        text += "? " + wrapped(without_control_characters(description.empty() ? "not asked yet"
                                                                              : description),
                               2, look.columns);
        text +=
            "\n" + indented("not checked: " + words_of(concerned[description]), Colour::none, look);
    }
    if (text.empty()) return text;
    return painted("Could not be checked", Colour::bold, look) + "\n" + text;
}

std::string unwatched_list(const ApiCluster& cluster, const Look& look) {
    std::string text;
    for (const auto& [what, remedy] : cluster.gaps) {
        text += "? " + wrapped(without_control_characters(what), 2, look.columns);
        text += "\n" + indented("remedy: " + remedy, Colour::none, look);
    }
    return text.empty() ? text : painted("Not watched", Colour::bold, look) + "\n" + text;
}

}  // namespace druidwatch::cli
