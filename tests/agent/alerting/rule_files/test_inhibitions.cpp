#include "alerting/rule_files/alertmanager_config.hpp"
#include "alerting/rule_files/inhibitions.hpp"
#include "support/catch.hpp"

namespace test_inhibitions {

using namespace druidwatch;
using namespace druidwatch::alerting;

namespace {

std::vector<std::string> labels_of(const std::string& source, const std::string& target,
                                   const std::string& tier) {
    for (const auto& inhibition : inhibitions({})) {
        const bool has_it =
            std::ranges::find(inhibition.targets, target) != inhibition.targets.end();
        if (inhibition.source == source && inhibition.target_tier == tier && has_it) {
            return inhibition.equal;
        }
    }
    return {"there is none"};
}

}  // namespace

TEST_CASE("the inhibitions are exactly the causes of the catalog") {
    std::size_t causes = 0;
    for (const auto& row : invariants::catalog()) causes += row.because_of.size();
    std::size_t targets = 0;
    for (const auto& inhibition : inhibitions({})) {
        if (inhibition.source_tier != "agent") targets += inhibition.targets.size();
    }
    CHECK(targets == causes);
}

TEST_CASE(
    "a cause must be in the same cluster, and on the same node if both alerts are about nodes") {
    using Labels = std::vector<std::string>;
    CHECK(labels_of("QuorumLost", "NoLeader", "overlord") == Labels{"druid_cluster"});
    CHECK(labels_of("NoneServing", "NodeDown", "broker") == Labels{"druid_cluster"});
    CHECK(labels_of("ReplicationBroken", "ReplicationLag", "metadata") ==
          Labels{"druid_cluster", "node"});
    CHECK(labels_of("ReplicationBroken", "RetainedWalGrowing", "metadata") ==
          Labels{"druid_cluster"});
    CHECK(labels_of("HostDown", "MemberDown", "zookeeper") == Labels{"druid_cluster", "node"});
    CHECK(labels_of("HostDown", "QuorumAtRisk", "zookeeper") == Labels{"druid_cluster"});
    CHECK(labels_of("NoAgent", "AgentDown", "agent").empty());
}

TEST_CASE("without any agent, a person is paged once, and not for each cluster") {
    const auto all = inhibitions({});
    const auto unwatched =
        std::ranges::find(all, std::vector<std::string>{"ClusterUnwatched"}, &Inhibition::targets);
    REQUIRE(unwatched != all.end());
    CHECK(unwatched->source == "NoAgent");
    CHECK(unwatched->is_source_critical);  // otherwise it inhibits no critical alert
}

TEST_CASE("a cause that is only a warning does not inhibit or delay a critical alert") {
    config::Config config;
    config.alerting.overrides = {{.alert = "DruidHaNoStandby", .severity = "critical"}};
    CHECK(longest_cause_delay(config, true) == 20s);  // NoLeader; StandbyNotCandidate is a warning
    for (const auto& inhibition : inhibitions(config)) {
        CAPTURE(inhibition.source_tier, inhibition.source);
        const bool is_warning =
            inhibition.source == "ReplicationBroken" || inhibition.source == "StandbyNotCandidate";
        CHECK((!is_warning || !inhibition.is_source_critical));
    }
    const auto text = alertmanager_config({});
    const auto from = text.find(R"(- alertname = "DruidHaReplicationBroken")");
    const auto rule = text.substr(from, text.find("  - source_matchers:", from) - from);
    CHECK(rule.contains(R"(- severity != "critical")"));
}

TEST_CASE("a notification waits for causes with a longer hold, but a minute at most") {
    config::Config config;
    CHECK(longest_cause_delay(config, true) == 10s);  // NoLeader at 5 s, QuorumLost at 15 s
    // NoStandby at 15 s, StandbyNotCandidate at 1 min
    CHECK(longest_cause_delay(config, false) == 45s);
    config.alerting.overrides = {{.alert = "DruidHaQuorumLost", .hold = 30s}};
    CHECK(longest_cause_delay(config, true) == 25s);
    CHECK(alertmanager_config(config).contains("group_wait: 30s"));
    config.alerting.overrides = {{.alert = "DruidHaQuorumLost", .hold = 1h}};
    CHECK(longest_cause_delay(config, true) == 1min);
}

}  // namespace test_inhibitions
