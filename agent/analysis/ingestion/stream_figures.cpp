#include <fmt/format.h>

#include "analysis/ingestion/figures.hpp"
#include "analysis/ingestion/supervisors.hpp"

namespace druidwatch::analysis {
namespace {

/// Leaves out what is more exact than the measurement.
std::string rounded(milliseconds time) {
    if (time >= 10min) return human(std::chrono::round<std::chrono::minutes>(time));
    const auto whole = std::chrono::round<seconds>(time);
    return whole == 0s ? "0 s" : human(whole);
}

void add(const SupervisorStatus& one, Monotonic now, StreamFigures& figures) {
    const auto& known = one.known;
    if (const auto lag = lag_of(one, now)) {
        if (!figures.lag || lag->time > figures.lag->time) figures.lag = lag;
        figures.falls_behind = figures.falls_behind || known.lag->falls_behind();
    }
    if (known.rows && known.rows->totals()) {
        if (!figures.rows) figures.rows.emplace();
        *figures.rows += *known.rows->totals();
    }
    if (known.last_read)
        figures.last_arrival = std::max(figures.last_arrival, {known.last_read->wall});
    if (figures.last_error.empty()) figures.last_error = known.last_error();
}

}  // namespace

std::string describe(const Lag& lag) {
    auto text = fmt::format("lag {}{}", lag.is_at_least ? "at least " : "", rounded(lag.time));
    if (lag.rows && lag.time >= Lag::usual)
        text += fmt::format(" ({} row{})", fmt::group_digits(*lag.rows), *lag.rows == 1 ? "" : "s");
    if (lag.trend == Lag::Trend::growing) text += ", growing";
    if (lag.gone_in) text += ", gone in " + rounded(*lag.gone_in);
    return text;
}

ByDataSource<StreamFigures> stream_figures(const cluster::ClusterView& view, Monotonic now) {
    ByDataSource<StreamFigures> all;
    for (const auto& one : supervisors(view, now)) {
        if (!one.known.data_source.empty()) add(one, now, all[one.known.data_source]);
    }
    return all;
}

}  // namespace druidwatch::analysis
