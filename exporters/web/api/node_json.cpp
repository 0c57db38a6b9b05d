#include "exporters/web/api/node_json.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "cluster/all_checks.hpp"
#include "exporters/web/api/describe_answer.hpp"
#include "exporters/web/api/json_parts.hpp"
#include "stopping/advice.hpp"

namespace druidwatch::exporters {
namespace {

namespace json = boost::json;

json::array failures_json(const cluster::FailureLog& log, Monotonic now) {
    json::array failures;
    for (const auto& period : log.last_hour(now)) {
        failures.push_back(json::object{{"reason", name_of(period.reason)},
                                        {"times", period.times},
                                        {"first", rfc3339(period.first.wall)},
                                        {"last", rfc3339(period.last.wall)}});
    }
    return failures;
}

/// Whether an answer has arrived, but says that the node does not do its work.
bool shows_fault(std::string_view /*check*/, const auto& /*answer*/) { return false; }

bool shows_fault(std::string_view check, bool answer) { return !answer && check == "readiness"; }

bool shows_fault(std::string_view /*check*/, const cluster::SampleRound& round) {
    return std::ranges::any_of(round.queries, &cluster::SampleQuery::has_failed);
}

bool shows_fault(std::string_view /*check*/, const cluster::DataQueries& queries) {
    return std::ranges::any_of(queries.by_data_source, [](const auto& one) {
        return cluster::SampleQuery{one.second.outcome}.has_failed();
    });
}

bool shows_fault(std::string_view /*check*/, const cluster::StoreRead& read) {
    return read.status == cluster::StoreRead::Status::failed;
}

/// `ok` is null if the check has not run yet.
template <class T>
json::object check_json(const cluster::CheckId& asked,
                        const cluster::ObservationHistory<T>& history, Monotonic now) {
    json::object object{{"tier", name_of(asked.check.tier)},
                        {"question", asked.check.title},
                        {"ok", nullptr},
                        {"said", ""}};
    if (const auto* newest = history.newest()) {
        const auto took = newest->answered.mono - newest->asked.mono;
        object["ok"] = newest->answer.has_value();
        if (newest->answer && shows_fault(asked.check.id, *newest->answer))
            object["shows_fault"] = true;
        object["said"] =
            newest->answer ? describe(*newest->answer) : to_string(newest->answer.error());
        object["asked_at"] = rfc3339(newest->asked.wall);
        object["took_seconds"] = std::chrono::duration<double>(took).count();
    }
    if (const auto* last = history.last_answer()) {
        object["last_answer_at"] = rfc3339(last->answered.wall);
        object["last_answer"] = describe(*last->answer);
    }
    object["failures"] = failures_json(history.timeline().failures(), now);
    return object;
}

json::value process_json(const cluster::LastSeen& last_seen, std::string_view node) {
    const auto* process = last_seen.find(node);
    if (!process) return nullptr;
    const auto differences = cluster::PeerComparison(last_seen).differences_of(*process);
    return json::object{
        {"version", process->version_name()},
        {"started_at", process->started ? json::value(rfc3339(*process->started)) : nullptr},
        {"differences", json::array(differences.begin(), differences.end())}};
}

}  // namespace

std::optional<std::string> node_document(const watch::Snapshot& snapshot, std::string_view cluster,
                                         std::string_view node, std::string_view user) {
    const auto found = std::ranges::find(snapshot.clusters, cluster,
                                         [](const auto& each) { return each.view.name; });
    if (found == snapshot.clusters.end()) return {};
    json::array checks;
    cluster::for_each_history(found->view, [&](const cluster::CheckId& asked, const auto& history) {
        if (asked.node != node) return;
        checks.push_back(check_json(asked, history, snapshot.taken.mono));
    });
    if (checks.empty()) return {};
    stopping::Situation situation(found->view, snapshot.taken.mono);
    const auto answer = stopping::advise_from_view(situation, std::string(node));
    const bool may_set_maintenance =
        snapshot.config &&
        std::ranges::count(snapshot.config->alerting.maintenance_users, user) > 0;
    return json::serialize(
        json::object{{"agent", snapshot.agent},
                     {"version", snapshot.version},
                     {"taken", rfc3339(snapshot.taken.wall)},
                     {"cluster", cluster},
                     {"node", node},
                     {"process", process_json(*found->view.last_seen, node)},
                     {"ok_to_stop_text", answer ? stopping::text_of(*answer) : ""},
                     {"may_set_maintenance", may_set_maintenance},
                     {"questions", std::move(checks)}});
}

}  // namespace druidwatch::exporters
