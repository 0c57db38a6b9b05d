#pragma once

#include <map>

#include "simulation/model/server.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::simulation {

/// Writes down each change of what an agent concludes: verdicts with their holds, alerts, parts and
/// chat messages. If two builds write the same trace, a change of the code has changed no
/// behaviour.
///
///     00:21.050 verdict broker NodeDown b1:8082: violated, hold 10000 ms: b1:8082 is down: ...
///     00:31.050 alert broker NodeDown b1:8082: firing, warning, violated since ...
class Trace {
  public:
    /// Call it after each step of the agent.
    void take(watch::SnapshotPtr snapshot, Time now);
    void add(Time now, std::string_view subject, std::string_view text);

    const std::string& text() const { return text_; }

  private:
    watch::SnapshotPtr last_;
    std::map<std::string, std::string> lines_;  ///< the last text about each subject
    std::string text_;
};

/// "violated, hold 10000 ms: b1:8082 is down: ..." for each verdict that does not hold.
std::map<std::string, std::string> lines_of(const invariants::Evaluation& evaluated);

}  // namespace druidwatch::simulation
