#pragma once

#include "probes/gate/gates.hpp"
#include "stopping/advice.hpp"
#include "stopping/list_budget.hpp"
#include "stopping/shared_reading.hpp"
#include "watch/reload/settings.hpp"

namespace druidwatch::stopping {

/// The longest time for reading the details.
inline constexpr seconds longest_reading{120};

/// The nodes that a request names.
struct FoundNodes {
    std::vector<std::string> nodes;  ///< sorted, as on the page
    std::string
        cluster;  ///< that the request names, or the only one that has such a node; or empty
    std::vector<std::string> restarted{};  ///< those of `nodes` whose return the agent sees
};

/// Answers the requests of `ok-to-stop` beside an agent, on its loop. It reads what the agent's
/// view lacks, the cheap things first. Requests that come at the same time share these readings.
///
/// It must outlive the loop's tasks.
class Adviser {
  public:
    /// `settings` returns those of the newest snapshot on the board.
    Adviser(probes::Gates& gates, const watch::SnapshotBoard& board,
            std::function<watch::SettingsPtr()> settings)
        : gates_(gates), board_(board), settings_(std::move(settings)) {}

    net::Task<Advice> advise(Request request);
    /// The error has a sentence for each name that no cluster has.
    net::Task<std::expected<FoundNodes, std::string>> find_nodes(Request request);
    /// Judges the loss of each host and each zone.
    net::Task<std::vector<Part>> advise_on_losses();

  private:
    /// What all requests about one cluster share.
    struct Readings {
        Readings(Adviser& adviser, const std::string& cluster);

        SharedReading<Details> nodes;
        SharedReading<Details> pods;
        SharedReading<Details> segments;
        ListBudget budget;
    };

    net::Task<Details> read_nodes(std::string cluster);
    net::Task<Details> read_pods(std::string cluster);
    net::Task<Details> read_segments(std::string cluster, ListBudget& budget);
    net::Task<void> add_places(const Request& request, const Subject& subject, bool needs_all_nodes,
                               Monotonic deadline);
    net::Task<void> add_cheap_details(const Request& request, const Subject& subject,
                                      bool needs_all_nodes, Monotonic deadline);
    net::Task<void> add_segments(const Request& request, const Subject& subject,
                                 Monotonic deadline);
    net::Task<Advice> judge_now(Request request, DetailsByCluster details, Judge judge_nodes);
    Readings& readings_of(const std::string& cluster);
    bool is_watched(const cluster::ClusterView& then) const;
    bool has_druid(const std::string& cluster) const;
    bool is_view_fresh() const;

    probes::Gates& gates_;
    const watch::SnapshotBoard& board_;
    std::function<watch::SettingsPtr()> settings_;
    std::map<std::string, Readings> readings_;  ///< by cluster
};

}  // namespace druidwatch::stopping
