#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/status/parts.hpp"
#include "cli/status/shapes.hpp"

namespace druidwatch::cli {
namespace {

struct DataSourceLine {
    std::string name;
    std::string state;
    std::string note;
    Colour colour = Colour::none;  ///< of the state
};

/// "1000 data sources: 600 batch, 1 behind, 399 reading"
std::string counts_by_state(const std::vector<ApiDataSource>& sources) {
    std::map<std::string_view, int> counts;
    for (const auto& source : sources) ++counts[source.state];
    std::vector<std::string> words;
    words.reserve(counts.size());
    for (const auto& [state, count] : counts)
        words.push_back(fmt::format("{} {}", count, state_in_words(state)));
    return fmt::format("{} data sources: {}", sources.size(), fmt::join(words, ", "));
}

std::string padded(const std::string& cell, std::size_t width) {
    return cell + std::string(width - width_of(cell), ' ') + std::string(column_gap);
}

/// A note may end with Druid's error, so it is wrapped and not cut.
std::string aligned(const std::vector<DataSourceLine>& lines, const Look& look) {
    std::size_t name_width = 0;
    std::size_t state_width = 0;
    for (const auto& line : lines) {
        name_width = std::max(name_width, width_of(line.name));
        state_width = std::max(state_width, width_of(line.state));
    }
    if (look.columns > 0) name_width = std::min(name_width, std::max(look.columns / 3, 16UZ));
    const auto indent = name_width + state_width + 2 * column_gap.size();
    std::string text;
    for (const auto& [name, state, note, colour] : lines) {
        auto line = padded(without_middle(name, name_width), name_width) +
                    painted(note.empty() ? state : padded(state, state_width), colour, look) +
                    wrapped(note, indent, look.columns);
        text += (text.empty() ? painted(line, Colour::dim, look) : line) + "\n";
    }
    return text;
}

}  // namespace

std::string data_source_table(const ApiCluster& cluster, const Look& look) {
    const bool is_long = cluster.data_sources.size() > most_with_a_row;
    std::vector<DataSourceLine> lines{{"DATA SOURCE", "STATE", "NOTE"}};
    for (const auto& source : cluster.data_sources) {
        if (is_long && !source.is_in_trouble) continue;
        lines.push_back({without_control_characters(source.name), state_with_shape(source.state),
                         without_control_characters(source.note), colour_of_state(source.state)});
    }
    auto text = lines.size() > 1 ? aligned(lines, look) : "";
    if (is_long) text += wrapped(counts_by_state(cluster.data_sources), 0, look.columns) + "\n";
    return text;
}

}  // namespace druidwatch::cli
