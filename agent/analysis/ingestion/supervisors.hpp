#pragma once

#include <string>
#include <vector>

#include "analysis/gap.hpp"
#include "analysis/ingestion/figures.hpp"
#include "cluster/cluster_view.hpp"

namespace druidwatch::analysis {

/// The names are public: the API and the metrics have them.
BOOST_DEFINE_ENUM_CLASS(SupervisorState, reading, stopped, lost, suspended, unknown, not_watched,
                        not_publishing, completed, keeps_no_rows)

std::string_view name_of(SupervisorState state);

/// One supervisor as rules, health, metrics and page see it. It refers to the view.
struct SupervisorStatus {
    const std::string& id;
    const cluster::Supervisor& known;
    SupervisorState state;
    std::string why{};  ///< it has stopped, is unknown or is not watched
    /// It is unknown, although an Overlord leads and no fault of the metadata store is known.
    bool lacks_report = false;
};

/// Ordered by their ids.
std::vector<SupervisorStatus> supervisors(const cluster::ClusterView& view, Monotonic now);

/// nullopt if it is not known, or if the supervisor is suspended or reads only up to bounds.
std::optional<Lag> lag_of(const SupervisorStatus& supervisor, Monotonic now);

/// For TargetUnknown: the supervisors whose status an Overlord that works does not report.
std::optional<cluster::Evidence> unreported_supervisors(const cluster::ClusterView& view,
                                                        Monotonic now);

/// For "Not watched: ...": the supervisors about which the agent can prove nothing.
Gaps unwatched_ingestion(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::analysis
