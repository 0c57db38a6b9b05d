#include "agent/probes/captures.hpp"
#include "agent/probes/mutations.hpp"
#include "cluster/druid/answers.hpp"

namespace test_status {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::cluster;

TEST_CASE("the status of a process has its version") {
    CHECK(parse_version(200, R"({"version":"33.0.0","modules":[]})") == "33.0.0");
}

TEST_CASE("a status without a version is a failure, and so is a missing permission") {
    for (const auto* body : {"", "true", "[]", "{}", R"({"version":33})"}) {
        CHECK(parse_version(200, body).error().reason == Reason::protocol);
    }
    CHECK(parse_version(403, "{}").error().answer.find("STATE") != std::string::npos);
}

}  // namespace test_status
