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
                              .type = "index",
                              .state = state,
                              .worker = worker,
                              .duration = usual,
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
    milliseconds usual = 5s;
    Monotonic now{1h};
};

}  // namespace

TEST_CASE("the list of Druid 33 is read without waiting tasks, streams and parents") {
    const auto list = parse_task_list(200, R"([
        {"id":"b","groupId":"b","type":"index","dataSource":"events","createdTime":"2027-01-04T16:59:35.900Z",
         "statusCode":"FAILED","runnerStatusCode":"NONE","duration":22,
         "location":{"host":null,"port":-1,"tlsPort":-1},"errorMsg":"No space\n\tat java.io"},
        {"id":"a","groupId":"parent","type":"single_phase_sub_task","dataSource":"events",
         "createdTime":"2027-01-04T16:57:49.043Z","statusCode":"RUNNING","runnerStatusCode":"RUNNING",
         "duration":-1,"location":{"host":"w2","port":8100,"tlsPort":-1},"errorMsg":null},
        {"id":"parent","groupId":"parent","statusCode":"RUNNING","runnerStatusCode":"RUNNING"},
        {"id":"waits","statusCode":"RUNNING","runnerStatusCode":"PENDING"},
        {"id":"cleans","type":"kill","statusCode":"SUCCESS"},
        {"id":"index_kafka_clicks_349d_kppe","statusCode":"FAILED"}, 7])");
    auto named = list.value();
    REQUIRE(named.tasks.size() == 2);
    CHECK(named.tasks[0].job == "parent");
    CHECK(named.tasks[1].error == "No space");

    WorkerNames names;
    names.take_workers(
        R"([{"worker":{"host":"w1:8091"},"lastCompletedTaskTime":"2027-01-04T16:59:35.965Z"},
                           {"worker":{"host":"w2:8091"},"lastCompletedTaskTime":"2027-01-04T16:59:50.000Z"}])");
    names.put_into(named);
    CHECK(named.tasks[0].worker == "w2:8091");
    CHECK(named.tasks[1].worker == "w1:8091");
    CHECK(!parse_task_list(200, "{}"));
}

TEST_CASE("failures of several data sources are told until a task succeeds") {
    Overlord overlord;
    overlord.fail({"a", "b", "a"}, "w1");
    overlord.fail({"b", "a"}, "w2");
    CHECK(overlord.in_trouble().empty());
    overlord.fail({"b"}, "w2");
    REQUIRE(overlord.in_trouble() == Names{""});
    CHECK(overlord.tasks.troubles(overlord.now).front().error == "error of task5");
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
        for (const auto* source : {"a", "b", "a", "b", "a", "b"})
            overlord.add(source, failed, "w1", source);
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

TEST_CASE("tasks hang after ten times their usual time, and still count when they fail") {
    Overlord overlord;
    overlord.usual = 1min;
    for (const auto state : {succeeded, runs}) {
        overlord.add("a", state);
        overlord.add("b", state);
    }
    overlord.pass(9min);
    CHECK(overlord.in_trouble().empty());
    overlord.pass(2min);
    CHECK(overlord.in_trouble() == Names{"w1"});
    overlord.list.tasks.back().state = failed;
    overlord.pass(30s);
    CHECK(overlord.in_trouble() == Names{"w1"});
}

TEST_CASE("a task that has hung and then succeeded does not hide the next ones") {
    Overlord overlord;
    for (const auto usual : {5s, 5s, 5s, 375s}) {
        overlord.usual = usual;
        overlord.add("a", succeeded);
        overlord.add("b", succeeded);
    }
    overlord.add("a", runs);
    overlord.add("b", runs);
    overlord.pass(3min);
    CHECK(overlord.in_trouble() == Names{"w1"});
}

TEST_CASE("long tasks do not hang if they are of one data source, or if a task ends beside them") {
    Overlord overlord;
    overlord.add("a", succeeded);
    overlord.add("b", succeeded);
    overlord.add("a", runs);
    SECTION("one data source") { overlord.add("a", runs); }
    SECTION("another task ends") {
        overlord.add("b", runs);
        overlord.add("c", succeeded);
    }
    overlord.pass(1h);
    CHECK(overlord.in_trouble().empty());
}

}  // namespace test_batch_tasks
