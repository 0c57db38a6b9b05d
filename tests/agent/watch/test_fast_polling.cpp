#include "support/catch.hpp"
#include "watch/fast_polling.hpp"

namespace test_fast_polling {

using namespace druidwatch;
using namespace druidwatch::watch;

namespace {

Monotonic second(int n) { return Monotonic{seconds{n}}; }

alerting::AlertKey pending(Tier tier) { return {"production", tier, "NodeDown", "n:1"}; }

}  // namespace

TEST_CASE("a warning that only sample queries decide does not speed up the other checks") {
    const Monotonic now(1h);
    for (const std::string name : {"DataQueriesFail", "DataServersUnreachable", "QueryFails"}) {
        FastPolling polling;
        polling.note_pending({{"eu", Tier::broker, name, "b1"}}, now);
        CHECK(polling.is_fast(Tier::broker, now) == (name != "DataServersUnreachable"));
    }
}

TEST_CASE("a tier where something changed is suspicious for ten seconds") {
    FastPolling fast_polling;
    CHECK(!fast_polling.is_fast(Tier::broker, second(0)));
    fast_polling.note_change(Tier::broker, second(1));
    CHECK(fast_polling.is_fast(Tier::broker, second(10)));
    CHECK(!fast_polling.is_fast(Tier::zookeeper, second(10)));
    CHECK(fast_polling.next_end(second(2)) == second(11));
    CHECK(!fast_polling.is_fast(Tier::broker, second(11)));
}

TEST_CASE("a tier is suspicious while a hold runs, and no longer") {
    FastPolling fast_polling;
    fast_polling.note_pending({pending(Tier::master)}, second(1));
    CHECK(fast_polling.is_fast(Tier::master, second(2)));
    CHECK(!fast_polling.is_fast(Tier::broker, second(2)));
    fast_polling.note_pending({}, second(3));
    CHECK(!fast_polling.is_fast(Tier::master, second(3)));
}

TEST_CASE("a hold makes its tier suspicious for one minute only") {
    FastPolling fast_polling;
    fast_polling.note_pending({pending(Tier::balancer)}, second(1));
    fast_polling.note_pending({pending(Tier::balancer)}, second(40));
    CHECK(fast_polling.next_end(second(40)) == second(61));
    CHECK(fast_polling.is_fast(Tier::balancer, second(60)));
    CHECK(!fast_polling.is_fast(Tier::balancer, second(61)));
    fast_polling.note_pending({}, second(70));
    fast_polling.note_pending({pending(Tier::balancer)}, second(80));
    CHECK(fast_polling.is_fast(Tier::balancer, second(81)));
}

TEST_CASE("a node whose answers keep changing causes fast polling only at first") {
    FastPolling fast_polling;
    int fast_seconds = 0;
    for (int now = 0; now < 600; ++now) {
        if (now % 15 == 0) fast_polling.note_change(Tier::broker, second(now), "b1");
        fast_polling.note_pending({}, second(now));
        fast_seconds += fast_polling.is_fast(Tier::broker, second(now)) ? 1 : 0;
    }
    CHECK(fast_seconds == 70);

    SECTION("a change of another node still counts") {
        fast_polling.note_change(Tier::broker, second(600), "b2");
        CHECK(fast_polling.is_fast(Tier::broker, second(601)));
    }
    SECTION("only after five calm minutes, its changes count again") {
        const int now = GENERATE(800, 900);
        fast_polling.note_pending({}, second(now));
        fast_polling.note_change(Tier::broker, second(now), "b1");
        CHECK(fast_polling.is_fast(Tier::broker, second(now + 1)) == (now == 900));
    }
}

TEST_CASE("a question that is not allowed does not make a tier suspicious") {
    FastPolling fast_polling;
    fast_polling.note_pending({pending(Tier::agent)}, second(0));
    CHECK(!fast_polling.is_fast(Tier::agent, second(1)));
}

}  // namespace test_fast_polling
