#include "probes/gate/blocking_request_policy.hpp"
#include "probes/gate/open_counts.hpp"
#include "support/catch.hpp"

namespace test_blocking_request_policy {

using namespace druidwatch;
using namespace druidwatch::probes;
using enum Sender;
using cluster::Cost;

namespace {

struct Node {
    bool allows(Sender sender, Cost cost = Cost::may_block) {
        policy.update(now);
        return policy.allows(sender, cost, now);
    }
    std::shared_ptr<SentRequest> send(Sender sender, const std::string& what = "loadstatus") {
        const auto sent = std::make_shared<SentRequest>(SentRequest{what, now, now + 2s, sender});
        policy.note_sent(sent);
        return sent;
    }
    void answer_in_time(Sender sender, const std::string& what) {
        const auto sent = send(sender, what);
        sent->is_over = true;
        policy.note_in_time(*sent);
    }

    BlockingRequestPolicy policy;
    Monotonic now{1h};
};

}  // namespace

TEST_CASE("the polls and the callers on demand each have one place") {
    Node node;
    const auto first = GENERATE(poll, on_demand);
    const auto other = first == poll ? on_demand : poll;
    const auto sent = node.send(first);
    CHECK(!node.allows(first));
    CHECK(node.allows(other));
    node.send(other);
    CHECK(!node.allows(other));
    sent->is_over = true;
    CHECK(node.allows(first));
}

TEST_CASE("a query keeps its place for 20 s after Druid has answered it with 504") {
    Node node;
    const auto cost = GENERATE(Cost::query_of_samples, Cost::query_of_data);
    const auto first = node.now;
    node.policy.note_timeout_in_druid(first);
    CHECK(node.allows(poll, cost));
    CHECK(!node.policy.place_free_at());
    node.policy.note_timeout_in_druid(node.now += 5s);
    node.now = first + 19s;
    CHECK(!node.allows(poll, cost));
    CHECK(node.policy.place_free_at() == first + 20s);
    node.now = first + 20s;
    CHECK(node.allows(poll, cost));
}

TEST_CASE("a request that hangs stops the callers on demand, and theirs stops no poll") {
    Node node;
    const auto sender = GENERATE(poll, on_demand);
    node.send(sender);
    node.now += 2s;
    CHECK(!node.allows(on_demand));
    CHECK(node.allows(poll) == (sender == on_demand));
}

TEST_CASE("a request that waits for the metadata store stops only its own kind of poll") {
    Node node;
    const auto sent = node.send(poll, "status");
    sent->cost = Cost::reads_store;
    node.now += 2s;
    node.policy.note_overdue(*sent, 15s);
    CHECK(!node.allows(poll, Cost::reads_store));
    CHECK(node.allows(poll));
    node.send(poll);
    CHECK(!node.allows(poll));
}

TEST_CASE("a request that waits for a task stops only its own kind") {
    Node node;
    const auto sent = node.send(poll, "stats");
    sent->cost = Cost::asks_tasks;
    node.now += 2s;
    node.policy.note_overdue(*sent, 15s);
    CHECK(node.allows(poll));
    CHECK(node.allows(poll, Cost::reads_store));
    CHECK(node.allows(on_demand));
    node.now += 5min;
    CHECK(!node.allows(poll, Cost::asks_tasks));
}

TEST_CASE("a read of the store that hangs is soon followed by one test of the store") {
    Node node;
    node.send(poll, "first")->cost = GENERATE(Cost::reads_store, Cost::tests_store);
    node.now += 19s;
    CHECK(node.allows(poll));
    CHECK(!node.allows(poll, Cost::tests_store));
    node.now += 1s;
    CHECK(node.allows(poll, Cost::tests_store));
    node.send(poll, "second")->cost = Cost::tests_store;
    node.now += 10min;
    CHECK(!node.allows(poll, Cost::tests_store));
}

TEST_CASE("a node that never answers gets two requests, and then ever fewer") {
    Node node;
    std::vector<long> minutes;
    for (const auto began = node.now; node.now < began + 24h; node.now += 1s) {
        if (!node.allows(poll)) continue;
        node.send(poll);
        minutes.push_back((node.now - began) / 1min);
    }
    CHECK(minutes == std::vector<long>{0, 3, 15, 33, 75, 153, 315, 633, 1275});
}

TEST_CASE("only an answer to the same request shows that the node has recovered") {
    Node node;
    node.send(poll, "loadstatus");
    node.now += 3min;
    node.answer_in_time(poll, "leader");
    CHECK(!node.allows(on_demand));
    node.answer_in_time(poll, "loadstatus");
    CHECK(node.allows(on_demand));
}

TEST_CASE("after an interruption, the open requests count for three minutes only") {
    Node node;
    node.send(poll);
    node.send(on_demand);
    node.policy.note_interruption();
    node.now += 3min - 1s;
    CHECK(!node.allows(poll));
    node.now += 1s;
    CHECK(node.allows(poll));
}

TEST_CASE("after each missed deadline the pause doubles, until an answer comes in time") {
    Node node;
    const auto pause_after_late_answer = [&] {
        const auto sent = node.send(poll);
        node.now = sent->due;
        node.policy.note_overdue(*sent, 10s);
        sent->is_over = true;
        while (!node.allows(poll)) node.now += 1s;
        return node.now - sent->due;
    };
    for (const auto pause : {20s, 40s, 60s, 60s}) CHECK(pause_after_late_answer() == pause);
    node.answer_in_time(poll, "leader");
    CHECK(pause_after_late_answer() == 20s);
}

TEST_CASE("a command that runs each minute leaves ever fewer counts open") {
    OpenCounts counts;
    std::vector<int> minutes;
    for (int minute = 0; minute < 200; ++minute) {
        const Monotonic now(minute * 1min);
        if (counts.holds_back("m1", now)) continue;
        counts.note_left_open("m1", now);
        minutes.push_back(minute);
    }
    CHECK(minutes == std::vector{0, 1, 2, 4, 8, 16, 32, 64, 124, 184});
    counts.note_answer("m1");
    CHECK(!counts.holds_back("m1", Monotonic(200min)));
}

TEST_CASE("a sample query that hangs keeps its place while others are answered") {
    Node node;
    const auto send = [&] {
        REQUIRE(node.allows(poll, Cost::query_of_samples));
        auto sent = node.send(poll, "POST /druid/v2");
        sent->cost = Cost::query_of_samples;
        return sent;
    };
    node.policy.note_overdue(*send(), 10s);
    node.now += 12s;
    const auto answered = send();
    answered->is_over = true;
    node.policy.note_in_time(*answered);
    node.policy.note_overdue(*send(), 10s);
    node.now += 10min;
    CHECK(!node.allows(poll, Cost::query_of_samples));
}

}  // namespace test_blocking_request_policy
