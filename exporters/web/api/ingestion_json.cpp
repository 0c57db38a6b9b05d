#include "exporters/web/api/ingestion_json.hpp"

#include <map>
#include <utility>

#include <boost/describe/enum_to_string.hpp>
#include <boost/json/array.hpp>
#include <fmt/format.h>

namespace druidwatch::exporters {
namespace {

namespace json = boost::json;
using analysis::DataSourceStatus;
using boost::describe::enum_to_string;

/// The order of the list.
enum class Attention { gets_no_fresh_rows, jobs_fail, stream, batch };

Attention attention_for(const DataSourceStatus& source) {
    using enum analysis::DataSourceState;
    switch (source.state) {
        case behind:
        case late:
        case keeps_no_rows:
        case stopped:
        case lost:
        case not_publishing:
            return Attention::gets_no_fresh_rows;
        case batch:
        case reading:
        case suspended:
        case completed:
        case unknown:
        case not_watched:
            if (source.batch.failed_since > 0) return Attention::jobs_fail;
            return source.stream ? Attention::stream : Attention::batch;
    }
    std::unreachable();
}

/// Druid reads the offsets only every 30 s, so a fraction of a second would mean nothing.
std::int64_t whole_seconds(milliseconds time) { return std::chrono::round<seconds>(time).count(); }

void add_lag(json::object& object, const analysis::Lag& lag) {
    object["lag_seconds"] = whole_seconds(lag.time);
    object["lag_at_least"] = lag.is_at_least;
    object["lag_trend"] = enum_to_string(lag.trend, "");
    if (lag.rows) object["lag_rows"] = *lag.rows;
    if (lag.gone_in) object["lag_gone_in_seconds"] = whole_seconds(*lag.gone_in);
}

json::object tasks_json(const analysis::ActiveTasks& tasks, const analysis::BatchFigures& batch) {
    json::object object{
        {"running", tasks.running}, {"waiting", tasks.waiting}, {"failed", batch.failed_since}};
    if (tasks.oldest_wait) object["oldest_wait_seconds"] = whole_seconds(*tasks.oldest_wait);
    return object;
}

json::object data_source_json(const DataSourceStatus& source, WallTime now) {
    json::object object{{"name", source.name},
                        {"state", enum_to_string(source.state, "")},
                        {"note", describe(source, now)},
                        {"in_trouble", attention_for(source) <= Attention::jobs_fail}};
    if (source.last_arrival) object["last_arrival_at"] = rfc3339(*source.last_arrival);
    if (const auto* lag = lag_of(source)) add_lag(object, *lag);
    if (const auto rows = source.stream ? source.stream->rows : std::nullopt) {
        object["rows"] = json::object{{"kept", rows->kept},
                                      {"unparseable", rows->unparseable},
                                      {"thrown_away", rows->thrown_away}};
    }
    if (source.tasks) object["tasks"] = tasks_json(*source.tasks, source.batch);
    return object;
}

json::array data_sources_json(const std::vector<DataSourceStatus>& sources, WallTime now) {
    std::multimap<Attention, const DataSourceStatus*> ordered;
    for (const auto& source : sources) ordered.emplace(attention_for(source), &source);
    json::array array;
    array.reserve(ordered.size());
    for (const auto& [attention, source] : ordered) array.push_back(data_source_json(*source, now));
    return array;
}

json::object worker_json(const analysis::WorkerStatus& worker) {
    const bool is_lost = worker.state == analysis::WorkerState::lost;
    return {{"node", worker.node},
            {"state", enum_to_string(worker.state, "")},
            {"note", fmt::format("{} of {} slots {}", worker.used_slots, worker.slots,
                                 is_lost ? "were used" : "used")},
            {"slots", worker.slots},
            {"used_slots", worker.used_slots},
            {"free_slots", free_slots_of(worker)}};
}

}  // namespace

void add_ingestion(json::object& cluster, const IngestionRows& rows, WallTime now) {
    cluster["data_sources"] = data_sources_json(rows.data_sources, now);
    auto& workers = cluster["workers"].emplace_array();
    for (const auto& worker : rows.workers) workers.push_back(worker_json(worker));
    if (const auto slots = rows.free_slots()) cluster["free_slots"] = *slots;
}

}  // namespace druidwatch::exporters
