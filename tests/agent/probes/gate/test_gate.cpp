#include "agent/probes/http_stand_in.hpp"
#include "cluster/all_checks.hpp"
#include "probes/gate/gates.hpp"

namespace test_gate {

using namespace druidwatch;
using namespace druidwatch::probes;
namespace checks = cluster::checks;
using cluster::CheckRequest;

namespace {

const std::string api = "/druid/coordinator/v1/";
const std::string sql = "/druid/v2/sql";
constexpr auto is_leader = checks::is_leader<cluster::Role::coordinator>.request;
constexpr auto leader = checks::named_leader<cluster::Role::coordinator>.request;
constexpr auto count = checks::loaded_shares.request;
/// For a request that is held. Where an answer is awaited, the machine may be busy.
constexpr milliseconds short_time = 30ms;

int status_of(const Passage& went) { return went && went->response ? went->response->status : 0; }
bool has_timed_out(const Passage& went) {
    return went && !went->response && went->response.error().reason == Reason::timed_out;
}
std::optional<Refusal> refusal_of(const Passage& went) {
    return went ? std::nullopt : std::optional(went.error());
}

struct Stage {
    Stage() {
        druid.answer(api + "isLeader", 200, R"({"leader":true})");
        druid.answer(api + "leader", 200, "http://m1:8081");
        druid.answer(api + "loadstatus", 200, "{}");
        druid.answer(api + "loadqueue?simple", 200, "{}");
        druid.answer(sql, 200, R"([{"EXPR$0":1}])");
    }

    net::Task<Passage> send(CheckRequest what, milliseconds timeout = 10s) {
        return gate->send(caller, what, {.timeout = timeout, .interval = 1ms});
    }
    net::Task<void> until(std::function<bool()> is_done) {
        while (!is_done()) co_await loop.wheel().sleep_until(loop.in(1ms));
    }
    /// Starts a request, and stores its status.
    net::TaskHandle start(Caller& by, CheckRequest what) {
        return loop.start([](Stage& stage, Caller& its, CheckRequest one) -> net::Task<void> {
            const auto went = co_await stage.gate->send(its, one, {.timeout = 10s});
            stage.statuses.push_back(status_of(went));
        }(*this, by, what));
    }
    /// The node has answered a liveness check before `body` runs.
    void run(const std::function<net::Task<void>()>& body) {
        net::run(loop, [&]() -> net::Task<void> {
            co_await send(is_leader);
            co_await body();
        });
    }
    void log_in() {
        caller.credentials = std::make_shared<net::HttpCredentials>(
            net::HttpCredentials{.username = "monitor", .password = "wrong"});
    }

    net::Loop loop;
    Gates gates{loop};
    HttpStandIn druid{loop};
    std::shared_ptr<Gate> gate = gates.of(druid.url());
    bool quorum = true;
    Caller caller{
        .sender = Sender::poll, .has_quorum = [this] { return quorum; }, .is_command = false};
    Caller visitor{.has_quorum = [] { return true; }};
    std::vector<int> statuses;
};

}  // namespace

TEST_CASE("a request that may block needs a quorum, and a node that has answered") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        CHECK(refusal_of(co_await stage.send(leader)) == Refusal::unheard);
        co_await stage.send(is_leader);
        stage.quorum = false;
        CHECK(refusal_of(co_await stage.send(leader)) == Refusal::no_quorum);
        stage.quorum = true;
        CHECK(status_of(co_await stage.send(leader)) == 200);
    });
    CHECK(stage.druid.asked(api + "leader") == 1);
}

TEST_CASE("a request that hangs stays open, is reported again, and holds back all others") {
    Stage stage;
    stage.druid.hold(api + "leader");
    stage.run([&]() -> net::Task<void> {
        const auto first = co_await stage.send(leader, short_time);
        const auto again = co_await stage.send(leader);
        REQUIRE((has_timed_out(first) && has_timed_out(again)));
        CHECK(again->asked == first->asked);
        CHECK(refusal_of(co_await stage.send(count)) == Refusal::busy);
        CHECK(stage.gate->refusal_of_blocking(stage.visitor) == Refusal::busy);
        stage.druid.release();
        co_await stage.until([&] { return !stage.gate->refusal_of_blocking(stage.caller); });
        CHECK(status_of(co_await stage.send(leader)) == 200);
    });
    CHECK(stage.druid.asked(api + "leader") == 2);
    CHECK(stage.druid.connections() == 2);  // nobody hung up
}

TEST_CASE("the request of a caller that has left stays open, and the next caller waits for it") {
    Stage stage;
    stage.druid.hold(api + "leader");
    stage.run([&]() -> net::Task<void> {
        auto leaving = stage.start(stage.visitor, leader);
        co_await stage.until([&] { return stage.druid.asked(api + "leader") == 1; });
        leaving.cancel();
        const auto next = stage.start(stage.visitor, leader);
        CHECK(status_of(co_await stage.send(checks::load_queues.request)) == 200);  // a poll
        CHECK(stage.druid.asked(api + "leader") == 1);
        stage.druid.release();
        co_await stage.until([&] { return !stage.statuses.empty(); });
    });
    CHECK(stage.statuses == std::vector{200});
}

TEST_CASE("a refused connection leaves the gate open") {
    Stage stage;
    stage.run([&]() -> net::Task<void> {
        stage.druid.die();
        for (int i = 0; i < 2; ++i)
            CHECK((co_await stage.send(leader)).value().response.error().reason == Reason::refused);
    });
}

TEST_CASE("a count is sent only after a proof that the Coordinator polls its segments") {
    struct Case {
        std::string duties;  ///< empty: before Druid 32
        std::string queues;
        int lookups;
        bool is_sent_by_agent;
        bool is_sent_by_command;
    };
    const std::string group = R"({"dutyGroups":[{"name":"x","period":"PT5S")";
    const auto one =
        GENERATE_COPY(values<Case>({{R"({"dutyGroups":[]})", "{}", 404, false, false},
                                    {group + "}]}", "{}", 404, true, false},
                                    {group + R"(,"lastRunStart":"t"}]})", "{}", 404, true, true},
                                    {"<html>", "{}", 404, false, false},
                                    {"", "{}", 500, false, false},
                                    {"", "{}", 403, false, false},
                                    {"", "{}", 404, true, false},
                                    {"", "{}", 200, true, false},
                                    {"", R"({"h1:8083":{}})", 403, true, true}}));
    Stage stage;
    stage.caller.is_command = GENERATE(false, true);
    CAPTURE(one.duties, one.queues, one.lookups, stage.caller.is_command);
    stage.druid.answer(api + "duties", one.duties.empty() ? 404 : 200, one.duties);
    stage.druid.answer(api + "loadqueue?simple", 200, one.queues);
    stage.druid.answer(api + "lookups/config", one.lookups, "");
    const bool is_sent = stage.caller.is_command ? one.is_sent_by_command : one.is_sent_by_agent;
    stage.run([&]() -> net::Task<void> {
        CHECK((status_of(co_await stage.send(count)) == 200) == is_sent);
    });
    CHECK(stage.druid.asked(api + "loadstatus") == (is_sent ? 1 : 0));
}

TEST_CASE("every request for `loadstatus` declares that it needs this proof") {
    cluster::for_each_check([](const cluster::CheckInfo& check) {
        if (check.request.path.contains("loadstatus"))
            CHECK(check.request.precondition == cluster::Precondition::polls_segments);
    });
}

TEST_CASE("callers that come while a query runs share it, if they have the same login") {
    Stage stage;
    stage.log_in();
    stage.druid.hold(sql);
    stage.run([&]() -> net::Task<void> {
        std::vector<net::TaskHandle> callers;
        for (auto* caller : {&stage.visitor, &stage.visitor, &stage.visitor, &stage.caller})
            callers.push_back(stage.start(*caller, cluster::select_one_request));
        co_await stage.until([&] { return stage.druid.asked(sql) == 1; });
        stage.druid.release();
        co_await stage.until([&] { return stage.statuses.size() == callers.size(); });
    });
    CHECK(stage.statuses == std::vector{200, 200, 200, 200});
    CHECK(stage.druid.asked(sql) == 2);
}

TEST_CASE("a visitor with a short timeout does not make the agent's query fail") {
    Stage stage;
    stage.druid.hold(sql);
    stage.run([&]() -> net::Task<void> {
        const auto hurried = co_await stage.gate->send(stage.visitor, cluster::select_one_request,
                                                       {.timeout = short_time});
        CHECK(has_timed_out(hurried));
        const auto poll = stage.start(stage.caller, cluster::select_one_request);
        co_await stage.send(is_leader);
        stage.druid.release();
        co_await stage.until([&] { return !stage.statuses.empty(); });
    });
    CHECK(stage.statuses == std::vector{200});
}

TEST_CASE("two queries at most wait in a Druid that hangs, and each round tells of them") {
    Stage stage;
    stage.druid.hold(sql);
    const auto pause = GENERATE(0ms, milliseconds(1h));
    net::HttpClient client(stage.loop);
    net::run(stage.loop, [&]() -> net::Task<void> {
        QueryLimiter queries(stage.loop, pause);
        const auto ask = [&](milliseconds timeout) {
            return queries.ask(client, {.url = stage.druid.url() + sql, .deadline = timeout});
        };
        for (int round = 0; round < 10; ++round) CHECK(has_timed_out(co_await ask(20ms)));
        CHECK(queries.is_held_back());
        stage.druid.release();
        co_await stage.until([&] { return !queries.is_any_open(); });
        CHECK(status_of(co_await ask(10s)) == 200);
        CHECK(stage.druid.asked(sql) == (pause == 0ms ? 3 : 2));
    });
}

TEST_CASE("open queries are given up when the process answers the polls again") {
    Stage stage;
    stage.gate->watch_connection([] {});
    stage.druid.hold(sql);
    stage.run([&]() -> net::Task<void> {
        co_await stage.send(cluster::select_one_request, short_time);
        stage.druid.hold("/silent");
        co_await stage.gate->send(stage.visitor, cluster::liveness_request("/silent"),
                                  {.timeout = short_time});
        co_await stage.send(is_leader);
        CHECK(stage.gate->are_queries_held_back());
        co_await stage.send(cluster::liveness_request("/silent"), short_time);
        co_await stage.send(is_leader);
        CHECK(!stage.gate->are_queries_held_back());
    });
}

TEST_CASE("each query has its own id, and names the native engine only after Dart has refused") {
    Stage stage;
    const auto last_body = [&] {
        const auto& request = stage.druid.requests.back();
        return request.substr(request.find("\r\n\r\n") + 4);
    };
    stage.run([&]() -> net::Task<void> {
        co_await stage.send(cluster::select_one_request);
        const auto first = last_body();
        CHECK(first.starts_with(R"({"query":"SELECT 1","context":{"sqlQueryId":"druidwatch-)"));
        stage.druid.answer(sql, 400, "another mistake");
        co_await stage.send(checks::broker_servers.request);
        CHECK(last_body().contains(R"("sqlQueryId":"druidwatch-)"));
        co_await stage.send(cluster::select_one_request);
        CHECK(last_body() != first);
        CHECK(!last_body().contains("engine"));
        stage.druid.answer(sql, 400,
                           "Cannot query table(s) [sys.servers] with SQL engine [msq-dart]");
        co_await stage.send(checks::broker_servers.request);
        CHECK(last_body().contains(R"("engine":"native")"));
        co_await stage.send(cluster::select_one_request);
        CHECK(last_body().contains(R"("engine":"native")"));
    });
}

TEST_CASE("after a refused login, only the checks that need no login are sent") {
    Stage stage;
    stage.log_in();
    stage.druid.answer(api + "leader", 401, "who are you?");
    stage.run([&]() -> net::Task<void> {
        co_await stage.send(leader);
        const auto before = stage.druid.requests.size();
        for (const auto& what :
             {leader, count, cluster::select_one_request, cluster::properties_request})
            CHECK(status_of(co_await stage.send(what)) == 401);
        CHECK(stage.druid.requests.size() == before);
        CHECK(status_of(co_await stage.send(is_leader)) == 200);
        CHECK(status_of(co_await stage.send(cluster::select_one_request)) == 401);
        stage.caller.logins->something_changed();
        CHECK(status_of(co_await stage.send(cluster::select_one_request)) == 200);
    });
}

TEST_CASE("if a proxy refuses the login of a liveness check, the check goes on without it") {
    Stage stage;
    stage.log_in();
    stage.druid.answer(api + "isLeader", 401, "");
    stage.run([&]() -> net::Task<void> {
        CHECK(stage.druid.requests.back().contains("Authorization"));
        co_await stage.send(is_leader);
        CHECK(stage.druid.requests.size() == 2);
        CHECK(!stage.druid.requests.back().contains("Authorization"));
    });
}

TEST_CASE("a login that an HTTP server refuses is repeated ever more rarely") {
    LoginBackoff backoff;
    std::vector<long> logins;
    for (seconds at{}; at < 4h; ++at) {
        if (backoff.holds_back(Monotonic(at))) continue;
        backoff.failed({.reason = Reason::authentication}, Monotonic(at), LoginTrace::unauthorized);
        logins.push_back(at.count());
    }
    CHECK(logins ==
          std::vector<long>{0, 5, 10, 20, 40, 80, 160, 320, 640, 1280, 2560, 5120, 8720, 12320});
}

TEST_CASE("a gate without a user stays only while a request is open") {
    Stage stage;
    stage.druid.hold(api + "leader");
    stage.run([&]() -> net::Task<void> {
        co_await stage.send(leader, short_time);
        const std::weak_ptr with_request = std::exchange(stage.gate, {});
        const std::weak_ptr idle = stage.gates.of("http://idle:1");
        for (int port = 1; port < 1000; ++port)
            stage.gates.of(fmt::format("http://other:{}", port));
        CHECK(!with_request.expired());
        CHECK(idle.expired());
    });
}

}  // namespace test_gate
