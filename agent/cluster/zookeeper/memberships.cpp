#include "cluster/zookeeper/memberships.hpp"

#include <algorithm>
#include <ranges>
#include <string_view>

#include <boost/container/small_vector.hpp>

#include "base/endpoint.hpp"

namespace druidwatch::cluster {
namespace {

const ListedServer* find(const Membership& membership, int id) {
    const auto found = std::ranges::find(membership.servers, id, &ListedServer::id);
    return found == membership.servers.end() ? nullptr : &*found;
}

/// ":2888:3888" of "zk1:2888:3888".
std::string_view ports_of(std::string_view address) {
    const auto election = address.rfind(':');
    if (election == std::string_view::npos || election == 0) return address;
    const auto quorum = address.rfind(':', election - 1);
    return quorum == std::string_view::npos ? address : address.substr(quorum);
}

/// "fd00::1" of "[fd00::1]".
std::string_view without_brackets(std::string_view host) {
    return host.starts_with('[') && host.ends_with(']') ? host.substr(1, host.size() - 2) : host;
}

bool is_wildcard(std::string_view host) {
    return host.empty() || host == "0.0.0.0" ||
           (host.contains(':') && is_same_host(without_brackets(host), "::"));
}

/// Whether two texts name one host: they are equal, or one is a short name of the other, as zk-0.zk
/// is of zk-0.zk.prod.svc.cluster.local.
bool name_one_host(std::string_view a, std::string_view b) {
    a = without_brackets(a);
    b = without_brackets(b);
    const auto is_short_for = [](std::string_view shorter, std::string_view name) {
        return name.size() > shorter.size() && name[shorter.size()] == '.' && !is_numeric(name) &&
               is_same_host(name.substr(0, shorter.size()), shorter);
    };
    return is_same_host(a, b) || is_short_for(a, b) || is_short_for(b, a);
}

/// Whether two texts may name one host. A name may belong to any address, and a wildcard to any
/// host.
bool may_be_same_host(std::string_view a, std::string_view b) {
    return is_wildcard(a) || is_wildcard(b) ||
           is_numeric(without_brackets(a)) != is_numeric(without_brackets(b)) ||
           name_one_host(a, b);
}

/// A member may list itself as 0.0.0.0. So only the ports of a member's own address are compared.
bool same_server(const ListedServer& a, const ListedServer& b, bool one_of_themselves) {
    return a.address == b.address ||
           (ports_of(a.address) == ports_of(b.address) &&
            (one_of_themselves ||
             may_be_same_host(host_of_server(a.address), host_of_server(b.address))));
}

bool have_the_same_voters(const Membership& a, const Membership& b) {
    const auto voters = std::views::filter(&ListedServer::participant);
    return std::ranges::equal(a.servers | voters, b.servers | voters,
                              [](const ListedServer& one, const ListedServer& other) {
                                  return one.id == other.id && same_server(one, other, false);
                              });
}

const Membership* told_by(const ZooKeeperMember& member) {
    const auto* reported = member.membership.last_answer();
    return reported && !reported->answer->servers.empty() ? &*reported->answer : nullptr;
}

/// Whether one member lacks so many transactions of the other that they can't share a log. Members
/// of one ensemble are pinged every second, and are behind each other by what was written since.
bool have_different_logs(const ZooKeeperMember& a, const ZooKeeperMember& b, Monotonic now) {
    constexpr std::uint64_t most_missing = 10'000;
    const auto* one = a.current_log(now);
    const auto* other = b.current_log(now);
    if (!one || !other) return false;
    // A zxid is the number of the epoch, and the number of the transaction in this epoch.
    constexpr auto epoch_of = [](std::uint64_t zxid) { return zxid >> 32; };
    constexpr auto transaction_of = [](std::uint64_t zxid) { return zxid & 0xffff'ffff; };
    const auto [older, newer] = std::minmax(one->zxid, other->zxid);
    const bool one_epoch = epoch_of(older) == epoch_of(newer);
    return (one_epoch ? newer - older : transaction_of(newer)) > most_missing;
}

/// Whether the znode at the base path was created by the same transaction on both members. Members
/// may name each other by different addresses, for example if there are two networks. Then their
/// lists look like those of two ensembles. If the data was copied from one ensemble to another, the
/// transaction is the same, too, but each has written a log of its own since then.
bool have_the_same_tree(const ZooKeeperMember& a, const ZooKeeperMember& b, Monotonic now) {
    const auto* one = a.base_node.last_answer();
    const auto* other = b.base_node.last_answer();
    return one && other && one->answer->czxid != 0 && *one->answer == *other->answer &&
           !have_different_logs(a, b, now);
}

bool answers(const ZooKeeperMember& member, Monotonic now) {
    return member.state.current(now) || member.new_session.current(now);
}

/// Whether the member has reported if it votes. While it does not serve, it does not tell that.
bool reports_whether_it_votes(const ZooKeeperMember& member) {
    const auto* reported = member.state.last_answer();
    return reported && takes_part(*reported->answer);
}

bool is_standalone(const ZooKeeperMember& member, Monotonic now) {
    const auto* state = member.state.current(now);
    return state && state->mode == ServerMode::standalone;
}

/// Indices of members that tell of the same ensemble. Those that answer come first: the list of a
/// member that is down may be old.
using MemberGroup = boost::container::small_vector<std::size_t, 8>;
using MemberGroups = boost::container::small_vector<MemberGroup, 2>;

MemberGroup answering_first(const ZooKeeperView& view, Monotonic now) {
    MemberGroup all;
    for (const bool wanted : {true, false}) {
        for (std::size_t i = 0; i < view.members.size(); ++i) {
            if (answers(view.members[i], now) == wanted) all.push_back(i);
        }
    }
    return all;
}

MemberGroups groups_of(const ZooKeeperView& view, Monotonic now) {
    MemberGroups groups;
    for (const auto i : answering_first(view, now)) {
        const auto* reported = told_by(view.members[i]);
        if (!reported || is_standalone(view.members[i], now)) continue;
        const auto has_its_tree = [&](std::size_t other) {
            return have_the_same_tree(view.members[other], view.members[i], now);
        };
        const auto group = std::ranges::find_if(groups, [&](const MemberGroup& one) {
            return std::ranges::any_of(one, has_its_tree) ||
                   same_ensemble(*told_by(view.members[one.front()]), *reported);
        });
        if (group == groups.end()) {
            groups.push_back(MemberGroup{i});
        } else {
            group->push_back(i);
        }
    }
    return groups;
}

bool leads(const ZooKeeperMember& member, Monotonic now) {
    const auto* state = member.state.current(now);
    return state && state->mode == ServerMode::leader;
}

/// Whether the member told of another ensemble before its restart. Its tree may show that it has
/// joined this group before it tells its new list.
bool has_list_of_former_ensemble(const ZooKeeperMember& member, const ZooKeeperView& view,
                                 const MemberGroup& group) {
    const auto is_of_this_start = [](const ZooKeeperMember& one) {
        return one.ruok.timeline().since_restart().contains(*one.membership.last_answer());
    };
    return !is_of_this_start(member) && std::ranges::any_of(group, [&](std::size_t index) {
        const auto& other = view.members[index];
        return is_of_this_start(other) && !same_ensemble(*told_by(member), *told_by(other));
    });
}

/// The list of servers that is in force. An old answer still counts, because the list changes only
/// by a reconfiguration. If lists of one version differ, the leader's is in force.
const Membership* newest(const ZooKeeperView& view, const MemberGroup& group, Monotonic now) {
    const Membership* best = nullptr;
    const auto version = [](const Membership& reported) { return reported.version.value_or(0); };
    for (const auto index : group) {
        const auto& member = view.members[index];
        if (has_list_of_former_ensemble(member, view, group)) continue;
        const auto* reported = told_by(member);
        const bool is_in_force = best && version(*reported) == version(*best) && leads(member, now);
        if (!best || version(*reported) > version(*best) || is_in_force) best = reported;
    }
    const auto* newest_node = view.config_node.last_answer();
    if (!newest_node || newest_node->answer->servers.empty()) return best;
    const auto& node = *newest_node->answer;
    // If the versions are equal, /zookeeper/config says more than an AdminServer, which leaves out
    // weights and groups.
    const bool is_newer =
        best && (version(node) > version(*best) ||
                 (version(node) == version(*best) && have_the_same_voters(node, *best)));
    const bool counts = !best || (is_newer && same_ensemble(*best, node));
    return counts ? &node : best;
}

/// Whether another member of the group has the same id. Only members that answer count: the id of a
/// member that is gone may have been given to another.
bool is_twice(const ZooKeeperView& view, const MemberGroup& group, std::size_t index,
              Monotonic now) {
    const auto id = told_by(view.members[index])->server_id;
    return answers(view.members[index], now) && std::ranges::any_of(group, [&](std::size_t other) {
               const auto& member = view.members[other];
               return other != index && told_by(member)->server_id == id && answers(member, now);
           });
}

/// The server of the list that has this client address. A static list has no client addresses. Then
/// it is the only server on this host.
const ListedServer* server_at(const Membership& list, const std::string& node) {
    const auto& servers = list.servers;
    const auto wanted = parse_endpoint(node);
    if (!wanted) return nullptr;
    const auto named = std::ranges::find_if(servers, [&](const ListedServer& server) {
        const auto client = parse_endpoint(server.client);
        return client && client->port == wanted->port && name_one_host(client->host, wanted->host);
    });
    if (named != servers.end()) return &*named;
    const auto is_there = [&](const ListedServer& server) {
        return server.client.empty() && name_one_host(host_of_server(server.address), wanted->host);
    };
    const bool is_only_one = std::ranges::count_if(servers, is_there) == 1;
    return is_only_one ? &*std::ranges::find_if(servers, is_there) : nullptr;
}

/// Whether the server's line may have the host of `node`.
bool is_named_by(const ListedServer& server, const std::string& node) {
    const auto endpoint = parse_endpoint(node);
    return !endpoint || may_be_same_host(endpoint->host, host_of_server(server.address));
}

/// The server of the list that has the id that this member tells. If it tells none: the server that
/// has its client address.
const ListedServer* server_of(const Membership& list, const ZooKeeperMember& member) {
    const auto* reported = member.membership.last_answer();
    const bool reports_id = reported && reported->answer->server_id != Membership::nobody;
    return reports_id ? find(list, reported->answer->server_id) : server_at(list, member.node);
}

/// Whether the member was this server of the list when it last answered.
bool was_this_server(const ZooKeeperMember& member, const ListedServer& server) {
    if (!member.listed_as || member.listed_as->id != server.id) return false;
    const auto host = host_of_server(member.listed_as->address);
    return !is_wildcard(host) && name_one_host(host, host_of_server(server.address));
}

/// The host of the member by its own list of servers. Empty if the list does not name it.
std::string_view own_host(const ZooKeeperMember& member) {
    const auto* reported = told_by(member);
    const auto* own = reported ? find(*reported, reported->server_id) : nullptr;
    const auto host = own ? host_of_server(own->address) : std::string_view{};
    return is_wildcard(host) ? std::string_view{} : host;
}

/// How many members the list names as the agent's file does.
std::ptrdiff_t our_names_in(const Membership& list, const ZooKeeperView& view) {
    return std::ranges::count_if(
        view.members, [&](const auto& member) { return server_at(list, member.node) != nullptr; });
}

/// Whether the member may be this server of the ensemble's list. Its id may have been given to
/// another server. Then the names of the hosts differ.
bool may_be(const ZooKeeperMember& member, const ListedServer& server, const Membership& list,
            const ZooKeeperView& view, Monotonic now) {
    // Only the tree shows that this member belongs here, because its own list names the same
    // servers by other addresses. So addresses prove nothing.
    const auto* reported = told_by(member);
    if (reported && !same_ensemble(*reported, list) && member.base_node.last_answer()) return true;
    if (was_this_server(member, server)) return true;
    if (const auto own = own_host(member); !own.empty()) {
        // A member may call itself by a name that the others do not use. While it takes part, the
        // others know it by its id.
        const auto* state = member.state.current(now);
        return (state && takes_part(*state)) ||
               may_be_same_host(own, host_of_server(server.address));
    }
    // A member that answers may have another name here than in the list.
    return answers(member, now) || is_named_by(server, member.node) ||
           our_names_in(list, view) == 0;
}

/// Gives the ids that are left to the members that tell none: a voter gets the id of a voter, and
/// an observer that of an observer. Members that don't tell whether they vote come last, because
/// any id may be theirs.
template <class Fits>
void give_left_ids(const ZooKeeperView& view, Monotonic now, Fits fits, Memberships& found) {
    const auto& list = *found.of_the_ensemble;
    for (const bool tells : {true, false}) {
        for (std::size_t i = 0; i < view.members.size(); ++i) {
            const auto& member = view.members[i];
            const bool has_none =
                found.of[i] == MembershipStatus::unreported && found.ids[i] == Membership::nobody;
            if (!has_none || reports_whether_it_votes(member) != tells) continue;
            const auto left = std::ranges::find_if(list.servers, [&](const ListedServer& server) {
                const bool is_of_its_kind = !tells || server.participant != member.observes();
                return std::ranges::find(found.ids, server.id) == found.ids.end() &&
                       is_of_its_kind && fits(member, server);
            });
            if (left != list.servers.end()) {
                found.ids[i] = left->id;
            } else if (list.version && !answers(member, now)) {
                found.of[i] = MembershipStatus::removed;
            }
        }
    }
}

/// Finds the configured members in the ensemble's list of servers. Those that it does not have were
/// removed.
void find_in_list(const ZooKeeperView& view, Monotonic now, Memberships& found) {
    const auto& list = *found.of_the_ensemble;
    const auto fits = [&](const ZooKeeperMember& member, const ListedServer& server) {
        return may_be(member, server, list, view, now);
    };
    for (std::size_t i = 0; i < view.members.size(); ++i) {
        const auto& member = view.members[i];
        const auto status = found.of[i];
        if (status == MembershipStatus::duplicate) {
            found.ids[i] = told_by(member)->server_id;
            continue;
        }
        const bool is_stranger =
            status == MembershipStatus::standalone || status == MembershipStatus::elsewhere;
        const auto* server = is_stranger ? server_at(list, member.node) : server_of(list, member);
        // An AdminServer tells no version, and no observers.
        const bool would_be_listed = list.version || !member.observes();
        if (server && (is_stranger || fits(member, *server))) {
            found.ids[i] = server->id;
        } else if (status == MembershipStatus::member && would_be_listed) {
            found.of[i] = MembershipStatus::removed;
        }
    }
    give_left_ids(view, now, fits, found);
}

/// Whether two lists without a version have a server in common. A list in zoo.cfg has no version.
/// People change it by restarting one member after the other, so the lists may differ for a while,
/// and one common server is enough. A member may call itself 0.0.0.0, which proves nothing.
bool have_a_server_in_common(const Membership& a, const Membership& b) {
    bool all_agree = true;
    bool any_agrees = false;
    for (const auto& server : a.servers) {
        const auto* other = find(b, server.id);
        if (!other) continue;
        const bool is_named = !is_wildcard(host_of_server(server.address)) &&
                              !is_wildcard(host_of_server(other->address));
        const bool is_same = same_server(server, *other, !is_named);
        if (is_same && is_named) return true;
        all_agree = all_agree && is_same;
        any_agrees = any_agrees || is_same;
    }
    return all_agree && any_agrees;
}

/// Whether a reconfiguration may have turned one list into the other. It may also give the id of a
/// server to another host. Then another server that both lists have must be the same. The two
/// members that tell the lists don't count: a member with a wrong list has itself in it, too.
bool may_be_reconfigured(const Membership& a, const Membership& b) {
    bool all_agree = true;
    bool any_agrees = false;
    for (const auto& server : a.servers) {
        const auto* other = find(b, server.id);
        if (!other || !server.participant || !other->participant) continue;
        const bool themselves = server.id == a.server_id || server.id == b.server_id;
        const bool is_same = same_server(server, *other, themselves);
        if (is_same && !themselves) return true;
        all_agree = all_agree && is_same;
        any_agrees = any_agrees || is_same;
    }
    return all_agree && any_agrees;
}

}  // namespace

bool same_ensemble(const Membership& a, const Membership& b) {
    if (a.servers.empty() || b.servers.empty()) return true;
    if (a.version.value_or(0) == 0 && b.version.value_or(0) == 0) {
        return have_a_server_in_common(a, b);
    }
    if (a.version.value_or(0) != b.version.value_or(0)) return may_be_reconfigured(a, b);
    std::ptrdiff_t common = 0;
    for (const auto& server : a.servers) {
        const auto* other = find(b, server.id);
        if (!other || !server.participant || !other->participant) continue;
        const bool themselves = server.id == a.server_id || server.id == b.server_id;
        if (!same_server(server, *other, themselves)) return false;
        ++common;
    }
    // Observers are not compared: they decide nothing, and the AdminServer lists voters only.
    return common == std::ranges::count(a.servers, true, &ListedServer::participant) &&
           common == std::ranges::count(b.servers, true, &ListedServer::participant);
}

bool same_ensemble(const ZooKeeperMember& a, const ZooKeeperMember& b, Monotonic now) {
    const auto* one = a.membership.last_answer();
    const auto* other = b.membership.last_answer();
    return have_the_same_tree(a, b, now) || !one || !other ||
           same_ensemble(*one->answer, *other->answer);
}

Memberships compare_memberships(const ZooKeeperView& view, Monotonic now) {
    Memberships result{.of = std::vector(view.members.size(), MembershipStatus::unreported),
                       .ids = std::vector(view.members.size(), Membership::nobody)};
    auto groups = groups_of(view, now);
    // The watched ensemble is the largest group. If two have the same size, it is the one whose
    // list also names members of the other. The names of a group's own members do not count,
    // because the other list may have IP addresses instead of names.
    const auto rank = [&](const MemberGroup& group) {
        const auto names = our_names_in(*told_by(view.members[group.front()]), view);
        return std::pair(group.size(), std::max(names, std::ssize(group)));
    };
    std::ranges::sort(groups, std::ranges::greater{}, rank);
    const bool undecided = groups.size() > 1 && rank(groups[0]) == rank(groups[1]);
    if (!undecided)
        result.of_the_ensemble = newest(view, groups.empty() ? MemberGroup{} : groups[0], now);
    for (const auto& group : groups) {
        const bool ours = !undecided && &group == &groups.front();
        for (const auto index : group) {
            result.of[index] = !ours                               ? MembershipStatus::elsewhere
                               : is_twice(view, group, index, now) ? MembershipStatus::duplicate
                                                                   : MembershipStatus::member;
        }
    }
    // A standalone server has no list of servers. If it is the only member, it is the ensemble.
    const auto of_standalone =
        view.members.size() > 1 ? MembershipStatus::standalone : MembershipStatus::member;
    for (std::size_t i = 0; i < view.members.size(); ++i) {
        if (is_standalone(view.members[i], now)) result.of[i] = of_standalone;
    }
    if (result.of_the_ensemble) find_in_list(view, now, result);
    return result;
}

bool has_the_ensembles_data(MembershipStatus status) {
    return status == MembershipStatus::member || status == MembershipStatus::unreported;
}

void remember_server(ZooKeeperView& view, std::size_t index, Monotonic now) {
    const auto memberships = compare_memberships(view, now);
    const auto* list = memberships.of_the_ensemble;
    const auto* server = list ? find(*list, memberships.ids[index]) : nullptr;
    if (!server || !has_the_ensembles_data(memberships.of[index])) return;
    auto& member = view.members[index];
    // If another host has its place now, the member was replaced, and only runs on for a while.
    const bool was_replaced = member.listed_as && is_named_by(*member.listed_as, member.node) &&
                              !is_named_by(*server, member.node);
    if (!was_replaced) member.listed_as = *server;
}

}  // namespace druidwatch::cluster
