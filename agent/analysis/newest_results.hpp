#pragma once

#include <boost/container/flat_map.hpp>

#include "cluster/cluster_view.hpp"

namespace druidwatch::analysis {

/// The newest answer or failure of a node, whatever it was asked.
struct NewestResult {
    /// `unknown`: it refused a login, and was not asked again since.
    cluster::ProbeStatus reach = cluster::ProbeStatus::unknown;
    Monotonic at{};
    const Failure* failure = nullptr;  ///< as the view has it; nullptr if it answered
    WallTime ended_at{};               ///< when the answer or the failure came
    bool is_evidence = true;           ///< false if it is too old
};

/// By node. The keys refer to the view.
using NewestResults = boost::container::flat_map<std::string_view, NewestResult>;

/// Leaves out nodes whose newest result is too old to be evidence.
NewestResults find_newest_results(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::analysis
