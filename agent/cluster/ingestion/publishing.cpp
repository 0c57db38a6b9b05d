#include "cluster/ingestion/publishing.hpp"

#include <algorithm>
#include <utility>

namespace druidwatch::cluster {

void Publishing::Attempts::take(const TaskGroup& group, bool do_tasks_fail) {
    const bool goes_on = std::ranges::find_first_of(last.tasks, group.tasks) != last.tasks.end();
    if (!goes_on && last.has_read) {
        failed_task = last.tasks.front();
        ++failures;
        if (last.is_at_end) ++failures_at_end;
    }
    const bool had_read = goes_on && last.has_read;
    last = group;
    last.has_read = last.has_read || had_read;
    // A rolling restart of the workers may end two tasks in a row, but hardly both at their end.
    is_fault = is_fault || failures_at_end >= 2 || failures >= (do_tasks_fail ? 2 : 3);
}

void Publishing::take(const SupervisorReport& report) {
    if (report.groups.empty()) return;
    const bool is_fault = std::exchange(is_failure_assumed_, false);
    for (const auto& group : report.groups) {
        const Partitions first{.current = {.last = group, .is_fault = is_fault}};
        auto& [current, before] = groups_.try_emplace(group.partition, first).first->second;
        if (current.last.start != group.start) std::swap(current, before);
        if (current.last.start != group.start) current = {};
        current.take(group, report.do_tasks_fail);
    }
    // A new `taskCount` makes other groups.
    if (report.partitions.empty() ||
        !std::ranges::all_of(report.partitions, &PartitionReport::has_task))
        return;
    std::erase_if(groups_, [&](const auto& known) {
        return std::ranges::count(report.groups, known.first, &TaskGroup::partition) == 0;
    });
}

bool Publishing::fails() const {
    return is_failure_assumed_ || std::ranges::any_of(groups_, [](const auto& group) {
               return group.second.current.is_fault;
           });
}

std::string Publishing::failed_task() const {
    const auto worst = std::ranges::max_element(
        groups_, {}, [](const auto& group) { return group.second.current.failures; });
    return worst == groups_.end() ? "" : worst->second.current.failed_task;
}

}  // namespace druidwatch::cluster
