#include "probes/druid/emptied_sources.hpp"

namespace druidwatch::probes::druid {

net::Task<cluster::Tables> EmptiedSources::sort_out(cluster::Tables tables, Monotonic now) {
    // A Broker that has lost all its tables must not get requests for a thousand data sources.
    constexpr std::size_t most_per_round = 4;
    std::erase_if(findings_, [&](const auto& one) {
        return !std::ranges::binary_search(tables.missing, one.first);
    });
    auto oldest_first = tables.missing.items();
    std::ranges::sort(oldest_first, {},
                      [&](const std::string& name) { return findings_[name].at; });
    for (const auto& name : oldest_first | std::views::take(most_per_round)) {
        const bool is_so = co_await is_emptied(name);
        findings_[name] = {now, is_so};
    }
    std::vector<std::string> missing;
    std::vector<std::string> emptied;
    for (const auto& name : tables.missing) (has(name) ? emptied : missing).push_back(name);
    co_return cluster::Tables{tables.known, std::move(missing), std::move(emptied)};
}

bool EmptiedSources::has(const std::string& data_source) const {
    const auto found = findings_.find(data_source);
    return found != findings_.end() && found->second.is_emptied;
}

/// A Broker lists such a data source, but its timeline skips tombstones (BrokerServerView.java).
net::Task<bool> EmptiedSources::is_emptied(std::string data_source) {
    const auto path = path_of_intervals(data_source, all_time);
    const cluster::CheckRequest what{
        .path = path, .max_body = 8 << 20, .cost = cluster::Cost::query_of_data};
    const auto went = co_await gate_.send(caller_, what, {.timeout = cluster::data_query_timeout});
    if (!went || !went->response) co_return false;
    const auto served = parse_intervals(went->response->status, went->response->body);
    co_return served && served->empty();
}

}  // namespace druidwatch::probes::druid
