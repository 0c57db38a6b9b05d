#pragma once

#include <span>

#include "cluster/cluster_view.hpp"

// Whether the masters reach the metadata store. A leader shows that itself, by `StoreRead`. A
// standby redirects that request, so only its sessions at the primary show it.
namespace druidwatch::analysis {

enum class DatabaseAccess {
    not_checked,  ///< nothing can show it in this cluster
    works,
    in_doubt,
    fails,
};

struct AccessOfMaster {
    DatabaseAccess access = DatabaseAccess::not_checked;
    cluster::Evidence evidence{};  ///< unless it works or is not checked
};

/// The masters that lead in any role.
std::vector<const cluster::Master*> leading_masters(const cluster::ClusterView& view,
                                                    Monotonic now);

AccessOfMaster access_of_leader(const cluster::ClusterView& view, const cluster::Master& leader,
                                Monotonic now);

/// What the slow reads of a leader show.
struct Slowness {
    cluster::SlowRead longest;  ///< of the last five minutes
    Monotonic last_answer;
    /// A read was slow although it was sent after a slow answer. That is not so at the end of an
    /// outage, when only the reads that have hung are answered late.
    bool is_repeated = false;
};

/// nullopt if no read was slow in the last two minutes.
std::optional<Slowness> slowness_of(std::span<const cluster::SlowRead> reads, Monotonic now);

/// Each master reads its configuration from the store once a minute (ConfigManager.java). The
/// access fails if the master's host has left out two of these reads, while other hosts used the
/// store.
AccessOfMaster access_of_standby(const cluster::ClusterView& view, const cluster::Master& standby,
                                 Monotonic now);

/// The error of the master's last read, as a sentence after a space; else empty.
std::string failed_read_of(const cluster::Master& master, Monotonic now);

/// For each master of the role that runs and is known to lack its access, a sentence after a space.
std::string masters_without_database(const cluster::ClusterView& view, cluster::Role role,
                                     Monotonic now);

}  // namespace druidwatch::analysis
