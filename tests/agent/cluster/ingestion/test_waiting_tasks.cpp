#include "cluster/ingestion/waiting_tasks.hpp"
#include "support/catch.hpp"

namespace test_waiting_tasks {

using namespace druidwatch;
using namespace druidwatch::cluster;
using enum ListedTask::State;
using Phase = TaskReport::Phase;
using Names = std::vector<std::string>;

namespace {

/// Gives a list every 30 s, and the reports that the probe would request after it.
struct Overlord {
    /// The first letter of `id` is the data source.
    void add(const std::string& id, ListedTask::State state, const std::string& type = "index",
             const std::string& job = {}) {
        list.tasks.push_back({.id = id,
                              .job = job.empty() ? id : job,
                              .data_source = id.substr(0, 1),
                              .type = type,
                              .state = state,
                              .created = WallTime() + seconds(list.tasks.size())});
        reports[id] = {.id = id, .phase = Phase::builds_segments, .rows_kept = 1000};
    }
    void pass(seconds length) {
        for (const auto end = now + length; now < end;) {
            for (const auto& id : reading) ++reports.at(id).rows_kept;
            tasks.take(list, capacity, now += 30s);
            for (const auto& wait : tasks.followed()) ask_about(wait);
        }
    }
    void ask_about(const Wait& wait) {
        for (const auto& task : wait.in_its_way) {
            tasks.take(reports.at(task.id), now);
            ++requests;
            if (tasks.may_work(task.id)) break;
        }
    }
    Names hung() const {
        Names ids;
        for (const auto& wait : tasks.behind_hung_tasks()) {
            for (const auto& task : wait.in_its_way) ids.push_back(task.id);
        }
        return ids;
    }

    TaskList list;
    WaitingTasks::Capacity capacity{.may_lack_slots = true, .has_full_worker = true};
    std::map<std::string, TaskReport> reports;
    Names reading;
    WaitingTasks tasks;
    std::size_t requests = 0;
    Monotonic now{1h};
};

}  // namespace

TEST_CASE("only the numbers of a report are kept") {
    const auto report = [](std::string_view state) {
        return parse_task_report(200,
                                 R"({"ingestionStatsAndErrors":{"payload":{"ingestionState":")" +
                                     std::string(state) + R"(",
            "unparseableEvents":{"buildSegments":[{"input":"a row"}]},"rowStats":{"totals":{"buildSegments":
            {"processed":1000,"processedBytes":27890,"processedWithError":1,"thrownAway":2,"unparseable":3}}}}}})")
            .value();
    };
    CHECK(report("BUILD_SEGMENTS") == TaskReport{"", Phase::builds_segments, 1001, 5, 27890});
    CHECK(report("SEGMENT_AVAILABILITY_WAIT").phase == Phase::has_read_all);
    CHECK(report("DETERMINE_PARTITIONS") == TaskReport{});  // it has no counters of that phase
    CHECK(parse_task_report(200, R"({"cut": "a row)").value() == TaskReport{});
    CHECK(parse_task_report(404, "No task reports were found").value() == TaskReport{});
    CHECK(!parse_task_report(500, ""));
}

TEST_CASE("tasks that hold all slots hang when their counters stand still") {
    Overlord overlord;
    overlord.add("a1", runs);
    overlord.add("b1", runs);
    overlord.add("c1", waits_for_slot);
    overlord.pass(3min);
    CHECK(overlord.hung().empty());
    overlord.pass(30s);
    CHECK(overlord.hung() == Names{"a1", "b1"});
    SECTION("one reads again") { overlord.reading = {"b1"}; }
    SECTION("nothing waits") { overlord.list.tasks.pop_back(); }
    overlord.pass(30s);
    CHECK(overlord.hung().empty());
}

TEST_CASE("the holder of a lock hangs beside newer jobs and other data sources that work") {
    Overlord overlord;
    overlord.add("b1", runs);
    overlord.add("a1", runs, "index_parallel");
    overlord.add("a2", waits_for_lock);
    overlord.add("a3", runs);
    overlord.add("a1_sub", runs, "single_phase_sub_task", "a1");
    overlord.reading = {"b1", "a3"};
    overlord.pass(4min);
    CHECK(overlord.hung() == Names{"a1_sub"});
}

TEST_CASE("a task that may work does not hang") {
    Overlord overlord;
    overlord.add("a1", runs);
    overlord.add("a2", runs);
    overlord.add("a3", GENERATE(waits_for_slot, waits_for_lock));
    auto& report = overlord.reports.at("a2");
    SECTION("it reads") { overlord.reading = {"a2"}; }
    SECTION("it may merge many rows") { report.rows_kept = 5'000'000; }
    SECTION("it has read all") { report.phase = Phase::has_read_all; }
    SECTION("it offers no report") { report.phase = Phase::unknown; }
    SECTION("its type has no counters") { overlord.list.tasks[1].type = "query_controller"; }
    SECTION("the list lacks it") { overlord.list.has_all_running = false; }
    overlord.pass(1h);
    CHECK(overlord.hung().empty());
}

TEST_CASE("a large task hangs when it could have merged its rows") {
    Overlord overlord;
    overlord.add("a1", runs);
    overlord.add("a2", waits_for_lock);
    overlord.reports.at("a1").rows_kept = 600'000;
    overlord.pass(10min);
    CHECK(overlord.hung().empty());
    overlord.pass(1min);
    CHECK(overlord.hung() == Names{"a1"});
}

TEST_CASE("no report is requested while nothing waits, and one while a busy task is in the way") {
    Overlord overlord;
    for (const auto* id : {"a1", "b1", "c1"}) overlord.add(id, runs);
    overlord.reading = {"a1", "b1", "c1"};
    overlord.pass(5min);
    CHECK(overlord.requests == 0);
    overlord.add("d1", waits_for_slot);
    overlord.pass(30s);
    overlord.requests = 0;
    overlord.pass(5min);
    CHECK(overlord.requests == 10);

    overlord.reading.clear();
    overlord.pass(210s);
    CHECK(overlord.hung() == Names{"a1", "b1", "c1"});
}

TEST_CASE("jobs that hold the slots wait for their own subtasks") {
    Overlord overlord;
    overlord.add("a1", runs, "query_controller");
    overlord.add("b1", runs, "index_parallel");
    overlord.add("a1_0", runs, "query_worker", "a1");
    overlord.add("a1_1", waits_for_slot, "query_worker", "a1");
    overlord.add("b1_0", waits_for_slot, "single_phase_sub_task", "b1");
    const auto is_told = [&] { return overlord.tasks.of_subtasks() != nullptr; };
    SECTION("also when the next jobs replace them") {
        overlord.pass(3min);
        CHECK(!is_told());
        overlord.pass(30s);
        CHECK(is_told());
        const auto all = overlord.list;
        overlord.list.tasks.resize(2);
        overlord.pass(30s);
        CHECK(is_told());
        overlord.list = all;
        overlord.pass(30s);
        CHECK(is_told());
        overlord.list.tasks.resize(2);
        overlord.pass(90s);
        CHECK(!is_told());
    }
    SECTION("not beside a task that will free its slot") {
        overlord.add("c1", runs, "compact");
        overlord.pass(10min);
        CHECK(!is_told());
    }
    SECTION("not if the workers have room") {
        overlord.capacity = {};
        overlord.pass(10min);
        CHECK(!is_told());
    }
    SECTION("not while subtasks succeed between the lists") {
        for (int minute = 0; minute < 10; ++minute) {
            overlord.add(fmt::format("b{}", minute), succeeded, "single_phase_sub_task", "b1");
            overlord.pass(1min);
        }
        CHECK(!is_told());
    }
}

TEST_CASE("a queue that stays full is told with its largest data source") {
    Overlord overlord;
    overlord.add("a1", runs);
    overlord.add("b1", runs);
    overlord.list.counts = {{"a", 1, 0}, {"b", 1, 28}};
    overlord.capacity.queue_size = 30;
    overlord.pass(1min);
    CHECK(!overlord.tasks.full_queue());
    overlord.pass(30s);
    REQUIRE(overlord.tasks.full_queue());
    CHECK(overlord.tasks.full_queue()->oldest_task == "b1");
    --overlord.list.counts.back().waiting;
    overlord.pass(30s);
    CHECK(!overlord.tasks.full_queue());
}

}  // namespace test_waiting_tasks
