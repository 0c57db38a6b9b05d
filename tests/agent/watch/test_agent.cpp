#include "agent/probes/http_stand_in.hpp"
#include "watch/agent.hpp"

namespace test_agent {

using namespace druidwatch;
using namespace druidwatch::watch;

TEST_CASE("only a file without errors ends the alert about a bad one, a renewed secret does not") {
    net::Loop loop;
    probes::Gates gates{loop};
    net::HttpClient http{loop};
    SnapshotBoard board;
    const auto settings = std::make_shared<const Settings>();
    Agent agent(gates, http, settings, {"agent:9095", "1"}, board);
    const auto state = [&] {
        const auto alerts = board.latest()->other_alerts;
        const auto stale = std::ranges::find(alerts, "ConfigurationStale",
                                             [](const auto& alert) { return alert.key.name; });
        REQUIRE(stale != alerts.end());
        return stale->state;
    };
    agent.reload_failed({"druidwatch.yml:3:1: unknown key"});
    agent.use_settings(settings, nullptr);
    CHECK(state() == alerting::AlertState::firing);
    CHECK(!board.latest()->config_status.errors.empty());
    CHECK(!board.latest()->config_status.reloaded);
    agent.reload_succeeded();
    CHECK(state() == alerting::AlertState::resolved);
    CHECK(board.latest()->config_status.errors.empty());
    CHECK(board.latest()->config_status.reloaded);
}

TEST_CASE("a Service that leads the agent to a standby soon leads it to the leader") {
    net::Loop loop;
    probes::Gates gates{loop};
    net::HttpClient http{loop};
    probes::HttpStandIn service{loop};
    const auto answer = [&](int status, const std::string& body) {
        for (const auto* path : {"/druid/coordinator/v1/isLeader", "/druid/indexer/v1/isLeader"}) {
            service.answer(path, status, body);
        }
    };
    answer(404, R"({"leader":false})");
    const bool has_separate_overlords = GENERATE(false, true);
    if (has_separate_overlords) service.answer("/druid/indexer/v1/isLeader", 307, "");
    const auto settings = std::make_shared<const Settings>(
        Settings{{.global = {.poll = {.master = {.interval = 20ms, .fast = 20ms}}},
                  .clusters = {{.name = "druid",
                                .druid = config::Druid{.discovery = config::Discovery::fixed,
                                                       .coordinators = {service.url()}}}}},
                 {}});
    SnapshotBoard board;
    Agent agent(gates, http, settings, {"agent:9095", "1"}, board);
    const auto all_roles = [&](const auto& rule) {
        const auto snapshot = board.latest();
        if (!snapshot) return false;
        const auto& druid = *snapshot->clusters.front().view.druid;
        return std::ranges::all_of(cluster::both_roles,
                                   [&](cluster::Role role) { return rule(druid, role); });
    };
    const auto wait_until = [&](auto rule) -> net::Task<void> {
        const auto max_wait = loop.in(10s);
        while (!all_roles(rule) && loop.now().mono < max_wait) {
            co_await loop.wheel().sleep_until(loop.in(10ms));
        }
    };
    const auto is_known = [](const cluster::DruidView& druid, cluster::Role role) {
        return druid.masters.front().role(role)->leads.newest() != nullptr;
    };
    const auto is_led = [&](const cluster::DruidView& druid, cluster::Role role) {
        return !druid.claimants(role, loop.now().mono).empty();
    };
    net::run(loop, [&]() -> net::Task<void> {
        agent.start();
        co_await wait_until(is_known);
        CHECK(!all_roles(is_led));
        service.change_process();
        answer(200, R"({"leader":true})");
        co_await wait_until(is_led);
        CHECK(all_roles(is_led));
    });
}

TEST_CASE("a new alert is sent and shown, and one in a maintenance window is only shown") {
    net::Loop loop;
    probes::Gates gates{loop};
    net::HttpClient http{loop};
    probes::HttpStandIn leader{loop};
    probes::HttpStandIn dead{loop};
    probes::HttpStandIn alertmanager{loop};
    leader.answer("/druid/coordinator/v1/isLeader", 200, R"({"leader":true})");
    leader.answer("/druid/indexer/v1/isLeader", 200, R"({"leader":true})");
    alertmanager.answer("/api/v2/alerts", 200, "");
    const config::Druid druid{.discovery = config::Discovery::fixed,
                              .coordinators = {leader.url(), dead.url()}};
    dead.die();
    const auto settings = std::make_shared<const Settings>(Settings{
        {.global = {.poll = {.master = {.interval = 20ms, .fast = 20ms}}},
         .clusters = {{.name = "in-repair", .druid = druid}, {.name = "in-use", .druid = druid}},
         .alerting = {.overrides = {{.alert = "DruidHaNodeDown", .hold = 0s}},
                      .maintenance = {{.match = {{"druid_cluster", "in-repair"}},
                                       .to = WallTime::max()}}}},
        {}});
    alerting::AlertmanagerClient client(loop, http, {});
    client.set_alertmanagers({alertmanager.url()});
    SnapshotBoard board;
    Agent agent(gates, http, settings, {"agent:9095", "1"}, board, {.alertmanagers = &client});
    const auto is_sent = [&](std::string_view text) {
        return std::ranges::any_of(alertmanager.requests,
                                   [&](const auto& request) { return request.contains(text); });
    };
    const auto shown = [&] {
        const auto snapshot = board.latest();
        return std::ranges::count_if(snapshot->alerts(), [](const alerting::Alert& alert) {
            return alert.key.name == "NodeDown" && alert.state == alerting::AlertState::firing;
        });
    };
    net::run(loop, [&]() -> net::Task<void> {
        agent.start();
        const auto max_wait = loop.in(10s);
        while ((shown() < 2 || client.status().front().waiting > 0) && loop.now().mono < max_wait) {
            co_await loop.wheel().sleep_until(loop.in(10ms));
        }
        CHECK(shown() == 2);
        CHECK(is_sent("in-use"));
        CHECK(!is_sent("in-repair"));
    });
}

TEST_CASE("a step of the clock lets no alert out of the window of a command") {
    milliseconds clock_error{0};
    net::Loop loop([&] { return Instant{system_now().mono, system_now().wall + clock_error}; });
    probes::Gates gates{loop};
    net::HttpClient http{loop};
    probes::HttpStandIn dead{loop};
    const config::Druid druid{.discovery = config::Discovery::fixed, .brokers = {dead.url()}};
    dead.die();
    const auto settings = std::make_shared<const Settings>(
        Settings{{.clusters = {{.name = "eu", .druid = druid}}}, {}});
    SnapshotBoard board;
    Agent agent(gates, http, settings, {"agent:9095", "1"}, board);
    const auto await_alerts_after = [&](Monotonic at) -> net::Task<void> {
        const auto max_wait = loop.in(20s);
        const auto have_come = [&] {
            const auto snapshot = board.latest();
            return snapshot->taken.mono > at && !snapshot->clusters.front().alerts.empty();
        };
        while (!have_come() && loop.now().mono < max_wait)
            co_await loop.wheel().sleep_until(loop.in(10ms));
        REQUIRE(have_come());
    };
    net::run(loop, [&]() -> net::Task<void> {
        agent.start();
        const auto now = loop.now().wall;
        REQUIRE(agent.begin_window({.match = {}, .from = now, .to = now + 10min, .title = "all"}));
        for (const auto error : {0h, -1h, 1h}) {
            clock_error = error;
            co_await await_alerts_after(loop.now().mono);
            const auto snapshot = board.latest();
            CHECK(snapshot->maintenance.size() == 1);
            CHECK(std::ranges::all_of(snapshot->clusters.front().alerts,
                                      &alerting::Alert::in_maintenance));
        }
    });
}

}  // namespace test_agent
