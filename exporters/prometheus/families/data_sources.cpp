#include <boost/describe/enum_to_string.hpp>

#include "exporters/prometheus/each.hpp"
#include "exporters/prometheus/subjects.hpp"

namespace druidwatch::exporters {

namespace {

using analysis::DataSourceStatus;

/// Calls `rule(cluster, source, samples)` for every data source.
auto each_source(auto rule) {
    return each_cluster([rule](const ClusterScrape& cluster, Samples& samples) {
        for (const auto& source : cluster.ingestion.data_sources) rule(cluster, source, samples);
    });
}

/// One value for each data source.
auto per_source(std::optional<double> (*value)(const DataSourceStatus&)) {
    return each_source(
        [value](const ClusterScrape& cluster, const DataSourceStatus& source, Samples& samples) {
            samples.add({source.name, cluster.name()}, value(source));
        });
}

/// One value for each data source whose lag is known.
auto per_lag(auto value) {
    return each_source(
        [value](const ClusterScrape& cluster, const DataSourceStatus& source, Samples& samples) {
            if (const auto* lag = lag_of(source))
                samples.add({source.name, cluster.name()}, std::invoke(value, *lag));
        });
}

void source_state(const ClusterScrape& cluster, const DataSourceStatus& source, Samples& samples) {
    samples.add({source.name, cluster.name(), boost::describe::enum_to_string(source.state, "")},
                1);
}

void rows_read(const ClusterScrape& cluster, const DataSourceStatus& source, Samples& samples) {
    if (!source.stream || !source.stream->rows) return;
    const auto add = [&](std::string_view outcome, std::int64_t rows) {
        samples.add({source.name, cluster.name(), outcome}, static_cast<double>(rows));
    };
    add("kept", source.stream->rows->kept);
    add("unparseable", source.stream->rows->unparseable);
    add("thrown_away", source.stream->rows->thrown_away);
}

void task_counts(const ClusterScrape& cluster, const DataSourceStatus& source, Samples& samples) {
    if (!source.tasks) return;
    const auto add = [&](std::string_view state, std::size_t tasks) {
        samples.add({source.name, cluster.name(), state}, static_cast<double>(tasks));
    };
    add("running", source.tasks->running);
    add("waiting", source.tasks->waiting);
}

std::optional<double> time_of_arrival(const DataSourceStatus& source) {
    if (!source.last_arrival) return {};
    return to_seconds(*source.last_arrival);
}

std::optional<double> oldest_wait(const DataSourceStatus& source) {
    if (!source.tasks || !source.tasks->oldest_wait) return {};
    return to_seconds(*source.tasks->oldest_wait);
}

std::optional<double> failed_jobs(const DataSourceStatus& source) {
    if (!source.tasks) return {};
    return static_cast<double>(source.batch.failed_since);
}

}  // namespace

Subject data_source_metrics() {
    const LabelNames of_source{"datasource", "druid_cluster"};
    constexpr std::string_view no_lag =
        "without a supervisor, while it is suspended, and while its offsets are not known";
    constexpr std::string_view no_list = "while no leading Overlord lists its tasks";
    return {
        .title = "Data sources",
        .families =
            {
                {.name = "druid_ha_data_source_state",
                 .unit = "state",
                 .labels = {"datasource", "druid_cluster", "state"},
                 .help = "1, with the state of a data source: batch (it has no supervisor), "
                         "behind, late, or a state of its supervisor.",
                 .absent = "for its other states",
                 .sample = each_source(source_state)},
                {.name = "druid_ha_ingestion_lag_seconds",
                 .unit = "seconds",
                 .labels = of_source,
                 .help = "For how long the oldest unread row has been in the stream.",
                 .absent = no_lag,
                 .sample = per_lag([](const analysis::Lag& lag) { return to_seconds(lag.time); })},
                {.name = "druid_ha_ingestion_lag_at_least",
                 .unit = "0 or 1",
                 .labels = of_source,
                 .help = "1 if the oldest unread row is older than the agent's first offsets. The "
                         "true lag is then longer.",
                 .absent = no_lag,
                 .sample = per_lag(&analysis::Lag::is_at_least)},
                {.name = "druid_ha_ingestion_lag_rows",
                 .unit = "rows",
                 .labels = of_source,
                 .help = "Rows in the stream that no task has read yet.",
                 .absent = "while the lag is not known, and with Kinesis",
                 .sample = per_lag(&analysis::Lag::rows)},
                {.name = "druid_ha_ingestion_last_arrival_timestamp_seconds",
                 .unit = "seconds",
                 .labels = of_source,
                 .help = "When a stream or a batch job last brought new rows. A compaction brings "
                         "none.",
                 .absent = "while it is not known",
                 .sample = per_source(time_of_arrival)},
                {.name = "druid_ha_ingestion_rows_total",
                 .kind = Kind::counter,
                 .unit = "rows",
                 .labels = {"datasource", "druid_cluster", "outcome"},
                 .help = "Rows that the tasks of a stream have read since the agent's start: kept, "
                         "unparseable or thrown_away.",
                 .absent = "without a supervisor, and until it has told its counts",
                 .sample = each_source(rows_read)},
                {.name = "druid_ha_ingestion_tasks",
                 .unit = "tasks",
                 .labels = {"datasource", "druid_cluster", "state"},
                 .help = "Tasks that are running, or waiting for a lock or a slot.",
                 .absent = no_list,
                 .sample = each_source(task_counts)},
                {.name = "druid_ha_ingestion_oldest_wait_seconds",
                 .unit = "seconds",
                 .labels = of_source,
                 .help = "For how long the oldest waiting task has waited.",
                 .absent = "while no task is known to wait",
                 .sample = per_source(oldest_wait)},
                {.name = "druid_ha_ingestion_failed_jobs",
                 .unit = "jobs",
                 .labels = of_source,
                 .help = "Batch jobs that have failed since a job last brought rows. Compactions "
                         "and canceled tasks do not count.",
                 .absent = no_list,
                 .sample = per_source(failed_jobs)},
            },
        .introduction =
            "This chapter has at most 12 series for a data source with a stream, and 6 for one "
            "without. Other chapters add 4 for its segments, 2 for each\nof its supervisors, and "
            "the series of each verdict and alert that names it or a supervisor.",
    };
}

}  // namespace druidwatch::exporters
