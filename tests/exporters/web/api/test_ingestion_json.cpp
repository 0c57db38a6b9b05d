#include <boost/json/parse.hpp>

#include "exporters/web/api/ingestion_json.hpp"
#include "support/catch.hpp"
#include "support/ingestion_example.hpp"

namespace test_ingestion_json {

using namespace druidwatch;
using namespace druidwatch::exporters;
namespace json = boost::json;

namespace {

constexpr WallTime now{std::chrono::sys_days{std::chrono::year{2026} / 11 / 24}};

json::object document_of(const IngestionRows& rows = test::ingestion_example(now)) {
    json::object cluster;
    add_ingestion(cluster, rows, now);
    return cluster;
}

/// Without `note`, whose words have their own tests.
json::value figures_at(std::size_t place) {
    auto source = document_of().at("data_sources").at(place).as_object();
    REQUIRE(source.erase("note") == 1);
    return source;
}

}  // namespace

TEST_CASE("data sources in trouble come first, then streams, then the others") {
    const auto document = document_of();
    std::string order;
    for (const auto& source : document.at("data_sources").as_array()) {
        order += source.at("name").as_string().c_str();
        order += source.at("in_trouble").as_bool() ? "! " : " ";
    }
    CHECK(order == "views! nightly! clicks archive ");
}

TEST_CASE("a data source has its figures, and none that is not known") {
    CHECK(figures_at(0) == json::parse(R"({"name": "views", "state": "behind", "in_trouble": true,
        "last_arrival_at": "2026-11-23T23:59:50.000Z",
        "lag_seconds": 1620, "lag_at_least": true, "lag_rows": 3162, "lag_trend": "growing",
        "rows": {"kept": 900, "unparseable": 20, "thrown_away": 5},
        "tasks": {"running": 2, "waiting": 1, "failed": 0, "oldest_wait_seconds": 30}})"));
    CHECK(figures_at(1).at("tasks").at("failed") == 3);
    CHECK(figures_at(3) ==
          json::parse(R"({"name": "archive", "state": "batch", "in_trouble": false})"));
}

TEST_CASE("only an enabled worker that is not full has free slots") {
    const auto document = document_of();
    std::vector<int> free;
    for (const auto& worker : document.at("workers").as_array())
        free.push_back(worker.at("free_slots").to_number<int>());
    CHECK(free == std::vector{3, 0, 0, 0});
    CHECK(document.at("free_slots") == 3);
    CHECK(document.at("workers").at(3).at("note") == "2 of 4 slots were used");
    CHECK_FALSE(document_of({}).contains("free_slots"));
}

}  // namespace test_ingestion_json
