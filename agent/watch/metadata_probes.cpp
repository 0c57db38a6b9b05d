#include "probes/mysql/node_probe.hpp"
#include "probes/postgresql/node_probe.hpp"
#include "watch/probe_setup.hpp"

namespace druidwatch::watch {
namespace {

constexpr std::string_view metadata_tier = "metadata";

using DatabaseSink = probes::Sink<cluster::DatabaseState>;

using Kind = probes::DatabaseProbe::Kind;

const std::string& druid_user_of(const ProbeSetup& setup) {
    return setup.writer.known.view().metadata->druid_user.name;
}

template <class NodeProbe>
std::shared_ptr<probes::DatabaseProbe> probe_of_product(const ProbeSetup& setup,
                                                        const config::DatabaseTarget& target,
                                                        Kind kind, DatabaseSink sink) {
    const auto& store = *setup.cluster.metadata_store;
    const auto& poll = setup.global.poll;
    typename NodeProbe::Settings settings{
        .target = {.endpoint = target.endpoint,
                   .parameters = target.parameters,
                   .password = secret(setup.secrets, store.password_file)},
        .druid_user = druid_user_of(setup),
        .kind = kind};
    return probes::make_probe<NodeProbe>(
        setup.context, std::move(settings),
        kind == Kind::node ? poll.database : poll.database_endpoint, std::move(sink));
}

TierProbe probe_of(const ProbeSetup& setup, const config::DatabaseTarget& target, Kind kind,
                   DatabaseSink sink) {
    const bool mysql = setup.cluster.metadata_store->kind == config::DatabaseKind::mysql;
    const auto make = mysql ? probe_of_product<probes::mysql::NodeProbe>
                            : probe_of_product<probes::postgresql::NodeProbe>;
    auto probe = make(setup, target, kind, std::move(sink));
    TierProbe made{.tier = metadata_tier, .probe = probe};
    if (kind == Kind::endpoint) {
        made.waits_for = Occasion::primary_found;
        made.react = [probe] { probe->look_for_primary(); };
    } else {
        made.waits_for = Occasion::properties_told;
        made.react = [probe, &setup, user = druid_user_of(setup)]() mutable {
            if (user == druid_user_of(setup)) return;
            user = druid_user_of(setup);
            probe->set_druid_user(user);
            probe->ask_now();
        };
    }
    return made;
}

/// Makes a probe for an endpoint. It opens a new connection for each question, because only a new
/// connection shows to which server the endpoint leads now. Each connection is a login, and a login
/// by SCRAM needs much CPU time: with one login every 2 s, the logins took half of the agent's CPU
/// time. So the endpoint has an interval of its own, `poll.database_endpoint`.
TierProbe probe_of_endpoint(const ProbeSetup& setup, const config::DatabaseTarget& target,
                            cluster::DatabaseNode& host) {
    return probe_of(setup, target, Kind::endpoint,
                    setup.writer.sink_into(metadata_tier, host.state));
}

}  // namespace

void add_metadata_probes(const ProbeSetup& setup, TierProbes& probes) {
    if (!setup.cluster.metadata_store) return;
    const auto& store = *setup.cluster.metadata_store;
    auto& view = *setup.writer.known.view().metadata;
    for (std::size_t i = 0; i < store.nodes.size(); ++i) {
        probes.push_back(
            probe_of(setup, store.nodes[i], Kind::node, setup.writer.sink_of_database(i)));
    }
    if (store.endpoint) {
        probes.push_back(probe_of_endpoint(setup, *store.endpoint, view.endpoint->hosts.front()));
    }
}

TierProbes probes_of_told_endpoint(const ProbeSetup& setup) {
    // The agent does not use the login in the connectURI. It uses the user and the TLS settings of
    // the first configured node.
    auto target = setup.cluster.metadata_store->nodes.front();
    const auto& database = setup.writer.known.view().metadata->endpoint->database;
    if (!database.empty()) target.parameters["dbname"] = database;
    TierProbes probes;
    for (auto& host : setup.writer.known.view().metadata->endpoint->hosts) {
        target.endpoint = *parse_endpoint(host.node);  // `follow_connect_uri` wrote it
        probes.push_back(probe_of_endpoint(setup, target, host));
    }
    return probes;
}

}  // namespace druidwatch::watch
