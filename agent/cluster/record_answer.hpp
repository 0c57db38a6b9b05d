#pragma once

#include "cluster/cluster_view.hpp"

namespace druidwatch::cluster {

/// What an input has changed in a view. The caller reacts to it.
struct Effects {
    bool changed = false;              ///< it means something new, so the cluster must be evaluated
    bool is_first_answer = false;      ///< of a check that the first view does not wait for
    std::optional<Tier> suspect{};     ///< the change may be a sign of trouble in this tier
    bool leader_in_doubt = false;      ///< a latch has changed, or two masters say that they lead
    bool properties_reported = false;  ///< by a master
    bool endpoint_changed = false;     ///< they name another address of the metadata store
    bool primary_found = false;        ///< the metadata store has a new primary, or has one again
    bool manager_wanted = false;       ///< its failover manager may have news
    bool replica_connected = false;    ///< to a server of MySQL or MariaDB
    bool server_seen_twice = false;    ///< two database nodes lead to one server
    bool endpoint_shuts_down = false;  ///< the server at Druid's address begins to refuse logins
    bool node_shuts_down = false;  ///< a database node has refused one more login for that reason

    bool concerns_probes() const {
        return leader_in_doubt || properties_reported || primary_found || manager_wanted ||
               replica_connected || server_seen_twice || endpoint_shuts_down || node_shuts_down;
    }
};

/// Stores the answer, and updates what the agent concludes from it. Ignores it if its node is gone.
Effects record_answer(ClusterView& view, const Answer& answer, const config::Global& global);

}  // namespace druidwatch::cluster
