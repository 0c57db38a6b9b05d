#include "alerting/rule_files/prometheus_rules.hpp"
#include "alerting/rule_files/rule_text.hpp"
#include "support/catch.hpp"

namespace test_prometheus_rules {

using namespace druidwatch;
using namespace druidwatch::alerting;

// What the rules do is held by promtool, in tests/alerts; here is what only other configurations
// show.

TEST_CASE("an override for one cluster makes two rules, and no alert is in both") {
    config::Config config;
    config.alerting.overrides = {{.alert = "DruidHaNoRedundancy",
                                  .match = {{"druid_cluster", "staging"}},
                                  .severity = "none",
                                  .hold = 10min}};
    const auto rules = prometheus_rules(config);
    CHECK(rules.contains(R"(state="violated",tier="broker",druid_cluster!="staging"}[3m])"));
    CHECK(rules.contains(R"(state="violated",tier="broker",druid_cluster="staging"}[3m])"));
    CHECK(rules.contains("for: 10m\n        labels:\n          severity: none\n"));
}

TEST_CASE("special characters in a cluster's name are quoted") {
    config::Config config;
    config.alerting.overrides = {{.alert = "DruidHaNoRedundancy",
                                  .match = {{"druid_cluster", "it's \"\\ ours"}},
                                  .severity = "info"}};
    CHECK(prometheus_rules(config).contains(R"(druid_cluster="it's \"\\ ours"})"));
    CHECK(promql_quoted("two\nlines") == R"("two\nlines")");
    CHECK(yaml_quoted("it's") == "'it''s'");
}

TEST_CASE("links to runbooks lead to an agent, or to the configured address") {
    const config::Config config;
    CHECK(prometheus_rules(config).contains("}}/runbooks/zookeeper/QuorumLost{{ else }}"));
    CHECK(prometheus_rules(config, "https://wiki.example/druid")
              .contains("runbook_url: 'https://wiki.example/druid/agent/NoAgent'"));
    CHECK(prometheus_rules(config, "https://git.example/runbooks/*.md")
              .contains("runbook_url: 'https://git.example/runbooks/agent/NoAgent.md'"));
}

}  // namespace test_prometheus_rules
