#pragma once

#include "cluster/druid/router.hpp"
#include "probes/druid/query_probe.hpp"
#include "probes/druid/samples/sample_sender.hpp"

namespace druidwatch::probes::druid {

/// Asks a Router. Its blocking requests run one after the other, because only one may run at a
/// time.
class RouterProbe final : public QueryProbe {
  public:
    RouterProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
                const cluster::Router& node);

  private:
    net::Task<void> ask_health(Round& round);
    net::Task<void> ask_brokers(Round& round);
    net::Task<void> ask_routed_leaders(Round& round);
    net::Task<void> ask_processes(Round& round);
    /// Measures how long a small query takes through this Router.
    net::Task<void> ask_sample(Round& round);
    /// This Router in the view, if queries pass through it; else nullptr.
    const cluster::Router* serving() const;

    std::array<const cluster::Check<cluster::Router, bool>*, 2> routed_{
        &checks::routed_leader<cluster::Role::coordinator>,
        &checks::routed_leader<cluster::Role::overlord>};
    std::set<std::string> brokers_;  ///< in its last list
    bool reaches_coordinator_ = false;
    bool has_management_proxy_ = true;
    bool has_answered_ = false;
    Poller* samples_ = nullptr;
    SampleSender sender_{checks::router_samples, dependencies(), gate(), special()};
    std::optional<std::size_t> sampled_in_;  ///< the number of the last round
};

}  // namespace druidwatch::probes::druid
