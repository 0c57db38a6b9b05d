#pragma once

#include "probes/druid/http_probe.hpp"

namespace druidwatch::probes::druid {

/// Sends one query of `druid.queries` to the Brokers in turn, and after a failure to further
/// Brokers. A query has one probe for all Brokers, so that its load does not grow with their
/// number, and so that it never runs twice at a time.
class NamedQueryProbe final : public Probe {
  public:
    NamedQueryProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
                    config::NamedQuery query);

  private:
    struct Target {
        std::string node;
        std::string url;
        std::string group{};
        bool is_suspect = false;  ///< it has failed this query while another Broker was right
    };

    net::Task<void> ask_in_turn(Round& round);
    net::Task<cluster::QueryRound> ask_until_decided(std::vector<Target> targets);
    /// nullopt if the query has not reached the node.
    net::Task<std::optional<cluster::QueryTry>> ask(Target target);

    /// The suspects, and then the other nodes that take queries, beginning with the next in turn.
    std::vector<Target> targets_in_order() const;
    bool may_need_virtual_storage() const;
    void plan_next_round(const cluster::QueryRound& last);
    /// nullptr for a moment after a reload.
    const cluster::NamedQuery* known() const;

    std::shared_ptr<Dependencies> dependencies_;
    const config::NamedQuery query_;
    Poller& poller_;
    std::string last_in_turn_;
    Monotonic paused_until_{};
    Monotonic waits_for_properties_until_ = loop().in(3s);
};

}  // namespace druidwatch::probes::druid
