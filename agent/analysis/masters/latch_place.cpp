#include "analysis/masters/latch_place.hpp"

namespace druidwatch::analysis {
namespace {

/// Whether the masters reported another path for the Coordinator's latch since this one was read.
bool is_at_another_path(const cluster::ClusterView& view, const cluster::Latch& latch) {
    const auto reported = view.druid->coordinator_path(view.zookeeper->base_path);
    return !reported.empty() && !latch.path.starts_with(reported + "/");
}

}  // namespace

const cluster::ObservationHistory<cluster::Latch>* latch_of(const cluster::ClusterView& view,
                                                            cluster::Role role) {
    return view.zookeeper ? &view.zookeeper->latch_of(role).history : nullptr;
}

LatchPlace place_in_latch(const cluster::ClusterView& view, cluster::Role role,
                          const cluster::Process& process, Monotonic now) {
    const auto* history = latch_of(view, role);
    if (!history) return LatchPlace::elsewhere;
    const auto* latch = history->current(now);
    if (!latch || !view.zookeeper->belongs(latch->read_through, now)) return LatchPlace::unread;
    if (role == cluster::Role::coordinator && is_at_another_path(view, *latch)) {
        return LatchPlace::unread;
    }
    // An empty latch may not be Druid's latch, because `base_path` may be wrong or Druid may use
    // another path. Then it does not prove that the master is missing in the latch.
    if (latch->contenders.empty()) {
        if (!view.zookeeper->announcements.newest()) return LatchPlace::unread;
        if (view.zookeeper->is_without_druid(now)) return LatchPlace::another_tree;
        if (role == cluster::Role::coordinator && !view.druid->reports_coordinator_path()) {
            return LatchPlace::unreported;
        }
    }
    for (std::size_t i = 0; i < latch->contenders.size(); ++i) {
        if (process.is_at(latch->contenders[i].url))
            return i == 0 ? LatchPlace::first : LatchPlace::waits;
    }
    const auto is_nobodys = [&](const cluster::Contender& contender) {
        return std::ranges::none_of(view.druid->masters,
                                    [&](const auto& one) { return one.is_at(contender.url); });
    };
    return std::ranges::any_of(latch->contenders, is_nobodys) ? LatchPlace::unclear
                                                              : LatchPlace::absent;
}

}  // namespace druidwatch::analysis
