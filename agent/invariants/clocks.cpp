#include "invariants/clocks.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"

namespace druidwatch::invariants {
namespace {

/// NTP keeps clocks within milliseconds. A failover takes about this long, so a smaller difference
/// can't give a new segment an older version.
constexpr seconds most_difference{30};

struct Clock {
    const std::string* node;
    const cluster::Observation<cluster::ClockOffset>* seen;

    seconds ahead() const { return seen->answer->ahead; }
};

/// Those of the nodes that answer now. The offset of a silent node is wrong as soon as somebody
/// sets the agent's clock.
std::vector<Clock> clocks_of(const cluster::DruidView& druid, Monotonic now) {
    std::vector<Clock> clocks;
    for_each_kind(druid, [&](const auto& nodes) {
        if constexpr (requires { nodes.front().clock; }) {
            for (const auto& node : nodes) {
                if (node.clock.current(now) && !failing_since(node))
                    clocks.push_back({&node.node, node.clock.newest()});
            }
        }
    });
    return clocks;
}

/// The median. The agent's own clock only decides between two halves.
seconds usual_offset(std::vector<Clock> clocks) {
    std::ranges::sort(clocks, {}, &Clock::ahead);
    const auto lower = clocks[(clocks.size() - 1) / 2].ahead();
    const auto upper = clocks[clocks.size() / 2].ahead();
    return std::chrono::abs(lower) < std::chrono::abs(upper) ? lower : upper;
}

}  // namespace

Verdicts clocks_differ(const cluster::ClusterView& view, Monotonic now) {
    auto clocks = clocks_of(*view.druid, now);
    if (clocks.size() < 2) return {};
    const auto [first, last] = std::ranges::minmax(clocks, {}, &Clock::ahead);
    if (last.ahead() - first.ahead() <= most_difference) return {holds()};
    const auto usual = usual_offset(clocks);
    const auto* overlord = view.druid->sole_leader(cluster::Role::overlord, now);
    std::vector<std::string> culprits;
    std::vector<std::string> texts;
    cluster::EvidenceList evidence;
    std::string_view harm;
    for (const auto& clock : clocks) {
        const cluster::ClockOffset offset{clock.ahead() - usual};
        if (std::chrono::abs(offset.ahead) <= most_difference) continue;
        culprits.push_back(*clock.node);
        texts.push_back(fmt::format("{} is {}", *clock.node, describe(offset, "the others")));
        evidence.push_back(said(*clock.node, *clock.seen, describe(*clock.seen->answer)));
        if (overlord && overlord->node == *clock.node)
            harm =
                " The leading Overlord takes the versions of new segments from its clock. New "
                "rows may stay hidden behind old ones.";
    }
    if (culprits.empty()) return {holds()};
    return {violated(fmt::format("The clock of {}.{}", enumerate_some(std::move(texts)), harm),
                     std::move(evidence))
                .blaming(std::move(culprits))};
}

}  // namespace druidwatch::invariants
