#include "recording/coverage.hpp"

#include <algorithm>

#include "recording/replay.hpp"

namespace druidwatch::recording {

void Coverage::add(Stretch stretch) {
    // The wall clock and the monotonic clock drift apart.
    constexpr auto drift = 100ms;
    std::erase_if(recorded, [&](const Stretch& other) {
        if (other.to + drift < stretch.from || stretch.to + drift < other.from) return false;
        stretch = {std::min(stretch.from, other.from), std::max(stretch.to, other.to)};
        return true;
    });
    recorded.insert(std::ranges::upper_bound(recorded, stretch.from, {}, &Stretch::from), stretch);
}

Coverage Coverage::within(const Stretch& asked) const {
    Coverage part{.damage = damage};
    for (const auto& [from, to] : recorded) {
        if (from <= asked.to && to >= asked.from)
            part.recorded.push_back({std::max(from, asked.from), std::min(to, asked.to)});
    }
    return part;
}

std::vector<Stretch> Coverage::gaps(const Stretch& asked) const {
    std::vector<Stretch> all;
    auto end = asked.from;
    for (const auto& [from, to] : recorded) {
        if (end != WallTime() && from > end) all.push_back({end, from});
        end = to;
    }
    // A running agent has not written its last seconds yet.
    if (asked.to != WallTime::max() && asked.to > end + longest_gap) all.push_back({end, asked.to});
    return all;
}

}  // namespace druidwatch::recording
