#include "watch/view_writer.hpp"

namespace druidwatch::watch {

using cluster::Observation;
using cluster::Role;
using probes::balancer::BalancerProbe;
using probes::druid::BrokerProbe;
using probes::druid::MasterProbe;
using probes::druid::RouterProbe;

MasterProbe::Sinks ViewWriter::sinks_of(cluster::Master& master) const {
    const auto coordinator = name_of(Role::coordinator);
    MasterProbe::Sinks sinks{
        .properties =
            [this, &master](Observation<cluster::DruidProperties> observation) {
                sink_into("master", master.properties)(std::move(observation));
                cluster::follow_database_user(known.view());
                properties_told();
            },
        .duties = sink_of_duties(master),
        .servers = sink_into(coordinator, master.servers),
        .cluster = sink_into(coordinator, master.cluster),
    };
    for (const auto role : cluster::both_roles) {
        auto* answers = master.role(role);
        if (!answers) continue;
        const auto index = static_cast<std::size_t>(role);
        sinks.leads[index] = sink_of_claims(master, role);
        sinks.leader[index] = sink_into(name_of(role), answers->leader);
        sinks.request[index] = sink_into(name_of(role), answers->request);
    }
    return sinks;
}

probes::Sink<bool> ViewWriter::sink_of_claims(cluster::Master& master, Role role) const {
    auto& view = *known.view().druid;
    return [&view, &master, role, this](Observation<bool> observation) {
        const auto now = observation.answered.mono;
        const bool claims = observation.answer && *observation.answer;
        const bool first = !master.role(role)->leads.newest();
        if (view.record_claim(master, role, std::move(observation))) changed(name_of(role), first);
        // Two masters claim to lead. This may be two leaders or a hand-over. The next answers
        // decide, so ask at once.
        const bool undecided = claims && view.claimants(role, now).size() > 1 &&
                               !proven_overlap(view.history_of(role).claims);
        if (undecided) ask_masters();
    };
}

probes::Sink<cluster::Duties> ViewWriter::sink_of_duties(cluster::Master& master) const {
    return [&master, this](Observation<cluster::Duties> observation) {
        const bool first = !master.duties.newest();
        const bool news = master.record_duties(std::move(observation));
        if (news) changed(name_of(Role::coordinator), first);
    };
}

BrokerProbe::Sinks ViewWriter::sinks_of(cluster::Broker& broker) const {
    return {.ready = sink_into("broker", broker.ready),
            .query = sink_into("broker", broker.query),
            .servers = sink_into("broker", broker.servers),
            .settings = sink_into("broker", broker.settings)};
}

RouterProbe::Sinks ViewWriter::sinks_of(cluster::Router& router) const {
    return {.healthy = sink_into("router", router.healthy),
            .routed_leader = {sink_into("router", router.routed_leader[0]),
                              sink_into("router", router.routed_leader[1])},
            .query = sink_into("router", router.query),
            .brokers = sink_into("router", router.brokers),
            .cluster = sink_into("router", router.cluster)};
}

BalancerProbe::Sinks ViewWriter::sinks_of(cluster::Balancer& balancer) const {
    const auto passages = [&balancer, this](Observation<bool> observation) {
        const bool first = !balancer.ready.newest();
        const bool news = balancer.record_passage(std::move(observation));
        if (news) changed("balancer", first);
    };
    const auto answerers = [&balancer, this](Observation<cluster::AnsweredBy> observation) {
        // A balancer spreads the requests over all Brokers. So it is no sign of trouble if another
        // Broker answers than before.
        if (balancer.record_answerer(std::move(observation))) changed("balancer", true);
    };
    return {passages, answerers, sink_into("balancer", balancer.query)};
}

probes::Sink<cluster::ServerState> ViewWriter::sink_of_state(std::size_t index) const {
    auto& view = *known.view().zookeeper;
    return [&view, index, this](Observation<cluster::ServerState> observation) {
        const bool first = !view.members[index].state.newest();
        if (view.record_state(index, std::move(observation))) changed("zookeeper", first);
    };
}

std::function<void(std::uint64_t, Instant, Instant)> ViewWriter::sink_of_zxid(
    std::size_t index) const {
    auto& view = *known.view().zookeeper;
    return [&view, index, this](std::uint64_t zxid, Instant asked, Instant told) {
        const bool first = !view.members[index].log;
        if (view.record_zxid(index, zxid, asked, told)) changed("zookeeper", first);
    };
}

probes::Sink<cluster::DatabaseState> ViewWriter::sink_of_database(std::size_t index) const {
    auto& view = *known.view().metadata;
    return [&view, index, this](Observation<cluster::DatabaseState>&& observation) {
        const bool first = !view.nodes[index].state.newest();
        const auto now = observation.answered.mono;
        const bool had_primary = view.primary(now) != nullptr;
        if (view.record(index, std::move(observation))) changed("metadata", first);
        const bool is_new =
            !view.failovers.empty() && view.failovers.front().first_proof_of_new.mono == now;
        const bool is_back = !first && !had_primary && view.primary(now);
        if ((is_new || is_back) && found_primary) found_primary();
    };
}

probes::Sink<cluster::Latch> ViewWriter::sink_of_latch(Role role) const {
    auto& latch = known.view().zookeeper->latch_of(role);
    return [&latch, role, this](Observation<cluster::Latch> seen) {
        const bool first = !latch.track.newest();
        if (!latch.record(std::move(seen))) return;
        changed(name_of(role), first);
        ask_masters();
    };
}

probes::Sink<cluster::Announcements> ViewWriter::sink_of_announcements() const {
    auto& view = *known.view().zookeeper;
    return [&view, this](Observation<cluster::Announcements> seen) {
        const bool first = !view.announcements.newest();
        if (view.record_announcements(std::move(seen))) changed("zookeeper", first);
    };
}

}  // namespace druidwatch::watch
