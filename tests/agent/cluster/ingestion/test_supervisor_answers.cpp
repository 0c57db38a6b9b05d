#include <sstream>

#include "agent/probes/captures.hpp"
#include "cluster/druid/master_answers.hpp"
#include "cluster/druid/properties.hpp"
#include "cluster/ingestion/publishing.hpp"
#include "cluster/ingestion/supervisor_answers.hpp"
#include "cluster/ingestion/task_answers.hpp"
#include "support/catch.hpp"

namespace test_supervisor_answers {

using namespace druidwatch;
using namespace druidwatch::cluster;
using Kind = SupervisorReport::Kind;

namespace {

/// An answer of Druid 33 with Kafka 3.9.
std::string real(const std::string& name) {
    return probes::capture("supervisors/" + name + ".json");
}

SupervisorReport report_of(const std::string& situation) {
    return parse_supervisor_report(200, real(situation + ".status")).value();
}

}  // namespace

TEST_CASE("the status of a supervisor gives positions, and the age of its offsets") {
    auto healthy = report_of("healthy");
    CHECK(std::exchange(healthy.groups, {}).at(0).tasks ==
          std::vector<std::string>{"index_kafka_clicks_349d07cf2de2945_kppecaio"});
    CHECK(healthy ==
          SupervisorReport{.data_source = "clicks",
                           .state = "RUNNING",
                           .is_running = true,
                           .offsets_age = 3964ms,
                           .partitions = {{"0", "110", 0, true}, {"1", "110", 0, true}}});
    CHECK(report_of("worker-disabled").partitions.at(0) ==
          PartitionReport{"0", "1100", 188, false});
    CHECK(report_of("suspended").is_suspended);
}

TEST_CASE("a supervisor that has not started has no offsets, but an error") {
    const auto report = report_of("pending-after-failover");
    CHECK_FALSE(report.offsets_age);
    CHECK_FALSE(report.is_running);
    CHECK(report.error == "Failed to construct kafka consumer");
    CHECK(report.error_age == 61726ms);
    CHECK(report_of("offsets-out-of-range").error.contains("is no longer available"));
}

TEST_CASE("if the offsets are old, the position is that of the task") {
    const auto [updated, expected] = GENERATE(table<std::string, PartitionReport>(
        {{"15:08:30", {"0", "78", 2, true}}, {"15:05:00", {"0", "1000", -920, true}}}));
    const auto body = fmt::format(
        R"({{"generationTime":"2026-12-30T15:08:41.934Z","payload":{{"activeTasks":[)"
        R"({{"currentOffsets":{{"0":1000}}}},{{"currentOffsets":{{"0":990}}}}],"latestOffsets":{{"0":80}},)"
        R"("minimumLag":{{"0":2}},"offsetsLastUpdated":"2026-12-30T{}.000Z"}}}})",
        updated);
    CHECK(parse_supervisor_report(200, body).value().partitions.at(0) == expected);
}

TEST_CASE("the spec tells whether a supervisor is bounded") {
    CHECK(has_bounds(R"({"spec":{"ioConfig":{"boundedStreamConfig":{"endSequenceNumbers":{}}}}})"));
    CHECK_FALSE(has_bounds(R"({"spec":{"ioConfig":{"boundedStreamConfig":null}}})"));
    CHECK_FALSE(has_bounds(""));
}

TEST_CASE("Kinesis has no time of its offsets, so they count while the supervisor runs") {
    const auto status = [](std::string_view state) {
        const auto body = fmt::format(
            R"({{"generationTime":"2026-12-30T15:08:41.934Z","payload":{{"dataSource":"a","state":"{}",)"
            R"("activeTasks":[{{"currentOffsets":{{"shard-1":"4959033827149025660855969253836157109592157598913"}}}},)"
            R"({{"currentOffsets":{{"shard-1":"999"}}}}],"minimumLagMillis":{{"shard-1":7000,"shard-2":0}}}}}})",
            state);
        return parse_supervisor_report(200, body).value();
    };
    CHECK(status("RUNNING").partitions ==
          std::vector<PartitionReport>{
              {"shard-1", "4959033827149025660855969253836157109592157598913", 7000, true},
              {"shard-2", "", 0, false}});
    CHECK(status("RUNNING").offsets_age == 0ms);
    CHECK_FALSE(status("UNHEALTHY_SUPERVISOR").offsets_age);
    CHECK(status("UNHEALTHY_TASKS").do_tasks_fail);
    CHECK(status("COMPLETED").kind == Kind::completed);
    CHECK(status("DRAINING").is_state_unknown);
}

TEST_CASE("a missing right, a missing supervisor and another kind are no failures") {
    CHECK(parse_supervisor_report(403, "")->kind == Kind::hidden);
    CHECK(parse_supervisor_report(404, "Cannot find any supervisor with id: [a]")->kind ==
          Kind::absent);
    CHECK(parse_supervisor_report(
              200, R"({"generationTime":"2026-12-30T15:08:41.934Z","payload":{"state":"RUNNING"}})")
              ->kind == Kind::other);
    CHECK(parse_supervisor_report(500, "").error().reason == Reason::unavailable);
    CHECK(parse_supervisor_list(403, "")->is_refused);
    CHECK(parse_supervisor_list(200, R"(["b","autocompact__b","a"])") ==
          SupervisorList{{"a", "b"}});
}

TEST_CASE("the Overlord's properties tell whether it may hide supervisors, and needs workers") {
    const auto of = [](std::string_view body) { return parse_properties(200, body).value(); };
    CHECK_FALSE(of("{}").has_authorizer);
    CHECK(of(R"({"druid.server.hiddenProperties":"[\"key\",\"Auth\"]"})").has_authorizer);
    CHECK_FALSE(of(R"({"druid.server.hiddenProperties":"[\"key\"]"})").has_authorizer);
    CHECK(of(R"({"druid.auth.authorizers":"[\"basic\"]"})").has_authorizer);
    CHECK_FALSE(
        of(R"({"druid.indexer.runner.type":"httpRemote"})").runs_tasks_without_workers.value());
    CHECK(of(R"({"druid.indexer.runner.type":"k8sAndWorker"})").runs_tasks_without_workers.value());
    CHECK(
        of(R"({"druid.indexer.autoscale.doAutoscale":"true"})").runs_tasks_without_workers.value());
}

TEST_CASE("only the newest entry of the history shows a termination") {
    const std::string end = R"({"spec":{"type":"NoopSupervisorSpec","id":null,"type":"noop"}})";
    CHECK(was_terminated(200, "[" + end + R"(,{"spec":{"type":"kafka"}}])"));
    CHECK_FALSE(was_terminated(200, R"([{"spec":null},)" + end + "]"));
    CHECK_FALSE(was_terminated(404, "[" + end + "]"));
}

TEST_CASE("the list of workers tells which take tasks, and names supervisors") {
    const auto usable = [](const std::string& body) {
        return parse_leader_request(200, body, "")->usable_workers;
    };
    CHECK(usable(real("healthy.workers")) == 2);
    CHECK(usable(real("worker-disabled.workers")) == 0);
    CHECK(usable(R"([{"worker":{"version":"0"},"blacklistedUntil":"2026-12-30T15:41:00.000Z"},)"
                 R"({"worker":{"version":"0"},"blacklistedUntil":null}])") == 1);
    CHECK(
        running_groups(
            R"([{"availabilityGroups":["index_kafka_a_b_349d","compact_a_1","index_kinesis_c_77"]}])") ==
        std::vector<std::string>{"index_kafka_a_b_349d", "index_kinesis_c_77"});
    CHECK(supervisor_of_group(running_groups(R"([{"id":"index_kafka_a_b_349d_kppe"}])").at(0)) ==
          "a_b");
}

TEST_CASE("tasks may wait while any worker is full, or runs a parallel task") {
    const auto is_room_free = [](const std::string& second) {
        return parse_leader_request(
                   200, R"([{"worker":{"capacity":2}},{"worker":{"capacity":2},)" + second + "}]",
                   "")
            ->is_room_free();
    };
    CHECK(is_room_free(R"("currCapacityUsed":1)"));
    CHECK_FALSE(is_room_free(R"("currCapacityUsed":2)"));
    CHECK_FALSE(is_room_free(R"("currParallelIndexCapacityUsed":1)"));
}

TEST_CASE(
    "real tasks that can't publish are found when the third starts, and their error is known") {
    std::istringstream statuses(probes::capture("supervisors/publishing-fails.statuses.jsonl"));
    Publishing publishing;
    std::string course;
    for (std::string line; std::getline(statuses, line);) {
        publishing.take(parse_supervisor_report(200, line).value());
        course += publishing.fails() ? 'F' : '.';
    }
    CHECK(course == "........FF.");
    const auto error = error_of_task(real("publishing-fails.tasks"), "clicks");
    CHECK(error.contains("Cannot create directory"));
    CHECK_FALSE(error.contains(".java:"));
    CHECK(error_of_task(real("publishing-fails.tasks"), "views").empty());
}

TEST_CASE("a worker has failed if a request began long after its last answer") {
    const auto failed = [](const std::string& times) {
        return parse_failed_workers(200,
                                    R"({"w":{"consecutiveFailedAttemptCount":7,)" + times + "}}")
            .value()
            .workers;
    };
    const std::vector<FailedWorker> cut{{"w", 236s, 209s}};
    CHECK(failed(R"("millisSinceLastRequest":27000,"millisSinceLastSuccess":236000)") == cut);
    CHECK(failed(R"("notSyncedForSecs":27,"notSuccessfullySyncedFor":236)") == cut);
    CHECK(failed(R"("millisSinceLastRequest":178000,"millisSinceLastSuccess":238000)").empty());
    CHECK(failed(R"("notSuccessfullySyncedFor":"Never Successfully Synced")").at(0).failed_for >
          1h);
    CHECK_FALSE(parse_failed_workers(403, "HttpRemoteTaskRunner is NULL.")->is_known);
}

TEST_CASE("both lists of pending tasks give the oldest task first") {
    const std::vector<std::string> oldest{"b", "a"};
    CHECK(parse_pending_tasks(200, R"(["b","a"])")->oldest == oldest);
    CHECK(parse_pending_tasks(
              200, R"([{"id":"a","createdTime":"2027"},{"id":"b","createdTime":"2026"}])")
              ->oldest == oldest);
    CHECK_FALSE(parse_pending_tasks(403, "HttpRemoteTaskRunner is NULL.")->is_known);
}

}  // namespace test_supervisor_answers
