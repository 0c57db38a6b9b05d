#include "watch/peers/peer_report.hpp"

#include <algorithm>

#include <boost/json/parse.hpp>
#include <boost/json/value_to.hpp>
#include <fmt/format.h>

#include "base/json_fields.hpp"
#include "config/maintenance.hpp"

namespace druidwatch::watch {
namespace {

namespace json = boost::json;

// A peer makes a new view every second. So the view in its answer may be that old.
constexpr milliseconds longest_age_of_a_view = 1s;

std::string text(const json::value& value) { return json::value_to<std::string>(value); }

std::optional<WallTime> time(const json::value& value) {
    if (!value.is_string()) return {};
    const auto at = config::parse_wall_time(text(value));
    return at ? std::optional(*at) : std::nullopt;
}

alerting::LabelSet labels_in(const json::value& object) {
    alerting::LabelSet labels;
    for (const auto& field : object.as_object()) labels.emplace(field.key(), text(field.value()));
    return labels;
}

bool is_reached(std::string_view state) {
    return state == "up" || state == "leading" || state == "degraded";
}

cluster::PeerReach probe_status_of(const json::object& cluster, WallTime taken) {
    cluster::PeerReach reach;
    for (const auto& tier : cluster.at("tiers").as_array()) {
        for (const auto& node : tier.at("nodes").as_array()) {
            const auto answered = time(node.at("last_answer_at"));
            if (!answered || !is_reached(text(node.at("state")))) continue;
            const std::chrono::nanoseconds ago = taken - std::clamp(*answered, taken - 24h, taken);
            const auto& found =
                reach.try_emplace(text(node.at("node")), ago + longest_age_of_a_view).first;
            found->second = std::min(found->second, ago + longest_age_of_a_view);
        }
    }
    return reach;
}

/// The state that a verdict proves; nullopt for "unknown".
std::optional<alerting::PeerState> proved_state(std::string_view name) {
    if (name == name_of(invariants::State::holds)) return alerting::PeerState::holds;
    if (name == name_of(invariants::State::violated)) return alerting::PeerState::violated;
    return {};
}

/// Reads the verdicts that the peer itself has proved:
///
///     {"tier": "master", "name": "NodeDown", "node": "m1:8081", "state": "violated",
///      "by_peer": false, "kept": false, ...}
///
/// If the peer keeps an alert for a while, its end counts only after that. Otherwise Alertmanager
/// would get both its end and the alert again and again.
alerting::PeerVerdicts::Proved proved_by(const json::object& cluster) {
    alerting::PeerVerdicts::Proved proved;
    for (const auto& value : cluster.at("invariants").as_array()) {
        const auto& verdict = value.as_object();
        const auto state = proved_state(text(verdict.at("state")));
        const auto tier = parse_tier(text(verdict.at("tier")));  // newer agents may have more
        if (!state || !tier || verdict.at("by_peer") == true) continue;
        proved.emplace(alerting::AlertKey{text(cluster.at("name")), *tier, text(verdict.at("name")),
                                          text(verdict.at("node")),
                                          std::string(string_at(value, "datasource"))},
                       verdict.at("kept") == true ? alerting::PeerState::kept : *state);
    }
    return proved;
}

std::set<alerting::LabelSet> alerts_in(const json::value& sends) {
    std::set<alerting::LabelSet> alerts;
    for (const auto& labels : sends.as_array()) {
        alerts.insert(labels_in(labels));
    }
    return alerts;
}

/// During an upgrade, the peer is of the last release, and may lack a list.
void add_windows(PeerReport& report, const json::object& root) {
    for (const auto* key : {"maintenance", "maintenance_of_nodes", "acceptances"}) {
        if (!root.contains(key)) continue;
        for (const auto& window : root.at(key).as_array())
            report.maintenance.emplace_back(config::read_window(window)).peer = report.agent;
    }
}

}  // namespace

std::expected<PeerReport, std::string> read_peer_report(std::string_view document) {
    if (has_too_many_values(document))
        return std::unexpected(fmt::format("its answer has more than {} values", max_json_values));
    try {
        const auto parsed = json::parse(document);
        const auto& root = parsed.as_object();
        PeerReport report{.agent = text(root.at("agent")), .taken = text(root.at("taken"))};
        const auto taken = time(root.at("taken"));
        if (!taken) return std::unexpected("its view has no time");
        for (const auto& cluster : root.at("clusters").as_array()) {
            const auto& object = cluster.as_object();
            report.clusters[text(object.at("name"))] = probe_status_of(object, *taken);
            report.proved[text(object.at("name"))] = proved_by(object);
        }
        report.sends = alerts_in(root.at("sends"));
        add_windows(report, root);
        if (const auto* told = root.if_contains("told")) report.told = alerting::read_told(*told);
        if (const auto* rolls = root.if_contains("rolls")) report.rolls = read_roll_claims(*rolls);
        return report;
    } catch (const std::exception&) {
        return std::unexpected("its answer is not from a druidwatch agent");
    }
}

}  // namespace druidwatch::watch
