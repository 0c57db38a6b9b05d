#include <ranges>

#include "cluster/ingestion/task_list.hpp"
#include "support/catch.hpp"

namespace test_task_list {

using namespace druidwatch;
using namespace druidwatch::cluster;
using enum ListedTask::State;

namespace {

/// `count` active tasks. Their ids are `prefix` and a number, and each entry ends with a comma.
std::string entries(std::string_view prefix, std::size_t count, std::string_view state,
                    std::string_view type, std::string_view group = "") {
    std::string text;
    for (std::size_t number = 0; number < count; ++number)
        text += fmt::format(R"({{"id":"{}{:04}","groupId":"{}","type":"{}","dataSource":"events",)"
                            R"("statusCode":"RUNNING","runnerStatusCode":"{}"}},)",
                            prefix, number, group, type, state);
    return text;
}

TaskList list_of(const std::string& entries) {
    return parse_task_list(200, "[" + entries + "null]").value();
}

}  // namespace

TEST_CASE("the list of Druid 33 is read, and its tasks get their workers") {
    auto list = list_of(R"(
        {"id":"b","groupId":"index_append_events","type":"index","dataSource":"events",
         "createdTime":"2027-01-04T16:59:35.900Z","statusCode":"FAILED","runnerStatusCode":"NONE",
         "duration":22,"location":{"host":null,"port":-1,"tlsPort":-1},"errorMsg":"No space\n\tat java.io"},
        {"id":"a","groupId":"parent","type":"single_phase_sub_task","dataSource":"events",
         "createdTime":"2027-01-04T16:57:49.043Z","statusCode":"RUNNING","runnerStatusCode":"RUNNING",
         "duration":-1,"location":{"host":"w2","port":8100,"tlsPort":-1},"errorMsg":null},
        {"id":"index_kafka_clicks_349d_kppe","statusCode":"FAILED"},)");
    REQUIRE(list.tasks.size() == 2);
    CHECK(list.tasks[0].job == "parent");
    CHECK(list.tasks[1].job == "b");
    CHECK(list.tasks[1].error == "No space");

    WorkerNames names;
    names.take_workers(
        R"([{"worker":{"host":"w1:8091"},"lastCompletedTaskTime":"2027-01-04T16:59:35.965Z"},
            {"worker":{"host":"w2:8091"},"lastCompletedTaskTime":"2027-01-04T16:59:50.000Z"}])");
    names.put_into(list);
    CHECK(list.tasks[0].worker == "w2:8091");
    CHECK(list.tasks[1].worker == "w1:8091");
    CHECK(!parse_task_list(200, "{}"));
}

TEST_CASE("a task that a person has stopped is canceled") {
    const auto list =
        list_of(R"({"id":"a","statusCode":"FAILED","errorMsg":"Shutdown request from user"},)");
    CHECK(list.tasks.at(0).state == canceled);
}

TEST_CASE("compactions and their subtasks bring no rows") {
    const auto brings_rows = [](const std::string& text) {
        return list_of(text).tasks.back().brings_rows();
    };
    const auto subtask_of = [](std::string_view job) {
        return entries("sub", 1, "RUNNING", "single_phase_sub_task", job);
    };
    CHECK(brings_rows(entries("job", 1, "RUNNING", "index_parallel") + subtask_of("job0000")));
    CHECK(!brings_rows(entries("job", 1, "RUNNING", "compact") + subtask_of("job0000")));
    CHECK(!brings_rows(subtask_of("coordinator-issued_compact_events_abcd")));
    CHECK(!brings_rows(entries("job", 1, "RUNNING", "compact")));
    CHECK(!brings_rows(entries("job", 1, "RUNNING", "kill")));
}

TEST_CASE("a long list is bounded, and still counts each task") {
    const auto list = list_of(entries("a_sub", 300, "RUNNING", "single_phase_sub_task", "job0000") +
                              entries("index_kafka_events_349d_", 2, "RUNNING", "index_kafka") +
                              entries("job", 1, "RUNNING", "index_parallel") +
                              entries("locked", 500, "WAITING", "index") +
                              entries("pending", 500, "PENDING", "index") +
                              entries("sub", 5, "PENDING", "single_phase_sub_task", "job0000"));
    CHECK(list.counts == std::vector<TaskCounts>{{"events", 303, 1005}});
    CHECK(!list.has_all_running);
    std::vector<std::string> rest;
    for (const auto& task : list.tasks | std::views::drop(TaskList::most_kept))
        rest.push_back(task.id);
    CHECK(rest == std::vector<std::string>{"job0000", "locked0000", "pending0000", "sub0000"});
}

}  // namespace test_task_list
