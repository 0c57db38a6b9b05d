#pragma once

#include "cluster/all_checks.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::watch {

/// One change that a person can make, with all that is not watched without it.
struct ListedGap {
    std::vector<std::string> unwatched;  ///< such as "the metadata store"
    std::string remedy;                  ///< sentences; keys and commands stand in backquotes
    std::string why{};
    std::vector<std::string> nodes{};  ///< whose answers, or lack of answers, show the gap

    /// "The metadata store (at db1:5432 and db2:5432: no password supplied)".
    std::string title() const;
};

using GapList = std::vector<ListedGap>;

/// Adds the gap, or joins it with the one that has the same remedy. So one missing password is one
/// entry, however many checks it prevents. A gap without a remedy is left out.
void add_to(GapList& list, ListedGap gap);

/// The gap of a node that gives no answer at all, although it may work.
ListedGap gap_of_node(Tier tier, const std::string& node, const Failure& failure,
                      const config::Cluster& file);

/// The one list of what is not watched. `discover`, `audit`, the API and the page show it.
GapList gaps_of(const Snapshot& snapshot, const ClusterSnapshot& cluster);

/// A check whose last request has failed. It refers to the view.
struct FailedCheck {
    cluster::CheckId asked;
    const Failure& failure;
};

/// The checks that fail for a reason that a person can remove.
std::vector<FailedCheck> refused_checks(const cluster::ClusterView& view, Monotonic now);

/// The cluster's part of the configuration; an empty one if the snapshot has none.
const config::Cluster& file_of(const Snapshot& snapshot, const ClusterSnapshot& cluster);

}  // namespace druidwatch::watch
