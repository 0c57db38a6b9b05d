#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "alerting/alert.hpp"
#include "analysis/gap.hpp"
#include "config/config.hpp"
#include "history/parts.hpp"
#include "invariants/evaluation.hpp"
#include "invariants/headroom.hpp"

namespace druidwatch::watch {

using history::PartState;

struct Part {
    std::string_view name;  ///< the name of a tier, "queries" or "data"
    PartState state = PartState::unknown;
};

/// The verdict about a whole cluster. The page, the API, the metrics and the exit status of
/// `status` and `check` all take it from here, so that they can't disagree.
struct Health {
    /// False if a part is broken; for ingestion, only with a critical alert. True if every watched
    /// part is proved. With a `druid` section, both roles and the queries must be among them.
    /// Otherwise nullopt.
    std::optional<bool> is_healthy;
    std::vector<Part> parts;
    /// What a person reads first: whether the cluster works, what is wrong and for how long, how
    /// many more failures it survives, and what is not watched.
    std::string sentence;
    std::string
        fault_age{};         ///< a part of the sentence, ", for 14 s"; empty if it has no such part
    WallTime fault_since{};  ///< from when `fault_age` counts
};

/// `alerts` are the cluster's own, worst first.
Health health_of(const cluster::ClusterView& view,
                 const std::vector<invariants::EvaluatedInvariant>& evaluated,
                 const std::vector<invariants::Headroom>& headroom,
                 const std::vector<alerting::Alert>& alerts, Instant now);

/// What `Health::sentence` names as not watched. A refused check is not among these, because an
/// alert tells of it. gaps/gap_list.hpp has the whole list.
analysis::Gaps gaps_in_summary(const cluster::ClusterView& view, Monotonic now);

/// The parts that the fault of this alert breaks.
history::PartSet parts_broken_by(const alerting::Alert& alert);

/// The parts whose time counts as maintenance: they are not proved, and a window covers them. A
/// fault outside of all windows is never maintenance. `failovers`: see planned_failovers.hpp.
history::PartSet parts_in_maintenance(const std::string& cluster, const Health& health,
                                      const std::vector<alerting::Alert>& alerts,
                                      const std::vector<config::Maintenance>& open_windows,
                                      const std::set<Tier>& failovers = {});

/// A watched part that is broken or unknown.
struct UnprovedPart : Part {
    std::string why;  ///< sentences
};

/// Evaluates a view that has no alerts, such as the view after a stop. A critical violation counts
/// without its hold.
std::vector<UnprovedPart> unproved_parts(const analysis::Facts& facts);

}  // namespace druidwatch::watch
