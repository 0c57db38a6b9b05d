#pragma once

#include <functional>
#include <string_view>

#include "probes/balancer/balancer_probe.hpp"
#include "probes/druid/broker_probe.hpp"
#include "probes/druid/master_probe.hpp"
#include "probes/druid/router_probe.hpp"
#include "probes/zookeeper/ensemble_probe.hpp"
#include "watch/known_cluster.hpp"

namespace druidwatch::watch {

/// Records the answers of the probes in the view of their cluster. It makes the sinks that the
/// probes call. It does no I/O, so the simulation of the tests records its answers by it, too.
///
/// A sink refers to this writer and to the node in the view, which must both outlive it.
struct ViewWriter {
    KnownCluster& known;
    /// Called when an answer has changed the view. `is_harmless`: the change is no sign of trouble,
    /// for example the first answer.
    std::function<void(std::string_view tier, bool is_harmless)> changed;
    /// Called when a master has told its properties.
    std::function<void()> properties_told;
    /// Asks every master at once whether it leads.
    std::function<void()> ask_masters;
    /// Called when the metadata store has a new primary, or has one again. May be empty.
    std::function<void()> found_primary{};

    template <class T>
    probes::Sink<T> sink_into(std::string_view tier, cluster::Track<T>& track) const {
        return [this, tier, &track](cluster::Observation<T>&& observation) {
            const bool first = !track.newest();
            if (track.record(std::move(observation))) changed(tier, first);
        };
    }

    probes::druid::MasterProbe::Sinks sinks_of(cluster::Master& master) const;
    probes::druid::BrokerProbe::Sinks sinks_of(cluster::Broker& broker) const;
    probes::druid::RouterProbe::Sinks sinks_of(cluster::Router& router) const;
    probes::balancer::BalancerProbe::Sinks sinks_of(cluster::Balancer& balancer) const;

    /// By its place in `ZooKeeperView::members`.
    probes::Sink<cluster::ServerState> sink_of_state(std::size_t index) const;
    /// Takes the zxid that a member tells with each ping, and when it was asked and answered.
    std::function<void(std::uint64_t zxid, Instant asked, Instant told)> sink_of_zxid(
        std::size_t index) const;

    /// By its place in `MetadataView::nodes`.
    probes::Sink<cluster::DatabaseState> sink_of_database(std::size_t index) const;

    probes::Sink<cluster::Latch> sink_of_latch(cluster::Role role) const;
    probes::Sink<cluster::Announcements> sink_of_announcements() const;

  private:
    probes::Sink<bool> sink_of_claims(cluster::Master& master, cluster::Role role) const;
    probes::Sink<cluster::Duties> sink_of_duties(cluster::Master& master) const;
};

}  // namespace druidwatch::watch
