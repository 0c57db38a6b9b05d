#include "cluster/discovery/announced_names.hpp"

#include "base/endpoint.hpp"

namespace druidwatch::cluster {
namespace {

template <class Node>
void learn(NodesOfKind<Node>& nodes, const Announcements& all, const SameHost& same_host,
           Monotonic now) {
    const bool lists_this_kind =
        all.whole || std::ranges::any_of(all.processes, [&](const auto& announced) {
            return !nodes.empty() && is_of_kind(announced, nodes.front());
        });
    if (!lists_this_kind || nodes.empty()) return;
    const AnnouncementIndex index(all);
    for (auto& node : nodes) {
        const auto& candidates = index.candidates_for(node);
        const auto behind = processes_behind(node, candidates, same_host).size();
        const bool is_one = behind <= 1;
        // An old name may belong to another process now. If the node is one process, the loop below
        // learns its names again.
        if (behind >= 1) node.also.clear();
        bool announced_now = false;
        bool own_name_is_announced = false;
        for (const auto& announced : candidates.processes) {
            if (!is_of_kind(announced, node)) continue;
            auto names = names_of(announced);
            own_name_is_announced |= std::ranges::any_of(
                names, [&](const auto& name) { return is_same_address(node.own_name, name); });
            const bool is_its = is_announced_as(node, announced) ||
                                (is_one && leads_to(node, announced, same_host) == true);
            if (!is_its) continue;
            announced_now = true;
            node.was_announced = true;
            node.service = announced.service;
            for (auto& name : names) {
                if (!node.has_announced_name(name)) node.also.push_back(std::move(name));
            }
        }
        if (announced_now) {
            node.unannounced_since.reset();
        } else if (all.whole && !node.unannounced_since) {
            node.unannounced_since = now;
        }
        // A configured address that was never announced may only be another address of an announced
        // process. Only a complete list proves that it is not: the process behind the address tells
        // a name, and this name is not in the list.
        const bool is_unannounced_process =
            all.whole && !node.own_name.empty() && !own_name_is_announced;
        node.may_be_another =
            node.configured && is_one && !node.was_announced && !is_unannounced_process;
    }
}

void learn_roles(NodesOfKind<Master>& masters, const Announcements& all, Monotonic now) {
    for (auto& master : masters) {
        for (const auto role : master.role_list()) {
            auto& until = master.role_announced_until[static_cast<std::size_t>(role)];
            // A master that comes back announces one role after the other. So the time while it was
            // gone does not count.
            if (announces_role(master, role, all) || (until && master.unannounced_since)) {
                until = Monotonic::max();
            } else if (until) {
                until = std::min(*until, now);
            }
        }
    }
}

}  // namespace

std::string_view announced_name(Role role) {
    return Master::kind.announced_as[static_cast<std::size_t>(role)];
}

std::optional<Role> master_role(const Announcement& announced) {
    for (const auto role : both_roles) {
        if (announced.role == announced_name(role)) return role;
    }
    return {};
}

std::vector<std::string> names_of(const Announcement& announced) {
    std::vector<std::string> names;
    for (const auto port : announced.ports()) {
        if (port <= 0) continue;
        names.push_back(to_string(Endpoint{announced.host, static_cast<std::uint16_t>(port)}));
    }
    return names;
}

bool is_announced_as(const Process& process, const Announcement& announced) {
    return std::ranges::any_of(names_of(announced),
                               [&](const auto& name) { return process.has_announced_name(name); });
}

bool announces_role(const Process& process, Role role, const Announcements& all) {
    return std::ranges::any_of(all.processes, [&](const auto& announced) {
        return master_role(announced) == role && is_announced_as(process, announced);
    });
}

std::optional<bool> leads_to(const Process& process, const Announcement& announced,
                             const SameHost& same_host) {
    const auto asked_at = endpoint_of_url(process.url);
    if (!asked_at) return false;
    const auto same = same_host(asked_at->host, announced.host);
    return same ? std::optional(*same && announced.has_port(asked_at->port)) : std::nullopt;
}

AnnouncementIndex::AnnouncementIndex(const Announcements& all) : all_(all) {
    for (const auto& process : all.processes) {
        for (const auto& name : names_of(process))
            by_name_[one_name_of_address(name)].processes.push_back(process);
    }
}

void learn_names(DruidView& view, const Announcements& announced, const SameHost& same_host,
                 Monotonic now) {
    for_each_process_kind(view, [&](auto& nodes) { learn(nodes, announced, same_host, now); });
    learn_roles(view.masters, announced, now);
}

}  // namespace druidwatch::cluster
