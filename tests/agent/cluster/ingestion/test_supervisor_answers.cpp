#include "agent/probes/captures.hpp"
#include "cluster/druid/master_answers.hpp"
#include "cluster/druid/properties.hpp"
#include "cluster/ingestion/supervisor_answers.hpp"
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
    CHECK(report_of("healthy") ==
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
    CHECK(of(R"({"druid.auth.authorizers":"[\"basic\"]"})").has_authorizer);
    CHECK_FALSE(of(R"({"druid.indexer.runner.type":"httpRemote"})").runs_tasks_without_workers);
    CHECK(of(R"({"druid.indexer.runner.type":"k8sAndWorker"})").runs_tasks_without_workers);
    CHECK(of(R"({"druid.indexer.autoscale.doAutoscale":"true"})").runs_tasks_without_workers);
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
        supervisors_of_tasks(
            R"([{"availabilityGroups":["index_kafka_a_b_349d","compact_a_1","index_kinesis_c_77"]}])") ==
        std::vector<std::string>{"a_b", "c"});
}

}  // namespace test_supervisor_answers
