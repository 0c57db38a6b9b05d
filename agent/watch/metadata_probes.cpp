#include "probes/mysql/node_probe.hpp"
#include "probes/postgresql/node_probe.hpp"
#include "watch/probe_setup.hpp"

namespace druidwatch::watch {
namespace {

using Kind = probes::DatabaseProbe::Kind;

const std::string& druid_user_of(const ProbeSetup& setup) {
    return setup.view.metadata->druid_user.name;
}

template <class NodeProbe>
std::shared_ptr<probes::DatabaseProbe> probe_of_product(const ProbeSetup& setup,
                                                        const config::DatabaseTarget& target,
                                                        Kind kind) {
    const auto& store = *setup.cluster.metadata_store;
    typename NodeProbe::Settings settings{
        .target = {.endpoint = target.endpoint,
                   .parameters = target.parameters,
                   .password = secret(setup.secrets, store.password_file)},
        .druid_user = druid_user_of(setup),
        .kind = kind};
    return probes::make_probe<NodeProbe>(setup.context, std::move(settings));
}

TierProbe probe_of(const ProbeSetup& setup, const config::DatabaseTarget& target, Kind kind) {
    const bool mysql = setup.cluster.metadata_store->kind == config::DatabaseKind::mysql;
    const auto make = mysql ? probe_of_product<probes::mysql::NodeProbe>
                            : probe_of_product<probes::postgresql::NodeProbe>;
    auto probe = make(setup, target, kind);
    TierProbe made{.tier = Tier::metadata, .probe = probe};
    if (kind == Kind::endpoint) {
        made.waits_for = &cluster::Effects::primary_found;
        made.react = [probe] { probe->look_for_primary(); };
    } else {
        made.waits_for = &cluster::Effects::properties_reported;
        made.react = [probe, &setup, user = druid_user_of(setup)]() mutable {
            if (user == druid_user_of(setup)) return;
            user = druid_user_of(setup);
            probe->set_druid_user(user);
            probe->ask_now();
        };
    }
    return made;
}

}  // namespace

void add_metadata_probes(const ProbeSetup& setup, TierProbes& probes) {
    if (!setup.cluster.metadata_store) return;
    const auto& store = *setup.cluster.metadata_store;
    for (const auto& node : store.nodes) probes.push_back(probe_of(setup, node, Kind::node));
    if (store.endpoint) probes.push_back(probe_of(setup, *store.endpoint, Kind::endpoint));
}

TierProbes probes_of_reported_endpoint(const ProbeSetup& setup) {
    // The agent does not use the login in the connectURI. It uses the user and the TLS settings of
    // the first configured node.
    auto target = setup.cluster.metadata_store->nodes.front();
    const auto& database = setup.view.metadata->endpoint->database;
    if (!database.empty()) target.parameters["dbname"] = database;
    TierProbes probes;
    for (const auto& host : setup.view.metadata->endpoint->hosts) {
        target.endpoint = *parse_endpoint(host.node);  // `follow_connect_uri` wrote it
        probes.push_back(probe_of(setup, target, Kind::endpoint));
    }
    return probes;
}

}  // namespace druidwatch::watch
