#include "agent/net/on_loop.hpp"
#include "cluster/druid/broker.hpp"
#include "probes/druid/special_requests.hpp"

namespace test_special_requests {

using namespace druidwatch;
using namespace druidwatch::probes::druid;

namespace {

struct Node {
    /// Each character of `replies` is the next reply: + works, ? fails for an unknown reason, and -
    /// fails for a known one. Returns the forms that were sent, and then the reported reply: "SP:
    /// S?".
    std::string ask(std::string replies) {
        std::string sent;
        const auto send = [&](Form form) -> net::Task<std::optional<Reply<std::string>>> {
            const char reply = replies.at(sent.size());
            sent += form == Form::special ? 'S' : 'P';
            const auto kind = reply == '+'   ? ReplyKind::works
                              : reply == '?' ? ReplyKind::unexplained
                                             : ReplyKind::explained;
            const std::string result{sent.back(), reply};
            co_return Reply<std::string>{result, kind, "HTTP 500"};
        };
        net::run(loop, [&]() -> net::Task<void> {
            const auto result =
                co_await requests.ask<std::string>(cluster::checks::broker_readiness, {}, send);
            sent += ": " + result.value();
        });
        return sent;
    }

    milliseconds passed{0};
    net::Loop loop{[this] { return system_now() + passed; }};
    SpecialRequests requests{loop, [] {}};
};

}  // namespace

TEST_CASE("a plain request follows only a failure for an unknown reason") {
    Node node;
    CHECK(node.ask("+") == "S: S+");
    CHECK(node.ask("-") == "S: S-");
    CHECK(node.ask("??") == "SP: S?");
    CHECK(node.requests.own_failures(true).all.empty());
}

TEST_CASE("a failure counts if the node fails at random, or if the fault has just ended") {
    Node node;
    CHECK(node.ask("?+?") == "SPP: S?");
    CHECK(node.ask("?++-") == "SPPP: S?");
    CHECK(node.ask("?++++") == "SPPPS: S?");
    CHECK(node.requests.own_failures(true).all.empty());
}

TEST_CASE("a node that fails both forms now and then gets no plain request for a minute") {
    Node node;
    CHECK(node.ask("??") == "SP: S?");
    CHECK(node.ask("??") == "SP: S?");
    CHECK(node.ask("+") == "S: S+");
    CHECK(node.ask("?") == "S: S?");
    node.passed += 1min;
    CHECK(node.ask("??") == "SP: S?");
}

TEST_CASE("if only the special request fails, the plain one takes its place") {
    Node node;
    CHECK(node.ask("?+++?") == "SPPPS: P+");
    CHECK(node.ask("+") == "P: P+");
    CHECK(node.requests.own_failures(false).all.empty());
    node.passed += 30s;
    CHECK(node.ask("?+") == "SP: P+");
    CHECK(describe(node.requests.own_failures(false)) == "readiness: HTTP 500");
    node.passed += 30s;
    CHECK(node.ask("+") == "P: P+");

    SECTION("an outage is still reported") {
        CHECK(node.ask("?") == "P: P?");
        CHECK(node.ask("?-") == "SP: P-");
    }
    SECTION("the special request may work again") {
        node.passed += 30s;
        CHECK(node.ask("+") == "S: S+");
        CHECK(node.requests.own_failures(true).all.empty());
    }
}

}  // namespace test_special_requests
