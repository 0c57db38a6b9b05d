#include "../judged.hpp"
#include "cluster/record_answer.hpp"

namespace test_stopped_runs {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::LoadQueues;
using invariants::State;

namespace {

/// A leading Coordinator that does not list its duties.
struct OldLeader {
    /// Lets it answer for so long. Returns the state of DutiesStale, if that has a verdict.
    std::optional<State> after(milliseconds time) {
        for (const auto end = now + time; now < end;) {
            scene.at(now += 15s).again();
            say(cluster::checks::duties, cluster::Duties{.are_listed = false});
            if (config) say(cluster::checks::dynamic_config, *config);
            say(cluster::checks::coordinator_servers, servers);
            if (queues) say(cluster::checks::load_queues, *queues);
        }
        const auto verdicts =
            verdicts_of(*invariants::find({Tier::coordinator, "DutiesStale"}), scene);
        return verdicts.empty() ? std::nullopt : std::optional(verdicts.front().state);
    }

    void say(const auto& check, auto answer) {
        cluster::record_answer(scene.view(),
                               {check, Scene::node("m1"), scene.answer(std::move(answer))}, {});
    }

    std::string text() const { return judged(scene, Tier::coordinator, "DutiesStale", "m1").text; }

    Scene scene = healthy();
    milliseconds now{};
    std::optional<cluster::DynamicConfig> config = cluster::DynamicConfig{};
    cluster::ServersSeen servers{{"h1:8083"}};
    std::optional<LoadQueues> queues = LoadQueues{};
};

}  // namespace

TEST_CASE("a Historical that gets no load queue proves that no run begins") {
    OldLeader leader;
    CHECK(!leader.after(10min));
    CHECK(leader.after(30s) == State::violated);
    CHECK(leader.text() ==
          "The leading Coordinator m1:8081 has not begun to run its duties for more than 10 min: "
          "it has no load queue for the Historical h1:8083.");
    leader.queues = LoadQueues{{"h1:8083"}};
    CHECK(!leader.after(15s));
}

TEST_CASE("a load queue that outlives its server proves that no run begins") {
    OldLeader leader;
    leader.servers.others = {"mm:8100"};
    leader.queues = LoadQueues{{"h1:8083", "mm:8100"}};
    CHECK(!leader.after(20min));
    leader.servers.others = {};
    CHECK(!leader.after(10min));
    CHECK(leader.after(30s) == State::violated);
    CHECK(leader.text().ends_with("it has a load queue for mm:8100, which is gone."));
}

TEST_CASE("load queues that are always one run behind are no standstill") {
    OldLeader leader;
    for (int run = 2; run < 20; ++run) {
        leader.queues = LoadQueues{leader.servers.historicals};
        leader.servers.historicals = {"h" + std::to_string(run) + ":8083"};
        CHECK(!leader.after(1min));
    }
}

TEST_CASE("a long period or start delay gives the load queues more time") {
    OldLeader leader;
    auto properties = Scene::properties();
    SECTION("period") { properties.coordinator_period = 10min; }
    SECTION("start delay") { properties.start_delay = 30min; }
    leader.scene.tells("m1", properties);
    CHECK(!leader.after(35min));
    CHECK(leader.after(30s) == State::violated);
}

TEST_CASE("the wait for a load queue begins again after a pause, an election or a restart") {
    OldLeader leader;
    REQUIRE(leader.after(11min) == State::violated);
    SECTION("pause") {
        leader.config->is_paused = true;
        CHECK(!leader.after(20min));
        leader.config->is_paused = false;
    }
    SECTION("election") {
        leader.scene.at(leader.now + 1s);
        leader.say(cluster::checks::is_leader<cluster::Role::coordinator>, false);
    }
    SECTION("restart") { leader.scene.at(leader.now + 1s).fails_master("m1", Reason::refused); }
    leader.scene.at(leader.now + 2s).leads_both("m1");
    CHECK(!leader.after(10min));
    CHECK(leader.after(30s) == State::violated);
}

TEST_CASE("time without answers neither proves stopped runs nor their end") {
    OldLeader leader;
    const bool lacks_config = GENERATE(false, true);
    const auto after_silence = [&] {
        lacks_config ? leader.config.reset() : leader.queues.reset();
        const auto found = leader.after(20min);
        leader.config = cluster::DynamicConfig{};
        leader.queues = LoadQueues{};
        return found;
    };
    CHECK(!leader.after(5min));
    CHECK(!after_silence());
    CHECK(!leader.after(4min));
    CHECK(leader.after(2min) == State::violated);
    CHECK(after_silence() == State::unknown);
    CHECK(leader.after(15s) == State::violated);
}

}  // namespace test_stopped_runs
