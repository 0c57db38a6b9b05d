#pragma once

#include "exporters/rows/ingestion_rows.hpp"

namespace druidwatch::test {

/// Figures of each kind. Of `views` all are known, and of `archive` none.
inline exporters::IngestionRows ingestion_example(WallTime now) {
    using analysis::ActiveTasks;
    using analysis::Lag;
    using analysis::StreamFigures;
    using Source = analysis::DataSourceState;
    using Worker = analysis::WorkerState;
    const Lag long_lag{
        .time = 27min, .is_at_least = true, .rows = 3162, .trend = Lag::Trend::growing};
    return {
        .data_sources = {{.name = "archive"},
                         {.name = "clicks",
                          .state = Source::reading,
                          .stream = StreamFigures{.lag = Lag{.time = 2s}},
                          .tasks = ActiveTasks{.running = 1}},
                         {.name = "nightly",
                          .last_arrival = now - 31h,
                          .batch = {.last_arrival = now - 31h,
                                    .failed_since = 3,
                                    .last_error = "Max parse exceptions"},
                          .tasks = ActiveTasks{.waiting = 2, .oldest_wait = 4min}},
                         {.name = "views",
                          .state = Source::behind,
                          .last_arrival = now - 10s,
                          .stream = StreamFigures{.lag = long_lag,
                                                  .falls_behind = true,
                                                  .rows = analysis::RowCounts{900, 20, 5}},
                          .tasks = ActiveTasks{.running = 2, .waiting = 1, .oldest_wait = 30s}}},
        .workers = {{"w1:8091", Worker::enabled, 4, 1},
                    {"w2:8091", Worker::enabled, 2, 3},
                    {"w3:8091", Worker::disabled, 4, 0},
                    {"w4:8091", Worker::lost, 4, 2}}};
}

}  // namespace druidwatch::test
