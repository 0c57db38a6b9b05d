#pragma once

#include <stop_token>

#include "stopping/answer.hpp"
#include "watch/reload/settings.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::stopping {

/// The longest time for reading the details.
inline constexpr seconds longest_reading{120};

/// The agent publishes a snapshot each second.
inline constexpr seconds oldest_snapshot{3};

/// Returns what is known of the clusters now. It is called before and after the details are read.
using Look = std::function<watch::SnapshotPtr()>;

/// Answers a question, as the API and `--format=json` have it. It sends requests on a loop of its
/// own, and waits for them.
boost::json::object advise(const Question& question, const Look& look,
                           const watch::Settings& settings, const std::stop_token& stop = {});

/// Does the same for the loss of each host and each zone.
std::vector<Part> advise_on_losses(const watch::Snapshot& snapshot,
                                   const watch::Settings& settings);

/// The answer about one node from the view alone, for the page; nullopt if it is no node that can
/// stop.
std::optional<Answer> advise_from_view(const cluster::ClusterView& view, const std::string& node,
                                       Monotonic now);

}  // namespace druidwatch::stopping
