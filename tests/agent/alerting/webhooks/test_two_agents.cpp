#include <random>

#include "alerting/webhooks/webhook_request.hpp"
#include "support/catch.hpp"

// Two agents with one receiver, in steps of one second.

namespace test_two_agents {

using namespace druidwatch;
using namespace druidwatch::alerting;
using invariants::Severity;

namespace {

struct Agent {
    Agent() { outbox.configure(outbox_settings({}, {})); }

    WebhookOutbox outbox;
    PeersOfWebhooks peers;
    Alert alert{.key = {"p", Tier::zookeeper, "QuorumLost", ""},
                .severity = Severity::critical,
                .state = AlertState::resolved};
    bool runs = true;
    bool reaches_receiver = true;
};

struct Pair {
    std::array<Agent, 2> agents;
    Monotonic now{1h};
    bool is_cut = false;

    /// The messages of this time: "+0" if the first agent says that the alert fires.
    std::string during(seconds time) {
        std::string sent;
        for (const auto end = now + time; now < end; now += 1s) {
            if (now.time_since_epoch() % 5s == 0s) exchange_reports();
            for (std::size_t i = 0; i < agents.size(); ++i) sent += step(i);
        }
        return sent;
    }

    void set(AlertState state) {
        for (auto& agent : agents) agent.alert.state = state;
    }

  private:
    void exchange_reports() {
        if (is_cut || !agents[0].runs || !agents[1].runs) return;
        for (std::size_t i = 0; i < agents.size(); ++i) {
            const auto told = read_told(json_of({{"chat", agents[i].outbox.told()}}));
            agents[1 - i].peers.hear("peer", {i == 0, {"p"}, told, now});
        }
    }

    std::string step(std::size_t number) {
        auto& [outbox, peers, alert, runs, reaches_receiver] = agents[number];
        if (!runs) return "";
        outbox.update("p", std::array{alert}, {}, now, nullptr, peers.of("chat", "p", now));
        const auto message = outbox.take(now);
        if (!message) return "";
        outbox.report(
            *message,
            reaches_receiver ? SendResult{} : SendResult{SendResult::Outcome::not_delivered}, now);
        if (!reaches_receiver) return "";
        return (message->news.front().state == AlertState::firing ? "+" : "-") +
               std::to_string(number);
    }
};

}  // namespace

TEST_CASE_METHOD(Pair, "each message comes once, whichever agent sees the change first") {
    std::mt19937 random(GENERATE(range(0U, 20U)));
    CHECK(during(10s).empty());
    for (int round = 0; round < 6; ++round) {
        const auto state = round % 2 == 0 ? AlertState::firing : AlertState::resolved;
        agents[random() % 2].alert.state = state;
        auto sent = during(seconds(random() % 8));
        set(state);
        sent += during(3min);
        CHECK(sent == (round % 2 == 0 ? "+0" : "-0"));
    }
}

TEST_CASE_METHOD(Pair, "the second agent sends what the first one does not") {
    CHECK(during(10s).empty());
    set(AlertState::firing);
    SECTION("the first one is dead") { agents[0].runs = false; }
    SECTION("the first one can't reach the receiver") { agents[0].reaches_receiver = false; }
    SECTION("the first one does not see the fault") {
        agents[0].alert.state = AlertState::resolved;
    }
    CHECK(during(30s) == "+1");
    agents[0].runs = agents[0].reaches_receiver = true;
    CHECK_FALSE(during(3min).contains('-'));
}

TEST_CASE_METHOD(Pair, "the second agent ends the alert of a dead agent, and does not repeat it") {
    CHECK(during(10s).empty());
    set(AlertState::firing);
    CHECK(during(1min) == "+0");
    agents[0].runs = false;
    CHECK(during(10min).empty());
    set(AlertState::resolved);
    CHECK(during(1min) == "-1");
}

TEST_CASE_METHOD(Pair, "agents that are cut off from each other both send") {
    is_cut = true;
    set(AlertState::firing);
    CHECK(during(1min) == "+0+1");
    is_cut = false;
    CHECK(during(1min).empty());
    set(AlertState::resolved);
    CHECK(during(3min) == "-0");
}

}  // namespace test_two_agents
