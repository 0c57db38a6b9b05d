#include "alerting/command_windows.hpp"

#include <utility>

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "base/json_fields.hpp"
#include "config/maintenance.hpp"

namespace druidwatch::alerting {
namespace {

bool is_too_much(const Windows& windows) {
    std::size_t nodes = 0;
    for (const auto& window : windows) nodes += window.nodes.size();
    const auto count = std::ranges::count(windows, false, &config::Maintenance::accepts_loss);
    return std::cmp_greater(count, CommandWindows::most_windows) ||
           nodes > CommandWindows::most_nodes;
}

/// The id of a window depends on `from`, so that stays unless it is in the future.
void move_with_clock(config::Maintenance& window, WallTime::duration step, WallTime now) {
    // Peers and the disk have milliseconds.
    window.to += floor<milliseconds>(step);
    window.from = window.accepts_loss
                      ? window.to
                      : std::min<WallTime>({window.from, window.to, floor<milliseconds>(now)});
}

/// Reads one of these documents. An acceptance has its own key, so that release 0.5.0 does not take
/// it for a window. That release writes no `stored_at`.
///
///     {"window": {...}, "stored_at": 1798919530000000}
///     {"acceptance": {...}, "stored_at": 1798919530000000}
std::optional<config::Maintenance> window_in(const std::string& document, WallTime now) {
    const bool is_window = document.starts_with(R"({"window":)");
    if (!is_window && !document.starts_with(R"({"acceptance":)")) return {};
    try {
        const auto value = parse_json(document);
        auto window = config::read_window(value.at(is_window ? "window" : "acceptance"));
        const auto* written = value.as_object().if_contains("stored_at");
        const auto stored_at = written ? from_microseconds(written->as_int64()) : window.from;
        // The clock has stepped back while the agent did not run.
        if (now < stored_at) move_with_clock(window, now - stored_at, now);
        return window;
    } catch (const std::exception&) {
        return {};  // a damaged window covers nothing
    }
}

}  // namespace

std::expected<void, std::string> CommandWindows::begin(config::Maintenance window) {
    const auto now = window.from;
    auto next = *this;
    next.end(window.title, now);
    next.all_.push_back(std::move(window));
    while (is_too_much(next.all_)) {
        const auto ended = std::ranges::find_if(
            next.all_, [&](const auto& one) { return one.to <= now && !one.accepts_loss; });
        if (ended == next.all_.end())
            return std::unexpected(
                fmt::format("At most {} windows with {} nodes in all may be open. End a window, or "
                            "set one for the whole cluster.",
                            most_windows, most_nodes));
        next.all_.erase(ended);
    }
    *this = std::move(next);
    return {};
}

Windows CommandWindows::end(std::string_view name, WallTime now, const std::string& by) {
    Windows ended;
    for (auto& window : all_) {
        if (window.to <= now || window.accepts_loss) continue;
        if (!name.empty() && window.title != name && config::id_of(window) != name) continue;
        window.to = now;
        window.ended_by = by;
        ended.push_back(window);
    }
    return ended;
}

void CommandWindows::end_by_return(std::string_view id, WallTime now) {
    end(id, now, "the return of its nodes");
    for (auto& window : all_) {
        if (config::id_of(window) == id) window.awaited.clear();
    }
}

void CommandWindows::accept_loss(config::Maintenance acceptance) {
    std::erase_if(
        all_, [&](const auto& one) { return one.accepts_loss && one.match == acceptance.match; });
    all_.push_back(std::move(acceptance));
}

bool CommandWindows::follow_clock(Instant now) {
    // The two clocks are not read at the same moment, so they always differ a little.
    constexpr milliseconds smallest_step = 1s;
    const auto step = (now.wall - clock_.wall) - (now.mono - clock_.mono);
    if (abs(step) < smallest_step) return false;
    clock_ = now;
    for (auto& window : all_) move_with_clock(window, step, now.wall);
    return !all_.empty();
}

bool CommandWindows::forget_old(WallTime now) {
    return std::erase_if(all_, [&](const auto& one) {
               return one.to + (one.accepts_loss ? acceptance_kept : ended_window_needed) < now;
           }) > 0;
}

std::vector<std::string> CommandWindows::documents(WallTime now) const {
    std::vector<std::string> documents;
    documents.reserve(all_.size());
    for (const auto& window : all_)
        documents.push_back(serialize(boost::json::object{
            {window.accepts_loss ? "acceptance" : "window", config::json_of(window)},
            {"stored_at", to_microseconds(now)}}));
    return documents;
}

void CommandWindows::restore(const std::vector<std::string>& documents, WallTime now) {
    auto of_this_run = std::exchange(all_, {});
    for (const auto& document : documents) {
        if (auto window = window_in(document, now)) all_.push_back(*std::move(window));
    }
    for (auto& window : of_this_run) {
        if (window.accepts_loss) {
            accept_loss(std::move(window));
        } else {
            end(window.title, window.from);
            all_.push_back(std::move(window));
        }
    }
}

}  // namespace druidwatch::alerting
