#include <vector>

#include "cluster/data/replica_proofs.hpp"
#include "support/catch.hpp"

namespace test_replica_proofs {

using namespace druidwatch;
using cluster::Backlog;
using cluster::MissingReplicas;
using cluster::ReplicaCount;

namespace {

constexpr Monotonic now{1h};
constexpr milliseconds patience = 3min;

MissingReplicas corrected(const std::vector<cluster::MissingInTier>& tiers,
                          std::int64_t unavailable, MissingReplicas before = {},
                          bool is_stalled = false) {
    return cluster::corrected_count(tiers, unavailable, before, is_stalled);
}

/// A hand-off has two replicas.
ReplicaCount count_of(MissingReplicas missing, bool is_server_absent) {
    return {.missing = missing,
            .asked = now,
            .patience = patience,
            .new_per_run = 2,
            .is_server_absent = is_server_absent};
}

/// Without patience, the backlog is stalled at once.
Backlog waiting_for(milliseconds time, milliseconds its_patience = patience) {
    Backlog backlog;
    backlog.update(2, now - time, its_patience, {cluster::Loading::Pace::steady, 2});
    return backlog;
}

}  // namespace

TEST_CASE("the replicas of unavailable segments are taken away in each tier") {
    CHECK(corrected({{10, 2}, {4, 1}}, 0) == MissingReplicas{14, 14});
    CHECK(corrected({{10, 2}, {4, 1}}, 3) == MissingReplicas{14, 5});
    // A tier that lacks less does not make up for another tier.
    CHECK(corrected({{10, 2}, {1, 1}}, 3) == MissingReplicas{11, 4});
    CHECK(corrected({}, 3) == MissingReplicas{});
}

TEST_CASE("a segment that is newer than the run does not lower the count of replicas") {
    const MissingReplicas before{.reported = 4, .of_available = 4};
    CHECK(corrected({{4, 2}}, 1, before).of_available == 4);
    // Druid reports another number, so a run has seen the segment.
    CHECK(corrected({{5, 2}}, 1, before).of_available == 3);
    // The unavailable segment is an old one.
    CHECK(corrected({{4, 2}}, 1, before, true).of_available == 2);
    // The count may rise.
    CHECK(corrected({{4, 2}}, 0, {4, 2}).of_available == 4);
}

TEST_CASE("a corrected count of 0 is a proof, unless it may hide an absent server") {
    using cluster::lacks_no_replica;
    CHECK(lacks_no_replica(count_of({2, 0}, false)));
    CHECK(lacks_no_replica(count_of({0, 0}, true)));
    CHECK(!lacks_no_replica(count_of({1, 1}, false)));
    CHECK(!lacks_no_replica(count_of({1, 0}, true)));
}

TEST_CASE("the replicas of one hand-off may be missing in each count") {
    using cluster::lacks_only_one_hand_off;
    const auto steady = waiting_for(patience / 2);
    CHECK(lacks_only_one_hand_off(count_of({4, 2}, false), steady));
    CHECK(!lacks_only_one_hand_off(count_of({4, 3}, false), steady));
    CHECK(!lacks_only_one_hand_off(count_of({4, 2}, true), steady));
    CHECK(!lacks_only_one_hand_off(count_of({4, 2}, false), waiting_for(patience / 2 - 1s)));

    const auto stalled = waiting_for(patience / 2, 0s);
    REQUIRE(stalled.is_stalled());
    CHECK(!lacks_only_one_hand_off(count_of({4, 2}, false), stalled));
}

TEST_CASE("the replicas of an absent server are replaced when the count is as low as before") {
    using cluster::are_replicas_replaced;
    const auto count = count_of({2, 2}, true);
    const auto long_ago = now - patience - 1s;
    CHECK(are_replicas_replaced(count, 2, long_ago));
    CHECK(are_replicas_replaced(count, 2, std::nullopt));
    CHECK(!are_replicas_replaced(count_of({2, 2}, false), 2, long_ago));
    CHECK(!are_replicas_replaced(count, 2, now - patience));
    CHECK(!are_replicas_replaced(count_of({0, 0}, true), std::nullopt, long_ago));
    // The reported number counts, because the correction may hide the server's replicas.
    CHECK(!are_replicas_replaced(count_of({2, 0}, true), 1, long_ago));
    CHECK(!are_replicas_replaced(count_of({3, 0}, true), 3, long_ago));
}

}  // namespace test_replica_proofs
