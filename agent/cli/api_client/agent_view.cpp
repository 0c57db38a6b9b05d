#include "cli/api_client/agent_view.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/json_fields.hpp"
#include "base/utf8.hpp"
#include "cli/api_client/reading.hpp"
#include "cli/version.hpp"
#include "invariants/catalog.hpp"

namespace druidwatch::cli {
namespace {

namespace json = boost::json;

std::optional<std::int64_t> maybe_count_of(const json::object& object, std::string_view key) {
    const auto* value = object.if_contains(key);
    if (!value || value->is_null()) return {};
    return value->to_number<std::int64_t>();
}

/// Reads each element of the array at `key` with `read`.
template <class Read>
auto each_of(const json::object& object, std::string_view key, Read read) {
    std::vector<decltype(read(object))> all;
    for (const auto& element : object.at(key).as_array()) all.push_back(read(element.as_object()));
    return all;
}

ApiWitness read_witness(const json::object& object) {
    return {text_of(object, "who"), text_of(object, "said"), time_of(object, "at")};
}

ApiAlert read_alert(const json::object& object) {
    return {.name = text_of(object, "alert"),
            .severity = text_of(object, "severity"),
            .cluster = text_of(object, "druid_cluster"),
            .tier = text_of(object, "tier"),
            .node = text_of(object, "node"),
            .state = text_of(object, "state"),
            .since = time_of(object, "since"),
            .resolved_at = maybe_time_of(object, "resolved_at"),
            .in_maintenance = object.at("in_maintenance").as_bool(),
            .description = text_of(object, "description"),
            .cause = text_of(object, "probable_cause"),
            .runbook_url = text_of(object, "runbook_url"),
            .evidence = each_of(object, "evidence", read_witness),
            .first_step = text_of(object, "first_step"),
            .over_since = maybe_time_of(object, "over_since"),
            .restart_awaited_until = maybe_time_of(object, "restart_awaited_until"),
            .changed_before = json::value_to<std::vector<std::string>>(object.at("changed_before")),
            .differs = text_of(object, "differs")};
}

ApiNode read_node(const json::object& object) {
    ApiNode node{
        .node = text_of(object, "node"),
        .state = text_of(object, "state"),
        .note = text_of(object, "note"),
        .lag_seconds = maybe_number_of(object, "lag_seconds"),
        .lag_bytes = maybe_count_of(object, "lag_bytes"),
        .query_seconds = maybe_number_of(object, "query_seconds"),
        .is_slow = object.contains("is_slow"),
        .last_answer = maybe_time_of(object, "last_answer_at"),
        .in_maintenance = object.contains("in_maintenance") && object.at("in_maintenance") == true,
        .version = object.contains("version") ? text_of(object, "version") : "",
        .started = maybe_time_of(object, "started_at")};
    for (const auto& tier : object.at("leads").as_array()) {
        node.leads.emplace_back(tier.as_string());
    }
    return node;
}

ApiDruidTier read_druid_tier(const json::object& object) {
    return {text_of(object, "name"), maybe_count_of(object, "serving").value_or(0),
            maybe_count_of(object, "headroom"),
            !object.contains("can_heal") || object.at("can_heal") == true};
}

ApiTier read_tier(const json::object& object) {
    ApiTier tier{text_of(object, "tier"), maybe_count_of(object, "headroom"),
                 each_of(object, "nodes", read_node)};
    if (object.contains("druid_tiers"))
        tier.druid_tiers = each_of(object, "druid_tiers", read_druid_tier);
    return tier;
}

ApiSupervisor read_supervisor(const json::object& object) {
    return {text_of(object, "id"),
            text_of(object, "state"),
            text_of(object, "note"),
            maybe_time_of(object, "last_answer_at"),
            maybe_time_of(object, "proved_at"),
            maybe_time_of(object, "stalled_at"),
            object.contains("data_source") ? text_of(object, "data_source") : ""};
}

ApiDataSource read_data_source(const json::object& object) {
    return {
        .name = text_of(object, "name"),
        .state = text_of(object, "state"),
        .note = text_of(object, "note"),
        .is_in_trouble = object.at("in_trouble").as_bool(),
        .last_arrival = maybe_time_of(object, "last_arrival_at"),
        .lag_seconds = maybe_number_of(object, "lag_seconds"),
        .is_lag_at_least = object.contains("lag_at_least") && object.at("lag_at_least") == true};
}

ApiWorker read_worker(const json::object& object) {
    return {text_of(object, "node"), text_of(object, "state"), text_of(object, "note"),
            maybe_count_of(object, "slots"), maybe_count_of(object, "used_slots")};
}

ApiNode read_named_query(const json::object& object) {
    return {.node = text_of(object, "name"),
            .state = text_of(object, "state"),
            .note = text_of(object, "note"),
            .last_answer = maybe_time_of(object, "last_answer_at")};
}

ApiWindow read_window(const json::object& object) {
    return {text_of(object, "id"), text_of(object, "text")};
}

ApiRefusal read_refusal(const json::object& object) {
    return {text_of(object, "node"), text_of(object, "question"), text_of(object, "said"),
            text_of(object, "remedy")};
}

ApiGap read_gap(const json::object& object) {
    return {text_of(object, "what"), text_of(object, "remedy")};
}

ApiCluster read_cluster(const json::object& object) {
    ApiCluster cluster{.name = text_of(object, "name"),
                       .sentence = text_of(object, "sentence"),
                       .tiers = each_of(object, "tiers", read_tier),
                       .refusals = each_of(object, "refused_questions", read_refusal),
                       .supervisors = each_of(object, "supervisors", read_supervisor),
                       .gaps = each_of(object, "not_watched", read_gap),
                       .windows = each_of(object, "windows", read_window),
                       .named_queries = each_of(object, "named_queries", read_named_query),
                       .data_sources = each_of(object, "data_sources", read_data_source),
                       .workers = each_of(object, "workers", read_worker),
                       .free_slots = maybe_count_of(object, "free_slots")};
    if (const auto& healthy = object.at("stands"); !healthy.is_null()) {
        cluster.healthy = healthy.as_bool();
    }
    for (const auto& element : object.at("invariants").as_array()) {
        const auto& verdict = element.as_object();
        if (text_of(verdict, "state") != "unknown" || !text_of(verdict, "explained_by").empty())
            continue;
        cluster.unknowns.push_back({text_of(verdict, "tier"), text_of(verdict, "name"),
                                    text_of(verdict, "node"), text_of(verdict, "text")});
    }
    return cluster;
}

std::vector<ApiReceiver> read_undelivered(const json::object& alerts) {
    std::vector<ApiReceiver> undelivered;
    for (const auto& [key, kind, name] :
         {std::tuple("alertmanagers", "Alertmanager ", "url"), {"webhooks", "The ", "name"}}) {
        for (const auto& element : alerts.at(key).as_array()) {
            ApiReceiver one{kind + text_of(element.as_object(), name),
                            text_of(element.as_object(), "error")};
            if (!one.error.empty()) undelivered.push_back(std::move(one));
        }
    }
    return undelivered;
}

std::string why_unreadable(std::string_view answer, std::string_view error) {
    const auto of_agent = std::string(string_at(parse_json(answer), "version"));
    if (of_agent.empty() || of_agent == version())
        return fmt::format("this is not an answer of druidwatch: {}", error);
    return fmt::format("the agent is druidwatch {}, and this command is {}: use the same version",
                       without_control_characters(of_agent), version());
}

}  // namespace

std::expected<AgentView, std::string> read_agent_view(std::string_view clusters,
                                                      std::string_view alerts) {
    // Boost.JSON throws if a field is missing or has another type.
    try {
        const auto state = parse_answer(clusters);
        const auto& reported = state.as_object();
        const auto troubles = parse_answer(alerts);
        // The alerts are of a later request. None may seem to fire before it did.
        const auto taken =
            std::max(time_of(reported, "taken"), time_of(troubles.as_object(), "taken"));
        return AgentView{.agent = text_of(reported, "agent"),
                         .version = text_of(reported, "version"),
                         .config_file = text_of(reported, "config_file"),
                         .taken = taken,
                         .clusters = each_of(reported, "clusters", read_cluster),
                         .alerts = each_of(troubles.as_object(), "alerts", read_alert),
                         .undelivered = read_undelivered(troubles.as_object())};
    } catch (const std::exception& error) {
        return std::unexpected(why_unreadable(clusters, error.what()));
    }
}

int exit_status(const AgentView& view) {
    const auto fires = [&](std::string_view severity) {
        return std::ranges::any_of(view.alerts, [&](const ApiAlert& alert) {
            return alert.is_firing() && !alert.over_since && !alert.in_maintenance &&
                   alert.severity == severity;
        });
    };
    const bool unhealthy = std::ranges::any_of(
        view.clusters, [](const ApiCluster& cluster) { return cluster.healthy == false; });
    const bool unclear = std::ranges::any_of(
        view.clusters, [](const ApiCluster& cluster) { return !cluster.healthy; });
    if (unhealthy || fires("critical")) return 2;
    if (fires("warning")) return 1;
    return unclear ? 3 : 0;
}

std::string ApiAlert::related() const {
    return invariants::describe_related(parse_tier(tier).value_or(Tier::agent), cause);
}

std::string alert_id(const ApiAlert& alert) {
    std::string id;
    for (const auto& part : {alert.cluster, alert.tier, alert.name, alert.node}) {
        if (!part.empty()) id += (id.empty() ? "" : " ") + part;
    }
    return id;
}

}  // namespace druidwatch::cli
