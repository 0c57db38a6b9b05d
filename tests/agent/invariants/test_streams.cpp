#include "agent/invariants/judged.hpp"
#include "analysis/ingestion/supervisors.hpp"

namespace test_streams {

using namespace druidwatch;
using analysis::Lag;
using invariants::State;

namespace {

/// Supervisors of the data source `views`, each with one partition.
struct Stage {
    struct Offsets {
        std::int64_t position = 0;
        std::int64_t end = 0;
    };

    /// In each 30 s, the stream of `id` gets and loses so many rows.
    void pass(seconds time, std::int64_t written, std::int64_t read) {
        for (; time > 0s; time -= 30s) {
            scene.at(since_start += 30s).all_is_well();
            offsets = {offsets.position + read, offsets.end + written};
            tell("views", offsets);
        }
    }
    void tell(const std::string& id, Offsets its) {
        report.id = id;
        report.partitions = {{"0", std::to_string(its.position), its.end - its.position, true}};
        if (new_partition) report.partitions.push_back(*new_partition);
        ingestion().take(report, {scene.view().druid->masters.front().node, {}, false}, {},
                         scene.instant());
    }
    void count(const cluster::RowCounts& rows) {
        ingestion().take(cluster::RowStats{"views", {{"task", task += rows}}}, scene.instant());
    }
    cluster::IngestionState& ingestion() { return scene.view().druid->ingestion.edit(); }
    analysis::StreamFigures figures() {
        return analysis::stream_figures(scene.view(), scene.now()).at("views");
    }
    invariants::Verdict verdict(std::string_view name) const {
        return test::judged(scene, Tier::overlord, name);
    }

    test::Scene scene = test::healthy();
    seconds since_start{};
    Offsets offsets;
    std::optional<cluster::PartitionReport> new_partition;
    cluster::RowCounts task;
    cluster::SupervisorReport report{.data_source = "views", .is_running = true, .offsets_age = 0s};
};

}  // namespace

TEST_CASE("a lag has its rows and its trend only if it is unusual") {
    CHECK(describe(Lag{.time = 300ms, .rows = 4}) == "lag 0 s");
    CHECK(describe(Lag{.time = 2100ms, .rows = 4}) == "lag 2 s");
    CHECK(describe(Lag{27min + 10s, true, 3162, Lag::Trend::growing}) ==
          "lag at least 27 min (3,162 rows), growing");
    CHECK(describe(Lag{.time = 90s, .trend = Lag::Trend::shrinking, .gone_in = 4min}) ==
          "lag 1 min 30 s, gone in 4 min");
}

TEST_CASE("a data source has the largest lag of its supervisors that read without bounds") {
    Stage stage;
    stage.pass(30s, 300, 300);
    stage.pass(30min, 300, 150);
    const auto last_read = stage.scene.instant().wall;
    stage.tell("views_too", {});
    CHECK(describe(stage.figures().lag.value()) == "lag 15 min (9,000 rows), growing");
    CHECK(stage.figures().falls_behind);
    CHECK(stage.figures().last_arrival == last_read);

    SECTION("suspended") { stage.report.is_suspended = true; }
    SECTION("bounded") { stage.report.is_bounded = true; }
    stage.pass(30s, 300, 0);
    CHECK(stage.figures().lag.value().time == 0s);
    CHECK_FALSE(stage.figures().falls_behind);
    CHECK(stage.figures().last_arrival == last_read);
}

TEST_CASE("the verdict that ends a stop tells the lag") {
    Stage stage;
    stage.pass(1min, 300, 300);
    CHECK_FALSE(stage.verdict("IngestionStopped").is_all_clear);
    stage.pass(20min, 300, 0);
    CHECK(stage.verdict("IngestionStopped").state == State::violated);
    stage.pass(30s, 300, 300);
    CHECK(stage.verdict("IngestionStopped").is_all_clear);
    CHECK(stage.verdict("IngestionStopped").text == "views now has lag 20 min (12,000 rows).");
}

TEST_CASE("if only a new partition has no task, the alert does not say that no task runs") {
    Stage stage;
    stage.pass(1min, 300, 300);
    stage.new_partition = {"1", "0", 500, false};
    stage.pass(10min, 300, 300);
    CHECK(stage.verdict("IngestionStopped").text.contains("no task reads these partitions"));
}

TEST_CASE("RowsNotKept tells what became of the rows, and a suspension ends it") {
    Stage stage;
    stage.report.error = "Schema not found";
    for (int minute = 0; minute < 6; ++minute) {
        stage.pass(1min, 300, 300);
        stage.count(minute < 3 ? cluster::RowCounts{600} : cluster::RowCounts{0, 590, 10});
    }
    const auto text = stage.verdict("RowsNotKept").text;
    CHECK(text.starts_with("The tasks of views read rows, and keep none."));
    CHECK(text.contains("1,770 were unparseable, and 30 were thrown away"));
    CHECK(text.ends_with("Schema not found"));
    CHECK(analysis::supervisors(stage.scene.view(), stage.scene.now()).at(0).state ==
          analysis::SupervisorState::keeps_no_rows);
    CHECK(stage.figures().rows == cluster::RowCounts{1200, 1770, 30});

    for (const bool is_suspended : {true, false}) {
        stage.report.is_suspended = is_suspended;
        stage.pass(1min, 300, 300);
        CHECK(stage.verdict("RowsNotKept").state == State::holds);
    }
}

}  // namespace test_streams
