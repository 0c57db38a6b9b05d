#pragma once

#include "analysis/evidence_lines.hpp"
#include "invariants/verdict.hpp"

namespace druidwatch::invariants::ingestion {

/// Calls `judge(leader)` if the leading Overlord has answered this check about its task runner.
/// `judge` returns the text of the violation, or an empty text.
template <class T>
Verdicts by_task_runner(const cluster::ClusterView& view, Monotonic now,
                        cluster::ObservationHistory<T> cluster::Master::* check, auto judge) {
    using cluster::Role;
    const auto may_tell = [&](const cluster::Master& master) {
        const auto* last = (master.*check).last_answer();
        return last ? last->answer->is_known : (master.*check).newest() != nullptr;
    };
    if (!view.druid || std::ranges::none_of(view.druid->masters, may_tell)) return {};
    const auto* leader = view.druid->sole_leader(Role::overlord, now);
    const auto* list = leader ? leader->role(Role::overlord)->request.current(now) : nullptr;
    if (list && list->fate == cluster::LeaderRequest::Status::answered && !list->workers)
        return {};  // its tasks run as pods now
    if (!leader || !(leader->*check).current(now, leader->role(Role::overlord)->term()))
        return {unknown("No leading Overlord tells whether its workers get their tasks." +
                        (leader ? last_error(leader->node, leader->*check, now) : ""))};
    if (!may_tell(*leader)) return {};
    auto text = judge(*leader);
    if (text.empty()) return {holds()};
    const auto& seen = *(leader->*check).newest();
    return {violated(std::move(text), {said(leader->node, seen, describe(*seen.answer))})
                .proved_by(leader->*check)};
}

}  // namespace druidwatch::invariants::ingestion
