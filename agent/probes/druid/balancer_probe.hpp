#pragma once

#include "cluster/druid/balancer.hpp"
#include "probes/druid/query_probe.hpp"

namespace druidwatch::probes::druid {

/// Asks through a load balancer. Routers have no readiness. If they are behind the balancer, a
/// query takes its place, or their health if no query can be sent.
class BalancerProbe final : public QueryProbe {
  public:
    BalancerProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
                  const cluster::Balancer& node);

  private:
    net::Task<void> ask_readiness(Round& round);
    net::Task<void> ask_routers(Round& round);
    net::Task<void> ask_query(Round& round);

    static constexpr milliseconds pairs_apart = 3min;

    Monotonic next_pair_at_ = loop().in(pairs_apart);
    bool has_routers_ = false;  ///< behind it, by its last answer
};

}  // namespace druidwatch::probes::druid
