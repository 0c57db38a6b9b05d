#include "agent/probes/captures.hpp"
#include "cluster/druid/store_read.hpp"

namespace test_store_read {

using namespace druidwatch;
using cluster::parse_store_read;
using cluster::StoreRead;
using enum StoreRead::Status;

TEST_CASE("a leader's error page gives the message of the database or its driver") {
    const auto read = [](const std::string& name) {
        const auto answer = probes::captured_http("druid/" + name + "33.leader.config-history.txt");
        return parse_store_read(answer.status, answer.body).value();
    };
    CHECK(read("healthy") == StoreRead{succeeded});
    CHECK(read("password") ==
          StoreRead{failed, R"(FATAL: password authentication failed for user "druid")"});
    CHECK(read("select-revoked").error == "ERROR: permission denied for table druid_audit");
    CHECK(read("refused").error.starts_with("Connection to 127.0.0.1:28204 refused."));
}

TEST_CASE("a leader's error is quoted without the connectURI") {
    for (const std::string uri :
         {"jdbc:mysql://druid:a hunter2@db/druid", "db?sslPassword=a hunter2",
          "jdbc:postgresql:druid?password=Exception: hunter2"}) {
        CAPTURE(uri);
        const auto named = parse_store_read(500, "java.sql.SQLException: No driver for " + uri);
        CHECK(named.value().error.starts_with("No driver for "));
        CHECK(!named->error.contains("hunter2"));
        CHECK(!parse_store_read(500, uri).error().answer.contains("hunter2"));
    }
}

TEST_CASE("only Druid's empty list proves a read of the store") {
    CHECK(parse_store_read(200, "<html>Log in</html>") == StoreRead{not_offered});
    CHECK(parse_store_read(403, "") == StoreRead{forbidden});
    CHECK(!parse_store_read(502, "Bad Gateway"));
}

}  // namespace test_store_read
