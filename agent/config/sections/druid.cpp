#include "config/sections/sections.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {
namespace {

bool lists_no_process(const Druid& druid) {
    return druid.coordinators.empty() && druid.overlords.empty() && druid.brokers.empty() &&
           druid.routers.empty() && druid.load_balancers.empty();
}

void check_druid(Druid& druid, const Value& map, Problems& problems) {
    druid.client.follow_redirects = false;  // a standby's redirect is its answer
    druid.has_no_load_balancer =
        druid.load_balancers.empty() && map.find("load_balancers") != nullptr;
    if (druid.discovery == Discovery::kubernetes) {
        refuse_beside_pods({"coordinators", "overlords", "brokers", "historicals"}, map, problems);
    } else if (druid.discovery == Discovery::coordinator && druid.coordinators.empty()) {
        problems.add(map.place, "discovery by the Coordinator needs a list of Coordinators",
                     "add coordinators: [http://host:8081]");
    } else if (druid.discovery == Discovery::router && druid.routers.empty()) {
        problems.add(map.place, "discovery through a Router needs a list of Routers",
                     "add routers: [http://host:8888]");
    } else if (druid.discovery != Discovery::zookeeper && lists_no_process(druid)) {
        problems.add(map.place, "no process of Druid is listed",
                     "add coordinators, brokers, routers or load_balancers");
    } else if ((!druid.data_sources.empty() || !druid.queries.empty()) &&
               !druid.finds_all_kinds() && druid.brokers.empty() && druid.routers.empty() &&
               druid.load_balancers.empty()) {
        problems.add(map.place,
                     std::string(druid.data_sources.empty() ? "queries" : "data_sources") +
                         " needs a node that takes queries",
                     "add brokers, routers or load_balancers");
    }
}

/// `k8s` is Druid's own word for it.
Codec<Discovery> discovery() {
    return one_of<Discovery>({{"zookeeper", Discovery::zookeeper},
                              {"coordinator", Discovery::coordinator},
                              {"router", Discovery::router},
                              {"dns", Discovery::dns},
                              {"static", Discovery::fixed},
                              {"kubernetes", Discovery::kubernetes},
                              {"k8s", Discovery::kubernetes}});
}

Key<Druid> balancers_key(const std::vector<std::string_view>& pages) {
    auto balancers = key("load_balancers", &Druid::load_balancers, urls(pages),
                         "The addresses in front of the Brokers. An empty list says that there is "
                         "no load balancer.");
    balancers.write = [write = balancers.write](const Druid& druid) {
        return druid.has_no_load_balancer ? std::optional(list({})) : write(druid);
    };
    return balancers;
}

}  // namespace

Codec<Druid> druid_section() {
    const std::vector<std::string_view> pages{"/status"};
    Section<Druid> section{
        "a map with discovery, coordinators, brokers, ...",
        {key("discovery", &Druid::discovery, discovery(),
             "How the agent finds processes that are not listed here. `zookeeper`: it reads their "
             "announcements in ZooKeeper. `coordinator`: it asks the Coordinator's cluster "
             "endpoint. `router`: it asks through the Routers. `dns`: it asks every address of "
             "each listed name. `kubernetes`: it watches their pods. `static`: it looks for no "
             "others. Without a section `zookeeper`, "
             "the default is `router` if Routers are the only listed processes, and else "
             "`static`."),
         selector_key<Druid>(), namespace_key<Druid>(),
         key("coordinators", &Druid::coordinators, urls(pages),
             "Each Coordinator. A master with both roles belongs here."),
         key("overlords", &Druid::overlords, urls(pages),
             "Each Overlord. Not needed if every master has both roles."),
         key("brokers", &Druid::brokers, urls(pages), "Each Broker."),
         key("routers", &Druid::routers, urls(pages), "Each Router."),
         key("historicals", &Druid::historicals, urls(pages),
             "Each Historical. The Coordinator reports lost segments also without this list."),
         balancers_key(pages), data_sources_key(),
         key("sample_queries", &Druid::sample_queries, boolean(),
             "Whether the agent proves with small queries that the Brokers get rows from each "
             "Historical and streaming task. Its user needs READ on data sources."),
         key("queries", &Druid::queries, named_queries(),
             "At most 20 SQL queries of your own, which the agent sends to the Brokers in turn.")},
        check_druid};
    return map_of(with_keys(std::move(section), &Druid::client, client_keys()));
}

}  // namespace druidwatch::config
