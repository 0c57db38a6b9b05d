#include "watch/discovery/discovered_processes.hpp"

#include <algorithm>
#include <set>

#include "base/endpoint.hpp"
#include "base/text.hpp"
#include "cluster/all_checks.hpp"
#include "cluster/discovery/discovery.hpp"

namespace druidwatch::watch {
namespace {

using cluster::Announcement;
using cluster::Announcements;
using cluster::ClusterView;
using cluster::Observation;
using Reported = std::optional<Observation<Announcements>>;

Reported answered(const cluster::ObservationHistory<Announcements>& history, Monotonic now) {
    const auto* seen = history.evidence(now);
    return seen && seen->answer ? std::optional(*seen) : std::nullopt;
}

bool is_this_host(const std::string& host, net::Resolver& resolver) {
    return is_loopback(host) || is_same_host(resolver, "localhost", host) == true;
}

/// Whether druid.host of a master is localhost although the agent asks it on another host.
bool is_master_elsewhere_on_localhost(const cluster::Master& master, net::Resolver& resolver) {
    const auto* reported = master.properties.last_answer();
    const auto asked_at = endpoint_of_url(master.url);
    return reported && is_loopback(reported->answer->host) && asked_at &&
           !is_this_host(asked_at->host, resolver);
}

/// Leaves out processes that call their host localhost if that is another host than ours.
/// `reported_by` is the node that reported them. It may be this host under its own name. But only
/// ZooKeeper may run here, and Druid elsewhere.
Reported within_reach(Reported reported, const ClusterView& view, const std::string& told_by,
                      net::Resolver& resolver) {
    if (!reported) return reported;
    const auto reporter = parse_endpoint(told_by);
    const bool is_reported_here =
        (!reporter || is_this_host(reporter->host, resolver)) &&
        std::ranges::none_of(view.druid->masters, [&](const auto& master) {
            return is_master_elsewhere_on_localhost(master, resolver);
        });
    if (is_reported_here) return reported;
    std::erase_if(reported->answer->processes,
                  [](const auto& process) { return is_loopback(process.host); });
    return reported;
}

Reported by_zookeeper(const ClusterView& view, net::Resolver& resolver, Monotonic now) {
    if (!view.zookeeper) return {};
    auto seen = answered(view.zookeeper->announcements, now);
    if (!seen || !view.zookeeper->belongs(seen->answer->read_through, now)) return {};
    const auto told_by = seen->answer->read_through;
    return within_reach(std::move(seen), view, told_by, resolver);
}

/// Whether the list of processes was never read, but may be soon. At the agent's start the first
/// try often fails: the session with ZooKeeper is not open yet, or the Coordinator is busy.
bool may_soon_be_read(const cluster::ObservationHistory<Announcements>& history, Monotonic now,
                      milliseconds max_wait) {
    if (history.last_answer()) return false;
    if (!history.newest()) return true;
    const auto reason = history.newest()->answer.error().reason;
    return reason != Reason::not_allowed && reason != Reason::authentication &&
           now < *history.failing_since() + max_wait;
}

/// Whether this leading Coordinator may soon list the processes for the first time. The agent can't
/// always ask it: without a proven quorum of ZooKeeper, it asks no blocking requests.
bool may_soon_list(const cluster::Master& leader, Monotonic now, milliseconds max_wait) {
    const auto& leads_since = leader.role(cluster::Role::coordinator)->leads_since;
    return leads_since && now < leads_since->mono + max_wait &&
           may_soon_be_read(leader.cluster, now, max_wait);
}

/// Whether this master has just begun to lead and was not asked for the list yet.
bool is_asked_for_list_soon(const cluster::Master& master) {
    const auto* coordinator = master.role(cluster::Role::coordinator);
    return coordinator && coordinator->leads_since && !master.cluster.newest() &&
           coordinator->leads.newest()->answered.mono <
               coordinator->leads_since->mono + first_list_timeout;
}

/// Makes an observation of what is true now; nullopt if no process is named.
Reported reported_now(Announcements all, Instant now) {
    if (all.processes.empty()) return {};
    return Observation<Announcements>{.asked = now, .answered = now, .answer = std::move(all)};
}

Announcement announcement_of(const std::string& url, std::string role, const Endpoint& endpoint) {
    const bool tls = url.starts_with("https:");
    return {.role = std::move(role),
            .host = endpoint.host,
            .plaintext_port = tls ? -1 : static_cast<int>(endpoint.port),
            .tls_port = tls ? static_cast<int>(endpoint.port) : -1};
}

/// The masters that known masters name as leaders. One of these may be new to us.
Reported by_named_leaders(const ClusterView& view, Instant now) {
    Announcements all{.whole = false};
    for (const auto role : cluster::both_roles) {
        for (const auto& master : view.druid->masters) {
            const auto* answers = master.role(role);
            const auto* named = answers ? answers->leader.current(now.mono) : nullptr;
            const auto endpoint = named ? endpoint_of_url(named->url) : std::nullopt;
            if (!endpoint) continue;
            auto leader = announcement_of(named->url, std::string(announced_name(role)), *endpoint);
            if (!is_localhost_elsewhere(leader, master.node)) {
                all.processes.push_back(std::move(leader));
            }
        }
    }
    return reported_now(std::move(all), now);
}

/// The masters that others call the leader of a role that they do not have.
std::set<const cluster::Master*> leaders_without_role(const cluster::DruidView& druid,
                                                      Monotonic now) {
    std::set<const cluster::Master*> found;
    for (const auto role : cluster::both_roles) {
        std::string_view last_url;  // nearly always, all masters name the same leader
        for (const auto& reporter : druid.masters) {
            const auto* named =
                reporter.role(role) ? reporter.role(role)->leader.current(now) : nullptr;
            if (!named || std::exchange(last_url, named->url) == named->url) continue;
            const auto leader = address_of_url(named->url);
            for (const auto& master : druid.masters) {
                if (!master.role(role) && master.is_called(leader)) found.insert(&master);
            }
        }
    }
    return found;
}

/// The configured masters and their roles, if others call one of them the leader of a role that the
/// configuration does not give it. It has that role, too: a Coordinator may also work as Overlord.
Reported by_roles_that_masters_lead(const ClusterView& view, Instant now) {
    const auto with_both_roles = leaders_without_role(*view.druid, now.mono);
    if (with_both_roles.empty()) return {};
    Announcements all{.whole = false};
    for (const auto& master : view.druid->masters) {
        const auto endpoint = endpoint_of_url(master.url);
        if (!endpoint) continue;
        for (const auto role : cluster::both_roles) {
            if (!master.role(role) && !with_both_roles.contains(&master)) continue;
            all.processes.push_back(
                announcement_of(master.url, std::string(announced_name(role)), *endpoint));
        }
    }
    return reported_now(std::move(all), now);
}

/// The process that the list has for this node. nullptr if it has none, or several: then the
/// address of the node leads to several processes.
template <class Node>
const Announcement* listed_as(const Node& node, const Announcements& all,
                              const cluster::SameHost& same_host) {
    const Announcement* found = nullptr;
    for (const auto& process : all.processes) {
        const bool is_its =
            is_of_kind(process, node) &&
            (is_announced_as(node, process) || leads_to(node, process, same_host) == true);
        if (!is_its) continue;
        if (found && names_of(*found) != names_of(process)) return nullptr;
        found = &process;
    }
    return found;
}

/// Whether this master answers, but the agent does not know the name that Druid has for it.
bool is_nameless(const cluster::Master& master, Monotonic now) {
    const bool answers = std::ranges::any_of(cluster::both_roles, [&](cluster::Role role) {
        return master.role(role) && master.role(role)->leads.current(now);
    });
    return answers && master.own_name.empty() && !master.was_announced;
}

/// The configured processes that the leading Coordinator lists. A host that has lost its power is
/// as silent as one behind a broken network, but the Coordinator soon does not list it any more.
/// The masters keep the roles that the configuration gives them.
Reported by_list_of_leader(const ClusterView& view, net::Resolver& resolver, Monotonic now) {
    const auto leaders = view.druid->claimants(cluster::Role::coordinator, now);
    if (leaders.size() != 1) return {};
    auto listed = within_reach(answered(leaders.front()->cluster, now), view, leaders.front()->node,
                               resolver);
    if (!listed) return {};
    const cluster::SameHost same_host = [&](const auto& one, const auto& other) {
        return is_same_host(resolver, one, other);
    };
    const auto may_be_any = [&](const cluster::Master& master) {
        return is_nameless(master, now) && !listed_as(master, *listed->answer, same_host);
    };
    if (std::ranges::any_of(view.druid->masters, may_be_any)) return {};
    Announcements known;
    const cluster::AnnouncementIndex index(*listed->answer);
    const auto keep = [&](const auto& node, std::string_view kind) {
        const auto* process = listed_as(node, index.candidates_for(node), same_host);
        if (!process) return;
        known.processes.push_back(*process);
        known.processes.back().role = kind;
    };
    for_each_process_kind(*view.druid, [&](const auto& nodes) {
        for (const auto& node : nodes) {
            const auto roles = as_listed(node).roles;
            if (roles.empty()) keep(node, node.kind.announced_as.front());
            for (const auto role : roles) keep(node, announced_name(role));
        }
    });
    if (known.processes.empty()) return {};
    listed->answer = std::move(known);
    return listed;
}

/// The processes that the leading Coordinator lists. A standby only knows who leads.
Reported by_coordinator(const ClusterView& view, net::Resolver& resolver, Instant now) {
    const auto leaders = view.druid->claimants(cluster::Role::coordinator, now.mono);
    // Two leaders may be one process with two addresses, such as its own and that of a Service.
    // Then either has the list. If they are two processes, it is not known whose list is right.
    const bool may_be_one =
        leaders.size() == 1 || std::ranges::any_of(leaders, &cluster::Master::may_be_another);
    for (const auto* leader : leaders) {
        auto listed = may_be_one ? answered(leader->cluster, now.mono) : Reported{};
        if (listed) return within_reach(std::move(listed), view, leader->node, resolver);
    }
    // A Service may have led to the leader for its list, and lead to a standby now. Only that whole
    // list shows that the Service is no master of its own.
    for (const auto& master : view.druid->masters) {
        if (!master.may_be_another || view.druid->names_compared) continue;
        if (auto listed = answered(master.cluster, now.mono))
            return within_reach(std::move(listed), view, master.node, resolver);
    }
    return by_named_leaders(view, now);
}

/// The announcements in ZooKeeper, from which the Coordinator makes its list. An agent that starts
/// while the leader is silent would otherwise find no Broker, and no Router as a witness. They
/// count only if they name a known master, because another cluster may use the same ZooKeeper.
Reported instead_of_first_list(const ClusterView& view, const config::Druid& druid,
                               net::Resolver& resolver, Monotonic now) {
    if (knows_all_masters(view, druid) || now < view.started.mono + first_list_timeout) return {};
    auto announced = by_zookeeper(view, resolver, now);
    const auto is_known_master = [&](const Announcement& process) {
        return std::ranges::any_of(view.druid->masters, [&](const cluster::Master& master) {
            return is_announced_as(master, process);
        });
    };
    if (!announced || std::ranges::none_of(announced->answer->processes, is_known_master))
        return {};
    announced->answer->whole = false;
    return announced;
}

/// The masters and Brokers that were listed through this Router, or else the Brokers that it knows.
Reported through_router(const cluster::Router& router, bool tls, Instant now) {
    if (auto listed = answered(router.cluster, now.mono)) return listed;
    const auto* known = router.brokers.current(now.mono);
    if (!known) return {};
    Announcements all{.whole = false};
    for (const auto& [service, brokers] : known->services) {
        for (const auto& broker : brokers) {
            const auto endpoint = parse_endpoint(broker);
            if (!endpoint) continue;
            all.processes.push_back(announcement_of(tls ? "https:" : "http:", "BROKER", *endpoint));
            all.processes.back().service = service;
        }
    }
    return reported_now(std::move(all), now);
}

/// Whether the first list through this Router may still come. It tells the ports of a Broker for
/// both schemes, and the Router's own list of Brokers does not.
bool may_soon_list(const cluster::Router& router, Monotonic now) {
    const auto& routed = router.routed_leader[static_cast<std::size_t>(cluster::Role::coordinator)];
    const auto* reaches = routed.current(now);
    return !router.cluster.newest() && (!routed.newest() || (reaches && *reaches));
}

Reported by_routers(const ClusterView& view, const config::Druid& druid, net::Resolver& resolver,
                    Instant now) {
    auto best = by_coordinator(view, resolver, now);
    for (const auto& router : view.druid->routers) {
        if ((best && best->answer->whole) || may_soon_list(router, now.mono)) continue;
        auto its = within_reach(through_router(router, druid.client.tls.has_value(), now), view,
                                router.node, resolver);
        const bool has_more =
            its && (!best || its->answer->processes.size() > best->answer->processes.size());
        if (has_more) best = std::move(its);
    }
    // The addresses in the file are those that users take. If one is a Service of Kubernetes, the
    // Routers behind it must not replace it.
    if (best)
        std::erase_if(best->answer->processes,
                      [](const auto& one) { return one.role == "ROUTER"; });
    return best;
}

/// What the name server says about the names of a file with `discovery: dns`.
struct ResolvedNames {
    bool is_hurried = false;  ///< a process is missing, so an old answer may blame it wrongly

    Announcements processes;
    std::vector<cluster::UnresolvedName> unresolved;

    void add(const std::vector<std::string>& urls, const std::string& role,
             net::Resolver& resolver) {
        for (const auto& url : urls) {
            const auto endpoint = endpoint_of_url(url);
            if (!endpoint) continue;
            // The resolver keeps the last addresses even if the name has none any more.
            const auto addresses =
                is_hurried ? resolver.known(endpoint->host, 5s) : resolver.known(endpoint->host);
            const auto error = resolver.last_error(endpoint->host);
            const bool has_none = error && !error->is_temporary;
            if (has_none || !addresses) {
                unresolved.push_back({parse_tier(lower_case(role)).value(), to_string(*endpoint),
                                      error ? error->text : "", has_none});
                processes.whole = processes.whole && has_none;
                continue;
            }
            for (const auto& address : net::of_one_family(*addresses)) {
                processes.processes.push_back(
                    announcement_of(url, role, Endpoint{address.to_string(), endpoint->port}));
            }
        }
    }
};

ResolvedNames resolve_names(const config::Druid& druid, net::Resolver& resolver,
                            bool is_hurried = false) {
    ResolvedNames names{.is_hurried = is_hurried};
    names.add(druid.coordinators, "COORDINATOR", resolver);
    names.add(druid.overlords.empty() ? druid.coordinators : druid.overlords, "OVERLORD", resolver);
    for_each_process_kind(*cluster::view_of_all_tables().druid,
                          [&]<class Node>(const cluster::NodesOfKind<Node>&) {
                              if (Node::kind.urls)
                                  names.add(druid.*Node::kind.urls,
                                            std::string(Node::kind.announced_as.front()), resolver);
                          });
    return names;
}

Reported by_dns(const ClusterView& view, const config::Druid& druid, net::Resolver& resolver,
                Instant now) {
    return Observation<Announcements>{
        .asked = now,
        .answered = now,
        .answer = resolve_names(druid, resolver, is_any_missing(*view.druid, now.mono)).processes};
}

}  // namespace

Reported discovered_processes(const ClusterView& view, const config::Druid& druid,
                              net::Resolver& resolver, Instant now) {
    switch (druid.discovery) {
        case config::Discovery::zookeeper:
            return by_zookeeper(view, resolver, now.mono);
        case config::Discovery::coordinator:
            if (auto announced = instead_of_first_list(view, druid, resolver, now.mono))
                return announced;
            return by_coordinator(view, resolver, now);
        case config::Discovery::router:
            return by_routers(view, druid, resolver, now);
        case config::Discovery::dns:
            return by_dns(view, druid, resolver, now);
        case config::Discovery::kubernetes:
            break;  // see `cluster::with_pods`
        case config::Discovery::fixed:
            if (auto reported = by_roles_that_masters_lead(view, now)) return reported;
            return by_list_of_leader(view, resolver, now.mono);
    }
    return {};
}

std::vector<cluster::UnresolvedName> unresolved_names(const config::Druid& druid,
                                                      net::Resolver& resolver) {
    if (druid.discovery != config::Discovery::dns) return {};
    return resolve_names(druid, resolver).unresolved;
}

bool is_first_list_awaited(const ClusterView& view, const config::Druid& druid, Monotonic now,
                           milliseconds poll_timeout) {
    // A busy server may be silent until the timeout.
    const auto max_wait = std::max(first_list_timeout, 3 * poll_timeout);
    if (druid.discovery == config::Discovery::zookeeper) {
        return view.zookeeper && may_soon_be_read(view.zookeeper->announcements, now, max_wait);
    }
    if (druid.discovery == config::Discovery::dns) {
        return now < view.started.mono + max_wait &&
               std::ranges::any_of(
                   view.druid->unresolved, [](const auto& name) { return name.error.empty(); });
    }
    if (druid.discovery != config::Discovery::coordinator) return false;
    if (knows_all_masters(view, druid)) return false;
    // A Service may lead to a standby first, which has no list.
    if (now < view.started.mono + first_list_timeout) return true;
    return std::ranges::any_of(
        view.druid->claimants(cluster::Role::coordinator, now),
        [&](const cluster::Master* leader) { return may_soon_list(*leader, now, max_wait); });
}

bool knows_all_masters(const ClusterView& view, const config::Druid& druid) {
    const auto& masters = view.druid->masters;
    const auto has_listed = [](const auto& node) { return node.cluster.last_answer() != nullptr; };
    switch (druid.discovery) {
        case config::Discovery::zookeeper:
            return !view.zookeeper || view.zookeeper->announcements.last_answer();
        case config::Discovery::coordinator:
        case config::Discovery::router:
            return std::ranges::any_of(masters, has_listed) ||
                   std::ranges::any_of(view.druid->routers, has_listed);
        case config::Discovery::kubernetes:
            return view.kubernetes->was_listed;
        case config::Discovery::dns:
        case config::Discovery::fixed:
            return view.zookeeper || std::ranges::none_of(masters, is_asked_for_list_soon) ||
                   std::ranges::any_of(masters,
                                       [](const auto& master) { return master.cluster.newest(); });
    }
    return true;
}

std::optional<bool> is_same_host(net::Resolver& resolver, const std::string& one,
                                 const std::string& other) {
    if (druidwatch::is_same_host(one, other)) return true;
    const auto mine = resolver.known(one);
    const auto theirs = resolver.known(other);
    if (!resolver.was_answered(one) || !resolver.was_answered(other)) return {};
    if (!mine || !theirs) return false;
    const auto share = [](const net::Addresses& some, const net::Addresses& others) {
        return std::ranges::any_of(some, [&](const auto& address) {
            return std::ranges::find(others, address) != others.end();
        });
    };
    if (share(*mine, *theirs)) return true;
    // Druid announces a host by the name that the host gives itself, which is rarely localhost.
    const auto is_here = [&](const std::string& name, const net::Addresses& addresses) {
        return !is_loopback(name) &&
               (std::ranges::any_of(addresses, &boost::asio::ip::address::is_loopback) ||
                share(addresses, net::own_addresses()));
    };
    // On Debian and Ubuntu, /etc/hosts gives the host's own name the address 127.0.1.1.
    const auto leads_only_here = [](const net::Addresses& addresses) {
        return std::ranges::all_of(addresses, &boost::asio::ip::address::is_loopback);
    };
    return (leads_only_here(*mine) && is_here(other, *theirs)) ||
           (leads_only_here(*theirs) && is_here(one, *mine));
}

}  // namespace druidwatch::watch
