#include "config/maintenance.hpp"

#include <boost/crc.hpp>
#include <boost/json/value_from.hpp>
#include <boost/json/value_to.hpp>
#include <fmt/ranges.h>

#include "base/human_time.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"

namespace druidwatch::config {

namespace json = boost::json;

Parsed<std::string> parse_reason(std::string_view text) {
    constexpr std::size_t longest = 200;
    if (const auto length = count_characters(text); length > longest)
        return std::unexpected(Complaint{fmt::format("the reason has {} characters", length),
                                         fmt::format("write at most {}", longest)});
    if (trimmed(text).empty() || without_control_characters(text) != text)
        return std::unexpected(Complaint{"the reason is blank, or has a control character",
                                         "write one line of text in UTF-8, such as `new disks`"});
    return std::string(text);
}

std::string title_of(const Maintenance& window) {
    if (!window.title.empty()) return window.title;
    auto title = window.nodes.empty() ? std::string("all alerts")
                                      : fmt::format("{}", fmt::join(window.nodes, ", "));
    for (const auto* before = " with "; const auto& [label, value] : window.match)
        title += fmt::format("{}{}={}", std::exchange(before, ", "), label, value);
    return title;
}

std::string cluster_of(const Maintenance& window) {
    const auto named = window.match.find("druid_cluster");
    return named == window.match.end() ? "" : named->second;
}

std::string id_of(const Maintenance& window) {
    const auto identity = title_of(window) + rfc3339(window.from);
    boost::crc_32_type sum;
    sum.process_bytes(identity.data(), identity.size());
    return fmt::format("{:08x}", sum.checksum());
}

std::string describe(const Maintenance& window) {
    const auto peer = window.peer.empty() ? "" : " at the agent " + window.peer;
    const auto reason = window.reason.empty() ? "" : ": " + window.reason;
    if (window.accepts_loss)
        return fmt::format("{}{} has accepted what was missing in {} at {}{}", window.author, peer,
                           cluster_of(window), human(window.from), reason);
    return fmt::format(
        "{} until {}{}, set {}{}{}", title_of(window), human(window.to),
        window.awaited.empty() || !window.ended_by.empty() ? "" : " or until its nodes are back",
        window.author.empty() ? "in the configuration" : "by " + window.author, peer, reason);
}

json::object json_of(const Maintenance& window) {
    json::object written{{"match", json::value_from(window.match)},
                         {"from", rfc3339(window.from)},
                         {"to", rfc3339(window.to)},
                         {"nodes", json::array(window.nodes.begin(), window.nodes.end())},
                         {"reason", window.reason},
                         {"title", title_of(window)},
                         {"set_by", window.author},
                         {"peer", window.peer},
                         {"until_back", !window.awaited.empty()},
                         {"awaited", json::value_from(window.awaited)},
                         {"ended_by", window.ended_by},
                         {"id", id_of(window)},
                         {"text", describe(window)}};
    if (window.accepts_loss) written["accepts_loss"] = true;
    return written;
}

Maintenance read_window(const json::value& written) {
    const auto& fields = written.as_object();
    const auto text = [&](std::string_view key) {
        return fields.contains(key) ? json::value_to<std::string>(fields.at(key)) : std::string();
    };
    Maintenance window{.match = json::value_to<Labels>(fields.at("match")),
                       .from = parse_wall_time(text("from")).value(),
                       .to = parse_wall_time(text("to")).value(),
                       .reason = text("reason"),
                       .title = text("title"),
                       .author = text("set_by"),
                       .peer = text("peer"),
                       .accepts_loss = fields.contains("accepts_loss"),
                       .ended_by = text("ended_by")};
    if (const auto* nodes = fields.if_contains("awaited"))
        window.awaited = json::value_to<std::vector<std::string>>(*nodes);
    if (const auto* nodes = fields.if_contains("nodes"))
        window.nodes = json::value_to<std::vector<std::string>>(*nodes);
    sort_without_doubles(window.nodes);
    return window;
}

}  // namespace druidwatch::config
