#include "cluster/memberships.hpp"
#include "config/admin_of_members.hpp"
#include "probes/zookeeper/ensemble_probe.hpp"
#include "probes/zookeeper/handshake_probe.hpp"
#include "probes/zookeeper/member_probe.hpp"
#include "watch/probe_setup.hpp"

namespace druidwatch::watch {
namespace {

using namespace probes::zookeeper;
using cluster::Observation;

constexpr std::string_view zookeeper_tier = "zookeeper";

/// The probes of one ensemble. Some of them must wake others.
struct Ensemble {
    net::Loop& loop;
    cluster::ZooKeeperView& view;
    std::vector<Endpoint> endpoints;
    std::shared_ptr<HandshakeProbe> sessions{};
    std::shared_ptr<EnsembleProbe> tree{};  ///< empty if no base path is configured
    std::vector<std::shared_ptr<MemberProbe>> members{};

    /// Latches must not be read through members that do not belong to the ensemble.
    void avoid_strangers() const {
        if (!tree) return;
        const auto all = cluster::compare_memberships(view, loop.now().mono).of;
        std::vector<Endpoint> strangers;
        for (std::size_t i = 0; i < endpoints.size(); ++i) {
            if (!cluster::has_the_ensembles_data(all[i])) strangers.push_back(endpoints[i]);
        }
        tree->avoid(std::move(strangers));
    }
};

std::optional<net::TlsFiles> tls_of(const config::ZooKeeper& zookeeper) {
    if (!zookeeper.tls) return {};
    return net::TlsFiles{zookeeper.tls->ca_file, zookeeper.tls->cert_file, zookeeper.tls->key_file};
}

std::vector<Member> members_of(const ProbeSetup& setup) {
    const auto& zookeeper = *setup.cluster.zookeeper;
    std::optional<net::Digest> digest;
    if (zookeeper.digest) {
        digest = net::Digest{zookeeper.digest->username,
                             secret(setup.secrets, zookeeper.digest->password_file)};
    }
    std::vector<Member> members;
    for (const auto& endpoint : zookeeper.ensemble) {
        members.push_back({.endpoint = endpoint,
                           .tls = tls_of(zookeeper),
                           .digest = digest,
                           .port_protocol = std::make_shared<PortProtocol>(
                               setup.context.loop, endpoint, zookeeper.tls.has_value())});
    }
    return members;
}

std::shared_ptr<HandshakeProbe> make_sessions(const ProbeSetup& setup,
                                              const std::vector<Member>& members) {
    auto& view = *setup.writer.known.view().zookeeper;
    std::vector<probes::Sink<cluster::NewSession>> sinks;
    for (auto& member : view.members)
        sinks.push_back(setup.writer.sink_into(zookeeper_tier, member.new_session));
    auto sessions = probes::make_probe<HandshakeProbe>(
        setup.context, setup.cluster.name, members, setup.global.poll.zookeeper_session,
        [sinks](std::size_t member, Observation<cluster::NewSession> observation) {
            sinks[member](std::move(observation));
        });
    // After a reload, the view may know this from before. The first `mntr` would tell it too late:
    // a local session that is granted before would end a QuorumLost that still lasts.
    sessions->demand_commits(view.has_local_sessions());
    return sessions;
}

probes::Sink<cluster::Membership> config_node_into(const ProbeSetup& setup,
                                                   const std::weak_ptr<Ensemble>& weak) {
    auto& node = setup.writer.known.view().zookeeper->config_node;
    return [&node, weak,
            changed = setup.writer.changed](Observation<cluster::Membership> observation) {
        const bool first = !node.newest();
        const auto* before = node.last_answer();
        const bool reconfigured =
            before && observation.answer && *before->answer != *observation.answer;
        if (node.record(std::move(observation))) changed(zookeeper_tier, first);
        const auto ensemble = reconfigured ? weak.lock() : nullptr;
        if (!ensemble) return;
        for (const auto& member : ensemble->members) member->ask_membership();
    };
}

std::shared_ptr<EnsembleProbe> make_tree(const ProbeSetup& setup,
                                         const std::vector<Member>& members,
                                         const std::weak_ptr<Ensemble>& ensemble) {
    const auto& writer = setup.writer;
    return probes::make_probe<EnsembleProbe>(
        setup.context, setup.cluster.name, members, setup.cluster.zookeeper->base_path,
        EnsembleProbe::Sinks{.latch = {writer.sink_of_latch(cluster::Role::coordinator),
                                       writer.sink_of_latch(cluster::Role::overlord)},
                             .announcements = writer.sink_of_announcements(),
                             .config_node = config_node_into(setup, ensemble)});
}

AdminLocation::Places admin_of(const ProbeSetup& setup, std::size_t index) {
    const auto& zookeeper = *setup.cluster.zookeeper;
    std::shared_ptr<net::HttpCredentials> credentials;
    if (const auto files = tls_of(zookeeper)) {
        credentials = std::make_shared<net::HttpCredentials>(net::HttpCredentials{.tls = *files});
    }
    const auto at = [&](const std::string& url) -> std::optional<probes::HttpTarget> {
        if (url.empty()) return {};
        return probes::HttpTarget{setup.http, url, credentials};
    };
    return {.named = at(config::admin_of_members(zookeeper).by_member[index]),
            .usual = at(config::usual_admin_of(zookeeper, zookeeper.ensemble[index]))};
}

std::shared_ptr<MemberProbe> make_member(const ProbeSetup& setup, const Member& endpoint,
                                         std::size_t index, const std::weak_ptr<Ensemble>& weak) {
    auto& view = *setup.writer.known.view().zookeeper;
    auto& member = view.members[index];
    MemberProbe::Sinks sinks{.ruok = setup.writer.sink_into(zookeeper_tier, member.ruok)};
    sinks.state = [&view, weak, record = setup.writer.sink_of_state(index)](
                      Observation<cluster::ServerState> seen) {
        record(std::move(seen));
        const auto ensemble = weak.lock();
        if (!ensemble) return;
        ensemble->sessions->demand_commits(view.has_local_sessions());
        ensemble->avoid_strangers();
    };
    sinks.membership = [&member, weak,
                        changed = setup.writer.changed](Observation<cluster::Membership> seen) {
        const bool first = !member.membership.newest();
        if (!member.membership.record(std::move(seen))) return;
        changed(zookeeper_tier, first);
        if (const auto ensemble = weak.lock()) ensemble->avoid_strangers();
    };
    sinks.on_lost = [weak, index](const Failure&) {
        const auto ensemble = weak.lock();
        if (ensemble) ensemble->sessions->ask_now(index, cluster::Trigger::connection_closed);
    };
    sinks.on_overdue = [weak] {
        if (const auto ensemble = weak.lock()) ensemble->sessions->ask_all_soon();
    };
    sinks.on_zxid = setup.writer.sink_of_zxid(index);
    sinks.base_node = setup.writer.sink_into(zookeeper_tier, member.base_node);
    const config::Pace membership{cluster::membership_interval, cluster::membership_interval};
    return probes::make_probe<MemberProbe>(
        setup.context, endpoint, admin_of(setup, index), setup.cluster.zookeeper->base_path,
        MemberProbe::Paces{setup.global.poll.zookeeper_member, membership}, std::move(sinks));
}

}  // namespace

void add_zookeeper_probes(const ProbeSetup& setup, TierProbes& probes) {
    if (!setup.cluster.zookeeper) return;
    const auto members = members_of(setup);
    const auto ensemble =
        std::make_shared<Ensemble>(Ensemble{.loop = setup.context.loop,
                                            .view = *setup.writer.known.view().zookeeper,
                                            .endpoints = setup.cluster.zookeeper->ensemble});
    ensemble->sessions = make_sessions(setup, members);
    if (!setup.cluster.zookeeper->base_path.empty()) {
        ensemble->tree = make_tree(setup, members, ensemble);
    }
    for (std::size_t i = 0; i < members.size(); ++i) {
        ensemble->members.push_back(make_member(setup, members[i], i, ensemble));
    }
    // Each of its probes keeps the Ensemble alive.
    const auto add = [&](std::string_view its_tier, druidwatch::probes::Probe* probe) {
        probes.push_back({its_tier, std::shared_ptr<druidwatch::probes::Probe>(ensemble, probe)});
    };
    add(zookeeper_tier, ensemble->sessions.get());
    for (const auto& member : ensemble->members) add(zookeeper_tier, member.get());
    if (!ensemble->tree) return;
    add("coordinator", ensemble->tree.get());
    probes.back().waits_for = Occasion::properties_told;
    probes.back().react = [&tree = *ensemble->tree, &view = setup.writer.known.view(),
                           &base_path = setup.cluster.zookeeper->base_path] {
        if (!view.druid) return;
        const auto path = view.druid->coordinator_path(base_path);
        if (!path.empty()) tree.read_coordinator_latch_below(path);
    };
}

}  // namespace druidwatch::watch
