#include <set>
#include <sstream>

#include <fmt/format.h>

#include "exporters/prometheus/ingestion_metrics.hpp"
#include "exporters/prometheus/metrics.hpp"
#include "exporters/prometheus/reference.hpp"
#include "exporters/prometheus/subjects.hpp"
#include "support/catch.hpp"
#include "support/story.hpp"

namespace test_subjects {

using namespace druidwatch;
using namespace druidwatch::exporters;
using Catch::Contains;

namespace {

void enrich_databases(test::Scene& scene) {
    auto primary = *scene.view().metadata->nodes.front().state.newest()->answer;
    primary.version = "15.18";
    primary.slots = {{.name = "standby", .active = true, .retained = 4096}};
    primary.synchronous = cluster::SynchronousCommits{
        .configured = true, .waiting = 1, .longest_wait = 0.5, .acknowledging = 1};
    primary.druid_sessions = 12;
    primary.group = cluster::Group{
        .id = "g", .size = 3, .reachable = 3, .quorum = true, .name = primary.identity};
    scene.says_database("pg1", primary).endpoint_leads_to("pg1").is_standby("pg2");
    auto& nodes = scene.view().metadata->nodes;
    nodes.back().lag.transactions = 7;
}

void enrich_zookeeper(test::Scene& scene) {
    auto state = test::leader_state(2);
    state.connections = 4;
    state.latency_sum = 10;
    state.latency_count = 10;
    auto& view = *scene.view().zookeeper;
    view.record_state(0, scene.answer(state));
    state.latency_sum = 30;
    state.latency_count = 20;
    view.record_state(0, scene.answer(state));
    for (const auto* member : {"zk1", "zk2", "zk3"}) scene.says_zxid(member, 0x100000002);
}

void enrich_data(test::Scene& scene) {
    auto& data = scene.view().druid->data.edit();
    data.servers["h1:8083"] = {.tier = "hot", .bytes = 10, .max_bytes = 100};
    data.sources["events"] = {
        .rules = {{.copies = {{"hot", 1}}}}, .unavailable = 0, .missing_replicas = 0};
    scene.answers_as_leader("m1", cluster::Role::overlord, {.workers = 2, .usable_workers = 1});
    scene.view().druid->ingestion.edit().take(
        {.id = "events", .offsets_age = 0ms, .partitions = {{"0", "7"}}}, {"m1", {}, false}, {},
        scene.instant());
}

void add_named_query(test::Scene& scene) {
    auto& query = scene.view().druid->named_queries.emplace_back(
        config::NamedQuery{.name = "fresh", .sql = "SELECT 1"});
    query.record(scene.answer(cluster::QueryRound{{{.value = 1}}}));
}

/// A snapshot that has a value for every metric, but for the figures of data sources and workers.
watch::Snapshot all_there_is() {
    auto snapshot = test::story("healthy").until(1s).snapshot();
    test::Scene scene;
    scene.at(1s).all_is_well();
    enrich_databases(scene);
    enrich_zookeeper(scene);
    enrich_data(scene);
    add_named_query(scene);
    scene.view().druid->brokers.front().query_times.edit().add(40ms, scene.instant().mono);
    scene.view().last_seen.edit().processes["b1:8082"] = {.started = scene.instant().wall,
                                                          .version = {{"version", "33.0.0"}}};
    scene.view().certificates.edit().ends = {{.holder = "m1:8081", .first_end = 1}};
    snapshot.other_certificates.ends = {{.holder = "watch2:19105", .first_end = 1}};
    test::change_first_cluster(snapshot, [&](auto& cluster) { cluster.view = scene.view(); });
    snapshot.other_alerts.push_back({.key = {"production", Tier::broker, "NodeDown", "b1:8082"}});
    snapshot.history = history::HistoryStatus{.written = 3};
    snapshot.is_recording_written = true;
    snapshot.peers.push_back({.peer = "watch2:19105", .answers = true});
    return snapshot;
}

std::string exported(const watch::Snapshot& snapshot) {
    return write_metrics(snapshot, read_process_usage()) +
           write_probe_metrics(snapshot, {.success = true, .took = 3ms});
}

/// The names in the lines "# TYPE druid_ha_node_up gauge".
std::set<std::string> names_in(const std::string& text) {
    std::set<std::string> names;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
        if (line.starts_with("# TYPE ")) names.insert(line.substr(7, line.rfind(' ') - 7));
    }
    return names;
}

std::vector<Family> all_declared() {
    std::vector<Family> all;
    for (const auto& subject : subjects()) {
        all.insert(all.end(), subject.families.begin(), subject.families.end());
    }
    return all;
}

}  // namespace

TEST_CASE("every declared metric is exported, and no other") {
    std::set<std::string> declared;
    for (const auto& family : all_declared()) declared.insert(std::string(family.name));
    const auto of_ingestion = test::metrics_of_example(data_source_metrics()) +
                              test::metrics_of_example(ingestion_metrics());
    CHECK(names_in(exported(all_there_is()) + of_ingestion) == declared);
}

TEST_CASE("alerts are counted by cluster, severity and state, without those in maintenance") {
    auto snapshot = test::story("healthy").until(1s).snapshot();
    const auto add = [&](const char* cluster, alerting::AlertState state, bool in_maintenance) {
        snapshot.other_alerts.push_back({.key = {cluster, Tier::broker, "NodeDown", "b1:8082"},
                                         .severity = invariants::Severity::warning,
                                         .state = state,
                                         .in_maintenance = in_maintenance});
    };
    add("production", alerting::AlertState::firing, false);
    add("production", alerting::AlertState::firing, false);
    add("production", alerting::AlertState::firing, true);
    add("production", alerting::AlertState::pending, false);
    add("staging", alerting::AlertState::firing, false);
    const auto text = exported(snapshot);
    const auto has = [](std::string_view rest) {
        return Catch::Contains(
            fmt::format(R"(druid_ha_alerts{{druid_cluster="production",{})", rest));
    };
    CHECK_THAT(text, has(R"(severity="warning",state="firing"} 2)"));
    CHECK_THAT(text, has(R"(severity="warning",state="pending"} 1)"));
    CHECK_THAT(text, has(R"(severity="critical",state="firing"} 0)"));
}

TEST_CASE("an alert has a metric for its maintenance until it has resolved") {
    auto snapshot = test::story("healthy").until(1s).snapshot();
    using alerting::AlertState;
    for (const auto& [node, muted, state] : {std::tuple{"b1:8082", true, AlertState::pending},
                                             std::tuple{"b2:8082", false, AlertState::firing},
                                             std::tuple{"b3:8082", true, AlertState::resolved}}) {
        snapshot.other_alerts.push_back({.key = {"production", Tier::broker, "NodeDown", node},
                                         .state = state,
                                         .in_maintenance = muted});
    }
    const auto text = exported(snapshot);
    const auto series = [](std::string_view node) {
        return fmt::format(R"(druid_ha_alert_in_maintenance{{druid_cluster="production",)"
                           R"(invariant="NodeDown",node="{}",tier="broker"}} )",
                           node);
    };
    CHECK_THAT(text, Catch::Contains(series("b1:8082") + "1"));
    CHECK_THAT(text, Catch::Contains(series("b2:8082") + "0"));
    CHECK_THAT(text, !Catch::Contains(series("b3:8082")));
}

TEST_CASE(
    "an alert has a metric that says whether it is kept, also for some minutes after its end") {
    auto snapshot = test::story("healthy").until(1s).snapshot();
    using alerting::AlertState;
    for (const auto& [node, kept, state] : {std::tuple{"b1:8082", true, AlertState::firing},
                                            std::tuple{"b2:8082", false, AlertState::firing},
                                            std::tuple{"b3:8082", false, AlertState::resolved}}) {
        snapshot.other_alerts.push_back(
            {.key = {"production", Tier::broker, "NodeDown", node},
             .state = state,
             .basis = kept ? alerting::Basis::kept : alerting::Basis::violation});
    }
    // If a cluster was removed and is watched again, its alerts are there twice.
    snapshot.other_alerts.push_back({.key = {"production", Tier::broker, "NodeDown", "b1:8082"},
                                     .state = AlertState::resolved,
                                     .ends_elsewhere = true});
    const auto text = exported(snapshot);
    const auto series = [](std::string_view node) {
        return fmt::format(R"(druid_ha_alert_kept{{druid_cluster="production",)"
                           R"(invariant="NodeDown",node="{}",tier="broker"}} )",
                           node);
    };
    CHECK_THAT(text, Catch::Contains(series("b1:8082") + "1"));
    CHECK_THAT(text, !Catch::Contains(series("b1:8082") + "0"));
    CHECK_THAT(text, Catch::Contains(series("b2:8082") + "0"));
    CHECK_THAT(text, Catch::Contains(series("b3:8082") + "0"));
}

TEST_CASE("the names, units and labels of metrics follow the conventions") {
    std::set<std::string_view> names;
    for (const auto& subject : subjects()) {
        for (const auto& family : subject.families) {
            CAPTURE(family.name);
            CHECK(names.insert(family.name).second);
            CHECK(family.sample);
            CHECK(family.name.starts_with("druid_ha_") == (subject.about == About::watched));
            CHECK(family.name.starts_with("druidwatch_") == (subject.about == About::agent));
            CHECK((family.name.ends_with("_total")) == (family.kind == Kind::counter));
            for (const std::string unit : {"seconds", "bytes", "ratio"}) {
                const bool named = family.name.find("_" + unit) != family.name.npos;
                CHECK(named == (family.unit == unit));
            }
            CHECK(family.name.ends_with("_info") == (family.unit == "1"));
            CHECK(std::ranges::is_sorted(family.labels));
            const bool of_a_cluster =
                std::ranges::find(family.labels, "druid_cluster") != family.labels.end();
            CHECK(of_a_cluster == (subject.about == About::watched));
            CHECK(family.help.ends_with("."));
            CHECK(family.help.find_first_of("\n\\|") == family.help.npos);
            CHECK_FALSE(family.absent.ends_with("."));
        }
    }
}

TEST_CASE("no label has a name that Prometheus or its operator gives to targets") {
    for (const auto& family : all_declared()) {
        for (const auto* taken : {"job", "instance", "cluster", "service", "namespace", "pod",
                                  "container", "endpoint", "type", "role"}) {
            CAPTURE(family.name, taken);
            CHECK(std::ranges::find(family.labels, taken) == family.labels.end());
        }
    }
}

TEST_CASE("the reference has a row for every metric") {
    const auto text = metrics_reference();
    for (const auto& family : all_declared()) {
        CHECK_THAT(text, Contains("\n| `" + std::string(family.name) + "` | "));
    }
    CHECK_THAT(text, Contains("| `druid_ha_replication_retained_bytes` | gauge | bytes | "
                              "`druid_cluster` `node` `slot` | WAL that a replication slot of "
                              "PostgreSQL retains. | if it retains no WAL yet |"));
}

}  // namespace test_subjects
