#include "agent/probes/captures.hpp"
#include "probes/zookeeper/member_answers.hpp"

namespace test_mntr {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::probes::zookeeper;
using cluster::ServerMode;

namespace {

cluster::ServerState state_of(const std::string& fixture) {
    const auto state = parse_mntr(capture("zookeeper/" + fixture + ".mntr.txt"));
    REQUIRE(state);
    return *state;
}

}  // namespace

TEST_CASE("only a leader tells its followers") {
    for (const auto* fixture : {"healthy.n3", "v393-healthy.n3"}) {
        const auto leader = state_of(fixture);
        CHECK(leader.mode == ServerMode::leader);
        CHECK(leader.quorum_size == 3);
        CHECK(leader.synced_followers == 2);
        CHECK(leader.synced_non_voting_followers == 0);
    }
    const auto follower = state_of("healthy.n1");
    CHECK(follower.mode == ServerMode::follower);
    CHECK(follower.version == "3.8.0");
    CHECK(follower.quorum_size == 3);
    CHECK(!follower.synced_followers);
    CHECK(!follower.zxid);
}

TEST_CASE("a member that was removed still follows, and the leader counts it as non-voting") {
    CHECK(state_of("dynamic-after-remove1.n1").mode == ServerMode::follower);
    const auto leader = state_of("dynamic-after-remove1.n3");
    CHECK(leader.quorum_size == 2);
    CHECK(leader.synced_followers == 2);
    CHECK(leader.synced_non_voting_followers == 1);
}

TEST_CASE("pending_syncs are requests of clients, so they say nothing about learners") {
    const std::string leader = "zk_server_state\tleader\nzk_synced_followers\t2\n";
    CHECK(parse_mntr(leader + "zk_pending_syncs\t3\n").value() == parse_mntr(leader).value());
}

TEST_CASE("mntr has the number of local sessions") {
    CHECK(state_of("healthy.n3").local_sessions == 0);
    CHECK(parse_mntr("zk_server_state\tfollower\nzk_local_sessions\t2\n")->local_sessions == 2);
}

TEST_CASE("the latency is that of updates, because every ping is a read of 0 ms") {
    const auto state = state_of("dynamic-after-remove1.n1");
    CHECK(state.latency_sum == 83);
    CHECK(state.latency_count == 3);
    CHECK(state.connections == 1);
    CHECK(state.outstanding_requests == 0);
}

TEST_CASE("standalone and read-only members tell no size of the quorum") {
    const auto standalone = state_of("standalone.n1");
    CHECK(standalone.mode == ServerMode::standalone);
    CHECK(!standalone.quorum_size);
    CHECK(state_of("readonly-noquorum-survivor.n2").mode == ServerMode::read_only);
}

TEST_CASE("if the member does not serve, that is an answer") {
    CHECK(state_of("noquorum-survivor-n2.n2") == cluster::ServerState{});
    CHECK(state_of("leaderServes-no.n3").mode == ServerMode::not_serving);
}

TEST_CASE("mntr may have the format of PrometheusMetricsProvider") {
    // As ZooKeeper 3.8's PrometheusMetricsProvider prints: doubles, labels, NaN.
    const auto state = parse_mntr(
        "zk_version\t3.8.0-5a02, built on 2022-02-25\n"
        "zk_server_state\tleader\n"
        "zk_quorum_size\t3.0\n"
        "zk_synced_followers\t2.0\n"
        "zk_num_alive_connections\t1.048576E7\n"
        "zk_readlatency{quantile=\"0.5\",}\tNaN\n"
        "zk_readlatency_count\t9.0\n"
        "zk_readlatency_sum\tNaN\n"
        "zk_updatelatency_count\t4.0\n"
        "zk_updatelatency_sum\t12.0\n");
    REQUIRE(state);
    CHECK(state->mode == ServerMode::leader);
    CHECK(state->quorum_size == 3);
    CHECK(state->synced_followers == 2);
    CHECK(state->connections == 1048576 * 10);
    CHECK(state->latency_count == 4);
    CHECK(state->latency_sum == 12);
}

TEST_CASE("mntr of 3.4 has whole numbers and no quorum size") {
    const auto state = parse_mntr(
        "zk_version\t3.4.14-4c25d480e66aadd371de8bd2fd8da255ac140bcf, built on 03/06/2019\n"
        "zk_avg_latency\t0\nzk_num_alive_connections\t1\nzk_outstanding_requests\t7\n"
        "zk_server_state\tleader\nzk_followers\t2\nzk_synced_followers\t2\n");
    REQUIRE(state);
    CHECK(state->version == "3.4.14");
    CHECK(state->synced_followers == 2);
    CHECK(state->outstanding_requests == 7);
    CHECK(!state->quorum_size);
    CHECK(!state->latency_sum);
}

TEST_CASE("a key ends at the first tab, and the mode must be known") {
    CHECK(parse_mntr("zk_version\t3.8.0-a\tb\nzk_server_state\tfollower\n")->version == "3.8.0");
    CHECK(!parse_mntr("zk_server_state\tlooking\n"));
    CHECK(!parse_mntr("zk_server_state follower\n"));
    CHECK(!parse_mntr("zk_quorum_size\t3\n"));
}

TEST_CASE("a number that no ensemble can have is ignored") {
    const auto state = parse_mntr(
        "zk_server_state\tleader\nzk_synced_followers\t-1\nzk_quorum_size\t1e300\n"
        "zk_local_sessions\tmany\nzk_outstanding_requests\tInfinity\n"
        "zk_sum_updatelatency\t1e308\nzk_num_alive_connections\t-1\n");
    REQUIRE(state);
    CHECK(!state->synced_followers);
    CHECK(!state->quorum_size);
    CHECK(!state->local_sessions);
    CHECK(!state->outstanding_requests);
    CHECK(!state->latency_sum);  // sums of them must stay finite
    CHECK(!state->connections);
}

TEST_CASE("a request that ends before it is counted is no backlog") {
    CHECK(parse_mntr("zk_server_state\tstandalone\nzk_outstanding_requests\t-1\n")
              ->outstanding_requests == 0);
}

}  // namespace test_mntr
