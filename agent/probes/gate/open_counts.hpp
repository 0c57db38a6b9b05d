#pragma once

#include <algorithm>
#include <map>
#include <string>

#include "base/time.hpp"

namespace druidwatch::probes {

/// Remembers the Coordinators at which a command has exited while its `loadstatus` request was
/// still running. Nagios runs `check` every minute, and each run would leave one more thread of
/// Druid busy. So the next request waits for as long as these requests have had no answer there: at
/// least a minute, at most an hour.
/// The same holds for the request that makes a leader read the metadata store.
class OpenCounts {
  public:
    struct Pause {
        Monotonic since;
        Monotonic until;
    };
    using ByUrl = std::map<std::string, Pause>;

    OpenCounts() = default;
    explicit OpenCounts(ByUrl pauses) : pauses_(std::move(pauses)) {}

    bool holds_back(const std::string& url, Monotonic now) const {
        const auto found = pauses_.find(url);
        return found != pauses_.end() && now < found->second.until;
    }

    void note_left_open(const std::string& url, Monotonic now) {
        auto& pause = pauses_.try_emplace(url, Pause{now, now}).first->second;
        pause.until = now + std::clamp<Monotonic::duration>(now - pause.since, 1min, 1h);
    }
    void note_answer(const std::string& url) { pauses_.erase(url); }

    const ByUrl& pauses() const { return pauses_; }

  private:
    ByUrl pauses_;
};

}  // namespace druidwatch::probes
