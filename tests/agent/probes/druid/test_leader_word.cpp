#include "agent/probes/captures.hpp"
#include "agent/probes/mutations.hpp"
#include "cluster/druid/master.hpp"

namespace test_leader_word {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::cluster;

namespace {

Result<cluster::NamedLeader> word_of(const std::string& fixture) {
    const auto answer = captured_http("druid/" + fixture + ".txt");
    return parse_named_leader(answer.status, answer.body);
}

}  // namespace

TEST_CASE("a master names the leader by its URL") {
    CHECK(word_of("healthy33.leader.coordinator-leader") ==
          cluster::NamedLeader{"http://127.0.0.1:18281"});
    CHECK(parse_named_leader(200, "https://127.0.0.1:19382") ==
          cluster::NamedLeader{"https://127.0.0.1:19382"});
}

TEST_CASE("a false leader names the true leader") {
    CHECK(word_of("dual33.m2.coordinator-leader") ==
          cluster::NamedLeader{"http://127.0.0.1:18181"});
}

TEST_CASE("an empty answer means that there is no leader") {
    CHECK(parse_named_leader(200, "") == cluster::NamedLeader{});
}

TEST_CASE("a missing permission and an HTML page are failures") {
    CHECK(word_of("secure37.leader.druid-coordinator-v1-leader.anonymous").error().reason ==
          Reason::authentication);
    CHECK(word_of("secure37.leader.druid-coordinator-v1-leader.wrongpass").error().reason ==
          Reason::authentication);
    CHECK(word_of("secure37.leader.druid-coordinator-v1-leader.nobody").error().reason ==
          Reason::not_allowed);
    CHECK(parse_named_leader(200, "<html>").error().reason == Reason::protocol);
    CHECK(parse_named_leader(503, "").error().reason == Reason::unavailable);
}

TEST_CASE("random bytes do not break the reader of the leader's URL") {
    survive_mutations({"http://127.0.0.1:18281", "https://[::1]:8281"},
                      [](const std::string& body) { (void)parse_named_leader(200, body); });
}

}  // namespace test_leader_word
