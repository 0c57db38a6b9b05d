#include "alerting/planned_work.hpp"

#include "base/text.hpp"

namespace druidwatch::alerting {

void PlannedWork::follow(const Absence& absence, Kind kind, std::vector<std::string>& nodes,
                         Monotonic now) {
    waits_until_ = absence.restart_awaited_until.value_or(std::min(waits_until_, now + last_wait));
    const bool is_late = now - explained_at_ > outlasts_absence;
    if (kind == Kind::event && is_late) return;
    if (absence.nodes.empty() && is_late) {
        is_own_fault_ = true;
        nodes.clear();
    }
    if (is_own_fault_ || absence.nodes.empty()) return;
    if (kind != Kind::event) explained_at_ = now;
    if (kind == Kind::warning) nodes.clear();
    nodes.insert(nodes.end(), absence.nodes.begin(), absence.nodes.end());
    sort_without_doubles(nodes);
}

}  // namespace druidwatch::alerting
