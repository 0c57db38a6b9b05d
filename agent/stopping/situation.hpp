#pragma once

#include <memory>

#include "stopping/nodes.hpp"
#include "watch/health.hpp"

namespace druidwatch::stopping {

/// Whatever the intervals are, an older answer allows no stop.
inline constexpr seconds oldest_answer{10};

/// Whether the agent knows how the node is now: it has just answered or refused.
bool has_fresh_result(const analysis::Facts& facts, const std::string& node);

/// Whether the node is in a pod that starts, ends or fails. Then nothing may rely on the node.
bool is_in_unready_pod(const cluster::ClusterView& view, const Details& details,
                       const std::string& node);

/// What is known of the Historicals, whichever of them stop.
struct HistoricalsNow {
    struct Server {
        bool is_fit = false;  ///< it is ready, stays, and answers queries
        /// They count other bytes there than the Coordinator.
        std::vector<const cluster::Broker*> doubting_brokers{};
        bool do_brokers_know_more = false;
    };

    std::vector<Server> servers;                       ///< in the order of `Details::servers`
    std::vector<const cluster::Historical*> unlisted;  ///< watched, but not among these
};

/// A cluster at one moment, before any stop. It keeps all that does not depend on which nodes stop,
/// because the page, a plan and an audit ask about each node. Each call must have the same details.
class Situation {
  public:
    using Names = std::set<std::string, std::less<>>;

    Situation(const cluster::ClusterView& view, Monotonic now) : facts(view, now) {}

    /// The nodes that must not count, although they may still answer.
    const Names& unreliable(const Details& details);
    /// The Historicals and Brokers that fail queries, as Druid and the agent name them.
    const Names& failing_queries();
    /// See `analysis::is_restarting`. The Overlords are among the masters.
    const std::vector<std::string>& restarting(Kind kind);
    /// Needs the lists of segments.
    const HistoricalsNow& historicals(const Details& details);

    /// The cluster if these nodes refuse all connections. Valid until the next call.
    const analysis::Facts& without(const Names& nodes);
    /// The parts that are broken or unknown then.
    const std::vector<watch::UnprovedPart>& unproved_without(const Names& nodes);

    const analysis::Facts facts;

  private:
    struct Without {
        Without(const analysis::Facts& before, Names its_nodes);

        Names nodes;
        cluster::ClusterView view;
        analysis::Facts facts;
    };

    std::optional<Names> unreliable_;
    std::optional<Names> failing_queries_;
    std::map<Kind, std::vector<std::string>> restarting_;
    std::optional<HistoricalsNow> historicals_;
    std::unique_ptr<Without> last_without_;
    std::map<Names, std::vector<watch::UnprovedPart>> unproved_;
};

/// The bytes of this server that a Broker knows of.
std::int64_t bytes_known(const cluster::ServersSeen& seen, const std::string& server);

}  // namespace druidwatch::stopping
