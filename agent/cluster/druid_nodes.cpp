#include "cluster/druid_nodes.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "base/endpoint.hpp"
#include "base/url.hpp"

namespace druidwatch::cluster {
namespace {

/// Gives each configured URL its label: host:port. If a gateway has several processes behind one
/// host:port, the label also has the path.
class Labels {
  public:
    explicit Labels(const config::Druid& druid) {
        for (const auto* urls : {&druid.coordinators, &druid.overlords, &druid.brokers,
                                 &druid.routers, &druid.load_balancers}) {
            for (const auto& url : *urls) paths_[address_of_url(url)].insert(path_of_url(url));
        }
    }

    Process process_at(const std::string& url) const {
        auto label = address_of_url(url);
        const bool is_gateway = paths_.at(label).size() > 1;
        if (is_gateway) label += path_of_url(url);
        return {.node = std::move(label), .url = url};
    }

  private:
    std::map<std::string, std::set<std::string_view>> paths_;
};

}  // namespace

Master& NodeMaker::add_role(DruidView& view, const Process& process, Role role) const {
    const auto& poll = global_.poll;
    const auto timeout = global_.poll_timeout;
    auto master = std::ranges::find(view.masters, process.node, &Master::node);
    if (master == view.masters.end()) {
        master = view.masters.insert(
            master,
            Master{
                process, {}, Track<DruidProperties>(poll.properties.interval, timeout).shallow()});
        master->duties = Track<Duties>(poll.duties.interval, timeout).shallow();
        master->servers =
            Track<ServersSeen>(poll.broker_view.interval, timeout).shallow(server_lists_compared);
        master->cluster = Track<Announcements>(cluster_interval, timeout).shallow();
    }
    master->roles[static_cast<std::size_t>(role)] = RoleAnswers{
        .leads = Track<bool>(poll.master.interval, timeout).shallow(),
        .leader =
            Track<NamedLeader>(poll.master_slow.interval, timeout).shallow(leader_answers_compared),
        .request = Track<LeaderRequest>(poll.master_slow.interval, timeout).shallow()};
    return *master;
}

Broker& NodeMaker::add_broker(DruidView& view, const Process& process) const {
    const auto& poll = global_.poll;
    const auto timeout = global_.poll_timeout;
    return view.brokers.emplace_back(Broker{
        process, Track<bool>(poll.broker.interval, timeout).shallow(),
        Track<QueryResult>(poll.broker_query.interval, timeout).shallow(),
        Track<ServersSeen>(poll.broker_view.interval, timeout).shallow(server_lists_compared),
        Track<BrokerSettings>(poll.properties.interval, timeout).shallow()});
}

Balancer& NodeMaker::add_balancer(DruidView& view, const Process& process) const {
    const auto timeout = global_.poll_timeout;
    return view.balancers.emplace_back(
        Balancer{process, Track<bool>(global_.poll.balancer.interval, timeout),
                 Track<AnsweredBy>(answerer_interval, timeout),
                 Track<QueryResult>(global_.poll.broker_query.interval, timeout).shallow()});
}

Router& NodeMaker::add_router(DruidView& view, const Process& process) const {
    const auto& poll = global_.poll;
    const auto timeout = global_.poll_timeout;
    const auto routed = Track<bool>(poll.router_slow.interval, timeout);
    return view.routers.emplace_back(
        Router{process,
               Track<bool>(poll.router.interval, timeout),
               {routed, routed},
               Track<QueryResult>(poll.broker_query.interval, timeout).shallow(),
               Track<RouterBrokers>(poll.router_slow.interval, timeout).shallow(),
               Track<Announcements>(cluster_interval, timeout).shallow()});
}

DruidView configured_druid(const config::Druid& druid, const config::Global& global) {
    const NodeMaker make(global);
    const Labels labels(druid);
    const auto process_at = [&](const auto& url) { return labels.process_at(url); };
    DruidView view;
    view.looks_for_masters = druid.finds_all_kinds() || !druid.coordinators.empty();
    view.looks_for_brokers = druid.finds_all_kinds() || !druid.brokers.empty();
    for (const auto& url : druid.load_balancers) make.add_balancer(view, process_at(url));
    if (druid.discovery == config::Discovery::dns) return view;  // one name stands for many nodes
    for (const auto& url : druid.coordinators) {
        make.add_role(view, process_at(url), Role::coordinator);
    }
    const auto& overlords = druid.overlords.empty() ? druid.coordinators : druid.overlords;
    for (const auto& url : overlords) make.add_role(view, process_at(url), Role::overlord);
    for (const auto& url : druid.brokers) make.add_broker(view, process_at(url));
    for (const auto& url : druid.routers) make.add_router(view, process_at(url));
    return view;
}

}  // namespace druidwatch::cluster
