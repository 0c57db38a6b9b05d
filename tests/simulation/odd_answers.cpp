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

/// What a scenario needs so that the agent sends the request of a check at all.
struct Occasion {
    std::string_view cluster{};
    std::string_view file{};
    std::string_view step{};
    std::string_view page{};        ///< that this step raises
    std::string_view until = "7m";  ///< by then, the check must be listed as not watched
    bool is_repeated = true;  ///< false if the agent needs no further answer after the first one
};

Occasion occasion_of(const cluster::CheckInfo& check) {
    if (check.id == "loadqueue") return {.cluster = "old_druid=yes"};
    if (check.id == "worker_capacity")
        return {.step = "at 40s lose-workers", .page = "overlord NoWorkers"};
    if (check.id == "task_report") return {.step = "at 10s hang-with-lock"};
    if (check.id == "job_status") return {.step = "at 10s run-nightly-job for 1m"};
    if (check.id == "rule_history") return {.step = "at 70s add-drop-rule", .until = "10m"};
    if (check.id == "intervals")
        return {.step = "at 70s leave-tombstones", .until = "10m", .is_repeated = false};
    if (check.id == "large_samples") return {.until = "12m"};
    if (check.id == "segment_queries") return {.until = "12m"};
    if (check.id == "sample_search") return {.is_repeated = false};
    if (check.id == "cluster" && check.tier == Tier::router)
        return {.file = "discovery=router zookeeper=no", .is_repeated = false};
    if (check.id == "cluster") return {.file = "discovery=coordinator zookeeper=no"};
    if (check.id == "version" && check.tier != Tier::broker)
        return {.file = check.tier == Tier::router ? "brokers=no" : "brokers=no routers=no"};
    return {};
}

std::string text_of(const cluster::CheckInfo& check, std::string_view answer, std::string_view play,
                    std::string_view steps, const Occasion& occasion = {}) {
    return fmt::format(
        "cluster supervisor=yes odd_request={} odd_answer={} {}\nfile data_sources=yes {}\nplay "
        "judge=no {}\n{}\n{}",
        check.id, answer, occasion.cluster, occasion.file, play, steps, occasion.step);
}

/// All nodes fail the check for minutes. `from_start`: they have never answered it.
OddScenario lasting_failure(const cluster::CheckInfo& check, std::string_view answer,
                            bool from_start) {
    using enum OddScenario::Warning;
    const auto occasion = occasion_of(check);
    // The sizes are the rarest check that a page depends on. They are read every two minutes.
    const auto until = from_start ? occasion.until : "8m";
    OddScenario scenario{
        .text = text_of(check, answer,
                        fmt::format("agent_starts={}s until={}10s", from_start ? 5 : 0, until),
                        fmt::format("at {}s answer-oddly {}\nat {} status", from_start ? 1 : 20,
                                    stage_of(check).all, until),
                        occasion),
        .unwatched = check.title,
        .error = answer == "text" ? "something new" : "Something new",
        .true_page = occasion.page};
    if (!check.failure.hidden_page.empty()) scenario.warning = of_hidden_page;
    if (check.kind == cluster::RequestKind::special) scenario.warning = of_special_request;
    return scenario;
}

void add_scenarios_of(const cluster::CheckInfo& check, std::vector<OddScenario>& all) {
    const auto [one, each, outage, alert, severity_at_start] = stage_of(check);
    const bool is_special = check.kind == cluster::RequestKind::special;
    const bool hides_page = !is_special && !check.failure.hidden_page.empty();
    for (const std::string_view answer : {"500", "400", "404", "json", "text"}) {
        if (answer == "500" || (hides_page && answer == "text")) {
            all.push_back(lasting_failure(check, answer, true));
        } else {
            all.push_back({text_of(check, answer, "agent_starts=5s until=2m",
                                   fmt::format("at 1s answer-oddly {}", each))});
        }
        if (!is_special && answer != "500" && answer != "json") continue;
        for (const auto nodes : {one, each}) {
            if (hides_page && answer == "500" && nodes == each && occasion_of(check).is_repeated) {
                all.push_back(lasting_failure(check, answer, false));
            } else {
                all.push_back({text_of(check, answer, "until=150s",
                                       fmt::format("at 20s answer-oddly {}", nodes))});
            }
        }
        if (!is_special || (answer != "500" && answer != "text")) continue;
        const auto steps = fmt::format("at 1s answer-oddly {}\nat 60s {}", each, outage);
        all.push_back({text_of(check, answer, "until=220s", steps), alert});
        all.push_back({text_of(check, answer, "agent_starts=70s until=220s", steps), alert,
                       severity_at_start});
    }
}

/// Whether the summary names the check as not watched, and has the server's error after it.
bool is_listed(const OddScenario& scenario, std::string_view summary) {
    const auto at = summary.find(fmt::format(R"(the check "{}" at )", scenario.unwatched));
    return at != summary.npos && summary.substr(at).contains(scenario.error);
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
    const auto page = std::ranges::find_if(report.outcomes, [&](const Outcome& one) {
        return one.kind == "critical" &&
               (scenario.true_page.empty() || !one.text.contains(scenario.true_page));
    });
    if (page != report.outcomes.end()) return "a false page: " + page->text;
    const auto summary = std::ranges::find(report.outcomes, "status", &Outcome::kind);
    if (!scenario.unwatched.empty() && !is_listed(scenario, summary->text))
        return fmt::format(
            R"("{}" is not listed with its error. If the agent has not sent the request, see occasion_of. {})",
            scenario.unwatched, summary->text);
    using enum OddScenario::Warning;
    if (scenario.warning == of_special_request &&
        (count("warning", "") != 1 || count("warning", "TargetUnknown druid") != 1))
        return "TargetUnknown is not the only warning";
    if (scenario.warning == of_hidden_page &&
        count("warning", "VerdictUnknown") + count("warning", "TargetUnknown") == 0)
        return "a page depends on the check, but no warning tells of its failure";
    return "";
}

}  // namespace druidwatch::simulation
