#pragma once

#include "probes/gate/gates.hpp"
#include "stopping/list_budget.hpp"
#include "stopping/nodes.hpp"
#include "watch/reload/settings.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::stopping {

/// Reads parts of the `Details` of one cluster, with one request at a time. Each part has a
/// function that adds to the details.
class DetailsReader {
  public:
    /// The snapshot must have the cluster.
    DetailsReader(probes::Gates& gates, const watch::SnapshotBoard& board,
                  watch::SettingsPtr settings, const std::string& cluster, Details& details);

    /// Asks the leaders for the Historicals and the workers, which the view may lack.
    net::Task<void> read_nodes();
    /// Lists the pods of the watched namespaces, and of those in the names of nodes.
    net::Task<void> read_pods();
    /// Finds the hosts and zones of all nodes.
    net::Task<void> read_places(const Request& request);
    /// Lists the workers again.
    net::Task<void> read_workers();
    net::Task<void> ask_workers(Monotonic deadline);
    /// Reads what the tasks on these nodes need: the offsets of their replicas, and their jobs.
    net::Task<void> read_tasks(const Nodes& nodes, const Request& request);
    net::Task<void> read_balancers(const Nodes& nodes);
    net::Task<void> read_segments(ListBudget& budget);

  private:
    template <class T>
    net::Task<Result<T>> ask(std::string url, cluster::CheckRequest what,
                             Result<T> (*parse)(int, std::string_view), milliseconds timeout);
    /// Stores the answer. Or sets `error`, and returns false.
    template <class T>
    net::Task<bool> ask_leader(cluster::Role role, cluster::CheckRequest what,
                               Result<T> (*parse)(int, std::string_view), T& into,
                               std::string& error);

    net::Task<void> look_up(std::set<std::string> hosts);
    std::set<std::string> supervisors_with_replicas(const Nodes& nodes) const;
    std::string obstacle_to_lists(const ListBudget& budget) const;
    net::Task<bool> read_list(SegmentServer& server, Segments& segments);
    net::Task<bool> read_brokers(Segments& segments);
    net::Task<bool> renew_servers();
    std::string url_of(const SegmentServer& server) const;

    probes::Gates& gates_;
    net::Loop& loop_;
    watch::SettingsPtr settings_;
    watch::SnapshotPtr snapshot_;  ///< as of the beginning
    const cluster::ClusterView& view_;
    Monotonic now_;  ///< the time of the view
    const config::Cluster& config_;
    milliseconds timeout_;
    probes::Caller caller_;
    Details& details_;
};

/// nullptr if the snapshot has no such cluster.
const cluster::ClusterView* view_called(const watch::Snapshot& snapshot,
                                        const std::string& cluster);

}  // namespace druidwatch::stopping
