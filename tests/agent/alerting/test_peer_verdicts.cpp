#include "alerting/peer_verdicts.hpp"
#include "support/catch.hpp"

namespace test_peer_verdicts {

using namespace druidwatch;
using namespace druidwatch::alerting;
using invariants::State;

namespace {

const AlertKey down{"production", Tier::master, "NodeDown", "m1:8081"};
constexpr Monotonic start = Monotonic{} + 1h;

}  // namespace

TEST_CASE("a violation that one peer proves counts more than `holds` from others") {
    PeerVerdicts peers;
    CHECK(peers.of(down, start).state == State::unknown);
    CHECK(peers.hear("watch2", {{down, PeerState::holds}}, start));
    CHECK(peers.of(down, start).state == State::holds);
    CHECK(peers.hear("watch3", {{down, PeerState::violated}}, start));
    CHECK(peers.hear("watch4", {{down, PeerState::holds}}, start));
    CHECK(peers.of(down, start).state == State::violated);
    CHECK(peers.of(down, start).peer == "watch3");
}

TEST_CASE("only the newest report of a peer counts, for 15 seconds") {
    PeerVerdicts peers;
    peers.hear("watch2", {{down, PeerState::violated}}, start);
    CHECK(!peers.hear("watch2", {{down, PeerState::violated}}, start + 5s));
    CHECK(peers.next_end(start + 5s) == start + 20s + 1ms);
    CHECK(peers.of(down, start + 20s).state == State::violated);
    CHECK(peers.of(down, start + 20s + 1ms).state == State::unknown);
    CHECK(!peers.next_end(start + 21s));
    CHECK(peers.hear("watch2", {}, start + 21s));
    CHECK(peers.of(down, start + 21s).state == State::unknown);
}

}  // namespace test_peer_verdicts
