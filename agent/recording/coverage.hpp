#pragma once

#include <string>
#include <vector>

#include "history/event.hpp"

namespace druidwatch::recording {

/// A part of the time of a recording.
struct Stretch {
    WallTime from;
    WallTime to;

    bool has(const history::Event& event) const { return event.at >= from && event.at <= to; }
    bool operator==(const Stretch&) const = default;
};

/// Which time a replay can tell about. That no alert fired is true only for this time.
struct Coverage {
    std::vector<Stretch> recorded{};    ///< oldest first, with a gap between any two
    std::vector<std::string> damage{};  ///< "outage.recording, line 7: the file is cut off"

    void add(Stretch stretch);
    Coverage within(const Stretch& asked) const;
    /// The parts of `asked` that were not recorded. Without a beginning or an end, it has that of
    /// the recording.
    std::vector<Stretch> gaps(const Stretch& asked) const;
};

}  // namespace druidwatch::recording
