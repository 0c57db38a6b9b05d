#include "net/postgres/postgres_errors.hpp"
#include "support/catch.hpp"

namespace test_postgres_errors {

using namespace druidwatch;
using namespace druidwatch::net;

TEST_CASE("the SQLSTATE of a failed connect is read from the verbose text") {
    CHECK(
        read_libpq_error("connection to server at \"127.0.0.1\", port 5432 failed: FATAL:  57P03: "
                         "the database system is starting up\nLOCATION:  ProcessStartupPacket, "
                         "postmaster.c:2384\n") ==
        PostgresError{Reason::starting_up, "57P03: the database system is starting up"});
    CHECK(read_libpq_error("connection to server at \"10.0.0.1\", port 5432 failed: FATAL:  53300: "
                           "sorry, too many clients already\n") ==
          PostgresError{Reason::exhausted, "53300: sorry, too many clients already"});
    CHECK(read_libpq_error("connection to server at \"10.0.0.1\", port 5432 failed: FATAL:  28P01: "
                           "password authentication failed for user \"druid\"\n")
              .reason == Reason::authentication);
}

TEST_CASE("errors of libpq itself have their reason by their text") {
    const auto reason_of_text = [](const char* text) { return read_libpq_error(text).reason; };
    CHECK(reason_of_text(
              "connection to server at \"127.0.0.1\", port 1 failed: Connection refused\n"
              "\tIs the server running on that host and accepting TCP/IP connections?\n") ==
          Reason::refused);
    CHECK(reason_of_text(
              "server closed the connection unexpectedly\n\tThis probably means the server "
              "terminated abnormally\n") == Reason::closed);
    CHECK(reason_of_text("could not receive data from server: Connection reset by peer\n") ==
          Reason::reset);
    CHECK(reason_of_text("connection to server at \"h\", port 5432 failed: server does not support "
                         "SSL, but SSL was required\n") == Reason::tls);
    CHECK(
        reason_of_text("connection to server at \"h\", port 5432 failed: fe_sendauth: no password "
                       "supplied\n") == Reason::authentication);
    CHECK(reason_of_text("connection to server at \"h\", port 5432 failed: No route to host\n") ==
          Reason::unreachable);
    CHECK(reason_of_text("received invalid response to SSL negotiation: H\n") == Reason::protocol);
}

TEST_CASE("the beginning that only names the server is left out of the error text") {
    CHECK(read_libpq_error("connection to server at \"127.0.0.1\", port 1 failed: Connection "
                           "refused\n\tIs the server running?\n")
              .answer == "Connection refused");
}

TEST_CASE("each class of SQLSTATE has its reason") {
    CHECK(reason_of_sqlstate("57P01") == Reason::closed);
    CHECK(reason_of_sqlstate("57P04") == Reason::not_allowed);
    CHECK(reason_of_sqlstate("57P05") == Reason::closed);
    CHECK(reason_of_sqlstate("53200") == Reason::exhausted);
    CHECK(reason_of_sqlstate("28000") == Reason::authentication);
    CHECK(reason_of_sqlstate("42501") == Reason::not_allowed);
    CHECK(reason_of_sqlstate("3D000") == Reason::not_allowed);
    CHECK(reason_of_sqlstate("57014") == Reason::timed_out);
    CHECK(reason_of_sqlstate("55000") == Reason::unavailable);
}

TEST_CASE("a limit of one role does not say that the server has no free connection") {
    const auto reason = [](std::string_view text) { return reason_of_server_error("53300", text); };
    CHECK(reason("too many connections for role \"druidwatch\"") == Reason::not_allowed);
    CHECK(reason("zu viele Verbindungen für Rolle »druidwatch«") == Reason::not_allowed);
    CHECK(reason("sorry, too many clients already") == Reason::exhausted);
    CHECK(reason("remaining connection slots are reserved for roles with privileges of the "
                 "\"pg_use_reserved_connections\" role") == Reason::exhausted);
}

TEST_CASE("the reason is the same in every language of the server") {
    for (const auto* severity :
         {"FATAL", "FATALE", "\xe8\x87\xb4\xe5\x91\xbd\xe9\x94\x99\xe8\xaf\xaf"}) {
        const auto error = read_libpq_error(
            std::string("connection to server at \"h\", port 5432 failed: ") + severity +
            ":  3D000: database \"x\" does not exist\nLOCATION:  InitPostgres\n");
        CHECK(error.reason == Reason::not_allowed);
        CHECK(error.answer.starts_with("3D000: "));
    }
}

TEST_CASE(
    "PgBouncer has one SQLSTATE for all errors; its text says whether only our user is refused") {
    const auto reason = [](const std::string& words) {
        return read_libpq_error("FATAL:  08P01: " + words).reason;
    };
    CHECK(reason("SASL authentication failed") == Reason::authentication);
    CHECK(reason("no such database: postgres") == Reason::not_allowed);
    CHECK(reason("SSL required") == Reason::tls);
    CHECK(reason("no more connections allowed (max_client_conn)") == Reason::exhausted);
    CHECK(reason("bad packet") == Reason::protocol);
}

}  // namespace test_postgres_errors
