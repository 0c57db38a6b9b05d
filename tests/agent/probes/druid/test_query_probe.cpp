#include "agent/probes/heard.hpp"
#include "agent/probes/http_stand_in.hpp"
#include "probes/druid/broker_probe.hpp"
#include "probes/druid/router_probe.hpp"

namespace test_query_probe {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::probes::druid;
using namespace cluster;
using Outcome = DataQuery::Outcome;

namespace {

/// The agent sees no quorum, which these checks do not need.
struct Stage {
    Stage() {
        view.brokers.emplace_back().storage.record(
            {.asked = loop.now(), .answered = loop.now(), .answer = SegmentStorage::on_disk});
        view.brokers.front().settings.record({});
    }

    template <class Probe = BrokerProbe, class Node, class T>
    Result<T> first_answer_to(const Check<Node, T>& check) {
        Heard<T> heard;
        Result<T> answer;
        net::run(loop, [&]() -> net::Task<void> {
            const auto probe = make_probe<Probe>(
                heard_by({.loop = loop, .first_rounds_within = 0s}, {heard.sink(check)}),
                std::make_shared<Dependencies>(
                    Dependencies{.gates = gates,
                                 .caller = {.sender = Sender::poll},
                                 .data_sources = view.data_sources,
                                 .view = [this]() -> const cluster::DruidView& { return view; }}),
                Node{{.node = broker.node(), .url = broker.url()}});
            probe->start();
            const Observation<T> seen = co_await heard.next();
            answer = seen.answer;
        });
        return answer;
    }
    auto requests_with(std::string_view text) const {
        return std::ranges::count_if(broker.requests,
                                     [&](const auto& request) { return request.contains(text); });
    }

    cluster::DruidView view;
    net::Loop loop;
    Gates gates{loop};
    HttpStandIn broker{loop};
};

}  // namespace

TEST_CASE("a Broker's tables are compared with the data sources of its segments") {
    Stage stage;
    stage.broker.answer("/druid/v2/datasources", 200, R"(["users","events"])");
    stage.broker.answer("/druid/v2/sql", 200, R"([{"TABLE_NAME":"users"},{"TABLE_NAME":"x"}])");
    CHECK(stage.first_answer_to(checks::broker_tables) == Tables{{"users"}, {"events"}});
    CHECK(stage.requests_with("timeBoundary") == 0);
}

TEST_CASE("a data source with only tombstones lacks no table") {
    Stage stage;
    stage.broker.answer("/druid/v2/datasources", 200, R"(["events","users"])");
    stage.broker.answer("/druid/v2/sql", 200, R"([{"TABLE_NAME":"users"}])");
    const bool has_rows = GENERATE(false, true);
    stage.broker.answer(
        path_of_intervals("events", all_time), 200,
        has_rows ? R"({"2024-01-01T00:00:00.000Z/2024-01-03T00:00:00.000Z":{}})" : "{}");
    CHECK(stage.first_answer_to(checks::broker_tables) ==
          (has_rows ? Tables{{"users"}, {"events"}} : Tables{{"users"}, {}, {"events"}}));
}

TEST_CASE("without the right to read a data source, no table is missing and none is asked for") {
    Stage stage;
    stage.broker.answer("/druid/v2/datasources", GENERATE(200, 403), "[]");
    CHECK(stage.first_answer_to(checks::broker_tables) == Tables{});
    CHECK(stage.requests_with("INFORMATION_SCHEMA") == 0);
}

TEST_CASE("the query of a data source has a timeout and a low priority, and uses no cache") {
    Stage stage;
    stage.view.data_sources = {"events", R"(a "b")"};
    stage.broker.answer("/druid/v2", 200, R"([{"result":{}}])");
    CHECK(describe(stage.first_answer_to(checks::broker_data_sources).value()) ==
          "answered: 2 of 2");
    CHECK(stage.requests_with(R"("dataSource":"a \"b\"")") == 1);
    for (const auto* part : {R"("timeout":5000)", R"("priority":-1)", R"("useCache":false)",
                             R"("useResultLevelCache":false)", R"("queryId":"druidwatch-)"})
        CHECK(stage.requests_with(part) == 2);
}

TEST_CASE(
    "a failed query of a data source is repeated once through a Router, and not at a Broker") {
    Stage stage;
    stage.view.data_sources = {"events"};
    stage.broker.answer("/druid/v2", 500, "{}");
    const bool is_router = GENERATE(true, false);
    const auto seen = is_router ? stage.first_answer_to<RouterProbe>(checks::router_data_sources)
                                : stage.first_answer_to(checks::broker_data_sources);
    CHECK(seen.value().by_data_source.at("events").outcome == Outcome::fails);
    CHECK(stage.requests_with(R"("priority":-1)") == (is_router ? 2 : 1));
    CHECK(stage.requests_with("timeBoundary") == (is_router ? 4 : 2));  // with the plain queries
}

TEST_CASE("only a fault of Druid fails the query of a data source") {
    CHECK(parse_data_query(500, R"({"errorMessage":"Connection refused","host":"h1:8083"})") ==
          DataQuery{.outcome = Outcome::fails,
                    .error = "HTTP 500: Connection refused (at h1:8083)",
                    .host = "h1:8083"});
    CHECK(parse_data_query(200, R"([{"result":)").outcome == Outcome::fails);
    CHECK(parse_data_query(200, "[]").outcome == Outcome::no_segments);
    CHECK(parse_data_query(504, "").outcome == Outcome::times_out);
    CHECK(parse_data_query(429, "").outcome == Outcome::busy);
    for (const int status : {400, 401, 403, 404})
        CHECK(parse_data_query(status, "").outcome == Outcome::not_allowed);
}

TEST_CASE("the timeout of a query stays within maxQueryTimeout, by the properties or the error") {
    Stage stage;
    stage.view.data_sources = {"events"};
    const bool is_hidden = GENERATE(true, false);
    stage.broker.answer("/status/properties", 200,
                        is_hidden ? "{}" : R"({"druid.server.http.maxQueryTimeout":"4000"})");
    stage.broker.answer(
        "/druid/v2", 400,
        R"({"errorMessage":"Configured timeout = 5000 is more than enforced limit of 4000."})");
    stage.view.brokers.front().settings = {};  // so the query waits for the properties
    REQUIRE(stage.first_answer_to(checks::broker_data_sources));
    CHECK(stage.requests_with(R"("timeout":5000)") == (is_hidden ? 1 : 0));
    CHECK(stage.requests_with(R"("timeout":4000)") == 1);
}

TEST_CASE("only a 403 that is not of the blocklist asks for rights") {
    using enum DataQuery::Obstacle;
    constexpr auto* blocked = R"({"errorMessage":"Query[druidwatch-1] blocked by rule[old-data]"})";
    for (const int status : {500, 403}) {
        CHECK(parse_data_query(status, blocked).outcome == Outcome::not_allowed);
        CHECK(parse_data_query(status, blocked).obstacle == blocklist);
    }
    CHECK(parse_data_query(403, "").obstacle == rights);
    CHECK(parse_data_query(400, "").obstacle == unknown);
}

TEST_CASE("after a refusal, the pause of a data source doubles up to five minutes") {
    RefusedQueries refused;
    Monotonic now{1h};
    for (const milliseconds pause : {2min, 4min, 5min, 5min}) {
        refused.note("archive", {Outcome::not_allowed}, now);
        CHECK(refused.pausing("archive", now + pause - 1ms));
        CHECK(!refused.pausing("events", now));
        CHECK(!refused.pausing("archive", now += pause));
    }
    refused.note("archive", {Outcome::answered}, now);
    CHECK(refused.all(now).empty());
}

TEST_CASE("a sample query that times out while the agent does not run is no failed query") {
    milliseconds paused{0};
    net::Loop loop([&] { return system_now() + paused; });
    Gates gates(loop);
    const net::ScriptedServer broker(loop, [&](auto& socket, int) -> net::Task<void> {
        co_await net::hear(socket, "POST");
        const net::Timer of_a_check(loop.wheel(), loop.in(0ms), [] {});
        paused = 20s;
        co_await net::hear(socket, "never");
    });
    Dependencies dependencies{.gates = gates, .caller = {.sender = Sender::poll}};
    const auto gate = gates.of(broker.url(""));
    SpecialRequests special(loop, [] {});
    SampleSender sender(checks::broker_samples, dependencies, *gate, special);
    const std::vector<SampleRequest> queries{{.samples = {{.data_source = "events"}}}};
    net::run(loop, [&]() -> net::Task<void> {
        const auto seen = (co_await sender.send(queries, [] { return true; })).value();
        REQUIRE_FALSE(seen.answer);
        CHECK(loop.may_have_missed(seen.answer.error(), seen.asked.mono, seen.answered.mono));
    });
}

}  // namespace test_query_probe
