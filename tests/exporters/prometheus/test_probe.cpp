#include <boost/asio/co_spawn.hpp>

#include "agent/net/on_loop.hpp"
#include "exporters/prometheus/probe/probe_runner.hpp"
#include "exporters/prometheus/routes.hpp"
#include "support/catch.hpp"

namespace test_probe {

using namespace druidwatch;
using namespace druidwatch::exporters;
using Catch::Contains;

namespace {

using Socket = net::ScriptedServer::Socket;

net::Task<void> say_ready(Socket& socket, int) {
    while (co_await net::hear(socket, "\r\n\r\n")) {
        co_await net::say(socket, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
    }
}

net::Task<void> say_nothing(Socket& socket, int) { co_await net::hear(socket, "never"); }

Request request_for(const std::string& target, const std::string& more = "",
                    const std::string& timeout = "") {
    return {.method = "GET", .target = "/probe?target=" + target + more, .scrape_timeout = timeout};
}

struct WithGates {
    explicit WithGates(net::Loop& loop) : gates(loop) {}
    probes::Gates gates;
};

struct Runner : WithGates, ProbeRunner {
    explicit Runner(net::Loop& loop)
        : WithGates(loop),
          ProbeRunner(gates, std::make_shared<watch::Settings>(), {"watch1:19105", "0.1.0"}) {}
};

Context context_of(ProbeRunner& runner) { return {.now = system_now(), .probes = &runner}; }

/// The answer of /probe.
net::Task<Response> asked(const Request& request, ProbeRunner& runner) {
    auto response = probe(request, context_of(runner), "");
    if (!response.later) co_return response;
    co_return co_await response.later();
}

/// The answer of /probe for a server that behaves as the script says.
Response probed(net::ScriptedServer::Script script, const std::string& more,
                const std::string& timeout = "2") {
    net::Loop loop;
    net::ScriptedServer server(loop, std::move(script));
    Runner runner(loop);
    Response response;
    net::run(loop, [&]() -> net::Task<void> {
        response = co_await asked(request_for(to_string(server.endpoint()), more, timeout), runner);
    });
    return response;
}

}  // namespace

TEST_CASE("the probe of a ready Broker succeeds, and has only its metrics") {
    const auto response = probed(say_ready, "&module=broker");
    CHECK(response.status == 200);
    CHECK_THAT(response.content_type, Contains("version=0.0.4"));
    CHECK_THAT(response.body, Contains("\nprobe_success 1\n"));
    CHECK_THAT(response.body, Contains("\nprobe_duration_seconds "));
    CHECK_THAT(response.body, Contains("\ndruid_ha_broker_ready{node=\"127.0.0.1:"));
    CHECK_THAT(response.body, !Contains("druidwatch_") && !Contains("druid_ha_headroom") &&
                                  !Contains("druid_ha_invariant"));
}

TEST_CASE("a probe of a healthy target succeeds with a scrape timeout of a second") {
    const auto seconds_of = [](const Response& response) {
        const auto at = response.body.find("\nprobe_duration_seconds ");
        REQUIRE(at != std::string::npos);
        return std::stod(response.body.substr(at + 24));
    };
    double shortest = 1;
    for (int i = 0; i < 5; ++i) {
        const auto response = probed(say_ready, "&module=broker", "1");
        CHECK_THAT(response.body, Contains("\nprobe_success 1\n"));
        shortest = std::min(shortest, seconds_of(response));
    }
    CHECK(shortest < 0.1);
}

TEST_CASE("a probe of a silent target fails before the scrape timeout") {
    net::Loop loop;
    const auto nobody = to_string(Endpoint{"127.0.0.1", net::deserted_port(loop)});
    Runner runner(loop);
    net::run(loop, [&]() -> net::Task<void> {
        const auto refused = co_await asked(request_for(nobody, "&module=router"), runner);
        CHECK_THAT(refused.body, Contains("\nprobe_success 0\n"));
        CHECK_THAT(refused.body, Contains("druid_ha_node_up"));
    });
    const auto silent = probed(say_nothing, "&module=router", "0.8");
    CHECK_THAT(silent.body, Contains("\nprobe_success 0\n"));
    CHECK_THAT(silent.body, !Contains("druid_ha_node_up"));
}

TEST_CASE("`debug` shows the questions and answers") {
    const auto response = probed(say_ready, "&module=broker&debug=true");
    CHECK_THAT(response.body, Contains(", readiness: answered after "));
    CHECK_THAT(response.body, Contains(": ready, after "));
    CHECK_THAT(response.body, Contains("\nprobe_success 1\n"));
}

TEST_CASE("too many probes at once are refused") {
    net::Loop loop;
    net::ScriptedServer server(loop, say_nothing);
    Runner runner(loop);
    const auto request = request_for(to_string(server.endpoint()), "&module=router", "0.7");
    net::run(loop, [&]() -> net::Task<void> {
        std::size_t over = 0;
        net::Wakeup one_is_over(loop.wheel());
        for (std::size_t i = 0; i < ProbeRunner::at_once; ++i) {
            loop.spawn([](const Request& its, ProbeRunner& at, std::size_t& count,
                          net::Wakeup& wakeup) -> net::Task<void> {
                co_await asked(its, at);
                ++count;
                wakeup.wake();
            }(request, runner, over, one_is_over));
        }
        while (runner.has_room()) co_await one_is_over.wait_until(loop.in(1ms));
        CHECK(probe(request, context_of(runner), "").status == 503);
        while (over < ProbeRunner::at_once) co_await one_is_over.wait_until(loop.in(1s));
        CHECK(runner.has_room());
    });
}

TEST_CASE("a probe ends when its client has left") {
    net::Loop loop;
    net::ScriptedServer server(loop, say_nothing);
    Runner runner(loop);
    auto request = request_for(to_string(server.endpoint()), "&module=router", "30");
    request.has_left = [] { return true; };
    net::run(loop, [&]() -> net::Task<void> {
        CHECK((co_await asked(request, runner)).status == 500);  // without the answer of a probe
        CHECK(runner.has_room());
    });
}

TEST_CASE("an agent without probes answers 503") {
    CHECK(probe(request_for("x:1", "&module=router"), {.now = system_now()}, "").status == 503);
    CHECK(probe(request_for("", ""), {.now = system_now()}, "").status == 400);
}

}  // namespace test_probe
