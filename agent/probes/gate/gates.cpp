#include "probes/gate/gates.hpp"

#include <limits>

#include <fmt/format.h>

namespace druidwatch::probes {

Gates::Gates(net::Loop& loop)
    : loop_(loop),
      quick_polls_(loop),
      blocking_polls_(loop, {.kept_as = os::DescriptorUse::spare}, &quick_polls_),
      on_demand_(loop, {.own_servers = std::numeric_limits<std::size_t>::max()}, &quick_polls_),
      started_(to_microseconds(loop.now().wall)) {}

std::shared_ptr<Gate> Gates::of(const std::string& url) {
    if (const auto known = gates_.find(url); known != gates_.end()) return known->second;
    if (gates_.size() >= drops_at_) drop_unused();
    return gates_[url] = std::make_shared<Gate>(*this, url);
}

/// A visitor of `/probe` can name any number of targets. Each open request has a file descriptor,
/// so only some gates stay for the sake of their open requests.
void Gates::drop_unused() {
    constexpr std::size_t most_unused = 100;
    std::size_t kept = 0;
    std::erase_if(gates_, [&](const auto& entry) {
        const auto& [url, gate] = entry;
        if (gate.use_count() > 1 || (gate->is_any_open() && ++kept <= most_unused)) return false;
        on_demand_.forget(url);
        return true;
    });
    drops_at_ = gates_.size() + most_unused;
}

net::Task<void> Gates::let_requests_end(milliseconds patience) {
    const auto is_busy = [&](const auto& entry) {
        return entry.second->has_new_request_open(patience);
    };
    while (std::ranges::any_of(gates_, is_busy)) co_await loop_.wheel().sleep_until(loop_.in(5ms));
}

OpenCounts Gates::open_counts() {
    auto counts = open_counts_;
    for (const auto& [url, gate] : gates_) gate->note_left_open(counts);
    return counts;
}

std::string Gates::next_query_id() {
    return fmt::format("druidwatch-{:x}-{}", started_, ++queries_);
}

}  // namespace druidwatch::probes
