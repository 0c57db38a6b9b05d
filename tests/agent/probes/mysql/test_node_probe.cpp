#include "agent/net/mariadb_stand_in.hpp"
#include "agent/net/on_loop.hpp"
#include "agent/probes/heard.hpp"
#include "probes/mysql/node_probe.hpp"

namespace test_mysql_node_probe {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::probes::mysql;
namespace stand_in = druidwatch::net::mariadb;

namespace {

using Socket = net::ScriptedServer::Socket;
using Row = std::vector<std::optional<std::string>>;

const std::string never = "nothing that will come";

/// Each answer is whole: its end goes with the last of a batch, "there is more" with the others.
std::string identity(bool more) {
    return stand_in::result(1, {"version", "account", "server_id", "hostname", "port", "read_only"},
                            Row{"10.11.19-MariaDB", "mon@%", "1", "db1", "3306", "1"}, more);
}

/// The answers to a whole batch, from a MariaDB without replication and without Galera.
std::string state_of_lone_server(bool with_sessions = true) {
    auto answers = identity(true) + stand_in::result(11, {"Connection_name"}, {}, true) +
                   stand_in::result(14, {"wsrep_on"}, Row{"0"}, with_sessions);
    if (with_sessions) answers += stand_in::result(19, {"sessions", "others"}, Row{"0", "1"});
    return answers;
}

net::Task<void> let_in(Socket& socket, const std::string& version = "10.11.19-MariaDB") {
    co_await net::say(socket, stand_in::greeting(false, version));
    co_await net::hear(socket, "mysql_native_password");
    co_await net::say(socket, stand_in::ok(2));
}

/// At a node, the agent also limits the time of its statements, keeps them out of the slow log, and
/// waits for no other member of a group.
net::Task<void> greet(Socket& socket, const std::string& version = "10.11.19-MariaDB") {
    co_await let_in(socket, version);
    std::vector<std::string> settings{"min_examined_row_limit", "wsrep_sync_wait"};
    if (!version.contains("MariaDB")) settings.emplace_back("group_replication_consistency");
    settings.emplace_back("SET SESSION max_");
    for (const auto& setting : settings) {
        co_await net::hear(socket, setting);
        co_await net::say(socket, stand_in::ok(1));
    }
}

struct Stage {
    std::shared_ptr<NodeProbe> start(Endpoint endpoint,
                                     NodeProbe::Kind kind = NodeProbe::Kind::node,
                                     const std::string& sslmode = "disable") {
        NodeProbe::Settings settings{.kind = kind};
        settings.target.endpoint = endpoint;
        settings.target.parameters = {{"user", "mon"}, {"sslmode", sslmode}};
        settings.druid_user = "druid";
        auto probe = make_probe<NodeProbe>(
            heard_by({.loop = loop, .timeout = timeout, .logins = logins},
                     {state.sink(checks::database_node), state.sink(checks::database_endpoint)}),
            settings);
        probe->start();
        return probe;
    }

    net::Resolver::LookUp look_up = net::Resolver::look_up_by_system;
    seconds shift{0};
    net::Loop loop{[this] { return system_now() + shift; }, {}, look_up};
    milliseconds timeout{2s};
    std::shared_ptr<LoginMemory> logins = std::make_shared<LoginMemory>();
    Heard<cluster::DatabaseState> state;
};

/// Answers one poll of a probe that logs in, and then says nothing.
net::Task<void> answer_as_lone_server(Socket& socket) {
    co_await let_in(socket);
    co_await net::hear(socket, "START TRANSACTION");
    co_await net::say(socket, stand_in::ok(1));
    co_await net::hear(socket, "rpl_semi_sync");
    co_await net::say(socket, state_of_lone_server(false));
    co_await net::hear(socket, never);
}

}  // namespace

TEST_CASE("a denied statement is left out of the next batch, and the failure names the grant") {
    Stage stage;
    std::vector<std::string> batches;
    net::ScriptedServer server(stage.loop, [&](Socket& socket, int) -> net::Task<void> {
        co_await greet(socket);
        co_await net::hear(socket, "SHOW ALL REPLICAS STATUS");
        co_await net::say(socket, identity(true) + stand_in::error(11, 1227, "42000", "denied"));
        co_await net::hear(socket, "processlist");
        co_await net::say(socket, stand_in::result(1, {"wsrep_on"}, Row{"0"}, true) +
                                      stand_in::result(6, {"sessions", "others"}, Row{"2", "3"}));
        // The next round: one batch, without what was denied.
        char said[4096];
        const auto size =
            co_await socket.async_read_some(boost::asio::buffer(said), boost::asio::use_awaitable);
        batches.emplace_back(said, size);
        co_await net::say(socket, identity(true) +
                                      stand_in::result(11, {"wsrep_on"}, Row{"0"}, true) +
                                      stand_in::result(16, {"sessions", "others"}, Row{"0", "3"}));
        co_await net::hear(socket, never);
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        auto probe = stage.start(server.endpoint());
        const auto first = co_await stage.state.next();
        REQUIRE(first.answer);
        CHECK(first.answer->hidden == "GRANT SLAVE MONITOR ON *.* TO 'mon'@'%'");
        CHECK(first.answer->standby);
        CHECK(first.answer->druid_sessions == 2);
        probe->ask_now();
        const auto second = co_await stage.state.next();
        REQUIRE(second.answer);
        CHECK(second.answer->hidden == first.answer->hidden);
        CHECK(second.answer->druid_sessions == 0);
        REQUIRE(batches.size() == 1);
        CHECK(batches[0].find("REPLICAS") == std::string::npos);
        CHECK(server.connections() == 1);
    });
}

TEST_CASE("MariaDB gets its own statements, even if a proxy in front of it says that it is MySQL") {
    Stage stage;
    net::ScriptedServer server(stage.loop, [](Socket& socket, int) -> net::Task<void> {
        co_await greet(socket, "8.0.30");
        co_await net::hear(socket, "server_uuid");
        co_await net::say(socket, stand_in::error(1, 1193, "HY000", "Unknown system variable"));
        co_await net::hear(socket, "SELECT VERSION() AS version");
        co_await net::say(socket, stand_in::result(1, {"version"}, Row{"10.11.19-MariaDB"}));
        co_await net::hear(socket, "SHOW ALL REPLICAS STATUS");
        co_await net::say(socket, state_of_lone_server());
        co_await net::hear(socket, never);
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        auto probe = stage.start(server.endpoint());
        const auto seen = co_await stage.state.next();
        REQUIRE(seen.answer);
        CHECK(seen.answer->product == cluster::Product::mariadb);
        CHECK(seen.answer->identity == "1@db1:3306");
    });
}

TEST_CASE("if the session was lost, the same round opens a new one") {
    Stage stage;
    net::ScriptedServer server(stage.loop, [](Socket& socket, int connection) -> net::Task<void> {
        co_await greet(socket);
        co_await net::hear(socket, "processlist");
        co_await net::say(socket, state_of_lone_server());
        if (connection == 1) {
            co_await net::hear(socket, "processlist");
            co_return;  // in the middle of the second round
        }
        co_await net::hear(socket, never);
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        auto probe = stage.start(server.endpoint());
        REQUIRE((co_await stage.state.next()).answer);
        probe->ask_now();
        CHECK((co_await stage.state.next()).answer);
        CHECK(server.connections() == 2);
    });
}

TEST_CASE("an endpoint is asked in one transaction, so that a proxy sends it to one server") {
    Stage stage;
    bool ended = false;
    net::ScriptedServer server(stage.loop, [&](Socket& socket, int) -> net::Task<void> {
        co_await let_in(socket);
        // As ProxySQL with its usual rule: what begins with SELECT would go to a replica.
        co_await net::hear(socket, "START TRANSACTION");
        co_await net::say(socket, stand_in::ok(1));
        // Some servers would write the statement about sessions into their slow log.
        co_await net::hear(socket, "rpl_semi_sync");
        co_await net::say(socket, state_of_lone_server(false));
        ended = co_await net::hear(socket, "COMMIT");
        co_await net::say(socket, stand_in::ok(1));
        co_await net::hear(socket, never);
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        auto probe = stage.start(server.endpoint(), NodeProbe::Kind::endpoint);
        CHECK((co_await stage.state.next()).answer);
        CHECK(ended);
    });
}

TEST_CASE("an endpoint is asked at its new address, even if the old server still answers") {
    std::atomic<int> look_ups = 0;
    Stage stage{.look_up = [&](const std::string&) {
        const auto* address = ++look_ups == 1 ? "127.0.0.1" : "127.0.0.2";
        return net::Addresses{boost::asio::ip::make_address(address)};
    }};
    net::ScriptedServer server(stage.loop, [&](Socket& socket, int) -> net::Task<void> {
        co_await answer_as_lone_server(socket);
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        const Endpoint writer{"writer", server.endpoint().port};
        auto probe = stage.start(writer, NodeProbe::Kind::endpoint);
        CHECK((co_await stage.state.next()).answer);
        stage.shift += 3s;
        probe->ask_now();
        const auto moved = co_await stage.state.next();
        REQUIRE(!moved.answer);
        CHECK(moved.answer.error().reason == Reason::refused);
    });
}

TEST_CASE("a node that hangs gets only one connection, and its recovery is noticed at once") {
    Stage stage;
    stage.timeout = 500ms;
    net::Waiter thawed;
    net::ScriptedServer server(stage.loop, [&](Socket& socket, int) -> net::Task<void> {
        co_await thawed.wait();
        co_await greet(socket);
        co_await net::hear(socket, "processlist");
        co_await net::say(socket, state_of_lone_server());
        co_await net::hear(socket, never);
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        auto probe = stage.start(server.endpoint());
        for (int round = 0; round < 3; ++round) {
            const auto hangs = co_await stage.state.next();
            REQUIRE(!hangs.answer);
            CHECK(hangs.answer.error().reason == Reason::timed_out);
            if (round == 2) thawed.wake();
            probe->ask_now();
        }
        while (!(co_await stage.state.next()).answer) probe->ask_now();
        CHECK(server.connections() == 1);
        CHECK(stage.logins->failing().empty());
    });
}

TEST_CASE("a server whose statements hang gets fewer and fewer connections") {
    // Each of them stays at the server, because the statement waits for a lock.
    Stage stage;
    stage.timeout = 500ms;
    const bool works_at_first = GENERATE(false, true);
    net::ScriptedServer server(stage.loop, [&](Socket& socket, int connection) -> net::Task<void> {
        co_await greet(socket);
        if (works_at_first && connection == 1) {
            co_await net::hear(socket, "processlist");
            co_await net::say(socket, state_of_lone_server());
        }
        co_await net::hear(socket, "processlist");
        co_await net::hear(socket, never);
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        auto probe = stage.start(server.endpoint());
        if (works_at_first) {
            CHECK((co_await stage.state.next()).answer);
            probe->ask_now();
        }
        for (auto asked = 0s; asked < 60s; asked += 2s) {
            const auto hangs = co_await stage.state.next();
            REQUIRE(!hangs.answer);
            CHECK(hangs.answer.error().reason == Reason::timed_out);
            stage.shift += 2s;
            probe->ask_now();
        }
        CHECK(server.connections() > 1);
        CHECK(server.connections() <= 6);
    });
}

TEST_CASE("a server that hangs after the login also gets fewer and fewer connections") {
    // A member of Group Replication may wait for the others before a transaction begins.
    Stage stage;
    stage.timeout = 500ms;
    const auto kind = GENERATE(NodeProbe::Kind::node, NodeProbe::Kind::endpoint);
    net::ScriptedServer server(stage.loop, [](Socket& socket, int) -> net::Task<void> {
        co_await let_in(socket);
        co_await net::hear(socket, never);
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        auto probe = stage.start(server.endpoint(), kind);
        for (auto asked = 0s; asked < 60s; asked += 2s) {
            CHECK(!(co_await stage.state.next()).answer);
            stage.shift += 2s;
            probe->ask_now();
        }
        CHECK(server.connections() > 1);
        CHECK(server.connections() <= 6);
    });
}

TEST_CASE(
    "after a failover, the agent logs in to the endpoint again, even if the old server hangs") {
    Stage stage;
    stage.timeout = 500ms;
    bool is_switched = false;
    net::ScriptedServer server(stage.loop, [&](Socket& socket, int) -> net::Task<void> {
        if (!is_switched) {
            co_await net::hear(socket, never);
            co_return;
        }
        co_await answer_as_lone_server(socket);
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        auto probe = stage.start(server.endpoint(), NodeProbe::Kind::endpoint);
        REQUIRE(!(co_await stage.state.next()).answer);
        is_switched = true;
        probe->ask_now();
        CHECK(!(co_await stage.state.next()).answer);
        CHECK(server.connections() == 1);
        probe->look_for_primary();
        CHECK((co_await stage.state.next()).answer);
        CHECK(server.connections() == 2);
    });
}

TEST_CASE("after a login without a handshake, the next probe does not log in again at once") {
    Stage stage;
    net::ScriptedServer server(stage.loop, [](Socket& socket, int) -> net::Task<void> {
        co_await net::say(socket, stand_in::greeting());
        co_await net::hear(socket, never);
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        for (int i = 0; i < 2; ++i) {
            auto probe = stage.start(server.endpoint(), NodeProbe::Kind::node, "require");
            const auto failed = co_await stage.state.next();
            REQUIRE(!failed.answer);
            CHECK(failed.answer.error().reason == Reason::tls);
        }
        CHECK(server.connections() == 1);
    });
}

TEST_CASE("a refused login to MySQL and a server that shuts down have different reasons") {
    Stage stage;
    net::ScriptedServer server(stage.loop, [](Socket& socket, int) -> net::Task<void> {
        co_await net::say(socket, stand_in::error(0, 1053, "08S01", "Server shutdown in progress"));
        co_await net::hear(socket, never);
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        const Endpoint deserted{"127.0.0.1", net::deserted_port(stage.loop)};
        auto probe = stage.start(deserted);
        const auto refused = co_await stage.state.next();
        REQUIRE(!refused.answer);
        CHECK(refused.answer.error().reason == Reason::refused);

        probe = stage.start(server.endpoint());
        const auto leaving = co_await stage.state.next();
        REQUIRE(!leaving.answer);
        CHECK(leaving.answer.error().reason == Reason::starting_up);
    });
}

}  // namespace test_mysql_node_probe
