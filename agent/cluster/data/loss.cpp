#include "cluster/data/loss.hpp"

#include <array>
#include <utility>

namespace druidwatch::cluster {

namespace {

using enum Loss::State;
constexpr auto short_start = short_since_start;

/// The next state: one row for each event, and one column for each state.
constexpr auto transitions = std::to_array<std::array<Loss::State, 4>>({
    // clang-format off
    // whole      short_start  suspected  lost
    {short_start, short_start, suspected, lost},   // first_count_is_short
    {lost,        lost,        lost,      lost},   // last_replicas_left
    {suspected,   suspected,   suspected, lost},   // replicas_left
    {whole,       whole,       whole,     lost},   // share_rose
    {whole,       short_start, lost,      lost},   // loading_stalled
    {whole,       short_start, whole,     whole},  // segments_returned
    {whole,       whole,       whole,     whole},  // nothing_unavailable
    // clang-format on
});

}  // namespace

void Loss::take(Event event, const Cause& cause) {
    const auto next = transitions[std::to_underlying(event)][std::to_underlying(state_)];
    const bool has_changed = std::exchange(state_, next) != next;
    if (!has_cause()) {
        cause_ = {};
    } else if (!cause.servers.empty()) {
        cause_.servers.insert(cause.servers.begin(), cause.servers.end());
        if (has_changed) cause_.percent_before = cause.percent_before;
    }
}

}  // namespace druidwatch::cluster
