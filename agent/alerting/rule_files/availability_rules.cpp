#include "alerting/rule_files/availability_rules.hpp"

#include <fmt/format.h>

#include "alerting/rule_files/rule_text.hpp"

namespace druidwatch::alerting {
namespace {

// How the names of the recorded series begin.
constexpr std::string_view tier_series = "druid_cluster_tier:druid_ha_invariant:";
constexpr std::string_view agent_series = "instance_part_state:druid_ha_part_seconds:";
constexpr std::string_view state_series = "druid_cluster_part_state:druid_ha_part_seconds:";
constexpr std::string_view part_series = "druid_cluster_part:druid_ha_part_seconds:";

constexpr seconds tier_sample_interval{30};

std::string recorded(std::string_view prefix, std::string_view name, std::string expr) {
    return text_of(RecordingRule{fmt::format("{}{}", prefix, name), std::move(expr)});
}

/// Of the terms that `or` joins, the first one with a value decides.
std::string tier_serving() {
    // One of these must hold for a tier to serve. Each tier has at most one of these names. For
    // load balancers it is about single nodes, and one of them is enough.
    constexpr std::string_view proofs = "QuorumLost|NoPrimary|NoneServing|NoLeader|Down";
    // With these faults, a tier fails although its proof holds.
    constexpr std::string_view outages =
        "MultipleLeaders|SplitBrain|EndpointNotPrimary|DruidOnStandby|CommitsStalled|WritesBlocked|"
        "RightsMissing|LeaderWithoutDatabase|LeaderUnhealthy|LeaderNotInitialized|NoWorkers|"
        "DataSourceDown|DataQueriesFail";
    auto expr = fmt::format(R"(0 * max by (druid_cluster, tier) (
  druid_ha_invariant{{invariant=~"{1}",state="violated"}} == 1
)
or max by (druid_cluster, tier) (
  druid_ha_invariant{{invariant=~"{0}",state="holds"}}
  unless on (druid_cluster, tier, node)
    druid_ha_invariant{{invariant=~"{0}",state="violated"}} == 1
) == 1
or 0 * (
  min by (druid_cluster, tier) (
    max by (druid_cluster, tier, node) (
      druid_ha_invariant{{invariant=~"{0}",state="violated"}}
    )
  ) == 1
))",
                            proofs, outages);
    // No single invariant proves these two tiers.
    for (const auto& [part, tier] :
         {std::pair{"data", Tier::historical}, std::pair{"ingestion", Tier::ingestion}}) {
        expr += fmt::format(R"(
or label_replace(
  min by (druid_cluster) (
    druid_ha_part_state{{part="{0}",state="proved"}} == 1
    or 0 * (druid_ha_part_state{{part="{0}",state="broken"}} == 1)
  ),
  "tier", "{1}", "", ""
))",
                            part, tier);
    }
    return recorded(tier_series, "serving", expr);
}

std::string tier_leaderless() {
    return recorded(tier_series, "leaderless", R"(max by (druid_cluster, tier) (
  druid_ha_invariant{invariant="NoLeader",state="violated"} == 1
  or 0 * (druid_ha_invariant{invariant="NoLeader",state="holds"} == 1)
))");
}

/// The seconds that each agent has counted in the last minute. `increase` would extrapolate, and so
/// count time in which no agent ran. A counter that has fallen belongs to a restarted agent.
///
/// The values of a scrape are up to some seconds old. So the second rule scales a whole minute to
/// exactly 60 s. Otherwise the higher of two agents' values would add up to more than the period.
std::string minute_of_each_agent() {
    return recorded(agent_series, "delta1m",
                    R"(druid_ha_part_seconds_total - druid_ha_part_seconds_total offset 1m >= 0
or druid_ha_part_seconds_total < druid_ha_part_seconds_total offset 1m)") +
           recorded(agent_series, "increase1m",
                    fmt::format(R"(60 * {0}delta1m
  / ignoring (state) group_left () (sum without (state) ({0}delta1m) > 55)
or {0}delta1m)",
                                agent_series));
}

/// Counts each minute once, however many agents watch. If they differ, the earlier state of the
/// list counts: a state gets the most seconds that an agent has for it and all earlier states,
/// minus the seconds of the earlier states.
std::string minute_of_all_agents() {
    const auto most = [](const std::string& states) {
        return fmt::format(
            R"(max by (druid_cluster, part) (sum without (state) ({}increase1m{{state=~"{}"}})))",
            agent_series, states);
    };
    std::string expr;
    std::string earlier;
    for (const std::string state : {"maintenance", "broken", "proved", "unknown"}) {
        const auto states = earlier.empty() ? state : earlier + '|' + state;
        expr += fmt::format(R"({}label_replace(
  {}{},
  "state", "{}", "", ""
))",
                            earlier.empty() ? "" : "\nor ", most(states),
                            earlier.empty() ? "" : "\n  - " + most(earlier), state);
        earlier = states;
    }
    return recorded(state_series, "increase1m", expr);
}

std::string rules_of_period(std::chrono::days period) {
    const auto window = fmt::format("{}d", period.count());
    const auto sum = [&](std::string_view matchers) {
        return fmt::format("sum without (state) ({}increase{}{})", state_series, window, matchers);
    };
    return recorded(tier_series, "avg" + window + "_serving",
                    fmt::format("avg_over_time({}serving[{}])", tier_series, window)) +
           recorded(state_series, "increase" + window,
                    fmt::format("sum_over_time({}increase1m[{}])", state_series, window)) +
           recorded(part_series, "availability" + window,
                    fmt::format("{}\n/ ({} > 0)", sum(R"({state="proved"})"),
                                sum(R"({state!="maintenance"})"))) +
           recorded(part_series, "unrecorded" + window,
                    fmt::format("clamp_min({} - {}, 0)", seconds(period).count(), sum("")));
}

}  // namespace

std::string availability_rules() {
    auto text =
        group_head("druid-ha-serving", tier_sample_interval) + tier_serving() + tier_leaderless();
    text +=
        group_head("druid-ha-part-seconds", 1min) + minute_of_each_agent() + minute_of_all_agents();
    text += group_head("druid-ha-availability", 5min);
    for (const int days : {1, 30}) text += rules_of_period(std::chrono::days{days});
    return text + recorded(tier_series, "leaderless_seconds1d",
                           fmt::format("{} * sum_over_time({}leaderless[1d])",
                                       tier_sample_interval.count(), tier_series));
}

}  // namespace druidwatch::alerting
