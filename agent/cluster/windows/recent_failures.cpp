#include "cluster/windows/recent_failures.hpp"

#include <algorithm>

namespace druidwatch::cluster {

const OutcomeWindow& NodeFailures::clearest_window(Monotonic now) const {
    const auto failures = [&](const auto& one) {
        return one.second->rate(now, OutcomeWindow::length).repeated_failures;
    };
    return *std::ranges::max_element(windows, {}, failures)->second;
}

bool RecentFailures::is_proved(const ServiceKey& key) const {
    const auto found = violations.find(key);
    return found != violations.end() && found->second.proved_until;
}

const NodeFailures* RecentFailures::of(Tier tier, const std::string& node) const {
    if (nodes.empty()) return nullptr;  // saves a copy of the name for each answer
    const auto found = nodes.find({tier_of_process(tier), node});
    return found == nodes.end() ? nullptr : &found->second;
}

const OutcomeWindow* RecentFailures::window(Tier tier, const std::string& node,
                                            Signal signal) const {
    const auto* failures = of(tier, node);
    if (!failures) return nullptr;
    const auto found = failures->windows.find({tier, signal});
    return found == failures->windows.end() ? nullptr : found->second.get();
}

bool RecentFailures::fails_often(Tier tier, const std::string& node) const {
    const auto* failures = of(tier, node);
    return failures && failures->fault != Intermittence::none;
}

OutcomeWindow* RecentFailures::window_for_result(Tier tier, const std::string& node, Signal signal,
                                                 bool failed) {
    if (!failed && !window(tier, node, signal)) return nullptr;
    return &nodes[{tier_of_process(tier), node}].windows[{tier, signal}].edit();
}

void RecentFailures::forget_old(Monotonic now) {
    const auto is_old = [&](const CopyOnWrite<OutcomeWindow>& one) {
        return !one || now - one->last_failed_at().mono > OutcomeWindow::length;
    };
    for (auto& [key, node] : nodes)
        std::erase_if(node.windows, [&](const auto& one) { return is_old(one.second); });
    std::erase_if(nodes, [](const auto& one) { return one.second.windows.empty(); });
    std::erase_if(services, [&](const auto& one) {
        return is_old(one.second.outages) &&
               (one.second.fault == Intermittence::none || nodes.empty());
    });
}

}  // namespace druidwatch::cluster
