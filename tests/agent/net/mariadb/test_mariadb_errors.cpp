#include "../mariadb_stand_in.hpp"
#include "net/mariadb/mariadb_errors.hpp"
#include "net/mariadb/mariadb_options.hpp"
#include "support/catch.hpp"

namespace test_mariadb_errors {

using namespace druidwatch;
using namespace druidwatch::net;

TEST_CASE("the number or the SQLSTATE of a server's error decides its reason") {
    const auto reason = [](unsigned code, std::string_view state) {
        return read_mariadb_error(code, state, "words").reason;
    };
    CHECK(reason(1045, "28000") == Reason::authentication);
    CHECK(reason(1698, "28000") == Reason::authentication);
    CHECK(reason(1040, "08004") == Reason::exhausted);
    // Only of the agent's own user, so Druid may still connect.
    CHECK(reason(1203, "42000") == Reason::not_allowed);
    CHECK(reason(1226, "42000") == Reason::not_allowed);
    for (const unsigned code : {1044U, 1049U, 1142U, 1143U, 1227U}) {
        CHECK(reason(code, "42000") == Reason::not_allowed);
    }
    CHECK(reason(1053, "08S01") == Reason::starting_up);
    CHECK(reason(3032, "HY000") == Reason::starting_up);
    CHECK(reason(1317, "70100") == Reason::timed_out);
    CHECK(reason(1969, "70100") == Reason::timed_out);
    CHECK(reason(3024, "HY000") == Reason::timed_out);
    CHECK(reason(1047, "08S01") == Reason::unavailable);
    CHECK(
        read_mariadb_error(1193, "HY000", "Unknown system variable 'a'") ==
        MariadbError{Reason::unavailable, "1193/HY000: Unknown system variable 'a'", 1193, false});
    CHECK(read_mariadb_error(1053, "08S01", "Server shutdown in progress").ends_session);
}

TEST_CASE("ProxySQL's own errors have their reasons, too") {
    // As lib/MySQL_Session.cpp of ProxySQL 2.7 writes them.
    const auto reason = [](unsigned code, std::string_view state, std::string_view words) {
        return read_mariadb_error(code, state, words).reason;
    };
    // No server takes writes, so Druid gets this answer, too.
    CHECK(reason(9001, "HY000",
                 "Max connect timeout reached while reaching hostgroup 10 after 10000ms") ==
          Reason::unavailable);
    CHECK(reason(9002, "HY000", "Max connect failure while reaching hostgroup 10") ==
          Reason::unavailable);
    // Only the agent's user is unknown there.
    CHECK(reason(1045, "28000", "ProxySQL Error: Access denied for user 'druidwatch'@'10.0.0.9'") ==
          Reason::authentication);
}

TEST_CASE("an error of the library means that the connection has ended") {
    const auto reason = [](unsigned code, std::string_view message) {
        const auto error = read_mariadb_error(code, "HY000", message);
        CHECK(error.answer == message);
        CHECK(error.server == 0);
        CHECK(error.ends_session);
        return error.reason;
    };
    CHECK(reason(2002, "Can't connect to server on '127.0.0.1' (111)") == Reason::refused);
    CHECK(reason(2002, "Can't connect to server on 'db1' (113)") == Reason::unreachable);
    CHECK(reason(2003, "Can't connect to MySQL server on 'db1' (110)") == Reason::timed_out);
    CHECK(reason(2005, "Unknown server host 'no-such-host.invalid' (-2)") == Reason::unreachable);
    CHECK(reason(2006, "Server has gone away") == Reason::closed);
    CHECK(reason(2013, "Lost connection to server during query") == Reason::closed);
    CHECK(reason(2013,
                 "Lost connection to server at 'handshake: reading initial communication "
                 "packet', system error: 0") == Reason::closed);
    CHECK(reason(2013,
                 "Lost connection to server at 'handshake: reading initial communication "
                 "packet', system error: 104") == Reason::reset);
    CHECK(reason(2026, "TLS/SSL error: self-signed certificate in certificate chain") ==
          Reason::tls);
    CHECK(reason(2020, "Packet too large") == Reason::too_large);
    CHECK(reason(2027, "Malformed packet") == Reason::protocol);
    CHECK(reason(2059, "Plugin caching_sha2_password could not be loaded") ==
          Reason::authentication);
}

TEST_CASE("an error that comes before TLS begins keeps its reason") {
    CHECK(read_mariadb_error(2002, "HY000",
                             "Received error packet before completion of TLS handshake. The "
                             "authenticity of the following error cannot be verified: 1040 - Too "
                             "many connections") ==
          MariadbError{Reason::exhausted, "1040: Too many connections", 1040, true});
}

TEST_CASE("the server's greeting says whether it has TLS") {
    const auto with = mariadb::greeting(true);
    const auto without = mariadb::greeting(false);
    CHECK(read_greeting(with) == Greeting::offers_tls);
    CHECK(read_greeting(without) == Greeting::plain);
    CHECK(read_greeting(mariadb::error(0, 1040, "08004", "Too many")) == Greeting::other);
    for (std::size_t size = 0; size < 36; ++size) {
        CHECK(read_greeting(with.substr(0, size)) == Greeting::incomplete);
    }
}

TEST_CASE("the variables of Connector/C are removed from the environment") {
    setenv("LIBMYSQL_PLUGINS", "evil", 1);
    setenv("MYSQL_PWD", "secret", 1);
    forget_mariadb_environment();
    CHECK(getenv("LIBMYSQL_PLUGINS") == nullptr);
    CHECK(getenv("MYSQL_PWD") == nullptr);
}

}  // namespace test_mariadb_errors
