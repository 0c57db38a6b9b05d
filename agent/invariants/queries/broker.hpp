#pragma once

#include "analysis/queries/brokers.hpp"
#include "invariants/verdict.hpp"

namespace druidwatch::invariants::broker {

inline constexpr milliseconds none_serving_hold = 5s;
/// The hold of NoneServing if the only sign is that no Broker is announced.
inline constexpr milliseconds unannounced_hold = 2min;
/// The hold of ViewDiverges if the Broker only lacks the segments of a server.
inline constexpr milliseconds lacks_segments_hold = 5min;

// Each function is the row of the same name in the catalog's broker tier.
Verdict none_serving(const Facts& facts);
Verdict no_redundancy(const Facts& facts);
Verdicts not_ready(const cluster::ClusterView& view, Monotonic now);
Verdicts query_fails(const cluster::ClusterView& view, Monotonic now);
Verdicts view_diverges(const cluster::ClusterView& view, Monotonic now);

/// Whether any Broker serves, by its own answers or by witnesses; nullopt if that is not known. The
/// rules of balancers and Routers ask this before they blame their node. It never asks them back.
std::optional<bool> is_any_serving(const Facts& facts);

/// Whether the Brokers' NoneServing is the one page for the queries, if entry points with this
/// status fail, too. Brokers that are only silent do not explain an entry point that is proved to
/// fail.
bool explains_entry_point(const Facts& facts, Status status);

/// Whether it is the Router's own fault that it has no Broker for `service`.
bool is_fault_of_router(const Facts& facts, const cluster::Router& router,
                        const std::string& service);

/// How many Brokers serve of the druid.service that has the fewest; nullopt if that is not known.
std::optional<int> fewest_serving(const Facts& facts);

}  // namespace druidwatch::invariants::broker
