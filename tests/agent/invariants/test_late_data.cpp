#include <fmt/format.h>

#include "invariants/ingestion/late_data.hpp"
#include "judged.hpp"

namespace test_late_data {

using namespace druidwatch;
using namespace analysis;
using invariants::Severity;
using invariants::State;

namespace {

/// The batch data source `nightly` and the stream `views`, with figures that the test sets.
struct Stage {
    Stage() {
        druid.data.edit().sources["nightly"];
        known.data_source = id;
        known.stream.edit();
        known.answered_at = Instant{{}, now};
    }

    std::vector<DataSourceStatus> statuses() const {
        IngestionFigures figures{.supervisors = {{id, known, state}},
                                 .streams = {{id, views}},
                                 .tasks = tasks,
                                 .batch = {{"nightly", nightly}, {id, backfill}}};
        if (second_state) figures.supervisors.push_back({id, known, *second_state});
        return data_source_statuses(druid, figures, now);
    }
    std::string line(std::size_t index) const {
        const auto status = statuses().at(index);
        return fmt::format("{} {} {}", status.name,
                           boost::describe::enum_to_string(status.state, ""),
                           describe(status, now));
    }
    invariants::Verdicts verdicts(Severity severity = Severity::warning) const {
        return invariants::late_data::verdicts_of(druid, statuses(), severity, now);
    }
    /// nullopt: there is no verdict.
    std::optional<State> only_state(Severity severity = Severity::warning) const {
        const auto all = verdicts(severity);
        REQUIRE(all.size() <= 1);
        return all.empty() ? std::nullopt : std::optional(all.front().state);
    }
    std::string gaps() const {
        std::string text;
        for (const auto& gap : unwatched_limits(statuses())) text += gap.what + ": " + gap.why;
        return text;
    }

    const WallTime now = WallTime() + 1000h;
    const std::string id = "views";
    cluster::DruidView druid;
    cluster::Supervisor known;
    SupervisorState state = SupervisorState::reading;
    std::optional<SupervisorState> second_state;
    StreamFigures views{.lag = Lag{.time = 2s}, .last_arrival = now};
    BatchFigures nightly{now - 31h, 3, "Max parse exceptions"};
    BatchFigures backfill;
    std::optional<ByDataSource<ActiveTasks>> tasks{std::in_place};
};

const Lag far_behind{.time = 27min, .rows = 3162, .trend = Lag::Trend::growing};

}  // namespace

TEST_CASE_METHOD(Stage, "each data source has a line without any configuration") {
    CHECK(line(0) ==
          R"(nightly batch last success 31 h ago; 3 failed since: "Max parse exceptions")");
    CHECK(line(1) == "views reading lag 2 s");
    CHECK(verdicts().empty());
    views = {.lag = far_behind, .falls_behind = true, .last_arrival = now};
    CHECK(line(1) == "views behind lag 27 min (3,162 rows), growing");
    nightly = {};
    (*tasks)["nightly"] = {.running = 1, .waiting = 2, .oldest_wait = 5min};
    CHECK(line(0) ==
          "nightly batch last success not known; 1 task runs; 2 tasks wait, the oldest for 5 min");
}

TEST_CASE_METHOD(Stage, "a data source has the worst state of its supervisors") {
    boost::mp11::mp_for_each<boost::describe::describe_enumerators<SupervisorState>>([&](auto one) {
        state = one.value;
        CHECK(line(1).starts_with(fmt::format("views {} ", one.name)));
    });
    state = SupervisorState::reading;
    second_state = SupervisorState::suspended;
    CHECK(statuses()[1].state == DataSourceState::reading);
    second_state = SupervisorState::stopped;
    CHECK(statuses()[1].state == DataSourceState::stopped);
}

TEST_CASE_METHOD(Stage, "a batch job beyond its max_age is told with the limit and the error") {
    druid.limits = {{"nightly", 26h}};
    CHECK(statuses()[0].state == DataSourceState::late);
    CHECK(verdicts().at(0).node == "nightly");
    CHECK(verdicts().at(0).text ==
          "No new rows have arrived in nightly for 31 h. Its `max_age` is 26 h. 3 batch jobs have "
          R"(failed since the last success. The last error is "Max parse exceptions".)");
    CHECK(verdicts(Severity::critical).empty());
    druid.limits[0].is_critical = true;
    CHECK(only_state(Severity::critical) == State::violated);
    CHECK(verdicts().empty());
    druid.limits[0].max_age = 31h;
    CHECK(only_state(Severity::critical) == State::holds);
}

TEST_CASE_METHOD(Stage, "an age that is not known raises no alert, and ends none") {
    std::string name = "nightly";
    SECTION("no job is known") { nightly.last_arrival.reset(); }
    SECTION("no Overlord lists its tasks") { tasks.reset(); }
    SECTION("only an old backfill of a stream is known") {
        name = id;
        views.last_arrival.reset();
        backfill.last_arrival = now - 100h;
    }
    SECTION("the Overlord does not report the stream") {
        name = id;
        views.last_arrival = now - 100h;
        state = SupervisorState::unknown;
    }
    druid.limits = {{name, 26h}};
    CHECK(verdicts().empty());
    CHECK(gaps() == "`max_age` of " + name + ": it is not known when rows last arrived");
    druid.found_late[name] = {};
    CHECK(only_state() == State::unknown);
}

TEST_CASE_METHOD(Stage, "the age of a stream counts only until its last report") {
    druid.limits = {{id, 2min}};
    views.last_arrival = now - 4min;
    known.answered_at->wall = now - 3min;
    CHECK(only_state() == State::holds);
    known.answered_at->wall = now - 1min;
    CHECK(only_state() == State::violated);
}

TEST_CASE_METHOD(Stage, "a lag of at least counts only beyond the limit") {
    druid.limits = {{.name = "*", .max_lag = 5min}};
    views.lag = Lag{.time = 4min, .is_at_least = true};
    CHECK(verdicts().size() == 1);  // of nightly, which has no lag
    CHECK(gaps() == "`max_lag` of views: the lag is not known");
    views.lag->time = 6min;
    CHECK(verdicts().at(1).text ==
          "The stream of views is too far behind: lag at least 6 min. Its `max_lag` is 5 min.");
}

TEST_CASE_METHOD(Stage, "a max_lag of a data source without a supervisor is not watched") {
    druid.limits = {{.name = "nightly", .max_lag = 5min}};
    CHECK(gaps() == "`max_lag` of nightly: the agent sees no supervisor");
}

TEST_CASE_METHOD(Stage, "a stream that falls behind warns, and its all-clear has the lag") {
    views.lag = far_behind;
    CHECK(verdicts().empty());
    views.falls_behind = true;
    CHECK(verdicts().at(0).text ==
          "The stream of views falls ever further behind: lag 27 min (3,162 rows), growing.");
    druid.found_late[id] = {};
    views = {.lag = Lag{.time = 1min, .is_at_least = true}};
    CHECK(only_state() == State::unknown);
    views = {.lag = Lag{.time = 2s}};
    CHECK(only_state() == State::holds);
    CHECK(verdicts().at(0).is_all_clear);
    CHECK(verdicts().at(0).text == "views now has lag 2 s.");
}

TEST_CASE_METHOD(Stage, "a suspended supervisor is within each limit") {
    druid.limits = {{id, 1min, 1min}};
    views = {.lag = far_behind, .falls_behind = true, .last_arrival = now - 1h};
    CHECK(only_state() == State::violated);
    state = SupervisorState::suspended;
    CHECK(only_state() == State::holds);
    CHECK(gaps().empty());
}

TEST_CASE_METHOD(Stage, "the alert of a shared stop stands for a limit, unless it is less severe") {
    druid.limits = {{id, {}, 1min}};
    views.lag = far_behind;
    state = SupervisorState::stopped;
    known.incident = {"clicks", {}};
    druid.ingestion.edit().supervisors[id] = known;
    CHECK(only_state() == State::unknown);
    druid.limits[0].is_critical = true;
    CHECK(only_state(Severity::critical) == State::violated);
    druid.data_sources = {id};
    CHECK(only_state(Severity::critical) == State::unknown);
}

TEST_CASE("a fault of one stream explains only its own late data") {
    using namespace invariants;
    for (const auto row : {rows::data_late, rows::critical_data_late})
        CHECK(on_the_same_node(*find(row), *find(rows::named_stream_stopped)));
}

TEST_CASE("a limit for the id of a supervisor is for its data source") {
    auto druid =
        test::configured_druid({.data_sources = {"views-eu"}, .limits = {{"views-eu", 1h}}}, {});
    druid.ingestion.edit().supervisors["views-eu"].data_source = "views";
    druid.resolve_names();
    REQUIRE(druid.limits_of("views"));
    CHECK(druid.limits_of("views")->max_age == 1h);
}

}  // namespace test_late_data
