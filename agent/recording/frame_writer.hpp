#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/json/array.hpp>

#include "recording/answer_log.hpp"
#include "recording/checksums.hpp"
#include "watch/input.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::recording {

/// Writes the agent's inputs as lines of JSON; frame_reader.hpp shows them. It does no I/O.
class FrameWriter {
  public:
    /// Returns the first line of a file. After it, the last answer to each check is written once
    /// more, so that each file can be read alone.
    std::string begin_file(const watch::Snapshot& snapshot);

    void add(watch::InputEvents events);

    /// Returns a line with all that is new since the line before.
    std::string take_frame(Instant now);

  private:
    struct Cluster {
        AnswerLog answers;
        watch::InputEvents others;  ///< the other inputs for the next line
        /// By name: the last node list and host names. They stay true, so each file begins with
        /// them.
        std::map<std::string_view, watch::InputEvent> lasting;
        json::object written;  ///< by name: the last input of each kind in this file
    };

    json::array take_others(Cluster& cluster, Monotonic now) const;

    Checksums checksums_;
    Monotonic started_;
    std::map<std::string, Cluster> clusters_;
};

}  // namespace druidwatch::recording
