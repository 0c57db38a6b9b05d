#include "seen.hpp"
#include "support/catch.hpp"

namespace test_stop {

namespace {

/// Both replicas have read for 100 s. `offsets` are those of the second one.
TasksInStep in_step_with(std::string_view offsets) {
    const auto task = [](std::string_view id, std::string_view current) {
        return fmt::format(R"({{"id":"index_kafka_a_1_{}","startTime":"2027-01-04T12:00:00.000Z",)"
                           R"("startingOffsets":{{"0":1000}},"currentOffsets":{}}})",
                           id, current);
    };
    return parse_tasks_in_step(200, fmt::format(R"({{"generationTime":"2027-01-04T12:01:40.000Z",)"
                                                R"("payload":{{"activeTasks":[{},{}],)"
                                                R"("publishingTasks":[]}}}})",
                                                task("x", R"({"0":2000})"), task("y", offsets)))
        .value();
}

}  // namespace

TEST_CASE("a replica is behind if it lacks more than the rows of some seconds") {
    const auto [offsets, is_in_step] = GENERATE(table<std::string, bool>({{R"({"0":2000})", true},
                                                                          {R"({"0":1980})", true},
                                                                          {R"({"0":1900})", false},
                                                                          {"{}", false},
                                                                          {"null", false}}));
    CHECK(in_step_with(offsets) ==
          TasksInStep{{"index_kafka_a_1_x", true}, {"index_kafka_a_1_y", is_in_step}});
    CHECK(!parse_tasks_in_step(200, R"({"payload":{}})"));
}

TEST_CASE("a worker may stop only if the other replica of its task has read as far") {
    Seen seen(small_model());
    for (auto& worker : seen.details.workers) worker.task_groups = {"index_kafka_a_1"};
    seen.details.workers[0].tasks = {"index_kafka_a_1_x"};
    seen.details.workers[1].tasks = {"index_kafka_a_1_y"};
    seen.details.tasks_in_step = in_step_with(R"({"0":1100})");
    CHECK(seen.ask("node=w1:1").outcome() == Outcome::not_now);
    CHECK(seen.ask("node=w2:1").outcome() == Outcome::yes);
    seen.details.tasks_in_step = TasksInStep();  // the supervisor has not answered
    CHECK(seen.ask("node=w2:1").outcome() == Outcome::not_now);
}

TEST_CASE("an idle worker may have the shuffle files of a running job") {
    using enum cluster::ListedTask::State;
    const WallTime began(1000h);
    cluster::TaskList list;
    list.tasks = {
        {.id = "job", .job = "job", .type = "index_parallel", .created = began},
        {.id = "part", .job = "job", .type = "partial_index_generate", .state = succeeded},
        {.id = "plain", .job = "plain", .type = "index_parallel", .created = began},
        {.id = "its part", .job = "plain", .type = "single_phase_sub_task"}};
    Seen seen(small_model());
    auto& worker = seen.details.workers[1];
    worker.last_task_ended = began + 1min;
    auto expected = Outcome::yes;
    SECTION("it has run a task since the job began") { expected = Outcome::not_now; }
    SECTION("its last task is older") { worker.last_task_ended = began - 1min; }
    SECTION("the job has ended") { list.tasks[0].state = succeeded; }
    seen.details.shuffling_jobs = shuffling_jobs(list);
    CHECK(seen.ask("node=w2:1").outcome() == expected);
    CHECK(seen.ask("node=w2:1&accept=tasks").outcome() == Outcome::yes);
}

TEST_CASE("a job that the agent may not read allows no yes") {
    Seen seen(small_model());
    auto& workers = seen.details.workers;
    workers[0].tasks = {"index_kafka_a_1_x", "noop_1", "index_parallel_sales_x"};
    cluster::TaskList list;
    seen.details.hidden_jobs = hidden_jobs(workers, list);
    CHECK(seen.details.hidden_jobs == Names{"index_parallel_sales_x"});
    CHECK_THAT(text_of(seen.ask("node=w2:1")),
               Catch::StartsWith("Unknown") && Catch::Contains("READ"));
    list.tasks = {{.id = "index_parallel_sales_x"}};
    CHECK(hidden_jobs(workers, list).empty());
}

}  // namespace test_stop
