#include "history/ring.hpp"

#include <algorithm>

namespace druidwatch::history {

void Ring::add(std::span<const Event> events, WallTime now) {
    for (const auto& event : events) {
        const bool is_of_parts = std::holds_alternative<PartsChange>(event.what);
        if (is_of_parts || std::holds_alternative<AgentChange>(event.what))
            of_parts_.push_back(event);
        if (is_of_parts) continue;
        // An event can be reported late, as an overlap is. It still gets the place of its time.
        auto& kept = kind_of(event) == Kind::change ? changes_ : events_;
        kept.insert(std::ranges::upper_bound(kept, event.at, {}, &Event::at), event);
    }
    const auto shorten = [now](std::deque<Event>& kept, std::size_t most, std::chrono::hours age) {
        while (!kept.empty() && (kept.size() > most || now - kept.front().at > age))
            kept.pop_front();
    };
    shorten(events_, capacity, span);
    shorten(changes_, capacity, span);
    shorten(of_parts_, 4 * capacity, span + PartsChange::repeated_after);
}

std::vector<Event> Ring::for_report() const {
    std::vector<Event> all;
    auto other = events_.begin();
    const auto add_others_until = [&](WallTime at) {
        for (; other != events_.end() && other->at <= at; ++other) {
            if (!other->cluster.empty()) all.push_back(*other);
        }
    };
    for (const auto& event : of_parts_) {
        add_others_until(event.at);
        all.push_back(event);
    }
    add_others_until(WallTime::max());
    all.insert(all.end(), changes_.begin(), changes_.end());
    return all;
}

Found Ring::find(const Query& query) const {
    Found found{.from_memory = true};
    const auto& kept = query.kind == Kind::change ? changes_ : events_;
    for (auto event = kept.rbegin(); event != kept.rend(); ++event) {
        if (!matches(*event, query)) continue;
        if (found.events.size() == query.limit) {
            found.more = true;
            break;
        }
        found.events.push_back(*event);
    }
    return found;
}

}  // namespace druidwatch::history
