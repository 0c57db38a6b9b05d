#include <list>

#include "agent/net/on_loop.hpp"
#include "agent/probes/heard.hpp"
#include "probes/postgresql/node_probe.hpp"

namespace test_postgresql_node_probe {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::probes::postgresql;

namespace {

std::string message(char type, std::string body) {
    const auto length = body.size() + 4;
    std::string bytes(1, type);
    for (const int shift : {24, 16, 8, 0}) bytes += static_cast<char>((length >> shift) & 0xff);
    return bytes + body;
}

std::string failed(const std::string& severity, const std::string& state,
                   const std::string& words) {
    const std::string nul(1, '\0');
    return message('E', "S" + severity + nul + "C" + state + nul + "M" + words + nul + nul);
}

/// Imitates a PostgreSQL that is shutting down: it answers the start of a session with 57P03.
net::Task<void> shut_down(net::ScriptedServer::Socket& socket, int) {
    if (!co_await net::hear(socket, std::string("druidwatch"))) co_return;
    co_await net::say(socket, failed("FATAL", "57P03", "the database system is shutting down"));
}

/// A statement's answer of one row.
std::string answer_of(const std::vector<std::pair<std::string, std::string>>& row) {
    const std::string count{'\0', static_cast<char>(row.size())};
    const std::string no_table(6, '\0');
    const std::string text("\0\0\0\x19\xff\xff\xff\xff\xff\xff\0\0", 12);
    auto columns = count;
    auto cells = count;
    for (const auto& [name, value] : row) {
        columns += name + '\0' + no_table + text;
        cells += std::string(3, '\0') + static_cast<char>(value.size()) + value;
    }
    return message('1', "") + message('2', "") + message('T', columns) + message('D', cells) +
           message('C', std::string("SELECT 1\0", 9)) + message('Z', "I");
}

const std::string end_of_statement = message('S', "");

const std::string no_such_function =
    failed("ERROR", "42883", "function aurora_replica_status() does not exist") + message('Z', "I");

/// Imitates a service without logical `wal_level` that is not Aurora and answers only the short
/// statement.
net::Task<void> refuse_replication(net::ScriptedServer::Socket& socket, int) {
    if (!co_await net::hear(socket, std::string(2, '\0'))) co_return;
    co_await net::say(socket, message('R', std::string(4, '\0')) + message('Z', "I"));
    for (int tries = 0; tries < 2; ++tries) {
        if (!co_await net::hear(socket, end_of_statement)) co_return;
        co_await net::say(socket, failed("ERROR", "55000", "wal_level must be set to 'logical'") +
                                      message('Z', "I"));
    }
    if (!co_await net::hear(socket, "aurora_replica_status()")) co_return;
    if (!co_await net::hear(socket, end_of_statement)) co_return;
    co_await net::say(socket, no_such_function);
    if (!co_await net::hear(socket, "'' AS system_identifier")) co_return;
    co_await net::say(socket, answer_of({{"version", "150004"},
                                         {"in_recovery", "f"},
                                         {"system_identifier", ""},
                                         {"started", "1795510436.656137"}}));
    co_await net::hear(socket, "nothing that will come");
}

/// Imitates a server on which our role may not execute a function of the whole statement.
net::Task<void> refuse_a_function(net::ScriptedServer::Socket& socket, int) {
    if (!co_await net::hear(socket, std::string(2, '\0'))) co_return;
    co_await net::say(socket, message('R', std::string(4, '\0')) + message('Z', "I"));
    for (int hour = 0; hour < 2; ++hour) {
        if (!co_await net::hear(socket, "pg_stat_get_wal_senders")) co_return;
        if (!co_await net::hear(socket, end_of_statement)) co_return;
        co_await net::say(
            socket, failed("ERROR", "42501", "permission denied for function") + message('Z', "I"));
        if (!co_await net::hear(socket, "aurora_replica_status()")) co_return;
        if (!co_await net::hear(socket, end_of_statement)) co_return;
        co_await net::say(socket, no_such_function);
        if (!co_await net::hear(socket, "'' AS system_identifier")) co_return;
        co_await net::say(socket, answer_of({{"version", "150004"},
                                             {"in_recovery", "t"},
                                             {"system_identifier", ""},
                                             {"started", "1795510436.656137"}}));
    }
    co_await net::hear(socket, "nothing that will come");
}

struct Stage {
    std::shared_ptr<NodeProbe> start(Endpoint endpoint, milliseconds timeout = 2s) {
        NodeProbe::Settings settings;
        settings.target.endpoint = endpoint;
        settings.target.parameters = {{"dbname", "druid"}, {"user", "mon"}, {"sslmode", "disable"}};
        auto probe = make_probe<NodeProbe>(
            heard_by({.loop = loop, .timeout = timeout},
                     {state.sink(checks::database_node), state.sink(checks::database_endpoint)}),
            settings);
        probe->start();
        return probe;
    }

    seconds shift{};
    net::Loop loop{[this] { return system_now() + shift; }};
    Heard<cluster::DatabaseState> state;
};

}  // namespace

TEST_CASE("a refused login and a server that shuts down have different reasons") {
    Stage stage;
    net::ScriptedServer server(stage.loop, shut_down);
    net::run(stage.loop, [&]() -> net::Task<void> {
        const Endpoint deserted{"127.0.0.1", net::deserted_port(stage.loop)};
        auto probe = stage.start(deserted);
        const auto refused = co_await stage.state.next();
        REQUIRE(!refused.answer);
        CHECK(refused.answer.error().reason == Reason::refused);
        CHECK(refused.answer.error().target == to_string(deserted));

        probe = stage.start(server.endpoint());
        const auto leaving = co_await stage.state.next();
        REQUIRE(!leaving.answer);
        CHECK(leaving.answer.error().reason == Reason::starting_up);
    });
}

TEST_CASE("if a server refuses the question about replication twice, it still gets the others") {
    Stage stage;
    net::ScriptedServer server(stage.loop, refuse_replication);
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start(server.endpoint());
        const auto heard = co_await stage.state.next();
        REQUIRE(heard.answer);
        CHECK(heard.answer->writable);
        CHECK(heard.answer->hidden.contains("wal_level must be set to 'logical'"));
    });
}

TEST_CASE("a reader of Aurora reports how far it is behind the writer's storage") {
    Stage stage;
    net::ScriptedServer server(
        stage.loop, [](net::ScriptedServer::Socket& socket, int) -> net::Task<void> {
            if (!co_await net::hear(socket, std::string(2, '\0'))) co_return;
            co_await net::say(socket, message('R', std::string(4, '\0')) + message('Z', "I"));
            if (!co_await net::hear(socket, end_of_statement)) co_return;
            co_await net::say(socket, failed("ERROR", "0A000",
                                             "Function pg_stat_get_wal_receiver() is currently not "
                                             "supported in Aurora") +
                                          message('Z', "I"));
            if (!co_await net::hear(socket, "aurora_replica_status()")) co_return;
            co_await net::say(socket, answer_of({{"version", "150004"},
                                                 {"in_recovery", "t"},
                                                 {"system_identifier", ""},
                                                 {"started", "1795510436.656137"},
                                                 {"storage_behind", "2018.5"}}));
            co_await net::hear(socket, "nothing that will come");
        });
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start(server.endpoint());
        const auto heard = co_await stage.state.next();
        REQUIRE(heard.answer);
        CHECK(heard.answer->standby);
        CHECK(heard.answer->hidden.empty());
        REQUIRE(heard.answer->channels.size() == 1);
        CHECK(heard.answer->channels[0].receives);
        CHECK(heard.answer->channels[0].behind == 2s);
    });
}

TEST_CASE("a writer of Aurora reports everything, also its slots") {
    // Without logical wal_level, it answers 55000 to the whole statement (reports of pg_gather).
    Stage stage;
    net::ScriptedServer server(
        stage.loop, [](net::ScriptedServer::Socket& socket, int) -> net::Task<void> {
            if (!co_await net::hear(socket, std::string(2, '\0'))) co_return;
            co_await net::say(socket, message('R', std::string(4, '\0')) + message('Z', "I"));
            for (int tries = 0; tries < 2; ++tries) {
                if (!co_await net::hear(socket, end_of_statement)) co_return;
                co_await net::say(socket,
                                  failed("ERROR", "55000", "wal_level must be set to 'logical'") +
                                      message('Z', "I"));
            }
            if (!co_await net::hear(socket, "aurora_replica_status()")) co_return;
            // A slot of a blue/green deployment, in a public report about Aurora PostgreSQL 17.9.
            co_await net::say(socket,
                              answer_of({{"version", "170009"},
                                         {"in_recovery", "f"},
                                         {"system_identifier", ""},
                                         {"started", "1795510436.656137"},
                                         {"slots", R"([{"name": "rds_us_east_1", "active": true,)"
                                                   R"( "retained": 288073302904}])"}}));
            co_await net::hear(socket, "nothing that will come");
        });
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start(server.endpoint());
        const auto heard = co_await stage.state.next();
        REQUIRE(heard.answer);
        CHECK(heard.answer->writable);
        CHECK(heard.answer->hidden.empty());
        REQUIRE(heard.answer->slots.size() == 1);
        CHECK(heard.answer->slots[0].retained == 288'073'302'904);
    });
}

TEST_CASE(
    "a server whose statements hang gets fewer and fewer logins, but its recovery is noticed at "
    "once") {
    Stage stage;
    int logins = 0;  // a request to cancel a statement is a connection, too
    std::list<net::Waiter> hanging;
    bool is_thawed = false;
    net::ScriptedServer server(
        stage.loop, [&](net::ScriptedServer::Socket& socket, int) -> net::Task<void> {
            if (!co_await net::hear(socket, "druidwatch")) co_return;
            ++logins;
            co_await net::say(socket, message('R', std::string(4, '\0')) + message('Z', "I"));
            if (!co_await net::hear(socket, end_of_statement)) co_return;
            if (!is_thawed) co_await hanging.emplace_back().wait();
            co_await net::say(socket, answer_of({{"version", "150004"},
                                                 {"in_recovery", "f"},
                                                 {"system_identifier", "7"},
                                                 {"started", "1795510436.656137"}}));
            co_await net::hear(socket, "nothing that will come");
        });
    net::run(stage.loop, [&]() -> net::Task<void> {
        // Each login must end in time, also on a busy machine: a slow login has other pauses.
        const auto probe = stage.start(server.endpoint(), 1s);
        for (auto asked = 0s; asked < 60s; asked += 5s) {
            CHECK(!(co_await stage.state.next()).answer);
            stage.shift += 4s;
            probe->ask_now();
        }
        CHECK(logins > 1);
        CHECK(logins <= 6);
        is_thawed = true;
        hanging.back().wake();
        const int before = logins;
        while (!(co_await stage.state.next()).answer) probe->ask_now();
        CHECK(logins == before + 1);
    });
}

TEST_CASE(
    "if a server refuses one function, it gets the other questions, and all again after an hour") {
    Stage stage;
    net::ScriptedServer server(stage.loop, refuse_a_function);
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start(server.endpoint());
        for (int hour = 0; hour < 2; ++hour) {
            const auto heard = co_await stage.state.next();
            REQUIRE(heard.answer);
            CHECK(heard.answer->standby);
            CHECK(heard.answer->hidden.contains("permission denied for function"));
            stage.shift += 1h;
            probe->ask_now();
        }
    });
}

TEST_CASE("a login that is refused with 55000 says nothing about the statement") {
    Stage stage;
    net::ScriptedServer server(
        stage.loop, [](net::ScriptedServer::Socket& socket, int) -> net::Task<void> {
            if (!co_await net::hear(socket, std::string("druidwatch"))) co_return;
            co_await net::say(socket, failed("FATAL", "55000",
                                             "database \"druid\" is not currently "
                                             "accepting connections"));
        });
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start(server.endpoint());
        const auto heard = co_await stage.state.next();
        REQUIRE(!heard.answer);
        CHECK(heard.answer.error().answer.starts_with("55000"));
        // A third login would be for the short statement.
        CHECK(server.connections() == 2);
    });
}

TEST_CASE("the probe keeps no session that is in the way of a shutdown") {
    Stage stage;
    net::Waiter closed;
    net::ScriptedServer server(stage.loop, [&](auto& socket, int) -> net::Task<void> {
        co_await net::hear(socket, std::string(2, '\0'));
        co_await net::say(socket, message('R', std::string(4, '\0')) + message('Z', "I"));
        while (co_await net::hear(socket, end_of_statement))
            co_await net::say(socket, answer_of({{"version", "150004"}}));
        closed.wake();
    });
    net::run(stage.loop, [&]() -> net::Task<void> {
        bool does_pod_end = false;
        const auto probe = stage.start(server.endpoint());
        probe->close_sessions_while([&] { return does_pod_end; });
        co_await stage.state.next();
        does_pod_end = true;
        probe->ask_now();
        co_await closed.wait();
        CHECK(server.connections() == 1);
    });
}

}  // namespace test_postgresql_node_probe
