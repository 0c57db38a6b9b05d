#include "alerting/command_windows.hpp"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "base/json_fields.hpp"
#include "config/maintenance.hpp"

namespace druidwatch::alerting {
namespace {

bool is_too_much(const Windows& windows) {
    std::size_t nodes = 0;
    for (const auto& window : windows) nodes += window.nodes.size();
    return windows.size() > CommandWindows::most_windows || nodes > CommandWindows::most_nodes;
}

}  // namespace

std::expected<void, std::string> CommandWindows::begin(config::Maintenance window) {
    const auto now = window.from;
    auto next = *this;
    next.end(window.title, now);
    next.all_.push_back(std::move(window));
    while (is_too_much(next.all_)) {
        const auto ended =
            std::ranges::find_if(next.all_, [&](const auto& one) { return one.to <= now; });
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

Windows CommandWindows::end(std::string_view name, WallTime now) {
    Windows ended;
    for (auto& window : all_) {
        if (window.to <= now || (window.title != name && config::id_of(window) != name)) continue;
        window.to = now;
        ended.push_back(window);
    }
    return ended;
}

bool CommandWindows::forget_old(WallTime now) {
    return std::erase_if(all_,
                         [&](const auto& one) { return one.to + ended_window_needed < now; }) > 0;
}

std::vector<std::string> CommandWindows::documents() const {
    std::vector<std::string> documents;
    documents.reserve(all_.size());
    for (const auto& window : all_)
        documents.push_back(serialize(boost::json::object{{"window", config::json_of(window)}}));
    return documents;
}

void CommandWindows::restore(const std::vector<std::string>& documents) {
    for (const auto& document : documents) {
        if (!document.starts_with(R"({"window":)")) continue;
        try {
            all_.push_back(config::read_window(parse_json(document).at("window")));
        } catch (const std::exception&) {
            continue;  // a damaged window covers nothing
        }
    }
}

}  // namespace druidwatch::alerting
