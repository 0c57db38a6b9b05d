#include "probes/blocking_request_policy.hpp"
#include "support/catch.hpp"

namespace test_blocking_request_policy {

using namespace druidwatch;
using probes::BlockingRequestPolicy;

namespace {

BlockingRequestPolicy of_a_node_that_answers() {
    BlockingRequestPolicy limit{10s};
    limit.note_answer();
    return limit;
}

Monotonic at(seconds since_epoch) { return Monotonic{} + since_epoch; }

}  // namespace

TEST_CASE("only one slow question is open at a time, until it is answered") {
    auto limit = of_a_node_that_answers();
    CHECK(limit.allows(at(0s), true));
    limit.asked();
    CHECK(!limit.allows(at(0s), true));
    limit.overdue(at(2s));
    CHECK(!limit.allows(at(100s), true));  // late, and still in flight
    limit.settled();
    CHECK(limit.allows(at(100s), true));
}

TEST_CASE("a node gets no slow question before it has answered any question") {
    BlockingRequestPolicy limit{10s};
    CHECK(!limit.allows(at(0s), true));
    limit.note_answer();
    CHECK(limit.allows(at(0s), true));
}

TEST_CASE("no slow question is asked while ZooKeeper has no quorum") {
    CHECK(!of_a_node_that_answers().allows(at(0s), false));
}

TEST_CASE(
    "after each missed deadline the pause doubles, up to a minute, until an answer comes in time") {
    auto limit = of_a_node_that_answers();
    for (const auto pause : {20s, 40s, 60s, 60s}) {
        limit.asked();
        limit.overdue(at(0s));
        limit.settled();
        CHECK(!limit.allows(at(pause - 1s), true));
        CHECK(limit.allows(at(pause), true));
    }
    limit.in_time();
    CHECK(limit.allows(at(1s), true));
    limit.overdue(at(0s));
    CHECK(limit.allows(at(20s), true));
}

}  // namespace test_blocking_request_policy
