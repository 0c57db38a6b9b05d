#include "simulation/odd_answers.hpp"

#include <fmt/format.h>

#include "cluster/all_checks.hpp"
#include "simulation/story.hpp"

namespace druidwatch::simulation {
namespace {

/// The nodes that answer a check, and an outage that the check is there to find.
struct Stage {
    std::string_view one;
    std::string_view all;
    std::string_view outage;
    std::string_view alert;
    std::string_view severity_at_start = "critical";  ///< for an agent that starts in the outage
};

Stage stage_of(const cluster::CheckInfo& check) {
    if (check.tier == Tier::historical)
        return {"h1", "historicals", "truncate-files h1", "broker DataQueriesFail"};
    if (check.id == "sample_queries")
        return {"b1", "brokers", "truncate-files h1", "broker DataQueriesFail"};
    // An agent that has never seen the tables only warns, also without an odd answer.
    if (check.id == "tables")
        return {"b1", "brokers", "lose-tables brokers", "broker DataSource", "warning"};
    if (check.id == "data_sources")
        return {"b1", "brokers", "fail-data-servers brokers", "broker Data"};
    if (check.tier == Tier::broker || check.tier == Tier::balancer)
        return {"b1", "brokers", "fail-queries brokers", "broker NoneServing"};
    if (check.tier == Tier::router)
        return {"r1", "routers", "fail-queries brokers", "broker NoneServing"};
    if (check.id == "store_read")
        return {"m1", "masters", "lose-database masters", "metadata LeaderWithoutDatabase"};
    return {"m1", "masters", "fail-work masters", "LeaderNotInitialized"};
}

void add_scenarios_of(const cluster::CheckInfo& check, std::vector<OddScenario>& all) {
    const auto [one, each, outage, alert, severity_at_start] = stage_of(check);
    const bool is_special = check.kind == cluster::RequestKind::special;
    const auto text = [&](std::string_view answer, std::string_view play, std::string steps) {
        return fmt::format(
            "cluster supervisor=yes odd_request={} odd_answer={}\nfile data_sources=yes\nplay "
            "judge=no {}\n{}\n",
            check.id, answer, play, steps);
    };
    for (const std::string_view answer : {"500", "400", "404", "json", "text"}) {
        const bool must_warn = is_special && answer == "500";
        all.push_back(
            {.text =
                 text(answer, must_warn ? "agent_starts=5s until=7m" : "agent_starts=5s until=2m",
                      fmt::format("at 1s answer-oddly {}", each)),
             .must_warn = must_warn});
        if (!is_special && answer != "500" && answer != "json") continue;
        for (const auto nodes : {one, each})
            all.push_back(
                {text(answer, "until=150s", fmt::format("at 20s answer-oddly {}", nodes))});
        if (!is_special || (answer != "500" && answer != "text")) continue;
        const auto steps = fmt::format("at 1s answer-oddly {}\nat 60s {}", each, outage);
        all.push_back({text(answer, "until=220s", steps), alert});
        all.push_back(
            {text(answer, "agent_starts=70s until=220s", steps), alert, severity_at_start});
    }
}

}  // namespace

std::vector<OddScenario> odd_scenarios() {
    std::vector<OddScenario> all;
    cluster::for_each_check([&](const cluster::CheckInfo& check) {
        const bool is_of_druid = check.tier != Tier::zookeeper && check.tier != Tier::metadata;
        if (is_of_druid && check.is_listed && check.kind != cluster::RequestKind::common)
            add_scenarios_of(check, all);
    });
    // Several kinds of nodes have the same check.
    std::ranges::sort(all, {}, &OddScenario::text);
    all.erase(std::ranges::unique(all, {}, &OddScenario::text).begin(), all.end());
    return all;
}

std::string play(const OddScenario& scenario) {
    const auto report = simulate(read_scenario(scenario.text));
    if (!report.mistakes.empty()) return report.mistakes.front();
    const auto count = [&](std::string_view severity, std::string_view name) {
        return count_if(report.outcomes, [&](const Outcome& one) {
            return one.kind == severity && one.text.contains(name);
        });
    };
    if (!scenario.alert.empty()) {
        const bool is_found = count(scenario.severity, scenario.alert) > 0;
        return is_found ? "" : fmt::format("no alert {}", scenario.alert);
    }
    const auto page = std::ranges::find(report.outcomes, "critical", &Outcome::kind);
    if (page != report.outcomes.end()) return "a false page: " + page->text;
    const bool warns_once =
        count("warning", "") == 1 && count("warning", "TargetUnknown druid") == 1;
    return !scenario.must_warn || warns_once ? "" : "TargetUnknown is not the only warning";
}

}  // namespace druidwatch::simulation
