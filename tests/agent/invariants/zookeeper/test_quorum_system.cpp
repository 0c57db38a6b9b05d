#include "analysis/zookeeper/quorum_system.hpp"
#include "support/catch.hpp"

namespace test_quorum_system {

using namespace druidwatch;
using druidwatch::analysis::QuorumSystem;

namespace {

cluster::Membership weighted(std::vector<cluster::ListedServer> servers) {
    cluster::Membership membership;
    membership.servers = std::move(servers);
    return membership;
}

}  // namespace

TEST_CASE("three voters survive one loss") {
    const auto three = QuorumSystem::majority_of({1, 2, 3});
    CHECK(three.headroom({1, 2, 3}) == 1);
    CHECK(three.headroom({1, 2}) == 0);
    CHECK(three.headroom({1}) == -1);
    CHECK(three.headroom({}) == -2);
}

TEST_CASE("four voters survive no more losses than three") {
    CHECK(QuorumSystem::majority_of({1, 2, 3, 4}).headroom({1, 2, 3, 4}) == 1);
    CHECK(QuorumSystem::majority_of({1, 2, 3, 4, 5}).headroom({1, 2, 3, 4, 5}) == 2);
}

TEST_CASE("equal weights change nothing") {
    for (int voters = 1; voters <= 5; ++voters) {
        std::vector<cluster::ListedServer> servers;
        analysis::ServerIds all;
        for (int id = 1; id <= voters; ++id) {
            servers.push_back({.id = id, .weight = 2});
            all.insert(id);
        }
        const QuorumSystem with_weights(weighted(servers));
        for (auto alive = all;; alive.erase(alive.begin())) {
            CAPTURE(voters, alive.size());
            CHECK(with_weights.headroom(alive) == QuorumSystem::majority_of(all).headroom(alive));
            if (alive.empty()) break;
        }
    }
}

TEST_CASE("a voter with most of the weight is a quorum alone, and without it there is none") {
    const QuorumSystem system(weighted({{.id = 1}, {.id = 2}, {.id = 3, .weight = 3}}));
    CHECK(system.has_quorum({3}));
    CHECK(!system.has_quorum({1, 2}));
    CHECK(system.headroom({1, 2, 3}) == 0);
}

TEST_CASE("with groups, most groups must have most of their weight") {
    std::vector<cluster::ListedServer> servers;
    for (int id = 1; id <= 9; ++id)
        servers.push_back({.id = id, .weight = 1, .group = (id - 1) / 3 + 1});
    const QuorumSystem system(weighted(servers));
    CHECK(system.has_quorum({1, 2, 4, 5}));
    CHECK(!system.has_quorum({1, 2, 3, 4, 7}));
    CHECK(system.headroom({1, 2, 3, 4, 5, 6, 7, 8, 9}) == 3);
}

TEST_CASE("an observer is no voter") {
    const QuorumSystem system(weighted({{.id = 1}, {.id = 2}, {.id = 3, .participant = false}}));
    CHECK(system.voters() == analysis::ServerIds{1, 2});
    CHECK(!system.has_quorum({1, 3}));
}

TEST_CASE("an oracle decides only between two voters") {
    auto two = QuorumSystem::majority_of({1, 2});
    CHECK(two.headroom({1, 2}) == 0);
    two.add_oracle();
    CHECK(two.headroom({1, 2}) == 1);
    CHECK(two.headroom({2}) == 0);
    CHECK(two.headroom({}) == -1);
    auto three = QuorumSystem::majority_of({1, 2, 3});
    three.add_oracle();
    CHECK(!three.has_quorum({1}));
}

}  // namespace test_quorum_system
