#include <algorithm>
#include <array>
#include <map>

#include <fmt/format.h>

#include "analysis/queries/slow_nodes.hpp"
#include "cli/status/parts.hpp"
#include "cli/status/shapes.hpp"

namespace druidwatch::cli {
namespace {

/// The columns: tier, headroom, node, state, note, last answer.
struct Row : std::array<std::string, 6> {
    Colour colour = Colour::none;  ///< of the state
};

constexpr std::size_t node_column = 2;
constexpr std::size_t state_column = 3;
constexpr std::size_t note_column = 4;

std::string describe_headroom(const std::optional<std::int64_t>& headroom) {
    if (!headroom) return "?";
    if (*headroom < 0) return "stopped";
    return std::to_string(*headroom);
}

std::string age_of(const std::optional<WallTime>& answer, WallTime now) {
    return answer ? human(std::max(now - *answer, WallTime::duration::zero())) + " ago" : "never";
}

Row row_of(const ApiNode& node, WallTime now) {
    auto note = without_control_characters(node.note);
    const auto add = [&](std::string_view words) {
        note.append(note.empty() ? "" : " · ").append(words);
    };
    if (node.query_seconds && !node.is_slow) {
        const std::chrono::duration<double> time(*node.query_seconds);
        add("query " + analysis::describe_query_time(std::chrono::round<milliseconds>(time)));
    }
    if (node.in_maintenance) add("in maintenance");
    if (!node.version.empty()) add(without_control_characters(node.version));
    if (node.started) add("started " + age_of(node.started, now));
    return {
        {"", "", without_control_characters(node.node),
         state_with_shape(node.is_slow ? "slow" : node.state), note, age_of(node.last_answer, now)},
        colour_of_state(node.state)};
}

Row row_of(const ApiDruidTier& tier) {
    const bool has_loss = tier.headroom.value_or(0) < 0;
    const auto spare =
        tier.can_heal ? "spare: " + describe_headroom(tier.headroom) : "no room to heal";
    return {{"", "", without_control_characters(tier.name), fmt::format("{} serving", tier.serving),
             has_loss ? "segments lost" : spare}};
}

void add_workers(const ApiCluster& cluster, std::vector<Row>& rows) {
    if (cluster.workers.empty()) return;
    const auto enabled = std::ranges::count(cluster.workers, "enabled", &ApiWorker::state);
    rows.push_back(
        {{"worker", "-", "all workers", fmt::format("{} enabled", enabled),
          cluster.free_slots ? fmt::format("free slots: {}", *cluster.free_slots) : ""}});
    for (const auto& one : cluster.workers) {
        if (cluster.workers.size() > most_with_a_row && one.state == "enabled") continue;
        rows.push_back({{"", "", without_control_characters(one.node), state_with_shape(one.state),
                         without_control_characters(one.note)},
                        colour_of_state(one.state)});
    }
}

/// Leaves out the supervisors that the line of their data source stands for. One line can't tell
/// which of several supervisors does not read.
std::vector<ApiSupervisor> supervisors_without_line(const ApiCluster& cluster) {
    const auto source_of = [](const ApiSupervisor& one) -> std::string_view {
        return one.data_source.empty() ? one.id : one.data_source;
    };
    std::map<std::string_view, int> streams;  // of each data source that has a line
    for (const auto& source : cluster.data_sources) streams[source.name] = 0;
    for (const auto& one : cluster.supervisors) {
        if (const auto line = streams.find(source_of(one)); line != streams.end()) ++line->second;
    }
    auto supervisors = cluster.supervisors;
    std::erase_if(supervisors, [&](const ApiSupervisor& one) {
        const auto line = streams.find(source_of(one));
        return line != streams.end() && (line->second == 1 || one.state == "reading");
    });
    return supervisors;
}

void add_supervisors(const std::vector<ApiSupervisor>& supervisors, WallTime now,
                     std::vector<Row>& rows) {
    if (supervisors.empty()) return;
    const auto first = rows.size();
    const bool is_long = supervisors.size() > most_with_a_row;
    if (is_long) {
        const auto reading = std::ranges::count(supervisors, "reading", &ApiSupervisor::state);
        rows.push_back({{"", "", fmt::format("{} supervisors", supervisors.size()),
                         fmt::format("{} reading", reading)}});
    }
    for (const auto& one : supervisors) {
        if (is_long && one.state == "reading") continue;
        rows.push_back(row_of(ApiNode{.node = one.id,
                                      .state = one.state,
                                      .note = one.note,
                                      .last_answer = one.last_answer},
                              now));
    }
    rows[first][0] = "ingestion";
}

std::vector<Row> rows_of(const ApiCluster& cluster, WallTime now) {
    std::vector<Row> rows{{{"TIER", "SPARE", "NODE", "STATE", "NOTE", "LAST ANSWER"}}};
    for (const auto& tier : cluster.tiers) {
        const auto first = rows.size();
        for (const auto& group : tier.druid_tiers) rows.push_back(row_of(group));
        const bool is_long = tier.tier == "historical" && tier.nodes.size() > most_with_a_row;
        for (const auto& node : tier.nodes) {
            if (!is_long || node.state != "up") rows.push_back(row_of(node, now));
        }
        if (rows.size() == first)
            rows.push_back({{"", "", is_long ? "all are up" : "no node known"}});
        rows[first][0] = without_control_characters(tier.tier);
        // A cluster works without Routers, so the agent counts no spare ones.
        rows[first][1] = tier.tier == "router" ? "-" : describe_headroom(tier.headroom);
    }
    add_workers(cluster, rows);
    add_supervisors(supervisors_without_line(cluster), now, rows);
    for (const auto& query : cluster.named_queries) {
        rows.push_back(row_of(query, now));
        if (&query == &cluster.named_queries.front()) rows.back()[0] = "queries";
    }
    return rows;
}

std::array<std::size_t, 6> widths_of(const std::vector<Row>& rows, std::size_t columns) {
    std::array<std::size_t, 6> widths{};
    std::size_t whole = column_gap.size() * (widths.size() - 1);
    for (std::size_t i = 0; i < widths.size(); ++i) {
        for (const auto& row : rows) widths[i] = std::max(widths[i], width_of(row[i]));
        whole += widths[i];
    }
    auto excess = columns > 0 && whole > columns ? whole - columns : 0;
    for (const auto& [column, least] : {std::pair{note_column, 8UL}, {node_column, 16UL}}) {
        auto& width = widths[column];
        const auto cut = std::min(excess, width - std::min(width, least));
        width -= cut;
        excess -= cut;
    }
    return widths;
}

std::string line_of(const Row& row, const std::array<std::size_t, 6>& widths, const Look& look) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
        auto cell =
            i == node_column ? without_middle(row[i], widths[i]) : shortened(row[i], widths[i]);
        const auto padding = std::string(widths[i] - width_of(cell), ' ');
        if (i == state_column) cell = painted(cell, row.colour, look);
        line += cell + padding + std::string(i + 1 < row.size() ? column_gap : "");
    }
    line.resize(line.find_last_not_of(' ') + 1);
    return line;
}

}  // namespace

std::string tier_table(const ApiCluster& cluster, WallTime now, const Look& look) {
    const auto rows = rows_of(cluster, now);
    const auto widths = widths_of(rows, look.columns);
    auto text = painted(line_of(rows.front(), widths, look), Colour::dim, look) + "\n";
    for (const auto& row : rows | std::views::drop(1)) text += line_of(row, widths, look) + "\n";
    return text;
}

}  // namespace druidwatch::cli
