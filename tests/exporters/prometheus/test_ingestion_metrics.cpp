#include <sstream>

#include <fmt/format.h>

#include "exporters/prometheus/ingestion_metrics.hpp"
#include "support/catch.hpp"

namespace test_ingestion_metrics {

using namespace druidwatch;
using namespace druidwatch::exporters;
using Lines = std::vector<std::string>;

namespace {

/// The series that have this label, without it, the cluster and the prefix of their names.
Lines series_with(const std::string& label, const Subject& subject) {
    Lines found;
    std::istringstream lines(test::metrics_of_example(subject));
    for (std::string line; std::getline(lines, line);) {
        if (line.starts_with('#') || !line.contains(label)) continue;
        for (const auto& part : Lines{"druid_ha_", label, R"(druid_cluster="production")"})
            line.erase(line.find(part), part.size());
        std::erase_if(line, [](char one) { return one == ',' || one == '"'; });
        found.push_back(line);
    }
    return found;
}

Lines series_of(std::string_view data_source) {
    return series_with(fmt::format(R"(datasource="{}")", data_source), data_source_metrics());
}

}  // namespace

TEST_CASE("a stream has a series for each of its figures") {
    CHECK(series_of("views") ==
          Lines{"data_source_state{state=behind} 1", "ingestion_lag_seconds{} 1620",
                "ingestion_lag_at_least{} 1", "ingestion_lag_rows{} 3162",
                "ingestion_last_arrival_timestamp_seconds{} 3599990",
                "ingestion_rows_total{outcome=kept} 900",
                "ingestion_rows_total{outcome=unparseable} 20",
                "ingestion_rows_total{outcome=thrown_away} 5", "ingestion_tasks{state=running} 2",
                "ingestion_tasks{state=waiting} 1", "ingestion_oldest_wait_seconds{} 30",
                "ingestion_failed_jobs{} 0"});
}

TEST_CASE("a figure of a data source that is not known has no series") {
    CHECK(series_of("archive") == Lines{"data_source_state{state=batch} 1"});
    CHECK(series_of("clicks") ==
          Lines{"data_source_state{state=reading} 1", "ingestion_lag_seconds{} 2",
                "ingestion_lag_at_least{} 0", "ingestion_tasks{state=running} 1",
                "ingestion_tasks{state=waiting} 0", "ingestion_failed_jobs{} 0"});
}

TEST_CASE("the reference states the number of series of a data source") {
    const auto families_by_data_source = [](const Subject& subject) {
        return std::ranges::count_if(subject.families, [](const Family& family) {
            return std::ranges::count(family.labels, "datasource") > 0;
        });
    };
    const std::string stated(data_source_metrics().introduction);
    CHECK_THAT(stated, Catch::Contains(fmt::format(
                           "at most {} series for a data source with a stream, and {} for one",
                           series_of("views").size(), series_of("nightly").size())));
    CHECK_THAT(stated, Catch::Contains(fmt::format("add {} for its segments, {} for each",
                                                   families_by_data_source(data_metrics()),
                                                   families_by_data_source(ingestion_metrics()))));
}

TEST_CASE("a lost worker has a state, and no slots") {
    CHECK(series_with(R"(node="w1:8091")", ingestion_metrics()) ==
          Lines{"worker_state{state=enabled} 1", "worker_slots{} 4", "worker_slots_used{} 1"});
    CHECK(series_with(R"(node="w4:8091")", ingestion_metrics()) ==
          Lines{"worker_state{state=lost} 1"});
    CHECK(series_with("task_slots_free", ingestion_metrics()) == Lines{"{} 3"});
}

}  // namespace test_ingestion_metrics
