#include "analysis/queries/hidden_faults.hpp"

#include "analysis/queries/query_faults.hpp"
#include "base/text.hpp"
#include "cluster/samples/sampling.hpp"

namespace druidwatch::analysis {

using cluster::Historical;
using cluster::QueryLog;
using cluster::TriesOf;
using cluster::Try;

namespace {

/// Under load, a large answer takes several times as long as a small one.
bool are_small_queries_fast(const Facts& facts, const cluster::Broker& broker, const Try& large) {
    return takes_sample_queries(broker, facts.now) && broker.query_times &&
           broker.query_times->at_most() < cluster::QueryTimes::floor &&
           failed_samples(facts.druid(), broker).empty() &&
           std::ranges::count(historicals_in_trouble(facts, large), large.host, &Target::node) == 0;
}

/// A Historical with long lookups is asked rarely.
const cluster::Observation<cluster::Lookups>* lookups_of(const Historical& node, Monotonic now) {
    const auto* seen = node.lookups.last_answer();
    const auto epoch =
        node.ready.timeline().since_restart() & cluster::Epoch(now - node.lookups.stale_after());
    return seen && epoch.contains(*seen) ? seen : nullptr;
}

/// The Historicals of one lookup tier that have a lookup.
struct LookupHolders {
    std::size_t count = 0;
    Monotonic last_seen{};
};

void compare_in_tier(const std::vector<const Historical*>& nodes,
                     std::vector<ComparedLookups>& compared) {
    std::map<std::string_view, LookupHolders> by_name;
    for (const auto* node : nodes) {
        const auto& seen = *node->lookups.last_answer();
        for (const auto& name : seen.answer->loaded) {
            auto& holders = by_name[name];
            holders = {holders.count + 1, std::max(holders.last_seen, seen.answered.mono)};
        }
    }
    if (by_name.empty()) return;
    std::erase_if(by_name, [&](const auto& one) {
        return one.second.count == nodes.size() || 2 * one.second.count < nodes.size();
    });
    for (const auto* node : nodes) {
        const auto& seen = *node->lookups.last_answer();
        auto& one = compared.emplace_back(ComparedLookups{node});
        for (const auto& [name, holders] : by_name) {
            if (std::ranges::binary_search(seen.answer->loaded, name)) continue;
            one.lacked.emplace_back(name);
            one.are_all_loading &= std::ranges::binary_search(seen.answer->loading, name);
            one.compared_at =
                std::max(one.compared_at, std::min(holders.last_seen, seen.answered.mono));
        }
    }
}

}  // namespace

std::vector<const Try*> lost_large_answers(const Facts& facts) {
    std::vector<const Try*> lost;
    if (!facts.druid().query_log) return lost;
    for (const auto& broker : facts.druid().brokers) {
        for (const auto& failed : failed_large_samples(facts.druid(), broker)) {
            const auto& last = *failed.last;
            if (failed.is_confirmed && last.has_timed_out() && !last.host.empty() &&
                facts.now - last.answered.mono <= broker.large_samples.stale_after() &&
                !is_outdated(facts, last) && are_small_queries_fast(facts, broker, last))
                lost.push_back(&last);
        }
    }
    return lost;
}

std::vector<DamagedSegment> damaged_segments(const Facts& facts) {
    constexpr milliseconds repeated_within = 5min;
    std::vector<DamagedSegment> damaged;
    for (const auto& segment : QueryLog::names(facts.druid(), TriesOf::Kind::segment)) {
        const auto tries = QueryLog::tries(facts.druid(), {TriesOf::Kind::segment, segment});
        const auto& last = tries.back();
        if (tries.size() < 2 || facts.now - last.answered.mono > repeated_within ||
            is_outdated(facts, last))
            continue;
        std::vector<std::string> named;
        for (const auto& one : tries) {
            if (std::ranges::binary_search(last.servers, one.host)) named.push_back(one.host);
        }
        sort_without_doubles(named);
        damaged.push_back({&last, named.empty() ? last.servers : named});
    }
    return damaged;
}

std::vector<ComparedLookups> compare_lookups(const Facts& facts) {
    std::map<std::string_view, std::vector<const Historical*>> by_tier;
    for (const auto& node : facts.druid().historicals) {
        if (const auto* seen = lookups_of(node, facts.now))
            by_tier[seen->answer->tier].push_back(&node);
    }
    std::vector<ComparedLookups> compared;
    for (const auto& nodes : by_tier | std::views::values) compare_in_tier(nodes, compared);
    return compared;
}

}  // namespace druidwatch::analysis
