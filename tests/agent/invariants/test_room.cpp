#include "invariants/data/room.hpp"
#include "judged.hpp"

namespace test_room {

using namespace druidwatch;
using namespace test;
using invariants::State;

TEST_CASE("a tier needs room for new segments, and for the replicas of its largest Historical") {
    auto scene = healthy();
    auto& data = scene.view().druid->data.edit();
    data.sources["events"].rules = {{.is_forever = true, .copies = {{"hot", 2}}}};
    for (const auto* name : {"a", "b", "c"})
        data.servers[name] = {.tier = "hot", .bytes = 7000, .max_bytes = 10'000};
    const auto heals = [&] {
        return state(scene, Tier::historical, "NoRoomToHeal") == State::holds;
    };
    CHECK(state(scene, Tier::historical, "TierFull") == State::holds);
    CHECK(judged(scene, Tier::historical, "NoRoomToHeal").text ==
          "The tier hot is 70 % full. If a is lost, the others lack 1 kB for its replicas.");
    SECTION("two Historicals with two replicas have nothing to heal") {
        data.servers.erase("c");
        CHECK(heals());
        data.servers["a"].bytes = data.servers["b"].bytes = 9000;
        CHECK(state(scene, Tier::historical, "TierFull") == State::violated);
    }
    SECTION("only a Historical that gets segments helps") {
        data.servers["d"] = {.tier = "hot", .max_bytes = 1000};
        CHECK(heals());
        SECTION("decommissioning") { data.config.decommissioning = {"d"}; }
        SECTION("a clone") { data.config.clones = {"d"}; }
        SECTION("another tier") { data.servers["d"].tier = "cold"; }
        SECTION("gone") { data.servers["d"].is_listed = false; }
        CHECK(!heals());
    }
}

}  // namespace test_room
