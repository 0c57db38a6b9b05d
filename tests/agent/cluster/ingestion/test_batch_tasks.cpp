#include "cluster/ingestion/batch_tasks.hpp"
#include "support/catch.hpp"

namespace test_batch_tasks {

using namespace druidwatch;
using namespace druidwatch::cluster;
using enum ListedTask::State;
using Names = std::vector<std::string>;

namespace {

/// The agent reads the list after each change, and 30 s pass.
struct Overlord {
    void add(const std::string& source, ListedTask::State state, const std::string& worker = "w1",
             const std::string& job = {}) {
        const auto id = fmt::format("task{}", list.tasks.size());
        list.tasks.push_back({.id = id,
                              .job = job.empty() ? id : job,
                              .data_source = source,
                              .type = type,
                              .state = state,
                              .worker = worker,
                              .error = "error of " + id});
        pass(apart);
    }
    void fail(const Names& sources, const std::string& worker = "w1") {
        for (const auto& source : sources) add(source, failed, worker);
    }
    void pass(seconds length) {
        tasks.take(
            list, [](const std::string& name) { return !name.starts_with("new"); }, now += length);
    }
    /// An empty name stands for the cluster.
    Names in_trouble() const {
        Names workers;
        for (const auto& one : tasks.troubles(now)) workers.push_back(one.worker);
        return workers;
    }

    TaskList list;
    BatchTasks tasks;
    seconds apart = 30s;
    std::string type = "index";
    Monotonic now{1h};
};

}  // namespace

TEST_CASE("failures of several data sources are told until a task succeeds") {
    Overlord overlord;
    overlord.fail({"a", "b", "a"}, "w1");
    overlord.fail({"b", "a"}, "w2");
    CHECK(overlord.in_trouble().empty());
    overlord.fail({"b"}, "w2");
    REQUIRE(overlord.in_trouble() == Names{""});
    CHECK(overlord.tasks.troubles(overlord.now).front().last.error == "error of task5");
    SECTION("a success") { overlord.add("a", succeeded); }
    SECTION("an hour without tasks") { overlord.pass(61min); }
    CHECK(overlord.in_trouble().empty());
}

TEST_CASE("a bad worker is told while other workers succeed") {
    Overlord overlord;
    for (const auto* source : {"a", "b", "c", "a", "b", "c"}) {
        overlord.add(source, failed, "w2");
        overlord.add(source, succeeded, "w1");
    }
    CHECK(overlord.in_trouble() == Names{"w2"});
}

TEST_CASE("the mistakes of users and the restart of a worker are no trouble") {
    Overlord overlord;
    SECTION("five tasks") { overlord.fail({"a", "b", "c", "d", "e"}); }
    SECTION("one data source") { overlord.fail(Names(20, "a")); }
    SECTION("data sources that have never worked") {
        overlord.fail({"new1", "new2", "new3", "new4", "new5", "new6"});
    }
    SECTION("the subtasks of two jobs") {
        overlord.type = "single_phase_sub_task";
        for (const auto* source : {"a", "b", "a", "b", "a", "b"})
            overlord.add(source, failed, "w1", source);
        overlord.add("c", succeeded, "w2");
    }
    SECTION("two schedules that also fail beside a good task") {
        overlord.fail({"a", "b"});
        overlord.add("c", succeeded);
        overlord.fail({"a", "b", "a", "b", "a", "b"});
    }
    SECTION("all tasks at one moment") {
        overlord.apart = 0s;
        overlord.fail({"a", "b", "c", "d", "e", "f"});
    }
    overlord.pass(5min);
    CHECK(overlord.in_trouble().empty());
}

TEST_CASE("compactions, canceled tasks and long tasks do not fail") {
    Overlord overlord;
    auto state = failed;
    SECTION("compactions") { overlord.type = "compact"; }
    SECTION("canceled tasks") { state = canceled; }
    SECTION("backfills") { state = runs; }
    for (const auto* source : {"a", "b", "a", "b", "a", "b"}) overlord.add(source, state);
    overlord.pass(30min);
    CHECK(overlord.in_trouble().empty());
}

TEST_CASE("subtasks that fail on one worker are told if other workers succeed") {
    Overlord overlord;
    overlord.type = "single_phase_sub_task";
    overlord.fail({"a", "b", "a", "b", "a", "b"}, "w2");
    CHECK(overlord.in_trouble().empty());
    overlord.add("a", succeeded, "w1");
    CHECK(overlord.in_trouble() == Names{"w2"});
    overlord.add("a", succeeded, "w2");
    CHECK(overlord.in_trouble().empty());
}

TEST_CASE("jobs keep failing although their subtasks succeed") {
    Overlord overlord;
    for (const auto* source : {"a", "b", "a", "b", "a", "b"}) {
        overlord.type = "single_phase_sub_task";
        overlord.add(source, succeeded);
        overlord.type = "index_parallel";
        overlord.add(source, failed);
    }
    CHECK(overlord.in_trouble() == Names{"w1"});
}

TEST_CASE("the nightly jobs of six data sources fail once each") {
    Overlord overlord;
    overlord.fail({"a", "b", "c", "d", "e", "f"});
    CHECK(overlord.in_trouble() == Names{"w1"});
}

}  // namespace test_batch_tasks
