#include <map>
#include <numeric>
#include <string>

#include "alerting/delivery/outbox.hpp"
#include "support/catch.hpp"

namespace test_outbox {

using namespace druidwatch;
using namespace druidwatch::alerting;

namespace {

/// An Alertmanager's outbox and a time that passes only when it is told to.
class Scene {
  public:
    Outbox outbox;
    PeerAlerts of_peers;
    milliseconds resolve_delay{0};
    Instant now{Monotonic{} + 1h, WallTime{} + 24h * 20'000};

    void pass(milliseconds time) { now = now + time; }
    void update(std::vector<Alert> alerts) {
        outbox.update("production", alerts, of_peers, now, resolve_delay);
    }

    /// The names of what is sent now, as "firing NoLeader".
    std::vector<std::string> sent() {
        std::vector<std::string> names;
        for (const auto& alert : outbox.next(now).value_or(std::vector<Alert>{})) {
            names.push_back(std::string(name_of(alert.state)) + " " + alert.key.name);
        }
        return names;
    }

    std::vector<std::string> sent_and(Delivery delivery) {
        auto names = sent();
        if (!names.empty()) outbox.report(delivery, now);
        return names;
    }

    milliseconds due_in() const {
        return std::chrono::ceil<milliseconds>(outbox.next_due().value() - now.mono);
    }
};

Alert alert(const std::string& name, AlertState state, WallTime since = WallTime{} + 24h * 20'000) {
    Alert made;
    made.key = {"production", Tier::coordinator, name, ""};
    made.severity = invariants::Severity::critical;
    made.state = state;
    made.firing_since = since;
    if (state == AlertState::resolved) made.resolved_at = since + 10s;
    return made;
}

Alert firing(const std::string& name) { return alert(name, AlertState::firing); }
Alert resolved(const std::string& name) { return alert(name, AlertState::resolved); }

using Names = std::vector<std::string>;

}  // namespace

TEST_CASE("an alert that fires is sent at once, and then every ten seconds") {
    Scene scene;
    scene.update({firing("NoLeader")});
    CHECK(scene.sent_and(Delivery::accepted) == Names{"firing NoLeader"});
    CHECK(scene.due_in() == 10s);
    scene.pass(9s + 999ms);
    CHECK(scene.sent().empty());
    scene.pass(1ms);
    CHECK(scene.sent_and(Delivery::accepted) == Names{"firing NoLeader"});
    CHECK(scene.due_in() == 10s);
}

TEST_CASE("an update of one cluster leaves the alerts of the others as they are") {
    Scene scene;
    for (const std::string cluster : {"a", "production", "z"}) {
        auto its = firing("In " + cluster);
        its.key.cluster = cluster;
        scene.outbox.update(cluster, std::array{its}, {}, scene.now);
    }
    CHECK(scene.outbox.waiting() == 3);
    scene.sent_and(Delivery::accepted);
    scene.update({});
    CHECK(scene.outbox.waiting() == 1);
    CHECK(scene.sent() == Names{"resolved In production"});
}

TEST_CASE("a pending alert is never sent") {
    Scene scene;
    scene.update({alert("NoLeader", AlertState::pending)});
    CHECK(scene.sent().empty());
    CHECK(!scene.outbox.next_due());
}

TEST_CASE("an empty outbox has no next request") {
    Scene scene;
    scene.update({});
    CHECK(scene.sent().empty());
    CHECK(!scene.outbox.next_due());
    CHECK(scene.outbox.waiting() == 0);
}

TEST_CASE("resolve_delay holds back the end of an alert, but never its beginning") {
    Scene scene;
    scene.resolve_delay = 90s;
    scene.update({firing("NoLeader")});
    CHECK(scene.sent_and(Delivery::accepted) == Names{"firing NoLeader"});
    scene.update({resolved("NoLeader")});
    scene.pass(89s);
    scene.update({resolved("NoLeader")});
    CHECK(scene.sent().empty());
    CHECK(scene.outbox.waiting() == 0);

    SECTION("the delay passes") {
        scene.pass(1s);
        scene.update({resolved("NoLeader")});
        CHECK(scene.sent() == Names{"resolved NoLeader"});
    }
    SECTION("the fault returns") {
        scene.update({firing("NoLeader")});
        CHECK(scene.sent() == Names{"firing NoLeader"});
    }
}

TEST_CASE("an alert that resolves is sent at once, and again for a quarter of an hour") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::accepted);
    scene.pass(20s);
    scene.update({resolved("NoLeader")});
    int times = 0;
    for (milliseconds passed{0}; passed < 20min; passed += 1s) {
        if (scene.sent_and(Delivery::accepted) == Names{"resolved NoLeader"}) ++times;
        scene.pass(1s);
    }
    CHECK(times == 90);
    CHECK(!scene.outbox.next_due());
}

TEST_CASE("a firing alert that is missing in the next update has resolved") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::accepted);
    scene.pass(5s);
    scene.update({});
    const auto batch = scene.outbox.next(scene.now);
    REQUIRE(batch);
    REQUIRE(batch->size() == 1);
    CHECK(batch->front().state == AlertState::resolved);
    CHECK(batch->front().resolved_at == scene.now.wall);
}

TEST_CASE("a resolved alert is still sent while its next violation is pending") {
    Scene scene;
    scene.update({resolved("NoLeader")});
    CHECK(scene.sent_and(Delivery::failed) == Names{"resolved NoLeader"});
    scene.update({alert("NoLeader", AlertState::pending)});
    scene.pass(1s);
    CHECK(scene.sent_and(Delivery::accepted) == Names{"resolved NoLeader"});
}

TEST_CASE("another severity is another alert: the one before has resolved") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::accepted);
    auto milder = firing("NoLeader");
    milder.severity = invariants::Severity::info;
    scene.update({milder});
    const auto batch = scene.outbox.next(scene.now);
    REQUIRE(batch);
    REQUIRE(batch->size() == 2);
    CHECK((*batch)[0].severity == invariants::Severity::critical);
    CHECK((*batch)[0].state == AlertState::resolved);
    CHECK((*batch)[1].state == AlertState::firing);
}

TEST_CASE("a new description alone does not hurry an alert") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::accepted);
    auto described = firing("NoLeader");
    described.description = "m1 and m2 deny leading.";
    scene.pass(4s);
    scene.update({described});
    CHECK(scene.sent().empty());
    scene.pass(6s);
    CHECK(scene.outbox.next(scene.now)->front().description == "m1 and m2 deny leading.");
}

TEST_CASE("an alert that fires again within a second is sent again: its state changed") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::accepted);
    scene.pass(200ms);
    scene.update({resolved("NoLeader")});
    CHECK(scene.sent_and(Delivery::accepted) == Names{"resolved NoLeader"});
    scene.pass(200ms);
    scene.update({alert("NoLeader", AlertState::firing, scene.now.wall)});
    CHECK(scene.sent_and(Delivery::accepted) == Names{"firing NoLeader"});
    CHECK(scene.due_in() == 10s);
}

TEST_CASE("after failures, the pauses grow from one second to fifteen") {
    Scene scene;
    scene.update({firing("NoLeader")});
    for (const auto wait : {1s, 2s, 4s, 8s, 15s, 15s}) {
        CHECK(scene.sent_and(Delivery::failed) == Names{"firing NoLeader"});
        CHECK(scene.due_in() == wait);
        scene.pass(wait - 1ms);
        CHECK(scene.sent().empty());
        scene.pass(1ms);
    }
    CHECK(scene.sent_and(Delivery::accepted) == Names{"firing NoLeader"});
    scene.pass(1min);
    CHECK(scene.sent_and(Delivery::failed) == Names{"firing NoLeader"});
    CHECK(scene.due_in() == 1s);
}

TEST_CASE("the wait begins when the failure is known, not when the request was sent") {
    Scene scene;
    scene.update({firing("NoLeader")});
    CHECK(scene.sent().size() == 1);
    scene.pass(5s);
    scene.outbox.report(Delivery::failed, scene.now);
    CHECK(scene.due_in() == 1s);
}

TEST_CASE("if a repeated alert fails to arrive, it is sent again soon") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::accepted);
    scene.pass(1min);
    scene.sent_and(Delivery::failed);
    CHECK(scene.outbox.waiting() == 1);
    scene.pass(1s);
    CHECK(scene.sent_and(Delivery::accepted) == Names{"firing NoLeader"});
    CHECK(scene.outbox.waiting() == 0);
}

TEST_CASE("a refused alert is sent again after a minute, or if it changes") {
    Scene scene;
    scene.update({firing("NoLeader")});
    CHECK(scene.sent_and(Delivery::refused) == Names{"firing NoLeader"});
    CHECK(scene.due_in() == 60s);
    scene.pass(30s);
    scene.update({resolved("NoLeader")});
    CHECK(scene.sent_and(Delivery::accepted) == Names{"resolved NoLeader"});
}

TEST_CASE(
    "after a refused request, only the invalid alert is still refused, and it is sent alone") {
    Scene scene;
    std::vector<Alert> all;
    for (int i = 0; i < 10; ++i) all.push_back(firing("Alert" + std::to_string(i)));
    scene.update(all);
    const auto sent_until_quiet = [&] {
        std::vector<Names> requests;
        for (auto names = scene.sent(); !names.empty(); names = scene.sent()) {
            const bool valid = std::ranges::find(names, "firing Alert6") == names.end();
            scene.outbox.report(valid ? Delivery::accepted : Delivery::refused, scene.now);
            requests.push_back(std::move(names));
        }
        return requests;
    };
    const auto requests = sent_until_quiet();
    CHECK(requests.front().size() == 10);
    CHECK(requests.size() < 10);
    CHECK(scene.outbox.waiting() == 1);
    scene.pass(1min);
    const auto repeated = sent_until_quiet();
    CHECK(repeated.size() < requests.size());
    CHECK(repeated.back() == Names{"firing Alert6"});
    const auto together = [](std::size_t sum, const Names& names) { return sum + names.size(); };
    CHECK(std::accumulate(repeated.begin(), repeated.end(), std::size_t{0}, together) == 10);
}

TEST_CASE("the end of an alert waits while another agent sends it as firing") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::accepted);
    scene.of_peers.labels = {labels_of(firing("NoLeader"))};
    scene.update({resolved("NoLeader")});
    CHECK(scene.sent().empty());
    CHECK(!scene.outbox.next_due());
    CHECK(scene.outbox.waiting() == 0);
    CHECK(scene.outbox.waits_for_peers());
    scene.of_peers.labels.clear();
    scene.update({resolved("NoLeader")});
    CHECK(scene.outbox.waiting() == 1);
    CHECK(!scene.outbox.waits_for_peers());
    CHECK(scene.sent_and(Delivery::accepted) == Names{"resolved NoLeader"});
}

TEST_CASE("the end of an alert waits until every peer was asked after it") {
    Scene scene;
    scene.of_peers.asked = scene.now.mono;
    scene.pass(1s);
    scene.update({firing("NoLeader")});
    CHECK(scene.sent_and(Delivery::accepted) == Names{"firing NoLeader"});
    scene.pass(2s);
    scene.update({resolved("NoLeader")});
    CHECK(scene.sent().empty());
    CHECK(scene.outbox.waits_for_peers());
    scene.pass(1s);
    scene.of_peers.asked = scene.now.mono;
    SECTION("one of them sends it as firing") {
        scene.of_peers.labels = {labels_of(firing("NoLeader"))};
        scene.update({resolved("NoLeader")});
        CHECK(scene.sent().empty());
    }
    SECTION("none sends it") {
        scene.update({resolved("NoLeader")});
        CHECK(scene.sent_and(Delivery::accepted) == Names{"resolved NoLeader"});
    }
}

TEST_CASE("the end of an alert is not repeated while another agent sends it as firing") {
    Scene scene;
    scene.update({resolved("NoLeader")});
    CHECK(scene.sent_and(Delivery::accepted) == Names{"resolved NoLeader"});
    scene.of_peers.labels = {labels_of(firing("NoLeader"))};
    // With a longer hold here, the same fault is only pending.
    scene.update({alert("NoLeader", AlertState::pending)});
    scene.pass(1min);
    CHECK(scene.sent().empty());
    CHECK(!scene.outbox.waits_for_peers());
}

TEST_CASE("an alert that ends only here does not end a peer's alert") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::accepted);
    scene.of_peers.labels = {labels_of(firing("NoLeader"))};
    SECTION("gone") { scene.update({}); }
    SECTION("in maintenance") {
        auto muted = firing("NoLeader");
        muted.in_maintenance = true;
        scene.update({muted});
    }
    SECTION("of another severity") {
        auto milder = firing("NoLeader");
        milder.severity = invariants::Severity::info;
        scene.update({milder});
        CHECK(scene.sent_and(Delivery::accepted) == Names{"firing NoLeader"});
    }
    CHECK(scene.sent().empty());
    CHECK(scene.outbox.waits_for_peers());
}

TEST_CASE("a firing alert is sent even if another agent sends it, too") {
    Scene scene;
    scene.of_peers.labels = {labels_of(firing("NoLeader"))};
    scene.update({firing("NoLeader")});
    CHECK(scene.sent_and(Delivery::accepted) == Names{"firing NoLeader"});
    CHECK(scene.due_in() == 10s);
}

TEST_CASE("an outbox forgets an alert whose end another agent must tell") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::accepted);
    scene.update({resolved("NoLeader")});
    CHECK(scene.sent_and(Delivery::accepted) == Names{"resolved NoLeader"});
    auto fires_elsewhere = resolved("NoLeader");
    fires_elsewhere.ends_elsewhere = true;
    scene.update({fires_elsewhere});
    scene.pass(1min);
    CHECK(scene.sent().empty());
    CHECK(!scene.outbox.next_due());
}

TEST_CASE("after an outage of Alertmanager, only the newest state of an alert is sent") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::failed);
    for (int flap = 0; flap < 1000; ++flap) {
        scene.update({resolved("NoLeader")});
        scene.update({firing("NoLeader")});
    }
    CHECK(scene.outbox.waiting() == 1);
    scene.update({resolved("NoLeader")});
    scene.pass(15s);
    CHECK(scene.sent_and(Delivery::accepted) == Names{"resolved NoLeader"});
    CHECK(scene.sent().empty());
}

TEST_CASE("a change is sent at once, even while failed alerts wait") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::failed);
    scene.pass(300ms);
    scene.update({firing("NoLeader"), firing("QuorumLost")});
    CHECK(scene.sent_and(Delivery::accepted) == Names{"firing QuorumLost"});
    CHECK(scene.due_in() == 700ms);
    scene.pass(700ms);
    CHECK(scene.sent_and(Delivery::accepted) == Names{"firing NoLeader"});
}

TEST_CASE("a change waits until the request before it has ended") {
    Scene scene;
    scene.update({firing("NoLeader")});
    CHECK(scene.sent() == Names{"firing NoLeader"});
    scene.update({resolved("NoLeader")});
    CHECK(scene.sent().empty());
    CHECK(!scene.outbox.next_due());
    scene.outbox.report(Delivery::accepted, scene.now);
    CHECK(scene.outbox.waiting() == 1);
    CHECK(scene.sent_and(Delivery::accepted) == Names{"resolved NoLeader"});
}

TEST_CASE("an alert that fires again while its end is on its way is sent again") {
    Scene scene;
    scene.update({resolved("NoLeader")});
    CHECK(scene.sent().size() == 1);
    scene.pass(Outbox::resolved_stays);
    scene.update({});
    scene.update({firing("NoLeader")});
    scene.outbox.report(Delivery::accepted, scene.now);
    CHECK(scene.sent_and(Delivery::accepted) == Names{"firing NoLeader"});
}

TEST_CASE("alerts of different ages come to share one request") {
    Scene scene;
    std::vector<Alert> all;
    for (int i = 0; i < 10; ++i) {
        all.push_back(firing("Alert" + std::to_string(i)));
        scene.update(all);
        scene.sent_and(Delivery::accepted);
        scene.pass(900ms);
    }
    for (int requests = 0; requests < 3; ++requests) {
        scene.pass(scene.due_in());
        scene.sent_and(Delivery::accepted);
    }
    scene.pass(scene.due_in());
    CHECK(scene.sent_and(Delivery::accepted).size() == 10);
    CHECK(scene.due_in() == 10s);
}

TEST_CASE("a slow Alertmanager gets every alert again, also if they need several requests") {
    Scene scene;
    std::vector<Alert> many;
    for (int i = 0; i < 1000; ++i) many.push_back(firing("Alert" + std::to_string(i)));
    scene.update(many);
    std::map<std::string, WallTime> last_sent;
    for (int requests = 0; requests < 40; ++requests) {
        for (const auto& name : scene.sent()) last_sent[name] = scene.now.wall;
        scene.pass(4900ms);
        scene.outbox.report(Delivery::accepted, scene.now);
    }
    CHECK(last_sent.size() == 1000);
    for (const auto& [name, at] : last_sent) CHECK(scene.now.wall - at < 30s);
}

TEST_CASE(
    "many alerts need several requests: changes go first, and critical alerts before others") {
    Scene scene;
    std::vector<Alert> many;
    for (int i = 0; i < 600; ++i) {
        many.push_back(firing("Alert" + std::to_string(i)));
        many.back().severity =
            i == 599 ? invariants::Severity::critical : invariants::Severity::warning;
    }
    scene.update(many);
    auto batch = scene.sent_and(Delivery::accepted);
    CHECK(batch.size() == Outbox::batch_limit);
    CHECK(batch.front() == "firing Alert599");
    CHECK(scene.sent_and(Delivery::accepted).size() == Outbox::batch_limit);
    many[0].state = AlertState::resolved;
    scene.update(many);
    batch = scene.sent_and(Delivery::accepted);
    CHECK(batch.size() == 600 - 2 * Outbox::batch_limit + 1);
    CHECK(scene.sent().empty());
    CHECK(scene.outbox.waiting() == 0);
}

TEST_CASE("a jump of the wall clock does not change when alerts are sent") {
    Scene scene;
    scene.update({firing("NoLeader")});
    scene.sent_and(Delivery::accepted);
    scene.now.wall += 24h;
    CHECK(scene.sent().empty());
    scene.now.wall -= 48h;
    scene.pass(1min);
    CHECK(scene.sent().size() == 1);
}

TEST_CASE("an alert starts for Alertmanager when its outbox first has it as firing") {
    Scene scene;
    const auto starts = [&] {
        const auto batch = scene.outbox.next(scene.now);
        scene.outbox.report(Delivery::accepted, scene.now);
        return batch->front().firing_since;
    };
    const auto since = scene.now.wall;
    scene.pass(10min);  // the agent did not run
    const auto back = scene.now.wall;
    scene.update({alert("NoLeader", AlertState::firing, since)});
    CHECK(starts() == back);
    scene.pass(1min);
    scene.update({alert("NoLeader", AlertState::firing, since)});
    CHECK(starts() == back);
    scene.update({alert("NoLeader", AlertState::resolved, since)});
    CHECK(starts() == back);
    scene.pass(5min);
    scene.update({alert("NoLeader", AlertState::firing, scene.now.wall)});
    CHECK(starts() == scene.now.wall);
}

TEST_CASE("an alert from before a restart is not sent before it is proved again") {
    Scene scene;
    auto alert = firing("NoLeader");
    alert.basis = Basis::remembered;
    scene.update({alert});
    CHECK(scene.sent().empty());
    alert.basis = Basis::violation;
    scene.update({alert});
    CHECK(scene.sent() == Names{"firing NoLeader"});
}

TEST_CASE("a critical alert whose request has failed goes before a flood of new warnings") {
    Scene scene;
    std::vector alerts{firing("NoLeader")};
    scene.update(alerts);
    scene.sent_and(Delivery::failed);
    scene.pass(1s);
    for (int i = 0; i < 1000; ++i)
        alerts.emplace_back(firing(std::to_string(i))).severity = invariants::Severity::warning;
    scene.update(alerts);
    const auto sent = scene.sent();
    CHECK(sent.size() == Outbox::batch_limit);
    CHECK(std::ranges::count(sent, "firing NoLeader") == 1);
}

}  // namespace test_outbox
