#include "cluster/metadata/divergence.hpp"

namespace druidwatch::cluster {

std::optional<std::int64_t> bytes_missing_at(const DatabaseState& primary, int timeline,
                                             LogPosition end) {
    const auto beyond = [&](LogPosition position) {
        return static_cast<std::int64_t>(end - std::min(end, position));
    };
    // A promoted server still tells how far it had the old log: there the new timeline begins.
    if (primary.received && timeline > 0 && primary.timeline > timeline)
        return beyond(*primary.received);
    if (primary.current && *primary.current < end) return beyond(*primary.current);
    return {};
}

void Divergence::follow(const DatabaseState& state) {
    // A standby that replays again was rewound or rebuilt.
    if (std::exchange(replayed_, state.replayed) != state.replayed) bytes_ = 0;
    if (is_streaming(state)) streamed_timeline_ = state.timeline;
}

void Divergence::compare(const DatabaseState& earlier, const DatabaseState& primary) {
    if (!replayed_ || earlier.replayed != replayed_ || earlier.lineage != primary.lineage ||
        earlier.restored_segment || is_streaming(earlier))
        return;
    const auto timeline = std::max(earlier.timeline, streamed_timeline_);
    bytes_ = std::max(bytes_, bytes_missing_at(primary, timeline, *replayed_).value_or(0));
}

}  // namespace druidwatch::cluster
