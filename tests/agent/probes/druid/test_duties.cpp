#include "agent/probes/captures.hpp"
#include "agent/probes/mutations.hpp"
#include "cluster/data/data_answers.hpp"
#include "cluster/druid/master.hpp"

namespace test_duties {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::cluster;
using cluster::Duties;
using cluster::DutyGroup;

namespace {

Result<Duties> duties_of(const std::string& fixture) {
    const auto answer = captured_http("druid/" + fixture + ".txt");
    return parse_duties(answer.status, answer.body);
}

std::string one_group(const std::string& fields) {
    return R"({"dutyGroups":[{"name":"x",)" + fields + "}]}";
}

}  // namespace

TEST_CASE("a leading Coordinator lists its groups of duties, and when each ended last") {
    CHECK(
        duties_of("healthy33.leader.coordinator-duties") ==
        Duties{{{"HistoricalManagementDuties", 5s, "2026-11-24T05:54:31.733Z", 5001ms, false, true},
                {"IndexingServiceDuties", 30min, "2026-11-24T05:53:07.077Z", 262ms, false, true},
                {"MetadataStoreManagementDuties", 1h, "2026-11-24T05:53:06.898Z", 55ms, false,
                 true}}});
    const auto of_37 = duties_of("healthy37.leader.coordinator-duties");
    REQUIRE(of_37);
    CHECK(of_37->groups.size() == 3);
    CHECK(of_37->groups.front() == DutyGroup{"HistoricalManagementDuties", 5s,
                                             "2026-11-24T06:14:01.422Z", 5002ms, false, true});
}

TEST_CASE("a group that has not run yet has no end of a run") {
    const auto expected = Duties{{{"x", 1min, ""}}};
    CHECK(parse_duties(200, one_group(R"("period":"PT60S","lastRunEnd":null)")) == expected);
    CHECK(parse_duties(200, one_group(R"("period":"PT60S")")) == expected);
    CHECK(parse_duties(200, one_group(R"("period":60000)")) == expected);
}

TEST_CASE("it is no failure that Druid before 32 does not have this endpoint") {
    CHECK(parse_duties(404, "<title>Error 404 Not Found</title>")->are_listed == false);
}

TEST_CASE("the load queues are read as the sorted names of their servers") {
    CHECK(parse_load_queues(200, R"({"h2:8083":{"segmentsToLoad":3},"h1:8083":{}})") ==
          LoadQueues{{"h1:8083", "h2:8083"}});
    CHECK(parse_load_queues(200, "{}") == LoadQueues{});
    CHECK(parse_load_queues(403, "{}").error().reason == Reason::not_allowed);
    for (const auto* body : {"", "[]", R"({"error":"busy"})", R"({"h1:8083":{)"})
        CHECK(parse_load_queues(200, body).error().reason == Reason::protocol);
}

TEST_CASE("a Coordinator that has stopped its duties has an empty list") {
    CHECK(parse_duties(200, R"({"dutyGroups":[]})") == Duties{.groups = {}, .are_listed = true});
}

TEST_CASE("the dynamic configuration says whether the duties are paused") {
    const auto is_paused = [](int status, std::string_view body) {
        return parse_dynamic_config(status, body).value_or(DynamicConfig{}).is_paused;
    };
    CHECK(is_paused(200, R"({"millisToWaitBeforeDeleting":900000,"pauseCoordination":true})"));
    CHECK(!is_paused(200, R"({"pauseCoordination":false})"));
    for (const auto* body : {"", "{}", "[]", R"({"pauseCoordination":"true"})"}) {
        CHECK(!is_paused(200, body));
    }
    CHECK(!is_paused(403, R"({"pauseCoordination":true})"));
}

TEST_CASE("a group without a name or a period is a failure") {
    for (const auto* body :
         {"", "[]", "{}", R"({"dutyGroups":{}})", R"({"dutyGroups":[1]})",
          R"({"dutyGroups":[{"period":"PT5S"}]})", R"({"dutyGroups":[{"name":"x"}]})",
          R"({"dutyGroups":[{"name":"x","period":"PT0S"}]})",
          R"({"dutyGroups":[{"name":"x","period":-5}]})",
          R"({"dutyGroups":[{"name":"x","period":9223372036854775807}]})",
          R"({"dutyGroups":[{"name":"x","period":"5 s"}]})"}) {
        CAPTURE(body);
        REQUIRE(!parse_duties(200, body));
        CHECK(parse_duties(200, body).error().reason == Reason::protocol);
    }
}

TEST_CASE("an error of the Coordinator and a missing permission have different reasons") {
    CHECK(parse_duties(500, "").error().reason == Reason::unavailable);
    const auto denied = parse_duties(403, R"({"Access-Check-Result":"Unauthorized"})");
    CHECK(denied.error().reason == Reason::not_allowed);
    CHECK(denied.error().answer.contains("STATE"));
}

TEST_CASE("random bytes do not break the reader of duties, and a cut answer is a failure") {
    const auto body = captured_http("druid/healthy37.leader.coordinator-duties.txt").body;
    survive_mutations({body, one_group(R"("period":60000)")},
                      [](const std::string& bytes) { (void)parse_duties(200, bytes); });
    for_every_truncation(body, [](const std::string& part) {
        if (parse_duties(200, part)) FAIL(part);
    });
}

}  // namespace test_duties
