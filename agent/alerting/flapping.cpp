#include "alerting/flapping.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace druidwatch::alerting {

void Flapping::note_fault(const AlertKey& key, Instant now) { faults_[key].push_back(now); }

void Flapping::restore(const AlertKey& key, std::vector<Instant> faults) {
    if (!faults.empty()) faults_[key] = std::move(faults);
}

std::vector<Instant> Flapping::recent_faults(const AlertKey& key, Monotonic now) const {
    std::vector<Instant> recent;
    const auto found = faults_.find(key);
    if (found == faults_.end()) return recent;
    std::ranges::copy_if(found->second, std::back_inserter(recent),
                         [&](Instant fault) { return is_recent(fault, now); });
    return recent;
}

milliseconds Flapping::calm(const AlertKey& key, Monotonic now) const {
    const auto often = static_cast<std::size_t>(damping_.fires);
    return recent_faults(key, now).size() < often ? milliseconds{0} : damping_.calm;
}

std::string Flapping::reported(const AlertKey& key, Monotonic now) const {
    if (calm(key, now) == 0ms) return {};
    return fmt::format(
        "This happened {} times within {}, so the alert stays until all was well for {}.",
        recent_faults(key, now).size(), human(damping_.within), human(damping_.calm));
}

void Flapping::forget_old(Monotonic now) {
    for (auto& [key, faults] : faults_) {
        std::erase_if(faults, [&](Instant fault) { return !is_recent(fault, now); });
    }
    std::erase_if(faults_, [](const auto& item) { return item.second.empty(); });
}

}  // namespace druidwatch::alerting
