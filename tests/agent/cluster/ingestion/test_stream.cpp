#include "cluster/ingestion/publishing.hpp"
#include "cluster/ingestion/stream.hpp"
#include "support/catch.hpp"

namespace test_stream {

using namespace druidwatch;
using namespace druidwatch::cluster;
using Cause = Stream::Cause;

namespace {

/// A stream with two partitions. Partition 0 is always read.
struct Stage {
    /// Gives new offsets every 30 s. In each step, partition 1 gets and loses so many rows.
    void pass(seconds time, std::int64_t written, std::int64_t read) {
        for (; time > 0s; time -= 30s) {
            now = now + 30s;
            end += written;
            position += read;
            report.partitions = {{"0", "7", 0, true},
                                 {"1", std::to_string(position), end - position, has_task}};
            if (new_partition) report.partitions.push_back(*new_partition);
            stream.take(report, now);
        }
    }

    /// The Overlord gets only the position of the task.
    void pass_without_offsets(seconds time, std::int64_t read) {
        for (; time > 0s; time -= 30s) {
            *report.offsets_age += 30s;
            pass(30s, 0, read);
        }
    }

    Instant now = Instant{} + 24h;
    std::int64_t end = 990;
    std::int64_t position = 990;
    bool has_task = true;
    std::optional<PartitionReport> new_partition;
    SupervisorReport report{.is_running = true, .offsets_age = 0ms};
    Stream stream;
};

}  // namespace

TEST_CASE("one partition that does not move stops the stream after three minutes") {
    Stage stage;
    stage.pass(60s, 30, 30);
    const auto proved = stage.now;
    stage.pass(150s, 30, 0);
    CHECK_FALSE(stage.stream.stop());
    stage.pass(30s, 30, 0);
    REQUIRE(stage.stream.stop());
    CHECK(stage.stream.stop()->partitions == std::vector<std::string>{"1"});
    CHECK(stage.stream.stop()->cause == Cause::task_stands);
    CHECK(stage.stream.proved_at()->mono == proved.mono);
    CHECK(stage.stream.stalled_at()->mono == stage.now.mono);
    stage.pass(30s, 30, 1);
    CHECK_FALSE(stage.stream.stop());
}

TEST_CASE("a lag needs a second report, and then a slow task is enough") {
    Stage stage;
    stage.pass(30s, 5000, 1);
    CHECK_FALSE(stage.stream.was_proved());
    stage.pass(10min, 5000, 1);
    CHECK(stage.stream.was_proved());
    CHECK_FALSE(stage.stream.stop());
}

TEST_CASE("the time until the first offsets counts, but leaves time for a second report") {
    const auto [without_offsets, stops_after] =
        GENERATE(table<seconds, seconds>({{60s, 150s}, {5min, 120s}}));
    Stage stage;
    stage.report.offsets_age.reset();
    stage.pass(without_offsets, 500, 0);
    stage.report.offsets_age = 0ms;
    stage.pass(stops_after - 30s, 500, 0);
    CHECK_FALSE(stage.stream.stop());
    stage.pass(30s, 500, 0);
    CHECK(stage.stream.stop());
}

TEST_CASE("a small lag that stays is taken for the markers of transactions") {
    const auto [lag, has_task, stops] =
        GENERATE(table<int, bool, bool>({{3, true, false}, {3, false, true}, {101, true, true}}));
    Stage stage;
    stage.has_task = has_task;
    stage.pass(30s, lag, 0);
    stage.pass(10min, 0, 0);
    CHECK(stage.stream.stop().has_value() == stops);
}

TEST_CASE("a few rows that come after the last move are no markers") {
    Stage stage;
    stage.pass(60s, 30, 30);
    stage.pass(30s, 3, 0);
    stage.pass(3min, 0, 0);
    CHECK(stage.stream.stop());
}

TEST_CASE("if reports are minutes apart, a single report with waiting rows is no stop") {
    Stage stage;
    const auto next_pass = [&](std::int64_t written) {
        stage.now = stage.now + 4min;
        stage.pass(30s, written, 0);
    };
    next_pass(0);
    next_pass(500);
    CHECK_FALSE(stage.stream.stop());
    next_pass(0);
    CHECK(stage.stream.stop());
}

TEST_CASE("a negative lag is no proof") {
    Stage stage;
    stage.pass(30s, 0, 1'000'000);
    stage.pass(3min, 30, 0);
    CHECK(stage.stream.stop().value().cause == Cause::beyond_end);
}

TEST_CASE("an idle stream of RabbitMQ keeps a negative lag, also without a task") {
    Stage stage;
    stage.report.groups = {{.tasks = {"index_rabbit_a_1_b"}}};
    stage.pass(30s, 1, 20);
    stage.report.groups.clear();
    stage.pass(10min, 0, 0);
    CHECK_FALSE(stage.stream.stop());
}

TEST_CASE("a new partition gets six minutes") {
    Stage stage;
    stage.pass(60s, 30, 30);
    stage.new_partition = {"2", "0", 500, false};
    stage.pass(6min, 30, 30);
    CHECK_FALSE(stage.stream.stop());
    stage.pass(30s, 30, 30);
    CHECK(stage.stream.stop().value().partitions == std::vector<std::string>{"2"});
}

TEST_CASE("a partition of a bounded supervisor may stand") {
    Stage stage;
    stage.report.is_bounded = true;
    stage.pass(30s, 500, 0);
    stage.report.is_bounded.reset();
    stage.pass(10min, 500, 0);
    CHECK_FALSE(stage.stream.stop());
}

TEST_CASE("all partitions of a bounded supervisor may stand only while its tasks publish") {
    const bool publishes = GENERATE(true, false);
    Stream stream;
    for (auto time = 0s; time <= 10min; time += 30s) {
        stream.take({.offsets_age = 0ms,
                     .partitions = {{"0", "80", 500, !publishes}},
                     .groups = {{.tasks = {"a"}, .is_at_end = publishes}},
                     .is_bounded = true},
                    Instant{} + 24h + time);
    }
    CHECK(stream.stop().has_value() == !publishes);
}

TEST_CASE("one jump of the end is an aborted transaction, if the stream has transactions") {
    const auto [markers, jumps, stops] =
        GENERATE(table<int, int, bool>({{1, 1, false}, {0, 1, true}, {1, 2, true}}));
    Stage stage;
    stage.pass(30s, markers, 0);
    stage.pass(60s, 30, 30);
    stage.pass(60s, 0, 0);
    stage.pass(jumps * 30s, 5000, 0);
    stage.pass(10min, 0, 0);
    CHECK(stage.stream.stop().has_value() == stops);
}

TEST_CASE("if the offsets are old and the task reads on, only the Overlord has lost the stream") {
    Stage stage;
    stage.pass(60s, 30, 30);
    const auto lost = stage.now;
    stage.pass_without_offsets(150s, 30);
    CHECK_FALSE(stage.stream.unreachable_since());
    stage.pass_without_offsets(10min, 30);
    CHECK_FALSE(stage.stream.stop());
    CHECK(stage.stream.unreachable_since() == lost);

    SECTION("a new leader has time for its first offsets") {
        stage.report.offsets_age.reset();
        stage.pass(60s, 30, 30);
        CHECK_FALSE(stage.stream.stop());
        stage.report.offsets_age = 0ms;
        stage.pass(30s, 1000, 30);
        CHECK_FALSE(stage.stream.unreachable_since());
    }
    SECTION("the stream stops when the task does") {
        stage.pass_without_offsets(3min, 0);
        CHECK(stage.stream.stop().value().cause == Cause::no_offsets);
    }
}

TEST_CASE("the last rows before the stream failed do not show that the task reads on") {
    Stage stage;
    stage.pass(60s, 30, 30);
    stage.pass_without_offsets(60s, 30);
    stage.pass_without_offsets(2min, 0);
    CHECK_FALSE(stage.stream.stop().value().may_be_refuted);
    CHECK_FALSE(stage.stream.unreachable_since());
}

TEST_CASE("without offsets, a partition that was busy must move on") {
    Stage stage;
    for (const auto* position : {"100", "200"}) {
        stage.new_partition = {"2", position, 0, true};
        stage.pass(30s, 30, 30);
    }
    stage.pass_without_offsets(7min, 30);
    CHECK(stage.stream.stop().value().partitions == std::vector<std::string>{"2"});
}

TEST_CASE("a new agent watches the tasks before it is sure of a stop") {
    const int read = GENERATE(0, 30);
    Stage stage;
    stage.report.offsets_age = 1h;
    stage.pass_without_offsets(30s, read);
    CHECK(stage.stream.stop().value().may_be_refuted);
    stage.pass_without_offsets(90s, read);
    CHECK(stage.stream.unreachable_since().has_value() == (read > 0));
    CHECK((stage.stream.stop() && !stage.stream.stop()->may_be_refuted) == (read == 0));
}

TEST_CASE("while tasks fail, the lag of Kinesis counts only if the task has got records") {
    Stage stage;
    stage.report.may_lag_be_old = stage.report.do_tasks_fail = true;
    stage.report.groups = {{.tasks = {"first"}}};
    stage.pass(60s, 30, 30);
    stage.pass(10min, 0, 0);
    CHECK_FALSE(stage.stream.stop());
    stage.report.groups = {{.tasks = {"second"}}};
    stage.pass(3min, 0, 0);
    CHECK(stage.stream.stop().value().cause == Cause::tasks_fail);
}

TEST_CASE("publishing fails only if all replicas of a task end with rows that they have read") {
    const auto fails_after = [](const std::vector<TaskGroup>& groups, bool do_tasks_fail = false) {
        Publishing publishing;
        for (const auto& group : groups)
            publishing.take({.do_tasks_fail = do_tasks_fail, .groups = {group}});
        return publishing.fails();
    };
    const auto read = [](std::vector<std::string> tasks, int start = 100) {
        return TaskGroup{"0", start, std::move(tasks), true};
    };
    const auto idle = [](const std::string& task) { return TaskGroup{"0", 100, {task}}; };
    CHECK_FALSE(fails_after({read({"a"}), read({"b"}), read({"c"})}));
    CHECK(fails_after({read({"a"}), read({"b"}), read({"c"})}, true));
    CHECK(fails_after({read({"a"}), read({"b"}), read({"c"}), idle("d")}));
    CHECK(fails_after({read({"a"}), read({"b"}), read({"successor"}, 200), read({"c"})}, true));
    CHECK_FALSE(fails_after({read({"a"}), read({"b"}), read({"c"}), read({"d"}, 200)}, true));
    CHECK_FALSE(fails_after({read({"a", "b"}), read({"b", "c"}), read({"c", "d"})}, true));
    CHECK_FALSE(fails_after({idle("a"), idle("b"), idle("c")}, true));
}

TEST_CASE("a position that falls back has not moved") {
    Stage stage;
    stage.pass(60s, 30, 30);
    stage.pass(150s, 30, 0);
    stage.has_task = false;
    stage.pass(30s, 30, -60);
    CHECK(stage.stream.stop().value().cause == Cause::no_task);
}

TEST_CASE("old offsets prove a stop in the first report, although they have no lag") {
    Stage stage;
    stage.report.offsets_age = GENERATE(179s, 180s);
    stage.pass(30s, 0, 0);
    CHECK(stage.stream.stop().has_value() == (stage.report.offsets_age == 180s));
}

TEST_CASE("only an error since the last proof is named") {
    Stage stage;
    stage.has_task = false;
    stage.report.error = "out of range";
    const auto [age, cause] =
        GENERATE(table<seconds, Cause>({{10s, Cause::error}, {1h, Cause::no_task}}));
    stage.report.error_age = age;
    stage.pass(30s, 0, 0);
    stage.pass(3min, 30, 0);
    CHECK(stage.stream.stop().value().cause == cause);
}

}  // namespace test_stream
