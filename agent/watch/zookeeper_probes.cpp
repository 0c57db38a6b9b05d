#include "cluster/zookeeper/memberships.hpp"
#include "config/admin_of_members.hpp"
#include "probes/zookeeper/ensemble_probe.hpp"
#include "probes/zookeeper/handshake_probe.hpp"
#include "probes/zookeeper/member_probe.hpp"
#include "watch/probe_setup.hpp"
#include "watch/reload/credentials.hpp"

namespace druidwatch::watch {
namespace {

using namespace probes::zookeeper;

/// The probes of one ensemble. Some of them must wake others.
struct Ensemble {
    net::Loop& loop;
    const cluster::ZooKeeperView& view;
    std::vector<Endpoint> endpoints;
    std::shared_ptr<HandshakeProbe> sessions{};
    std::shared_ptr<EnsembleProbe> tree{};  ///< empty if no base path is configured
    std::vector<std::shared_ptr<MemberProbe>> members{};

    std::optional<cluster::Membership> config{};  ///< as /zookeeper/config last reported it

    /// Call it when the view has the answer.
    void react_to(const cluster::Answer& answer) {
        if (answer.to(cluster::checks::mntr)) sessions->demand_commits(view.has_local_sessions());
        if (answer.to(cluster::checks::mntr) || answer.to(cluster::checks::conf)) avoid_strangers();
        const auto* seen = answer.to(cluster::checks::config_node);
        if (!seen || !seen->answer) return;
        const auto before = std::exchange(config, *seen->answer);
        if (!before || before == config) return;
        for (const auto& member : members) member->ask_membership();
    }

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

std::vector<Member> members_of(const ProbeSetup& setup) {
    const auto& zookeeper = *setup.cluster->zookeeper;
    std::optional<net::Digest> digest;
    if (zookeeper.digest) {
        digest = net::Digest{zookeeper.digest->username,
                             secret(*setup.secrets, zookeeper.digest->password_file)};
    }
    std::vector<Member> members;
    for (const auto& server : setup.view.servers->members) {
        const Endpoint endpoint{server.host, server.port};
        members.push_back({.endpoint = endpoint,
                           .tls = zookeeper.tls.transform(files_of),
                           .digest = digest,
                           .port_protocol = std::make_shared<PortProtocol>(
                               setup.context.loop, endpoint, zookeeper.tls.has_value()),
                           .label = server.node});
    }
    return members;
}

AdminLocation::Places admin_of(const ProbeSetup& setup, const Endpoint& member, std::size_t index) {
    const auto& zookeeper = *setup.cluster->zookeeper;
    std::shared_ptr<net::HttpCredentials> credentials;
    if (const auto files = zookeeper.tls.transform(files_of)) {
        credentials = std::make_shared<net::HttpCredentials>(net::HttpCredentials{.tls = *files});
    }
    const auto at = [&](const std::string& url) -> std::optional<probes::HttpTarget> {
        if (url.empty()) return {};
        return probes::HttpTarget{setup.http, url, credentials};
    };
    return {
        .named =
            at(zookeeper.admin.empty() ? "" : config::admin_of_members(zookeeper).by_member[index]),
        .usual = at(config::usual_admin_of(zookeeper, member))};
}

/// The probes of an ensemble work together, so they have one origin.
std::shared_ptr<const ProbeOrigin> origin_of_ensemble(const ProbeSetup& setup) {
    auto section = *setup.cluster->zookeeper;
    section.max_outstanding_requests = 0;
    section.max_latency = {};
    const auto password =
        section.digest ? secret(*setup.secrets, section.digest->password_file) : "";
    return std::make_shared<ProbeOrigin>(
        ProbeOrigin{std::move(section), setup.view.servers->members, {password}});
}

}  // namespace

void add_zookeeper_probes(const ProbeSetup& setup, TierProbes& probes) {
    if (setup.view.servers->members.empty()) return;
    const auto members = members_of(setup);
    const auto ensemble = std::make_shared<Ensemble>(
        Ensemble{.loop = setup.context.loop, .view = *setup.view.zookeeper});
    for (const auto& member : members) ensemble->endpoints.push_back(member.endpoint);
    const auto& base_path = setup.cluster->zookeeper->base_path;
    // The probes stop when the Ensemble is destroyed, and call nobody after that.
    auto& all = *ensemble;
    auto context = setup.context;
    context.sink = [&all, sink = setup.context.sink](const cluster::Answer& answer) {
        sink(answer);
        all.react_to(answer);
    };
    all.sessions = probes::make_probe<HandshakeProbe>(context, setup.cluster->name, members);
    // After a reload, the view may know this from before. The first `mntr` would tell it too late:
    // a local session that is granted before would end a QuorumLost that still lasts.
    all.sessions->demand_commits(all.view.has_local_sessions());
    if (!base_path.empty())
        all.tree =
            probes::make_probe<EnsembleProbe>(context, setup.cluster->name, members, base_path);
    for (std::size_t i = 0; i < members.size(); ++i) {
        const MemberProbe::Listener listener{
            .on_lost =
                [&all, i](const Failure&) {
                    all.sessions->ask_now(i, cluster::Trigger::connection_closed);
                },
            .on_overdue = [&all] { all.sessions->ask_all_soon(); }};
        all.members.push_back(probes::make_probe<MemberProbe>(
            context, members[i], admin_of(setup, members[i].endpoint, i), base_path, listener));
    }
    // Each of its probes keeps the Ensemble alive.
    const auto add = [&, origin = origin_of_ensemble(setup)](Tier its_tier,
                                                             druidwatch::probes::Probe* probe) {
        probes.push_back({.tier = its_tier, .probe = {ensemble, probe}, .origin = origin});
    };
    add(Tier::zookeeper, ensemble->sessions.get());
    for (const auto& member : ensemble->members) add(Tier::zookeeper, member.get());
    if (!ensemble->tree) return;
    add(Tier::coordinator, ensemble->tree.get());
    probes.back().react = [&tree = *ensemble->tree, &view = setup.view,
                           base_path](const cluster::Effects& effects) {
        if (!effects.properties_reported) return;
        if (!view.druid) return;
        const auto path = view.druid->coordinator_path(base_path);
        if (!path.empty()) tree.read_coordinator_latch_below(path);
    };
}

}  // namespace druidwatch::watch
