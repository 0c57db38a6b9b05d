#include <fmt/format.h>

#include "config/load.hpp"
#include "support/catch.hpp"

namespace test_named_queries_of_file {

using namespace druidwatch;
using namespace druidwatch::config;

namespace {

auto read(const std::string& queries) {
    return parse_config(
        "clusters: [{name: a, druid: {brokers: ['http://b:1'], queries: [" + queries + "]}}]",
        "c.yml");
}

std::string error_of(const std::string& queries) {
    const auto wrong = read(queries);
    REQUIRE(!wrong);
    return wrong.error().front().message;
}

}  // namespace

TEST_CASE("a named query only warns by default, and may end with a semicolon") {
    const auto file = read("{name: q, sql: 'select 1;'}");
    REQUIRE(file);
    const auto& query = file->clusters[0].druid->queries.at(0);
    CHECK(query.sql == "select 1");
    CHECK(!query.is_critical);
    CHECK(query.expect == NamedQuery::Expect::no_error);
}

TEST_CASE("no statement of a named query can write, or choose another engine") {
    const std::string sql = GENERATE(
        "INSERT INTO a SELECT 1 PARTITIONED BY ALL", "REPLACE INTO a OVERWRITE ALL SELECT 1",
        "SET engine = msq; SELECT 1", "/* SELECT */ INSERT INTO a SELECT 1", "SELECT 1; SET a = 1");
    CHECK_THAT(error_of("{name: q, sql: '" + sql + "'}"), Catch::StartsWith("the query "));
    const std::string key = GENERATE("engine", "executionMode", "timeout", "useCache");
    CHECK(error_of("{name: q, sql: SELECT 1, context: {" + key + ": x}}") ==
          "`" + key + "` can't be set in the context");
}

TEST_CASE("the number, the length and the load of named queries have limits") {
    std::string many = "{name: q, sql: SELECT 1}";
    for (int i = 1; i < 20; ++i) many += fmt::format(", {{name: q{}, sql: SELECT 1}}", i);
    CHECK(read(many));
    CHECK(error_of(many + ", {name: r, sql: SELECT 1}") == "there are more than 20 queries");
    CHECK(error_of("{name: q, sql: SELECT " + std::string(4000, '1') + "}") ==
          "the query has more than 4000 bytes");
    CHECK(error_of("{name: q, sql: SELECT 1, interval: 10s, timeout: 6s}") ==
          "the query could run for more than half of the time");
    CHECK(!read("{name: q, sql: SELECT 1}, {name: q, sql: SELECT 2}"));
}

}  // namespace test_named_queries_of_file
