#include "cluster/discovery/discovery.hpp"

#include <algorithm>

#include "base/endpoint.hpp"

namespace druidwatch::cluster {
namespace {

template <class Node>
bool answers(const Node& node, Monotonic now) {
    return std::ranges::any_of(liveness_checks(node),
                               [&](const auto* history) { return history->current(now); });
}

template <class Node>
bool was_asked(const Node& node) {
    if constexpr (std::same_as<Node, Master>) {
        if (!node.properties.newest()) return false;  // they have its own name
    }
    return std::ranges::all_of(liveness_checks(node), &ObservationHistory<bool>::newest);
}

/// Whether there is no answer now, but there may be one soon. If the last answer is too old, the
/// agent itself had no time to ask. A slow name server makes a check fail as `unreachable`.
bool may_only_be_slow(const ObservationHistory<bool>& check, Monotonic now) {
    const auto* newest = check.newest();
    if (!newest) return false;
    if (newest->answer) {
        return !check.current(now) && now < newest->answered.mono + slow_for;
    }
    const auto reason = newest->answer.error().reason;
    return (reason == Reason::timed_out || reason == Reason::unreachable) &&
           now < *check.failing_since() + slow_for;
}

/// Whether each configured address that may lead to announced processes was silent a moment ago.
/// Then the silence of these processes does not show that their names are of no use.
template <class Node>
bool were_addresses_silent(const NodesOfKind<Node>& nodes, Monotonic now) {
    const auto was_silent = [&](const Node& node) {
        return std::ranges::any_of(liveness_checks(node), [&](const auto* history) {
            return !history->timeline().since_silence().contains(now - slow_for);
        });
    };
    auto addresses = nodes | std::views::filter(&Node::may_be_another);
    return !addresses.empty() && std::ranges::all_of(addresses, was_silent);
}

template <class Node>
ListedNode alias_of(const Node& node, std::vector<std::string> leads_to) {
    auto alias = as_listed(node);
    alias.leads_to = std::move(leads_to);
    return alias;
}

/// The names that `Process::has_announced_name` accepts, as `one_name_of_address` writes them.
std::set<std::string> announced_names(auto&& nodes) {
    std::set<std::string> names;
    for (const auto& node : nodes) {
        names.insert(one_name_of_address(node.node));
        for (const auto& name : node.also) names.insert(one_name_of_address(name));
    }
    return names;
}

/// Whether other masters have all roles of this one.
bool do_others_have_roles(const Master& master, const NodesOfKind<Master>& masters) {
    return std::ranges::all_of(both_roles, [&](Role role) {
        return !master.role(role) || std::ranges::any_of(masters, [&](const Master& other) {
            return &other != &master && other.role(role);
        });
    });
}
template <class Node>
bool do_others_have_roles(const Node&, const NodesOfKind<Node>&) {
    return true;  // only masters have roles
}

/// Finds the known node that has replaced one that is gone. In a rolling update, Kubernetes may
/// start the new pod before it ends the old one. And a combined master announces its roles one
/// after the other, so it could not replace anybody when it was found.
template <class Node>
const Node* successor_of(const DruidView& view, const Node& gone, const NodesOfKind<Node>& nodes,
                         const std::vector<std::string>& taken) {
    if (ended_normally(view, gone) == false) return nullptr;
    const auto found = std::ranges::find_if(nodes, [&](const Node& other) {
        return other.added_at && !other.unannounced_since &&
               does_the_same(as_listed(other), as_listed(gone)) &&
               std::chrono::abs(*other.added_at - *gone.unannounced_since) <= forgotten_after &&
               std::ranges::count(taken, other.node) == 0;
    });
    return found == nodes.end() ? nullptr : &*found;
}

/// Finds the nodes to forget: those that turned out to be a configured one, and some of those whose
/// announcement is gone and that do not answer. A node may be gone because it was removed, or
/// because it is dead. It was replaced if a new process does the same: a pod that starts again has
/// another address. Otherwise the agent waits for `forgotten_after`, and then forgets the node only
/// if two others do the same, or one if the node ended normally. So no alert about an outage ends
/// by itself. A maintenance window keeps its nodes, unless they are replaced.
template <class Node>
void find_forgotten(const DruidView& view, const NodesOfKind<Node>& nodes, Monotonic now,
                    const PlannedAbsences& planned, NodeChanges& changes) {
    auto& forgotten = changes.forgotten;
    std::vector<const Node*> gone;
    const auto configured = announced_names(nodes | std::views::filter(&Node::configured));
    for (const auto& node : nodes) {
        if (node.configured) continue;
        if (configured.contains(one_name_of_address(node.node))) {
            forgotten.push_back(node.node);
        } else if (node.unannounced_since && !answers(node, now)) {
            gone.push_back(&node);
        }
    }
    std::ranges::sort(gone, {}, [&](const Node* node) {
        return std::pair(planned.is_in_window(node->node, now), *node->unannounced_since);
    });
    for (auto& process : changes.found) {
        const bool is_new = !process.on_trial && std::ranges::none_of(nodes, [&](const Node& node) {
            return node.node == process.node;
        });
        const auto replaced = std::ranges::find_if(gone, [&](const Node* node) {
            return is_new && does_the_same(process, as_listed(*node));
        });
        if (replaced == gone.end()) continue;
        forgotten.push_back((*replaced)->node);
        process.added_at.reset();
        gone.erase(replaced);
    }
    for (const auto* node : gone) {
        if (const auto* successor = successor_of(view, *node, nodes, changes.successors)) {
            forgotten.push_back(node->node);
            changes.successors.push_back(successor->node);
            continue;
        }
        const bool is_normal = ended_normally(view, *node) == true;
        // A crash in a window is told when the window ends.
        const auto told_since = std::max(node->unannounced_since,
                                         is_normal ? std::nullopt : planned.window_end(node->node));
        if (now - *told_since < forgotten_after || planned.is_in_window(node->node, now)) continue;
        const auto others = std::ranges::count_if(nodes, [&](const Node& other) {
            return &other != node && answers(other, now) &&
                   does_the_same(as_listed(other), as_listed(*node));
        });
        if (others >= (is_normal ? 1 : 2)) forgotten.push_back(node->node);
    }
}

/// Compares the announced processes with the nodes of the view, one kind after the other.
class Search {
  public:
    Search(const DruidView& view, const Announcements& all, const SameHost& same_host, bool tls,
           Monotonic now)
        : view_(view), all_(all), same_host_(same_host), tls_(tls), now_(now) {}

    NodeChanges run(const PlannedAbsences& planned) && {
        changes_.found_at = now_;
        find_changed_roles();
        for_each_process_kind(view_, [&]<class Node>(const NodesOfKind<Node>& nodes) {
            for (const auto role : Node::kind.announced_as) {
                if (!role.empty()) find_new(role, nodes);
            }
        });
        for_each_process_kind(view_, [&](const auto& nodes) {
            find_forgotten(view_, nodes, now_, planned, changes_);
            end_trials(nodes);
            if (changes_.names_compared) find_aliases(nodes);
        });
        return std::move(changes_);
    }

  private:
    enum class Place {

        unclear,   ///< a name is still looked up, or a node has not answered yet
        on_trial,  ///< it may be a node of the view that answers by another name
        is_new,
    };

    template <class Node>
    bool may_answer_soon(const Node& node) const {
        return !was_asked(node) ||
               std::ranges::any_of(liveness_checks(node), [&](const auto* history) {
                   return may_only_be_slow(*history, now_);
               });
    }

    template <class Node>
    Place place_of(const Announcement& announced, const NodesOfKind<Node>& nodes) const {
        auto place = Place::is_new;
        for (const auto& node : nodes) {
            if (!node.configured || place == Place::unclear) continue;
            const bool is_compared = leads_to(node, announced, same_host_).has_value();
            if (!is_compared || (node.may_be_another && may_answer_soon(node))) {
                place = Place::unclear;
            } else if (node.may_be_another && answers(node, now_)) {
                place = Place::on_trial;
            }
        }
        return place;
    }

    /// Whether the agent can use announced names: a node answers that only an announcement names. A
    /// process may have been busy when it was on trial, so this also ends earlier doubts.
    template <class Node>
    bool do_names_work(const NodesOfKind<Node>& nodes) const {
        return std::ranges::any_of(
            nodes, [&](const Node& node) { return !node.configured && answers(node, now_); });
    }

    bool is_out_of_reach(const std::string& node) const {
        return std::ranges::count(view_.out_of_reach, node) > 0 ||
               std::ranges::count(changes_.out_of_reach, node) > 0;
    }

    template <class Node>
    void find_new(std::string_view role, const NodesOfKind<Node>& nodes) {
        const bool some_stand_for_others = std::ranges::any_of(nodes, &Node::may_be_another);
        // All processes of the first whole list were there before. Until then, the agent may know
        // only the leader.
        const bool is_first_list =
            !view_.knows_all_masters || std::ranges::all_of(nodes, &Node::configured);
        const auto known = announced_names(nodes);
        const auto is_known = [&](const auto& name) {
            return known.contains(one_name_of_address(name));
        };
        for (const auto& announced : all_.processes) {
            if (announced.role != role || std::ranges::any_of(names_of(announced), is_known))
                continue;
            auto process = process_of(announced, tls_);
            const auto is_it = [&](const ListedNode& one) {
                return one.tier == Node::kind.tier && one.node == process->node;
            };
            if (!process || std::ranges::any_of(changes_.found, is_it)) continue;
            const bool was_out_of_reach = is_out_of_reach(process->node) && !do_names_work(nodes);
            if (some_stand_for_others && was_out_of_reach) continue;
            const auto place = place_of(announced, nodes);

            process->on_trial = place == Place::on_trial;
            if (!is_first_list) process->added_at = now_;
            if (place != Place::is_new) changes_.names_compared = false;
            if (place != Place::unclear)
                changes_.found.push_back({*process, Node::kind.tier, announced_roles(*process)});
        }
    }

    std::vector<Role> announced_roles(const Process& process) const {
        std::vector<Role> roles;
        for (const auto role : both_roles) {
            if (announces_role(process, role, all_)) roles.push_back(role);
        }
        return roles;
    }

    bool was_announced_lately(const Master& master, Role role) const {
        return master.role_announced_until[static_cast<std::size_t>(role)] >
               now_ - role_forgotten_after;
    }

    /// Gives each master the roles that it announces, whatever the configuration says. If a master
    /// does not have a role, it may forward checks about this role to another master, so its
    /// answers do not count. If the announcements are not complete, no role is taken away.
    void find_changed_roles() {
        for (const auto& master : view_.masters) {
            auto roles = announced_roles(master);
            const bool is_announced = !roles.empty();
            for (const auto role : both_roles) {
                const auto* known = master.role(role);
                const bool stays = known && (!all_.whole || was_announced_lately(master, role));
                if (stays && std::ranges::count(roles, role) == 0) roles.push_back(role);
            }
            std::ranges::sort(roles);
            if (is_announced && roles != master.role_list())
                changes_.found.push_back({master, Tier::master, std::move(roles)});
        }
    }

    template <class Node>
    void end_trials(const NodesOfKind<Node>& nodes) {
        const auto is_another_announced = [](const Node& node, const Node& other) {
            return &other != &node && !other.configured;
        };
        for (const auto& node : nodes) {
            if (!node.on_trial) continue;
            // If another node answers by its announced name, the agent can use announced names. So
            // this node is down.
            const bool names_work = std::ranges::any_of(nodes, [&](const Node& other) {
                return is_another_announced(node, other) && answers(other, now_);
            });
            const bool others_may_answer = std::ranges::any_of(nodes, [&](const Node& other) {
                return is_another_announced(node, other) && may_answer_soon(other);
            });
            if (answers(node, now_) || (was_asked(node) && names_work)) {
                changes_.proved.push_back(node.node);
            } else if (were_addresses_silent(nodes, now_)) {
                // The trial goes on. But if no node answers, the alerts must not wait for it.
                const auto is_back = [&](const Node& one) { return answers(one, now_); };
                if (std::ranges::any_of(nodes, is_back)) changes_.names_compared = false;
            } else if (!may_answer_soon(node) && !others_may_answer) {
                changes_.out_of_reach.push_back(node.node);
                changes_.forgotten.push_back(node.node);
            } else {
                changes_.names_compared = false;
            }
        }
    }

    /// Finds configured addresses that are no nodes of their own: they lead to several processes,
    /// or to one that is also asked by its own name.
    template <class Node>
    void find_aliases(const NodesOfKind<Node>& nodes) {
        const bool some_are_out_of_reach =
            !do_names_work(nodes) && std::ranges::any_of(all_.processes, [&](const auto& one) {
                const auto process = process_of(one, tls_);
                return process && !nodes.empty() && is_of_kind(one, nodes.front()) &&
                       is_out_of_reach(process->node);
            });
        // If a node does not tell its own name, it may also be a process that is not announced. So
        // it counts as another address only if the list is complete, and a node answers that the
        // configuration does not name.
        const auto is_led_to_by = [&](const Node& node, const Node& other) {
            return !other.may_be_another && answers(other, now_) &&
                   (node.own_name.empty() ? all_.whole && !other.configured
                                          : other.has_announced_name(node.own_name));
        };
        for (const auto& node : nodes) {
            if (!node.configured) continue;
            auto behind = processes_behind(node, index_.candidates_for(node), same_host_);
            const bool leads_to_another = node.may_be_another && !some_are_out_of_reach &&
                                          std::ranges::any_of(nodes, [&](const Node& other) {
                                              return is_led_to_by(node, other);
                                          });
            // The first list may have only one role of a master. If the address went now, nobody
            // would tell who has the other role.
            const bool may_go = do_others_have_roles(node, nodes);
            if (leads_to_another && (!may_go || may_answer_soon(node))) {
                changes_.names_compared = false;
            }
            const bool is_another = leads_to_another && may_go && answers(node, now_);
            if (behind.size() <= 1 && !is_another) continue;
            if (behind.empty() && !node.own_name.empty()) behind = {node.own_name};
            changes_.forgotten.push_back(node.node);
            changes_.aliases.push_back(alias_of(node, std::move(behind)));
        }
    }

    const DruidView& view_;
    const Announcements& all_;
    AnnouncementIndex index_{all_};
    const SameHost& same_host_;
    bool tls_;
    Monotonic now_;
    NodeChanges changes_;
};

/// Whether a proxy may tell the two apart by the host's name. It has one address, and the usual
/// port of HTTP or HTTPS.
bool may_be_virtual_hosts(const Endpoint& one, const Endpoint& other) {
    const auto is_name = [](const std::string& host) {
        return !is_numeric(host) && !is_loopback(host);
    };
    const auto is_short_form = [](const Endpoint& name, const Endpoint& whole) {
        return whole.host.starts_with(name.host + ".");
    };
    return (one.port == 80 || one.port == 443) && is_name(one.host) && is_name(other.host) &&
           !is_same_host(one.host, other.host) && !is_short_form(one, other) &&
           !is_short_form(other, one);
}

/// The node that stays also has the roles that the file gives to the other address.
void take_roles(const Master& stays, const Master& goes, NodeChanges& changes) {
    const auto is_new = [&](Role role) { return goes.role(role) && !stays.role(role); };
    if (std::ranges::none_of(both_roles, is_new)) return;
    changes.found.push_back({stays, Tier::master, {std::begin(both_roles), std::end(both_roles)}});
}
void take_roles(const Process&, const Process&, NodeChanges&) {}  // others have no roles

template <class Node>
void find_doubles_among(const NodesOfKind<Node>& nodes, const SameHost& same_host,
                        NodeChanges& changes) {
    for (auto node = nodes.begin(); node != nodes.end(); ++node) {
        const auto at = endpoint_of_url(node->url);
        const bool is_behind_gateway = node->node.contains('/');
        if (!at || !node->configured || is_behind_gateway) continue;
        for (auto earlier = nodes.begin(); earlier != node; ++earlier) {
            const auto there = endpoint_of_url(earlier->url);
            if (!there || there->port != at->port || !earlier->configured) continue;
            if (may_be_virtual_hosts(*there, *at)) continue;
            const auto same = same_host(there->host, at->host);
            if (!same) changes.names_compared = false;
            if (same != true) continue;
            changes.forgotten.push_back(node->node);
            changes.aliases.push_back(alias_of(*node, {earlier->node}));
            take_roles(*earlier, *node, changes);
            break;
        }
    }
}

}  // namespace

std::optional<Process> process_of(const Announcement& announced, bool tls) {
    auto names = names_of(announced);
    if (names.empty()) return {};
    const bool over_tls = announced.tls_port > 0 && (tls || announced.plaintext_port <= 0);
    const auto port = over_tls ? announced.tls_port : announced.plaintext_port;
    const Endpoint asked_at{announced.host, static_cast<std::uint16_t>(port)};
    Process process{.node = names.front(),  // Druid names its znode by the TLS port if there is one
                    .url = (over_tls ? "https://" : "http://") + to_string(asked_at),
                    .configured = false};
    process.service = announced.service;
    names.erase(names.begin());
    process.also = std::move(names);
    return process;
}

bool is_localhost_elsewhere(const Announcement& announced, std::string_view told_by) {
    if (!is_loopback(announced.host)) return false;
    const auto reporter = parse_endpoint(told_by);
    return reporter && !is_loopback(reporter->host);
}

bool does_the_same(const ListedNode& one, const ListedNode& gone) {
    return one.tier == gone.tier && (one.tier != Tier::broker || one.service == gone.service) &&
           std::ranges::all_of(gone.roles, [&](Role role) { return one.has(role); });
}

bool is_any_missing(const DruidView& view, Monotonic now) {
    const auto is_missing = [&](const auto& node) {
        const auto since = failing_since(node);
        return since && now - *since < 5min;
    };
    // A Historical that has lost ZooKeeper still answers the agent.
    bool any = !view.data->absent_since(now - 1min).empty();
    for_each_process_kind(
        view, [&](const auto& nodes) { any |= std::ranges::any_of(nodes, is_missing); });
    return any;
}

std::optional<bool> ended_normally(const DruidView& view, const Process& node,
                                   std::optional<Monotonic> failing, Epoch last_process) {
    // Kubernetes kills a process 30 s after it has asked it to end, if nobody sets another time.
    constexpr milliseconds longest_end = 2min;
    if (!node.unannounced_since || node.service.empty()) return {};  // DNS knows no services
    if (!failing) return true;
    // It was started again, and ended before it could announce itself.
    if (!last_process.contains(*node.unannounced_since)) return false;
    // A process pings ZooKeeper three times in each session timeout. So if it dies, its session
    // lasts for two thirds of that time at least. The agent learns within 5 s that an announcement
    // is gone, also from the leading Coordinator.
    return *node.unannounced_since - *failing <= view.session_timeout / 3 &&
           *failing - *node.unannounced_since <= longest_end;
}

NodeChanges find_changes(const DruidView& view, const Announcements& announced,
                         const SameHost& same_host, bool tls, Monotonic now,
                         const PlannedAbsences& planned) {
    return Search(view, announced, same_host, tls, now).run(planned);
}

NodeChanges find_accepted(const DruidView& view, const PlannedAbsences& planned, Monotonic now) {
    NodeChanges changes;
    for_each_process_kind(view, [&](const auto& nodes) {
        for (const auto& node : nodes) {
            if (node.configured || !node.unannounced_since) continue;
            // After a crash, the announcement stays for some time.
            const auto since = std::clamp<Monotonic>(
                failing_since(node).value_or(now),
                *node.unannounced_since - longest_delay_by_server, *node.unannounced_since);
            if (planned.accepts(node.node, since, now)) changes.forgotten.push_back(node.node);
        }
    });
    return changes;
}

NodeChanges find_doubles(const DruidView& view, const SameHost& same_host) {
    NodeChanges changes;
    for_each_process_kind(
        view, [&](const auto& nodes) { find_doubles_among(nodes, same_host, changes); });
    return changes;
}

}  // namespace druidwatch::cluster
