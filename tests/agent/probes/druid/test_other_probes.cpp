#include "agent/probes/heard.hpp"
#include "agent/probes/http_stand_in.hpp"
#include "cluster/druid/answers.hpp"
#include "probes/druid/balancer_probe.hpp"
#include "probes/druid/http_probe.hpp"
#include "probes/druid/router_probe.hpp"

namespace test_other_probes {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::probes::druid;
using namespace cluster;

namespace {

constexpr config::PollInterval often{.interval = 10ms, .fast = 10ms};

struct Stage {
    template <class P, class Node>
    std::shared_ptr<P> start(std::vector<Sink> sinks, const Intervals& intervals = {}) {
        auto probe = make_probe<P>(
            heard_by({.loop = loop, .timeout = answer_in}, std::move(sinks), intervals),
            std::make_shared<Dependencies>(
                gates, Caller{.sender = Sender::poll, .has_quorum = [this] { return quorum; }}),
            Node{{.node = process.node(), .url = process.url()}});
        probe->start();
        return probe;
    }
    auto sys_servers_asked() const {
        return std::ranges::count_if(process.requests, [](const auto& request) {
            return request.contains(sys_servers_query);
        });
    }

    milliseconds answer_in = 2s;
    bool quorum = true;

    net::Loop loop;
    Gates gates{loop};
    HttpStandIn process{loop};
};

}  // namespace

TEST_CASE("a Broker is asked for its readiness, a query and its properties") {
    Stage stage;
    stage.quorum = false;
    stage.process.answer("/druid/broker/v1/readiness", 200, "");
    stage.process.answer("/druid/v2/sql", 200, R"([{"EXPR$0":1}])");
    stage.process.answer("/status/properties", 200,
                         R"({"druid.broker.segment.ignoredTiers":"[]"})");
    Heard<bool> ready;
    Heard<cluster::QueryResult> query;
    Heard<cluster::BrokerSettings> settings;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start<HttpProbe, Broker>(
            {ready.sink(checks::broker_readiness), query.sink(checks::broker_query),
             settings.sink(checks::broker_properties)});
        CHECK(!(co_await settings.next()).answer->watches_all);
        CHECK((co_await ready.next()).answer == true);
        CHECK((co_await query.next()).answer == cluster::QueryResult::answered);
        stage.process.answer("/druid/broker/v1/readiness", 503, "");
        probe->ask_now();
        CHECK((co_await ready.next()).answer == false);
        stage.process.die();
        const auto lost = co_await ready.next();
        CHECK(lost.trigger == Trigger::connection_closed);
        CHECK(lost.answer.error().reason == Reason::refused);
    });
    const auto posted = std::ranges::find_if(
        stage.process.requests, [](const auto& r) { return r.starts_with("POST /druid/v2/sql "); });
    REQUIRE(posted != stage.process.requests.end());
    CHECK(posted->contains(R"({"query":"SELECT 1",)"));
    CHECK(posted->contains("Content-Type: application/json"));
}

TEST_CASE("a Broker is asked for its servers only if it answers and there is a quorum") {
    Stage stage;
    stage.answer_in = 20ms;
    stage.quorum = false;
    stage.process.answer("/druid/broker/v1/readiness", 200, "");
    stage.process.answer("/druid/v2/sql", 200,
                         R"([{"server":"h2:8083","server_type":"historical"}])");
    stage.process.hold("/druid/broker/v1/readiness");
    Heard<bool> ready;
    Heard<cluster::ServersSeen> servers;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start<HttpProbe, Broker>(
            {ready.sink(checks::broker_readiness), servers.sink(checks::broker_servers)},
            {{&config::Poll::broker, often}});
        const auto listen = [&]() -> net::Task<void> {
            const auto first_round = stage.loop.in(1100ms);
            while (stage.loop.now().mono < first_round) co_await ready.next();
        };
        co_await listen();  // it does not answer
        CHECK(stage.sys_servers_asked() == 0);
        stage.process.release();
        co_await listen();  // there is no quorum
        CHECK(stage.sys_servers_asked() == 0);
        stage.quorum = true;
        const auto seen = co_await servers.next();
        CHECK(seen.answer == cluster::ServersSeen{{"h2:8083"}, {}, {}, {-1}});
    });
    CHECK(stage.sys_servers_asked() == 1);
}

TEST_CASE("a Router is asked for its health, and for a leader of each role through it") {
    Stage stage;
    stage.process.answer("/status/health", 200, "true");
    stage.process.answer("/druid/coordinator/v1/isLeader", 200, R"({"leader":true})");
    stage.process.answer("/druid/indexer/v1/isLeader", 503,
                         R"({"error":"Unable to determine destination[...]"})");
    Heard<bool> healthy;
    Heard<bool> coordinator;
    Heard<bool> overlord;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start<RouterProbe, Router>(
            {healthy.sink(checks::router_health),
             coordinator.sink(checks::routed_leader<Role::coordinator>),
             overlord.sink(checks::routed_leader<Role::overlord>)},
            {{&config::Poll::router_slow, often}});
        CHECK((co_await healthy.next()).answer == true);
        CHECK((co_await coordinator.next()).answer == true);
        CHECK((co_await overlord.next()).answer == false);
    });
}

TEST_CASE("a Router is asked for its Brokers before its first health counts, and gets a query") {
    Stage stage;
    stage.process.answer("/status/health", 200, "true");
    stage.process.answer("/druid/router/v1/brokers", 200, R"({"druid/cold":[]})");
    stage.process.answer("/druid/v2/sql", 500, "");
    Heard<bool> healthy;
    Heard<cluster::QueryResult> query;
    Heard<cluster::RouterBrokers> known;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start<RouterProbe, Router>(
            {healthy.sink(checks::router_health), query.sink(checks::router_query),
             known.sink(checks::router_brokers)},
            {{&config::Poll::router, often}});
        co_await healthy.next();
        REQUIRE(!known.empty());
        CHECK(describe(*(co_await known.next()).answer) == "druid/cold: no Broker");
        CHECK((co_await query.next()).answer.error().reason == Reason::unavailable);
    });
}

TEST_CASE("a timeout says that the host has accepted a connection only if that is a new one") {
    Stage stage;
    stage.process.hold("/hangs");
    net::HttpClient client(stage.loop);
    const HttpTarget target{client, stage.process.url(), {}};
    net::run(stage.loop, [&]() -> net::Task<void> {
        co_await client.send(target.get("/", 2s));
        CHECK(!(co_await client.send(target.get("/hangs", 20ms))).error().was_accepted);
        CHECK((co_await client.send(target.get("/hangs", 500ms))).error().was_accepted);
    });
}

TEST_CASE("a Router is not asked for leaders before it has answered any question") {
    Stage stage;
    stage.answer_in = 20ms;
    stage.process.answer("/status/health", 200, "true");
    stage.process.answer("/druid/coordinator/v1/isLeader", 200, R"({"leader":true})");
    stage.process.hold("/status/health");
    Heard<bool> healthy;
    Heard<bool> coordinator;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start<RouterProbe, Router>(
            {healthy.sink(checks::router_health),
             coordinator.sink(checks::routed_leader<Role::coordinator>)},
            {{&config::Poll::router, often}});
        const auto first_round = stage.loop.in(1100ms);
        while (stage.loop.now().mono < first_round) co_await healthy.next();
        CHECK(stage.process.asked("/druid/coordinator/v1/isLeader") == 0);
        stage.process.release();
        CHECK((co_await coordinator.next()).answer == true);
    });
}

TEST_CASE("a balancer is asked on a new connection each time, also which Broker answers") {
    Stage stage;
    stage.process.answer("/status/properties", 200,
                         R"({"druid.host":"b1","druid.plaintextPort":"8082"})");
    stage.process.answer("/druid/broker/v1/readiness", 200, "");
    Heard<bool> ready;
    Heard<cluster::AnsweredBy> answered_by;
    Heard<cluster::QueryResult> query;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start<BalancerProbe, Balancer>(
            {ready.sink(checks::balancer_readiness), answered_by.sink(checks::answered_by),
             query.sink(checks::balancer_query)});
        co_await query.next();
        CHECK((co_await answered_by.next()).answer == cluster::AnsweredBy{"b1:8082"});
        for (int round = 1; round <= 3; ++round) {
            CHECK((co_await ready.next()).answer == true);
            CHECK(stage.process.connections() == round + 2);
            probe->ask_now();
        }
    });
}

TEST_CASE("a load balancer in front of Routers gets a query, because Routers have no readiness") {
    Stage stage;
    stage.process.answer("/druid/v2/sql", 200, R"([{"EXPR$0":1}])");
    Heard<bool> ready;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe =
            stage.start<BalancerProbe, Balancer>({ready.sink(checks::balancer_readiness)});
        CHECK((co_await ready.next()).answer == true);
        stage.process.answer("/druid/v2/sql", 502, "");
        probe->ask_now();
        CHECK(!(co_await ready.next()).answer);
        stage.process.answer("/druid/v2/sql", 429, "");  // of a busy Broker
        probe->ask_now();
        CHECK((co_await ready.next()).answer == true);
    });
}

TEST_CASE("a query that hangs behind Routers is no silence of their load balancer") {
    Stage stage;
    stage.answer_in = 500ms;
    stage.process.hold("/druid/v2/sql");
    Heard<bool> ready;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe =
            stage.start<BalancerProbe, Balancer>({ready.sink(checks::balancer_readiness)});
        probe->ask_now();  // before the first round of queries
        CHECK((co_await ready.next()).answer.error().reason != Reason::timed_out);
    });
}

TEST_CASE("a load balancer in front of Routers without SQL is asked for their health") {
    Stage stage;
    stage.process.answer("/druid/v2/sql", 405, "");
    stage.process.answer("/status/health", 200, "true");
    Heard<bool> ready;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe =
            stage.start<BalancerProbe, Balancer>({ready.sink(checks::balancer_readiness)});
        CHECK((co_await ready.next()).answer == true);
        stage.process.answer("/status/health", 404, "default backend - 404");
        probe->ask_now();
        CHECK(!(co_await ready.next()).answer);
    });
}

TEST_CASE("which Broker answers is asked on a new connection each time") {
    Stage stage;
    stage.process.answer("/status/properties", 200, R"({"druid.host":"b1"})");
    Heard<cluster::AnsweredBy> answered_by;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start<BalancerProbe, Balancer>(
            {answered_by.sink(checks::answered_by)}, {{&config::Poll::answered_by, often}});
        for (int round = 0; round < 5; ++round) co_await answered_by.next();
        CHECK(stage.process.connections() >= 5);
    });
}

}  // namespace test_other_probes
