#include <algorithm>
#include <set>

#include "alerting/maintenance.hpp"
#include "analysis/ingestion/supervisors.hpp"
#include "analysis/queries/named_queries.hpp"
#include "cluster/all_checks.hpp"
#include "exporters/rows/picture.hpp"
#include "exporters/web/api/ingestion_json.hpp"
#include "exporters/web/api/json_parts.hpp"
#include "invariants/data/room.hpp"
#include "invariants/data/segments.hpp"
#include "stopping/advice.hpp"
#include "watch/gaps/remedies.hpp"

namespace druidwatch::exporters {
namespace {

namespace json = boost::json;

json::value number_or_null(std::optional<int> number) {
    return number ? json::value(*number) : json::value(nullptr);
}

std::optional<int> headroom_of(const watch::ClusterSnapshot& cluster, Tier tier) {
    const auto found = std::ranges::find(cluster.headroom, tier, &invariants::Headroom::tier);
    return found == cluster.headroom.end() ? std::nullopt : found->nodes;
}

json::object headroom_json(const watch::ClusterSnapshot& cluster) {
    json::object object;
    for (const auto& [tier, nodes] : cluster.headroom)
        object[name_of(tier)] = number_or_null(nodes);
    object["cluster"] = number_or_null(invariants::lowest(cluster.headroom));
    return object;
}

json::object node_json(const NodeRow& row) {
    json::object object{{"node", row.node}, {"state", name_of(row.state)}, {"note", row.note}};
    json::array leads;
    for (const auto tier : row.leads) leads.emplace_back(tier);
    object["leads"] = std::move(leads);
    if (row.lag.time) {
        object["lag_seconds"] = std::chrono::duration<double>(*row.lag.time).count();
    }
    if (row.lag.bytes) object["lag_bytes"] = *row.lag.bytes;
    if (row.query_time)
        object["query_seconds"] = std::chrono::duration<double>(*row.query_time).count();
    if (row.is_slow) object["is_slow"] = true;
    if (!row.version.empty()) object["version"] = row.version;
    if (row.started) object["started_at"] = rfc3339(*row.started);
    object["last_answer_at"] =
        row.last_answer ? json::value(rfc3339(*row.last_answer)) : json::value(nullptr);
    object["said"] = row.said;
    return object;
}

/// Whether a maintenance window covers everything about a node, not only one alert or one severity.
bool in_maintenance(const watch::Snapshot& snapshot, const std::string& cluster, Tier tier,
                    const std::string& node) {
    const std::map<std::string, std::string> labels{
        {"druid_cluster", cluster}, {"tier", std::string(name_of(tier))}, {"node", node}};
    return std::ranges::any_of(snapshot.maintenance, [&](const auto& window) {
        return (window.nodes.empty() || std::ranges::binary_search(window.nodes, node)) &&
               alerting::has_labels(labels, window.match);
    });
}

json::array windows_of_cluster(const watch::Snapshot& snapshot, const std::string& cluster) {
    auto windows = snapshot.maintenance;
    std::erase_if(windows, [&](const auto& one) { return !one.may_concern(cluster); });
    return windows_json(windows);
}

void add_data_tiers(json::object& historicals, const analysis::Facts& facts) {
    json::array tiers;
    const auto rooms = invariants::data::room_of_tiers(*facts.druid().data);
    for (const auto& tier : invariants::data::data_tiers(facts)) {
        json::object object{{"name", tier.name},
                            {"serving", tier.serving},
                            {"headroom", number_or_null(tier.headroom)}};
        if (const auto room = rooms.find(tier.name); room != rooms.end()) {
            object["used_ratio"] = room->second.share();
            object["can_heal"] = room->second.lacking == 0;
        }
        tiers.push_back(std::move(object));
    }
    historicals["druid_tiers"] = std::move(tiers);
    if (const auto at = facts.druid().data->counted_at)
        historicals["counted_at"] = rfc3339(at->wall);
}

json::array tiers_json(const watch::Snapshot& snapshot, const watch::ClusterSnapshot& cluster,
                       stopping::Situation& situation, const std::vector<TierRows>& all_rows) {
    // Each answer needs a copy of the view. With more nodes, only the node's own document has it.
    constexpr std::size_t most_advised = 100;
    std::size_t count = 0;
    cluster::for_each_node(cluster.view, [&](const auto&) { ++count; });
    const bool advises = count * snapshot.clusters.size() <= most_advised;
    json::array tiers;
    const auto& facts = situation.facts;
    for (const auto& [tier, rows] : all_rows) {
        json::array nodes;
        for (const auto& row : rows) {
            auto node = node_json(row);
            node["in_maintenance"] = in_maintenance(snapshot, cluster.view.name, tier, row.node);
            if (const auto answer =
                    advises ? stopping::advise_from_view(situation, row.node) : std::nullopt)
                node["ok_to_stop"] = name_of(answer->outcome());
            nodes.push_back(std::move(node));
        }
        tiers.push_back(json::object{{"tier", name_of(tier)},
                                     {"headroom", number_or_null(headroom_of(cluster, tier))},
                                     {"nodes", std::move(nodes)}});
        if (tier == Tier::historical) add_data_tiers(tiers.back().as_object(), facts);
    }
    return tiers;
}

json::object picture_json(const Picture& picture) {
    json::array culprits;
    for (const auto& [tier, node] : picture.culprits)
        culprits.push_back(json::object{{"tier", name_of(tier)}, {"node", node}});
    json::array connections;
    for (const auto& one : picture.connections) {
        json::array cuts;
        for (const auto& [from, to] : one.cuts)
            cuts.push_back(json::object{{"from", from}, {"to", to}});
        connections.push_back(json::object{{"from", name_of(one.from)},
                                           {"to", name_of(one.to)},
                                           {"state", name_of(one.state)},
                                           {"cuts", std::move(cuts)}});
    }
    return {{"culprits", std::move(culprits)}, {"connections", std::move(connections)}};
}

json::value fault_age_json(const watch::Health& health) {
    if (health.fault_age.empty()) return nullptr;
    return json::object{{"text", health.fault_age}, {"since", rfc3339(health.fault_since)}};
}

json::array supervisors_json(const cluster::ClusterView& view, Monotonic now) {
    const auto time_or_null = [](std::optional<Instant> at) {
        return at ? json::value(rfc3339(at->wall)) : json::value(nullptr);
    };
    json::array array;
    for (const auto& one : analysis::supervisors(view, now)) {
        const auto& known = one.known;
        const auto* stream = known.stream.get();
        array.push_back(json::object{
            {"id", one.id},
            {"data_source", known.data_source},
            {"state", name_of(one.state)},
            {"note", one.why},
            {"last_answer_at", time_or_null(known.answered_at)},
            {"proved_at", time_or_null(stream ? stream->proved_at() : std::nullopt)},
            {"stalled_at", time_or_null(stream ? stream->stalled_at() : std::nullopt)}});
    }
    return array;
}

json::array named_queries_json(const analysis::Facts& facts) {
    const auto& view = facts.view;
    json::array array;
    if (!view.druid) return array;
    for (const auto& query : view.druid->named_queries) {
        const auto status = analysis::status_of(query, facts);
        const auto* last = query.rounds.newest();
        array.push_back(
            json::object{{"name", query.node},
                         {"state", name_of(status.state)},
                         {"note", status.evidence.empty() ? "" : status.evidence.front().said},
                         {"last_answer_at", last ? json::value(rfc3339(last->answered.wall))
                                                 : json::value(nullptr)}});
    }
    return array;
}

json::array certificates_json(const cluster::ClusterView& view) {
    json::array array;
    if (!view.certificates) return array;
    const auto time_of = [](std::int64_t at) { return rfc3339(WallTime(seconds(at))); };
    for (const auto& one : view.certificates->ends)
        array.push_back(json::object{{"holder", one.holder},
                                     {"side", one.side()},
                                     {"ends_at", time_of(one.first_end)},
                                     {"expiring", one.is_expiring()}});
    return array;
}

json::array refused_checks_json(const watch::Snapshot& snapshot,
                                const watch::ClusterSnapshot& cluster) {
    json::array array;
    for (const auto& [asked, failure] : watch::refused_checks(cluster.view, snapshot.taken.mono)) {
        array.push_back(json::object{
            {"tier", name_of(asked.check.tier)},
            {"node", asked.node},
            {"question", asked.check.title},
            {"reason", name_of(failure.reason)},
            {"said", failure.answer},
            {"remedy", watch::remedy_text(asked, failure, file_of(snapshot, cluster))}});
    }
    return array;
}

/// The alerts of a cluster that this agent keeps although their verdicts hold. Its peers must not
/// end them before.
std::set<alerting::AlertKey> kept_alerts(const watch::ClusterSnapshot& cluster) {
    std::set<alerting::AlertKey> kept;
    for (const auto& alert : cluster.alerts) {
        if (alert.basis == alerting::Basis::kept) kept.insert(alert.key);
    }
    return kept;
}

std::ptrdiff_t count_passed(const watch::ClusterSnapshot& cluster) {
    std::ptrdiff_t count = 0;
    for (const auto& [invariant, verdicts] : cluster.evaluated)
        count +=
            std::ranges::count(verdicts, invariants::State::holds, &invariants::Verdict::state);
    return count;
}

json::array invariants_json(const watch::ClusterSnapshot& cluster, Passed passed) {
    const auto kept = kept_alerts(cluster);
    json::array array;
    for (const auto& [invariant, verdicts] : cluster.evaluated) {
        for (const auto& verdict : verdicts) {
            if (passed == Passed::counted && verdict.state == invariants::State::holds) continue;
            array.push_back(json::object{
                {"tier", name_of(invariant->id.tier)},
                {"name", invariant->id.name},
                {"node", verdict.node},
                {"state", invariants::name_of(verdict.state)},
                {"text", verdict.text},
                {"by_peer", verdict.by_peer},
                {"explained_by", verdict.explained_by ? to_string(verdict.explained_by->id) : ""},
                {"kept", kept.contains({cluster.view.name, invariant->id.tier,
                                        std::string(invariant->id.name), verdict.node,
                                        verdict.own_data_source})},
                {"evidence", evidence_json(verdict.evidence)}});
            if (!verdict.own_data_source.empty())
                array.back().as_object()["datasource"] = verdict.own_data_source;
        }
    }
    return array;
}

}  // namespace

json::array gaps_json(const watch::GapList& gaps) {
    json::array array;
    for (const auto& gap : gaps)
        array.push_back(json::object{{"what", gap.title()},
                                     {"nodes", json::array(gap.nodes.begin(), gap.nodes.end())},
                                     {"remedy", gap.remedy}});
    return array;
}

json::object parts_json(const watch::Health& health) {
    json::object parts;
    for (const auto& [name, state] : health.parts) parts[name] = name_of(state);
    return parts;
}

json::object cluster_json(const watch::Snapshot& snapshot, const watch::ClusterSnapshot& cluster,
                          Passed passed) {
    const auto healthy = cluster.health.is_healthy;
    stopping::Situation situation(cluster.view, snapshot.taken.mono);
    const auto rows = node_rows(situation.facts);
    json::object object{{"name", cluster.view.name},
                        {"stands", healthy ? json::value(*healthy) : json::value(nullptr)},
                        {"sentence", cluster.health.sentence},
                        {"fault_age", fault_age_json(cluster.health)},
                        {"parts", parts_json(cluster.health)},
                        {"complete", cluster.complete},
                        {"headroom", headroom_json(cluster)},
                        {"tiers", tiers_json(snapshot, cluster, situation, rows)},
                        {"picture", picture_json(picture_of(cluster, situation.facts, rows))},
                        {"supervisors", supervisors_json(cluster.view, snapshot.taken.mono)},
                        {"named_queries", named_queries_json(situation.facts)},
                        {"certificates", certificates_json(cluster.view)},
                        {"invariants", invariants_json(cluster, passed)},
                        {"passed_checks", count_passed(cluster)},
                        {"refused_questions", refused_checks_json(snapshot, cluster)},
                        {"windows", windows_of_cluster(snapshot, cluster.view.name)},
                        {"not_watched", gaps_json(gaps_of(snapshot, cluster))}};
    add_ingestion(object, ingestion_rows(cluster.view, snapshot.taken.mono), snapshot.taken.wall);
    return object;
}

json::array clusters_json(const watch::Snapshot& snapshot, Passed passed) {
    json::array array;
    for (const auto& cluster : snapshot.clusters)
        array.push_back(cluster_json(snapshot, cluster, passed));
    return array;
}

}  // namespace druidwatch::exporters
