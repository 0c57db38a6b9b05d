#include "cli/discover/suggested_queries.hpp"

#include <algorithm>
#include <ranges>

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>

#include "config/values.hpp"

namespace druidwatch::cli::discovering {
namespace {

using config::NamedQuery;

constexpr std::size_t most_groupings = 3;
/// About so many bytes of segments are read by one groupBy.
constexpr double bytes_of_grouping = 20e6;

/// "clicks-groups". The letters that a name can't have become `_`.
std::string name_of_query(const std::string& data_source) {
    auto name = data_source.substr(0, 48);
    std::ranges::replace_if(
        name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '-'; }, '_');
    return name + "-groups";
}

std::string quoted_table(const std::string& name) {
    return fmt::format("\"{}\"", boost::replace_all_copy(name, "\"", "\"\""));
}

/// With one column to group by, Druid would run a timeseries or a topN, which need no merge buffer.
/// So it groups by hour and minute. Druid can't vectorize TIME_EXTRACT, which fails the query if
/// the Brokers have `vectorize=force`.
NamedQuery of_grouping(const std::string& name, const cluster::LoadedSize& size, WallTime now) {
    using std::chrono::ceil;
    const auto end = std::min(size.to, now);
    const auto span = std::max(1s, ceil<seconds>(end - size.from));
    const auto share =
        std::min(1.0, bytes_of_grouping / std::max(1.0, static_cast<double>(size.bytes)));
    const auto length = std::min<seconds>(ceil<seconds>(span * share), 24h * 30);
    // The newest rows of a stream are on its tasks, and the query is meant for the Historicals.
    const auto ago = std::min<seconds>(span - length, 24h);
    const auto before_now = [](seconds time) {
        return fmt::format("TIMESTAMPADD(SECOND, -{}, CURRENT_TIMESTAMP)", time.count());
    };
    const auto at = [](WallTime time) { return fmt::format("TIME_PARSE('{}')", rfc3339(time)); };
    const bool is_growing = now - end < 48h;
    return {.name = name_of_query(name),
            .sql = fmt::format("SELECT COUNT(*) FROM {} WHERE __time >= {} AND __time < {} "
                               "GROUP BY MOD(TIMESTAMP_TO_MILLIS(__time) / 3600000, 24), "
                               "MOD(TIMESTAMP_TO_MILLIS(__time) / 60000, 60)",
                               quoted_table(name),
                               is_growing ? before_now(ago + length) : at(end - length),
                               is_growing ? before_now(ago) : at(end))};
}

}  // namespace

std::vector<NamedQuery> suggested_queries(const cluster::LoadedSizes& sizes, WallTime now) {
    std::vector<NamedQuery> queries;
    const auto add = [&](NamedQuery query) {
        if (!config::has_variable(query.sql) &&
            std::ranges::count(queries, query.name, &NamedQuery::name) == 0)
            queries.push_back(std::move(query));
    };
    std::multimap<std::int64_t, std::string, std::greater<>> by_size;
    for (const auto& [name, size] : sizes.sources) {
        // A data source with only tombstones has no table. Each tombstone has one byte.
        if (size.bytes > 500) by_size.emplace(size.bytes, name);
    }
    for (const auto& [bytes, name] : by_size | std::views::take(most_groupings))
        add(of_grouping(name, sizes.sources.at(name), now));
    return queries;
}

}  // namespace druidwatch::cli::discovering
