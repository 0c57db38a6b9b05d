#include "agent/probes/captures.hpp"
#include "cluster/druid/permission.hpp"

namespace test_permission {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::cluster;

namespace {

Failure refusal(const std::string& fixture, Permission needed) {
    const auto answer = captured_http("druid/" + fixture + ".txt");
    return failure_of_answer(answer.status, answer.body, needed);
}

}  // namespace

TEST_CASE("the failure names the missing permission and its resource") {
    const auto state =
        refusal("secure37.leader.druid-coordinator-v1-loadstatus.nobody", Permission::state_read);
    CHECK(state.reason == Reason::not_allowed);
    CHECK(state.answer.starts_with("HTTP 403 "));
    CHECK(state.answer.contains("READ on the resource STATE of type STATE"));
    const auto config =
        refusal("secure37.leader.status-properties.monitor", Permission::config_read);
    CHECK(config.reason == Reason::not_allowed);
    CHECK(config.answer.contains("READ on the resource CONFIG of type CONFIG"));
}

TEST_CASE("without a login, the failure names the key of the configuration for it") {
    for (const auto* fixture : {"secure37.leader.druid-coordinator-v1-loadstatus.anonymous",
                                "secure37.leader.druid-coordinator-v1-leader.wrongpass"}) {
        CAPTURE(fixture);
        const auto failure = refusal(fixture, Permission::state_read);
        CHECK(failure.reason == Reason::authentication);
        CHECK(failure.answer.starts_with("HTTP 401 "));
        CHECK(failure.answer.contains("druid.basic_auth"));
    }
}

TEST_CASE("a redirect to HTTPS or to a login page is a failure") {
    for (const int status : {301, 302, 303, 308}) {
        const auto failure = failure_of_answer(status, "", Permission::none);
        CHECK(failure.reason == Reason::authentication);
        CHECK(failure.answer.contains("login"));
        CHECK(failure.answer.contains("HTTPS"));
        CHECK(failure.answer.contains("correct the URL"));
        CHECK(failure.answer.contains("druid.basic_auth"));
    }
    CHECK(failure_of_answer(307, "", Permission::none).reason == Reason::protocol);
}

TEST_CASE("other errors do not mention permissions") {
    for (const int status : {200, 400, 404, 500, 502, 503}) {
        CHECK(!failure_of_answer(status, "", Permission::state_read).answer.contains("druid."));
    }
}

}  // namespace test_permission
