#pragma once

// Finds the data servers for which a Broker fails queries. The probes need that to choose the next
// query, and the rules to choose the culprit.

#include <set>

#include "cluster/queries/query_log.hpp"

namespace druidwatch::cluster {

/// Queries of samples that have failed through one Broker for one data server. It refers to the
/// log.
struct FailedTries {
    static constexpr int most_weight = 3;
    /// With so many of these, the Broker gets no queries for further servers.
    static constexpr std::size_t most_per_broker = 3;

    /// That server. Until an error or further queries show it, all servers that it may be.
    std::vector<std::string> suspects;
    Instant since;
    const Try* last = nullptr;
    std::optional<Monotonic> timed_out_at{};  ///< the last time
    /// A failure adds one, up to `most_weight`, and a success takes one away. So one lucky answer
    /// does not clear a server that fails most queries.
    int weight = 1;
    bool is_confirmed = false;  ///< by a second failure
    /// No failure was a timeout or has named a data server. Such errors come from the Broker's own
    /// code.
    bool is_error_of_broker = true;
    bool has_any_passed = false;  ///< a query through this Broker has worked since `since`
};

/// Goes through the tries of one Broker. A success clears only the servers that it has reached. A
/// failure that is not repeated within `stale_after` is forgotten.
std::vector<FailedTries> failed_tries(std::span<const Try> tries, milliseconds stale_after,
                                      Monotonic now);

/// The same at the time of the Broker's last round of small samples, or of large ones.
std::vector<FailedTries> failed_samples(const DruidView& druid, const Broker& broker);
std::vector<FailedTries> failed_large_samples(const DruidView& druid, const Broker& broker);

std::set<std::string> suspects_of(std::span<const FailedTries> all);

inline bool awaits_confirmation(std::span<const FailedTries> all) {
    return !all.empty() && std::ranges::none_of(all, &FailedTries::is_confirmed);
}

}  // namespace druidwatch::cluster
