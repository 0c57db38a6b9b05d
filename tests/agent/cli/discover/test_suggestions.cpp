#include <regex>

#include "cli/config_check/config_check.hpp"
#include "cli/discover/suggested_queries.hpp"
#include "cli/discover/yaml.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_suggestions {

using namespace druidwatch;
using analysis::Lag;
using cli::discovering::suggested_limits;
using cli::discovering::suggested_queries;
using Entries = std::vector<config::DataLimits>;

namespace {

const WallTime today = std::chrono::sys_days{std::chrono::year{2026} / 1 / 11};

cluster::LoadedSize ten_days(std::int64_t bytes, WallTime end = today) {
    return {.bytes = bytes, .from = end - 240h, .to = end};
}

analysis::DataSourceStatus stream(const std::string& name, std::optional<Lag> lag) {
    return {.name = name, .stream = analysis::StreamFigures{.lag = lag}};
}

cluster::TaskList jobs_of(const std::string& name, const std::vector<milliseconds>& ago) {
    cluster::TaskList list;
    for (const auto time : ago)
        list.tasks.push_back({.data_source = name,
                              .type = "index_parallel",
                              .state = cluster::ListedTask::State::succeeded,
                              .created = today - time});
    return list;
}

Entries entries_of(const std::vector<cli::discovering::SuggestedLimit>& limits) {
    Entries entries;
    for (const auto& one : limits) entries.push_back(one.entry);
    return entries;
}

}  // namespace

TEST_CASE("discover suggests a groupBy for the three largest data sources") {
    const cluster::LoadedSizes sizes{.sources = {{"a", ten_days(1000)},
                                                 {"b", ten_days(4000)},
                                                 {R"(my "clicks")", ten_days(3000)},
                                                 {"d", ten_days(2000)}}};
    std::vector<std::string> names;
    for (const auto& query : suggested_queries(sizes, today)) names.push_back(query.name);
    CHECK(names == std::vector<std::string>{"b-groups", "my__clicks_-groups", "d-groups"});
}

TEST_CASE("discover suggests a max_lag only from a lag that it has measured") {
    auto suspended = stream("suspended", std::nullopt);
    suspended.state = analysis::DataSourceState::suspended;
    const std::vector statuses{stream("idle", Lag{}),
                               stream("busy", Lag{.time = 200s}),
                               stream("waiting", Lag{.is_at_least = true}),
                               stream("starting", std::nullopt),
                               suspended,
                               stream("a*", Lag{}),
                               stream("x$(y)", Lag{})};
    CHECK(entries_of(suggested_limits(statuses, jobs_of("suspended", {1h}))) ==
          Entries{{.name = "idle", .max_lag = 5min},
                  {.name = "busy", .max_lag = 7min},
                  {.name = "waiting"},
                  {.name = "starting"}});
}

TEST_CASE("discover suggests a max_age from the longest pause between the jobs of a day") {
    const auto entries = [](const cluster::TaskList& list) {
        return entries_of(suggested_limits(std::vector<analysis::DataSourceStatus>{{"a"}}, list));
    };
    CHECK(entries(jobs_of("a", {1h})) == Entries{{"a", 26h}});
    CHECK(entries(jobs_of("a", {1h, 7h, 13h, 19h})) == Entries{{"a", 8h}});
    CHECK(entries(jobs_of("a", {1h, 2h, 3h})) == Entries{{"a", 24h}});
    auto without_rows = jobs_of("a", {1h});
    SECTION("a compaction") { without_rows.tasks[0].type = "compact"; }
    SECTION("a subtask") { without_rows.tasks[0].type = "single_phase_sub_task"; }
    SECTION("a failure") { without_rows.tasks[0].state = cluster::ListedTask::State::failed; }
    SECTION("another data source") { without_rows.tasks[0].data_source = "b"; }
    CHECK(entries(without_rows).empty());
}

TEST_CASE("a suggested groupBy reads about 20 MB of a large data source") {
    // 20 MB are one hour of these.
    const auto sql_of = [](WallTime end) {
        return suggested_queries({.sources = {{"a", ten_days(4'800'000'000, end)}}}, today)
            .at(0)
            .sql;
    };
    CHECK_THAT(
        sql_of(today),
        Catch::Contains("-90000, CURRENT_TIMESTAMP) AND __time < TIMESTAMPADD(SECOND, -86400,"));
    CHECK_THAT(sql_of(today - 120h),
               Catch::Contains("2026-01-05T23:00:00") && Catch::Contains("2026-01-06T00:00:00"));
}

TEST_CASE("the file of discover passes the check without a warning, also with its suggestions") {
    cli::discovering::Found found{
        .begun_with = "zk1:2181", .asked_members = {{"zk1", 2181}}, .base_path = "/druid"};
    found.processes.push_back({.role = "BROKER", .host = "b1", .plaintext_port = 8082});
    const std::string odd_name = "x;y -- 'z' #1";
    auto draft = draft_of(found, "production");
    draft.suggested_queries =
        suggested_queries({.sources = {{"a", ten_days(1000)}, {odd_name, ten_days(900)}}}, today);
    draft.suggested_limits = suggested_limits(
        std::vector<analysis::DataSourceStatus>{
            {"a"}, stream(odd_name, Lag{}), stream("b", Lag{.is_at_least = true})},
        jobs_of("a", {1h}));
    const test::TemporaryFolder folder;
    const auto file =
        folder.write("druidwatch.yml",
                     std::regex_replace(yaml_of(found, draft), std::regex("\n#( {6})"), "\n$1"));
    const auto checked = cli::check_config(file);
    CHECK_THAT(checked.text, Catch::Contains(": ok\n") && !Catch::Contains("warning:"));
    const auto druid = config::load_config_file(file).value().config.clusters.at(0).druid;
    CHECK(druid->queries.size() == 2);
    CHECK(druid->queries == draft.suggested_queries);
    CHECK(druid->data_sources == std::vector<std::string>{"a", odd_name, "b"});
    CHECK(druid->limits == Entries{{"a", 26h}, {.name = odd_name, .max_lag = 5min}});
}

}  // namespace test_suggestions
