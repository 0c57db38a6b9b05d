#include "support/catch.hpp"
#include "watch/suspicion.hpp"

namespace test_suspicion {

using namespace druidwatch;
using namespace druidwatch::watch;

namespace {

Monotonic second(int n) { return Monotonic{seconds{n}}; }

alerting::AlertKey pending(Tier tier) { return {"production", tier, "NodeDown", "n:1"}; }

}  // namespace

TEST_CASE("a tier where something changed is suspicious for ten seconds") {
    Suspicion suspicion;
    CHECK(!suspicion.is_suspicious(Tier::broker, second(0)));
    suspicion.note_change(Tier::broker, second(1));
    CHECK(suspicion.is_suspicious(Tier::broker, second(10)));
    CHECK(!suspicion.is_suspicious(Tier::zookeeper, second(10)));
    CHECK(suspicion.next_end(second(2)) == second(11));
    CHECK(!suspicion.is_suspicious(Tier::broker, second(11)));
}

TEST_CASE("a tier is suspicious while a hold runs, and no longer") {
    Suspicion suspicion;
    suspicion.note_pending({pending(Tier::master)}, second(1));
    CHECK(suspicion.is_suspicious(Tier::master, second(2)));
    CHECK(!suspicion.is_suspicious(Tier::broker, second(2)));
    suspicion.note_pending({}, second(3));
    CHECK(!suspicion.is_suspicious(Tier::master, second(3)));
}

TEST_CASE("a hold makes its tier suspicious for one minute only") {
    Suspicion suspicion;
    suspicion.note_pending({pending(Tier::balancer)}, second(1));
    suspicion.note_pending({pending(Tier::balancer)}, second(40));
    CHECK(suspicion.next_end(second(40)) == second(61));
    CHECK(suspicion.is_suspicious(Tier::balancer, second(60)));
    CHECK(!suspicion.is_suspicious(Tier::balancer, second(61)));
    suspicion.note_pending({}, second(70));
    suspicion.note_pending({pending(Tier::balancer)}, second(80));
    CHECK(suspicion.is_suspicious(Tier::balancer, second(81)));
}

TEST_CASE("a question that is not allowed does not make a tier suspicious") {
    Suspicion suspicion;
    suspicion.note_pending({pending(Tier::agent)}, second(0));
    CHECK(!suspicion.is_suspicious(Tier::agent, second(1)));
}

}  // namespace test_suspicion
