#include <random>

#include "agent/probes/captures.hpp"
#include "cluster/ingestion/stats_schedule.hpp"
#include "support/catch.hpp"

namespace test_kept_rows {

using namespace druidwatch;
using namespace druidwatch::cluster;

namespace {

struct Stage {
    /// In each minute, the task reads these rows, and the agent gets an answer.
    void pass(int minutes, const RowCounts& read) {
        for (; minutes > 0; --minutes) {
            now = now + 1min;
            task += read;
            rows.take({.groups = {{"task", task}}}, now);
            was_fault = was_fault || rows.keeps_none();
        }
    }

    Instant now = Instant{} + 24h;
    RowCounts task;
    KeptRows rows;
    bool was_fault = false;
};

/// Supervisors whose tasks read all the time, unless they are `idle`.
struct Overlord {
    /// Returns whose stats are asked.
    std::vector<std::string> next_round() {
        now = now + 15s;
        ++position;
        for (int number = 0; number < supervisors; ++number) {
            const auto id = std::to_string(number);
            state.take({.id = id,
                        .offsets_age = 0s,
                        .partitions = {{"0", std::to_string(id == idle ? 0 : position)}}},
                       {node, {}, false}, {}, now);
        }
        auto round = schedule.next_round(state, now.mono);
        for (const auto& id : round) schedule.note_asked(id, now.mono);
        return round;
    }
    std::map<std::string, int> requests_in(seconds time) {
        std::map<std::string, int> requests;
        for (; time > 0s; time -= 15s) {
            for (const auto& id : next_round()) ++requests[id];
        }
        return requests;
    }

    int supervisors;
    std::string idle{};
    std::string node = "m1";
    Instant now = Instant{} + 24h;
    int position = 0;
    IngestionState state{};
    StatsSchedule schedule{};
};

}  // namespace

TEST_CASE("the stats count replicas once, and a task that publishes beside its successor") {
    const auto stats =
        parse_row_stats(200, probes::capture("supervisors/made-up-roll-over.stats.json")).value();
    CHECK(stats.groups ==
          std::vector<RowStats::Group>{{"index_kafka_clicks_349d07cf2de2945", {7202, 118, 12}},
                                       {"index_kafka_clicks_81f0c5a2b7d3e46", {40, 0, 0}}});
    CHECK(parse_row_stats(404, "").value().groups.empty());
    CHECK_FALSE(parse_row_stats(200, R"({"apiVersion":2})"));
    CHECK_FALSE(parse_row_stats(500, "{}"));
}

TEST_CASE("the totals begin at the first answer, and count no row twice") {
    KeptRows rows;
    const auto kept_after = [&](std::vector<RowStats::Group> groups) {
        rows.take({.groups = std::move(groups)}, {});
        return rows.totals().value().kept;
    };
    CHECK(kept_after({{"a", {1000}}}) == 0);
    CHECK(kept_after({{"a", {1100}}, {"b", {20}}}) == 120);
    CHECK(kept_after({{"b", {50}}}) == 150);
    CHECK(kept_after({{"a", {1100}}, {"b", {10}}}) == 150);  // a new task reads the rows of b again
    CHECK(kept_after({{"b", {60}}}) == 160);
}

TEST_CASE("a stream that kept rows and keeps none in three answers has a fault") {
    const auto bad = GENERATE(RowCounts{.unparseable = 120}, RowCounts{.thrown_away = 120});
    Stage stage;
    stage.pass(3, {.kept = 120});
    const auto last_kept = stage.now;
    stage.pass(2, bad);
    CHECK_FALSE(stage.was_fault);
    stage.pass(1, bad);
    CHECK(stage.rows.keeps_none());
    CHECK(stage.rows.dropped().read() == 360);
    CHECK(stage.rows.dropped_since() == last_kept.wall);
    stage.pass(10, {});
    CHECK(stage.rows.keeps_none());
    stage.pass(1, {.kept = 1});
    CHECK_FALSE(stage.rows.keeps_none());
}

TEST_CASE("these streams have no fault") {
    Stage stage;
    SECTION("a third of bad rows") { stage.pass(60, {.kept = 80, .unparseable = 40}); }
    SECTION("an idle stream with one burst of bad rows") {
        stage.pass(10, {.kept = 120});
        stage.pass(1, {.unparseable = 5000});
        stage.pass(60, {});
    }
    SECTION("a few bad rows in a quiet night") {
        stage.pass(60, {.kept = 10'000, .unparseable = 1});
        stage.pass(10, {.unparseable = 1});
    }
    SECTION("a filter that has never kept a row") { stage.pass(60, {.thrown_away = 1000}); }
    SECTION("a filter that keeps few rows at random times") {
        std::mt19937 random(1);
        std::poisson_distribution<std::int64_t> kept(GENERATE(0.05, 0.5, 2.0));
        for (int minute = 0; minute < 30 * 24 * 60; ++minute)
            stage.pass(1, {.kept = kept(random), .thrown_away = 1000});
    }
    SECTION("a filter that keeps rows for some minutes in each hour") {
        for (int hour = 0; hour < 24; ++hour) {
            stage.pass(50, {.thrown_away = 1000});
            stage.pass(10, {.kept = 500, .thrown_away = 1000});
        }
    }
    CHECK_FALSE(stage.was_fault);
}

TEST_CASE("a fault from before the agent's start ends only with a new kept row") {
    Stage stage;
    stage.task.kept = 1000;
    stage.rows.assume_fault();
    stage.pass(2, {.thrown_away = 120});
    CHECK(stage.rows.keeps_none());
    stage.pass(1, {.kept = 120});
    CHECK_FALSE(stage.rows.keeps_none());
}

TEST_CASE("a supervisor is asked for its stats once a minute, and an idle one only once") {
    Overlord overlord{.supervisors = 2, .idle = "1"};
    CHECK(overlord.requests_in(10min) == std::map<std::string, int>{{"0", 10}, {"1", 1}});
}

TEST_CASE("of many supervisors, one is asked in a round, and a suspect more often") {
    Overlord overlord{.supervisors = 100};
    CHECK(overlord.requests_in(25min).size() == 100);
    overlord.state.remember_rows_not_kept("7", overlord.now.mono);
    auto requests = overlord.requests_in(40min);
    CHECK(requests.size() == 100);
    CHECK(requests["7"] > requests["8"]);
    CHECK(overlord.next_round().size() == 1);
}

}  // namespace test_kept_rows
