#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "base/time.hpp"

namespace druidwatch::cluster {

/// A MiddleManager or an Indexer in the list of the leading Overlord.
struct ListedWorker {
    enum class State { enabled, disabled, blacklisted };

    std::string node;  ///< host:port
    State state = State::enabled;
    std::size_t slots = 0;
    std::size_t used_slots = 0;

    bool operator==(const ListedWorker&) const = default;
};
BOOST_DESCRIBE_ENUM(ListedWorker::State, enabled, disabled, blacklisted)
BOOST_DESCRIBE_STRUCT(ListedWorker, (), (node, state, slots, used_slots))

/// Finds the workers that have left the Overlord's list while they had tasks. A worker that was
/// idle or disabled is not lost, because that is how operators and autoscalers remove one.
class LostWorkers {
  public:
    /// A worker in a new pod has a new address, so the old one may never return.
    static constexpr milliseconds named_for = 1h;

    struct Lost {
        ListedWorker last_listed;
        Monotonic since;
    };

    /// `listed` is ordered by `node`. While it is empty, no lost worker is forgotten.
    void take(std::span<const ListedWorker> listed, Monotonic now);
    void accept_losses() { lost_.clear(); }

    const std::map<std::string, Lost>& by_node() const { return lost_; }

  private:
    std::vector<ListedWorker> with_tasks_;  ///< of the last list, without disabled ones
    std::map<std::string, Lost> lost_;
};

}  // namespace druidwatch::cluster
