#include "cluster/ingestion/listed_workers.hpp"

#include <algorithm>
#include <iterator>

namespace druidwatch::cluster {

void LostWorkers::take(std::span<const ListedWorker> listed, Monotonic now) {
    const auto is_listed = [&](const std::string& node) {
        return std::ranges::binary_search(listed, node, {}, &ListedWorker::node);
    };
    std::erase_if(lost_, [&](const auto& one) {
        return is_listed(one.first) || (!listed.empty() && now - one.second.since >= named_for);
    });
    for (const auto& worker : with_tasks_) {
        if (!is_listed(worker.node)) lost_[worker.node] = {worker, now};
    }
    with_tasks_.clear();
    std::ranges::copy_if(listed, std::back_inserter(with_tasks_), [](const ListedWorker& worker) {
        return worker.used_slots > 0 && worker.state != ListedWorker::State::disabled;
    });
}

}  // namespace druidwatch::cluster
