#pragma once

#include <deque>
#include <map>
#include <ranges>

#include "cluster/changes/change.hpp"

namespace druidwatch::cluster {

/// The last changes of a cluster. Alerts look here for what came before them, and the history takes
/// each new one from here.
class ChangeLog {
  public:
    /// More than a rolling restart of a thousand nodes gives.
    static constexpr std::size_t capacity = 5000;
    static constexpr milliseconds kept_for = 24h;

    void add(Change change) {
        ++counts_[change.kind];
        ++total_;
        while (!recent_.empty() &&
               (recent_.size() >= capacity || recent_.front().at < change.at - kept_for))
            recent_.pop_front();
        recent_.push_back(std::move(change));
    }

    /// In the order in which they were found.
    const std::deque<Change>& recent() const { return recent_; }
    /// The changes that were added since `total()` had this value.
    auto since(std::size_t total) const {
        return recent_ |
               std::views::drop(recent_.size() - std::min(total_ - total, recent_.size()));
    }

    std::size_t total() const { return total_; }
    std::size_t count(Change::Kind kind) const {
        return counts_.contains(kind) ? counts_.at(kind) : 0;
    }

  private:
    std::deque<Change> recent_;
    std::map<Change::Kind, std::size_t> counts_;
    std::size_t total_ = 0;
};

}  // namespace druidwatch::cluster
