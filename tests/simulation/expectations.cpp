#include "simulation/expectations.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "alerting/lifecycle.hpp"
#include "invariants/verdict.hpp"
#include "probes/blocking_request_policy.hpp"
#include "support/scene.hpp"

namespace druidwatch::simulation {
namespace {

/// How long an alert may tell of something that happened once.
constexpr milliseconds event_lasts = 16min;
/// How much later the agent may see it, because it reached nobody.
constexpr milliseconds seen_later = 10min;
constexpr milliseconds flapping_within = 11min;
/// How long an alert stays that has fired again and again. The agent says so in `Alert::kept`.
constexpr milliseconds kept_longer = 6min;
constexpr std::size_t changes_that_flap = 4;
/// How much earlier than a fault the agent may count. It counts from when it asked, and a question
/// may have failed for another reason just before.
constexpr milliseconds asked_before = 5s;

/// "master NodeDown m1" for the alert about node1:8081.
std::string name_of(const alerting::AlertKey& key, const World& world) {
    const auto& servers = world.servers();
    const auto about = std::ranges::find(servers, key.node, &Server::node);
    const auto& node = about == servers.end() ? key.node : (*about)->name;
    return fmt::format("{} {}{}{}", key.tier, key.name, node.empty() ? "" : " ", node);
}

}  // namespace

Expectations::Expectations(const World& world, bool srvr_only, WallTime start)
    : world_(world),
      start_(start),
      members_(world.servers("zk")),
      databases_(world.servers("pg")),
      masters_(world.servers("m")),
      brokers_(world.servers("b")) {
    add(
        "cluster Unreachable",
        [this] {
            return std::ranges::all_of(world_.servers(), [](const Server* server) {
                return contact_with(*server) == Contact::silent;
            });
        },
        Deadline{30s, {}});
    add_ensemble(srvr_only);
    add_databases();
    add_masters();
    for (const auto role : cluster::both_roles) add_role(role);
    add_query_nodes();
    add_hosts();
    for (const auto* server : world_.servers()) {
        add("agent TargetUnknown " + server->name,
            [server] { return contact_with(*server) == Contact::silent; });
    }
}

void Expectations::add(std::string alert, std::function<bool()> is_wrong,
                       std::optional<Deadline> deadline, milliseconds aftermath) {
    all_.push_back({{std::move(alert), std::move(is_wrong), std::move(deadline), aftermath}});
}

void Expectations::add_ensemble(bool srvr_only) {
    const auto& ensemble = world_.ensemble;
    const auto any_answers = [&ensemble] {
        return std::ranges::any_of(ensemble.members(), [](const auto& member) {
            return contact_with(member.server) == Contact::answers;
        });
    };
    add(
        "zookeeper QuorumLost", [&, any_answers] { return !ensemble.writes() && any_answers(); },
        Deadline{14s, members_});
    add("zookeeper QuorumLost", [&] { return !ensemble.writes(); }, Deadline{30s, members_});
    // One member has lost the others, and the agent does not reach them, either.
    add("zookeeper QuorumLost", [this] { return !can_read_zookeeper(); });
    const auto in_sync = [](const Ensemble::Member& member) {
        return member.server.works() && member.mode != Ensemble::Mode::looking &&
               !member.server.is_cut_off_from_ensemble;
    };
    // If there was no quorum at first, the agent still counts from when it lost the member.
    add("zookeeper QuorumAtRisk", [&ensemble, in_sync] {
        return !ensemble.writes() || !std::ranges::all_of(ensemble.members(), in_sync);
    });
    // The agent reaches neither of two members, and the leader counts only one of them.
    add("zookeeper MemberDown ensemble", [&ensemble] {
        return !std::ranges::all_of(ensemble.members(), &Server::works, &Ensemble::Member::server);
    });
    for (const auto& member : ensemble.members()) {
        const auto& name = member.server.name;
        add(
            "zookeeper QuorumAtRisk",
            [&, in_sync] { return ensemble.writes() && !in_sync(member); },
            Deadline{srvr_only ? 100s : 45s, members_});
        add(
            "zookeeper MemberDown " + name,
            [&] { return ensemble.writes() && member.server.is_stopped(); },
            Deadline{20s, members_});
        add(
            "zookeeper MemberDown " + name,
            [&] { return ensemble.writes() && !member.server.works(); },
            Deadline{srvr_only ? 90s : 40s, members_});
        add("zookeeper MemberDown " + name, [&] { return !member.server.works(); });
        // While the agent can't ask another member, it may not learn what is wrong with this one.
        add("agent TargetUnknown " + name, [this, &member, in_sync] {
            return !in_sync(member) &&
                   std::ranges::any_of(members_, &Server::is_cut_off_from_agent);
        });
        if (srvr_only) {
            // No leader counts its followers. Then a silence of a minute must be proof enough.
            const auto is_silent = [&] { return contact_with(member.server) == Contact::silent; };
            add("zookeeper MemberDown " + name, is_silent);
            add("zookeeper QuorumAtRisk", is_silent);
            add("agent TargetUnknown " + name, [] { return true; });
        }
        const auto does_not_serve = [&, in_sync] {
            return member.server.works() && !in_sync(member);
        };
        add(
            "zookeeper MemberNotServing " + name,
            [&, does_not_serve] {
                return ensemble.writes() && member.mode == Ensemble::Mode::looking &&
                       does_not_serve();
            },
            Deadline{35s, members_});
        add("zookeeper MemberNotServing " + name, does_not_serve);
        add("zookeeper SessionUnusable " + name, does_not_serve);
        add("zookeeper LearnersOutOfSync " + name, [&, in_sync] { return !in_sync(member); });
    }
}

void Expectations::add_databases() {
    const auto& databases = world_.databases;
    const auto works = [&databases](std::size_t node) { return databases.servers()[node].works(); };
    const auto leads = [&databases, works](std::size_t node) {
        return works(node) && databases.is_writable(node);
    };
    const auto no_primary = [leads] { return !leads(0) && !leads(1); };
    const auto any_silent = [&databases] {
        return std::ranges::any_of(databases.servers(), &Server::is_silent);
    };
    add(
        "metadata NoPrimary", [=] { return no_primary() && !any_silent(); },
        Deadline{15s, databases_});
    add(
        "metadata NoPrimary", [=] { return no_primary() && (works(0) || works(1)); },
        Deadline{90s, databases_, true});
    add("metadata NoPrimary", no_primary);
    add("metadata SplitBrain", [=] { return leads(0) && leads(1); }, Deadline{10s, databases_});
    const auto stands_by = [&databases, works](std::size_t node) {
        return works(node) && databases.streams(node);
    };
    const auto no_candidate = [=] { return !stands_by(0) && !stands_by(1); };
    add(
        "metadata NoFailoverCandidate", [=] { return no_candidate() && !any_silent(); },
        Deadline{30s, databases_});
    add("metadata NoFailoverCandidate",
        [=, &databases] { return no_candidate() || databases.is_cut(); });
    const auto misled = [&databases] { return !databases.take_writes(); };
    add(
        "metadata EndpointNotPrimary",
        [&databases, misled] { return misled() && !databases.endpoint().is_silent(); },
        Deadline{20s, databases_});
    add("metadata EndpointNotPrimary", misled);
    // Druid's address leads to one of two primaries.
    add("metadata EndpointNotPrimary", [=] { return leads(0) && leads(1); });
    add(
        "metadata FailedOver", [this] { return must_tell_of(promotion_, noticed_primary_); },
        Deadline{1s, databases_});
    add(
        "metadata FailedOver", [this] { return is_recent(promotion_, event_lasts); }, {},
        seen_later);
    for (std::size_t i = 0; i < databases.servers().size(); ++i) {
        const auto& server = databases.servers()[i];
        add(
            "metadata NodeDown " + server.name, [&server] { return server.is_stopped(); },
            Deadline{20s, {&server}});
        add(
            "metadata NodeDown " + server.name,
            [=, &server] { return !server.works() && works(1 - i); },
            Deadline{90s, databases_, true});
        add("metadata NodeDown " + server.name, [&server] { return !server.works(); });
        const auto gets_nothing = [&databases, i] {
            return !databases.is_writable(i) && !databases.streams(i);
        };
        add(
            "metadata ReplicationBroken " + server.name, [=] { return works(i) && gets_nothing(); },
            Deadline{30s, databases_});
        add("metadata ReplicationBroken " + server.name, gets_nothing);
        const auto lags = [=, &databases] { return gets_nothing() || databases.is_cut(); };
        for (const auto* lag : {"ReplicationLag", "ReplicationLagSevere"}) {
            add(fmt::format("metadata {} {}", lag, server.name), lags, {}, 60s);
        }
    }
}

void Expectations::add_masters() {
    const auto& masters = world_.druid.masters();
    add(
        "master NoneServing",
        [&] {
            return std::ranges::all_of(
                masters, [](const Master& master) { return master.server.is_stopped(); });
        },
        Deadline{14s, masters_});
    add(
        "master NoneServing",
        [&] {
            return std::ranges::none_of(masters, [](const Master& master) {
                return master.server.works() || master.server.is_host_gone;
            });
        },
        Deadline{30s, masters_});
    add("master NoneServing", [&] {
        return std::ranges::none_of(masters,
                                    [](const Master& master) { return master.server.works(); });
    });
    for (const auto& master : masters) {
        const auto& server = master.server;
        add(
            "master NodeDown " + server.name, [&server] { return server.is_stopped(); },
            Deadline{20s, {&server}});
        add(
            "master NodeDown " + server.name,
            [this, &server] { return !server.works() && can_read_zookeeper(); },
            Deadline{world_.session_timeout + 30s, {&server}, true});
        add("master NodeDown " + server.name, [&server] { return !server.works(); });
    }
}

void Expectations::add_role(Role role) {
    const auto& druid = world_.druid;
    const auto tier = std::string(cluster::name_of(role));
    const auto slot = static_cast<std::size_t>(role);
    const auto budget = world_.session_timeout + 5s;
    const auto nobody_leads = [&druid, role] { return !druid.leader(role); };
    const auto any_silent = [&druid] {
        return std::ranges::any_of(druid.masters(), [](const Master& master) {
            return master.server.is_silent() || master.server.is_cut_off_from_agent;
        });
    };
    // A leader may come and go between two comparisons, and the agent may see it.
    const auto has_just_led = [=, this] { return is_recent(led_until_[slot], 1s); };
    add(
        tier + " NoLeader", [=] { return nobody_leads() && !has_just_led() && !any_silent(); },
        Deadline{budget + 10s, masters_});
    add(tier + " NoLeader", nobody_leads);
    const auto waits = [&druid, role](const Master& master) {
        return master.server.works() &&
               std::ranges::any_of(druid.latch_of(role), [&](const Druid::Entry& entry) {
                   return entry.session == master.client.session();
               });
    };
    // One master leads, or will lead soon. Another one must be there.
    const auto has_no_standby = [&druid, waits] {
        return std::ranges::count_if(druid.masters(), waits) < 2;
    };
    add(
        tier + " NoStandby",
        [=, this] {
            return !nobody_leads() && has_no_standby() && !any_silent() && world_.ensemble.writes();
        },
        Deadline{35s, masters_});
    add(tier + " NoStandby", has_no_standby);
    add(
        tier + " FailedOver",
        [=, this] { return must_tell_of(failover_[slot], noticed_leaders_[slot]); },
        Deadline{1s, masters_});
    add(
        tier + " FailedOver", [=, this] { return is_recent(failover_[slot], event_lasts); }, {},
        seen_later);
    add(
        tier + " FailoverSlow", [=, this] { return is_recent(slow_failover_[slot], event_lasts); },
        {}, seen_later);
    add(
        tier + " LeaderFlapping", [=, this] { return changes_[slot].size() >= changes_that_flap; },
        {}, flapping_within);
    for (const auto& master : druid.masters()) {
        const auto& name = master.server.name;
        const auto& state = master.roles[slot];
        // A leader that keeps its session and answers nobody looks the same to the agent as one
        // that only the agent can't reach. A Router can tell them apart, if it works.
        add(fmt::format("{} LeaderUnhealthy {}", tier, name),
            [&master] { return contact_with(master.server) == Contact::silent; });
        // The agent asks for the leader's work only if it knows that there is a quorum.
        auto members_and_master = members_;
        members_and_master.push_back(&master.server);
        add(
            fmt::format("{} LeaderNotInitialized {}", tier, name),
            [&, this] {
                return state.leads && !state.works && master.server.works() &&
                       world_.ensemble.writes();
            },
            Deadline{
                .within = budget + 30s, .needs = members_and_master, .needs_slow_question = true});
        add(fmt::format("{} LeaderNotInitialized {}", tier, name),
            [&] { return state.leads && !state.works && master.server.works(); });
        add(fmt::format("{} LeaderNotInitialized {}", tier, name),
            [=, this] { return nobody_leads() && !world_.databases.take_writes(); });
        // A master that lost the ensemble gives up, but its session and its latch entry stay until
        // the timeout is over. An election in the ensemble gives the session its whole timeout
        // again.
        add(fmt::format("{} LeaderNotInitialized {}", tier, name), [&druid, &master, &state, role] {
            const auto& latch = druid.latch_of(role);
            return !latch.empty() && latch.front().session == master.client.session() &&
                   !state.leads;
        });
        const auto can_not_take_over = [&master, waits] {
            return master.server.works() && !waits(master);
        };
        add(
            fmt::format("{} StandbyNotCandidate {}", tier, name),
            [=, this] {
                return can_not_take_over() && world_.ensemble.writes() &&
                       std::ranges::none_of(members_, &Server::is_silent);
            },
            Deadline{80s, {&master.server}});
        // Each time that a member freezes, the agent may lose sight of the latch for some seconds.
        add(
            fmt::format("{} StandbyNotCandidate {}", tier, name),
            [=, this] { return can_not_take_over() && world_.ensemble.writes(); },
            Deadline{2min, {&master.server}});
        add(fmt::format("{} StandbyNotCandidate {}", tier, name), can_not_take_over);
    }
}

void Expectations::add_query_nodes() {
    const auto& druid = world_.druid;
    const auto& brokers = druid.brokers();
    const auto serving = [&druid, &brokers] {
        return std::ranges::count_if(brokers, [&](const Broker& broker) {
            return broker.is_watched && druid.is_ready(broker);
        });
    };
    const auto none_silent = [&brokers] {
        return std::ranges::none_of(brokers, [](const Broker& broker) {
            return broker.server.is_silent() || broker.server.is_cut_off_from_agent;
        });
    };
    // A Broker that the agent does not watch serves the users, too.
    const auto is_none_ready = [&druid, &brokers] {
        return std::ranges::none_of(brokers,
                                    [&](const Broker& broker) { return druid.is_ready(broker); });
    };
    add(
        "broker NoneServing", [=] { return is_none_ready() && none_silent(); },
        Deadline{15s, brokers_});
    // Also if they hang, or if their hosts are gone. The balancer is the witness then.
    auto brokers_and_balancer = brokers_;
    brokers_and_balancer.push_back(&druid.balancer());
    add(
        "broker NoneServing", [=, &druid] { return is_none_ready() && druid.balancer().works(); },
        Deadline{30s, brokers_and_balancer});
    add("broker NoneServing", [=] { return serving() == 0; });
    add(
        "broker NoRedundancy", [=] { return serving() < 2 && none_silent(); },
        Deadline{30s, brokers_});
    add("broker NoRedundancy", [=] { return serving() < 2; });
    for (const auto& broker : brokers) {
        const auto& server = broker.server;
        add(
            "broker NodeDown " + server.name,
            [&] { return broker.is_watched && server.is_stopped(); }, Deadline{20s, {&server}});
        add(
            "broker NodeDown " + server.name,
            [&, this] { return broker.is_watched && !server.works() && can_read_zookeeper(); },
            Deadline{world_.session_timeout + 30s, {&server}, true});
        add("broker NodeDown " + server.name, [&server] { return !server.works(); });
        // The agent had no CPU time to end the alert after the reload. After a restart, it keeps
        // the alert for a while, because it may discover the Broker again.
        add("broker NodeDown " + server.name, [&, this] {
            return !broker.is_watched &&
                   is_recent(restarted_without_cpu_at_, alerting::Lifecycle::unseen_stays);
        });
        add(
            "balancer Skewed " + server.name,
            [&druid, &broker] { return !druid.is_in_rotation(broker); }, {}, 15min);
        add("balancer RoutesToDead lb",
            [&druid, &broker] { return !druid.is_ready(broker) && druid.is_in_rotation(broker); });
    }
    // Clients reach Druid by the balancer, and the agent is such a client. If it gets no answer,
    // others may get none, either.
    const auto gives_no_answer = [](const Server& server) {
        return contact_with(server) != Contact::answers;
    };
    const auto& balancer = druid.balancer();
    add(
        "balancer Down lb",
        [=, &balancer] { return !balancer.works() && serving() > 0 && none_silent(); },
        Deadline{80s, brokers_and_balancer});
    // While a Broker is down, the refusal may come from it: a Service of Kubernetes passes it on.
    add(
        "balancer Down lb",
        [=, &balancer, &brokers] {
            return !balancer.works() &&
                   serving() == std::ranges::count_if(brokers, &Broker::is_watched) &&
                   none_silent();
        },
        Deadline{20s, brokers_and_balancer});
    add("balancer Down lb", [=, &balancer] { return gives_no_answer(balancer) || serving() == 0; });
    // If it stands still now and then, requests through it fail now and then, too.
    add("balancer RoutesToDead lb", [&balancer] { return balancer.is_silent(); }, {}, 60s);
    const auto& router = druid.router();
    add(
        "router NodeDown r1", [&router] { return router.server.is_stopped(); },
        Deadline{20s, {&router.server}});
    add(
        "router NodeDown r1",
        [this, &router] { return !router.server.works() && can_read_zookeeper(); },
        Deadline{world_.session_timeout + 30s, {&router.server}, true});
    add("router NodeDown r1", [&router] { return !router.server.works(); });
    add("router NoBrokerRoute r1", [&brokers] {
        return std::ranges::any_of(brokers, [](const Broker& broker) {
            return broker.server.is_silent() && broker.announced_by != 0;
        });
    });
    // The agent asks a Router for the leaders only if it knows that there is a quorum.
    auto members_and_router = members_;
    members_and_router.push_back(&router.server);
    const auto nobody_leads = [this] {
        return std::ranges::any_of(cluster::both_roles,
                                   [&](Role role) { return !world_.druid.leader(role); });
    };
    add(
        "router NoLeaderRoute r1",
        [=, this, &router] {
            return router.server.works() && router.client.is_connected() &&
                   world_.ensemble.writes() && nobody_leads();
        },
        Deadline{.within = world_.session_timeout + 60s,
                 .needs = members_and_router,
                 .needs_slow_question = true});
    add(
        "router NoLeaderRoute r1",
        [=, &router] { return !router.client.is_connected() || nobody_leads(); }, {}, 40s);
}

/// The hosts with servers of several tiers, see `test::Scene::has_shared_hosts`.
void Expectations::add_hosts() {
    const std::pair<std::string_view, std::string_view> tiers[] = {
        {"zk", "zookeeper"}, {"pg", "metadata"}, {"m", "master"}, {"b", "broker"}, {"r", "router"}};
    std::map<std::string, std::vector<const Server*>> hosts;
    for (const auto* server : world_.servers()) {
        hosts[test::Scene::host(server->name)].push_back(server);
    }
    for (const auto& [host, servers] : hosts) {
        if (servers.size() < 2) continue;
        const auto none_works = [servers] { return std::ranges::none_of(servers, &Server::works); };
        auto needs = members_;
        needs.insert(needs.end(), servers.begin(), servers.end());
        for (const auto* server : servers) {
            const auto tier = std::ranges::find_if(
                tiers, [&](const auto& one) { return server->name.starts_with(one.first); });
            const auto alert = fmt::format("{} HostDown {}", tier->second, server->name);
            const auto is_watched = [this, server] {
                return std::ranges::none_of(world_.druid.brokers(), [&](const Broker& broker) {
                    return &broker.server == server && !broker.is_watched;
                });
            };
            add(
                alert,
                [=, this] { return none_works() && world_.ensemble.writes() && is_watched(); },
                Deadline{world_.session_timeout + 30s, needs, true});
            add(alert, none_works);
        }
    }
}

bool Expectations::is_recent(const std::optional<Time>& at, milliseconds within) const {
    return at && !world_.clock.has_reached(*at + within);
}

/// Whether FailedOver must fire now. The agent may have seen the failover long before `noticed`.
/// Then its alert ends earlier, too.
bool Expectations::must_tell_of(const std::optional<Time>& failover, const Noticed& noticed) const {
    return is_recent(noticed.change, 10min) && is_recent(failover, invariants::event_lasts);
}

/// After some seconds without an obstacle, the agent must know who is in charge.
void Expectations::notice(Noticed& noticed, const Server* node,
                          const std::vector<const Server*>& needs) {
    constexpr milliseconds noticed_within = 5s;
    if (noticed.node != node || !is_reached(needs)) {
        noticed.node = node;
        noticed.since = world_.now();
    }
    if (!node || is_recent(noticed.since, noticed_within)) return;
    if (noticed.before && noticed.before != node) noticed.change = world_.now();
    noticed.before = node;
}

void Expectations::note_leaders(Time now) {
    const auto noted_before = std::exchange(noted_at_, now);
    has_world_moved_ = true;
    if (world_.is_agent_starved || std::ranges::any_of(masters_, &Server::is_cut_off_from_agent)) {
        const bool goes_on = blind_ && blind_->to == noted_before;
        blind_ = {goes_on ? blind_->from : now, now};
    }
    const auto& druid = world_.druid;
    for (const auto role : cluster::both_roles) {
        const auto slot = static_cast<std::size_t>(role);
        const auto& latch = druid.latch_of(role);
        const auto first = latch.empty() ? 0 : latch.front().sequence;
        if (first != 0 && std::exchange(first_entries_[slot], first) != first) {
            changes_[slot].push_back(now);
            std::erase_if(changes_[slot], [&](Time at) { return now - at > flapping_within; });
        }
        const auto* leader = druid.leader(role);
        notice(noticed_leaders_[slot], leader ? &leader->server : nullptr, masters_);
        if (!leader) continue;
        const bool has_led_all_the_time =
            leaders_[slot] == leader && led_until_[slot] == noted_before;
        if (!has_led_all_the_time) leads_since_[slot] = now;
        if (leaders_[slot] && leaders_[slot] != leader) failover_[slot] = now;
        // After a failover that the agent did not see, the same leader may be new to it.
        const bool may_seem_new =
            blind_ && failover_[slot] >= blind_->from && failover_[slot] <= blind_->to;
        const auto is_slow_after = [&](const Master* before, Time led_until) {
            // The agent counts from its last proof, which may be two seconds older.
            return before && (before != leader || (may_seem_new && !has_led_all_the_time)) &&
                   now - led_until > world_.session_timeout + 2s;
        };
        // The agent may or may not have seen a leader that led only for a moment.
        if (is_slow_after(leaders_[slot], led_until_[slot].value_or(now)) ||
            is_slow_after(visible_leaders_[slot], visibly_led_until_[slot])) {
            slow_failover_[slot] = now;
        }
        leaders_[slot] = leader;
        led_until_[slot] = now;
        if (is_recent(leads_since_[slot], 1s)) continue;
        visible_leaders_[slot] = leader;
        visibly_led_until_[slot] = now;
    }
    for (std::size_t i = 0; i < writable_.size(); ++i) {
        const bool writable = world_.databases.is_writable(i);
        if (writable && !writable_[i]) promotion_ = now;
        writable_[i] = writable;
    }
    const bool one_leads = writable_[0] != writable_[1];
    const auto& primary = world_.databases.servers()[writable_[0] ? 0 : 1];
    notice(noticed_primary_, one_leads && primary.works() ? &primary : nullptr, databases_);
}

void Expectations::note_restart(Time now) {
    for (auto& one : all_) {
        if (one.wrong_since) one.wrong_since = now;
    }
    restarted_at_ = now;
    if (world_.is_agent_starved) restarted_without_cpu_at_ = now;
    for (auto* noticed : {&noticed_leaders_[0], &noticed_leaders_[1], &noticed_primary_}) {
        noticed->since = now;
        noticed->before = nullptr;
    }
}

void Expectations::step(Time now) {
    constexpr milliseconds first_answers_within = 5s;
    const bool has_just_restarted = restarted_at_ && now - *restarted_at_ < first_answers_within;
    if (has_just_restarted && (world_.is_agent_starved || !can_read_zookeeper()))
        restarted_at_ = now;
    if (std::exchange(has_world_moved_, false)) find_what_is_wrong(now, has_just_restarted);
    if (is_druid_silent_) druid_silent_at_ = now;
    for (auto* one : wrong_) one->wrong_times.back().to = now;
}

void Expectations::find_what_is_wrong(Time now, bool has_just_restarted) {
    const auto is_silent = [](const Server* server) {
        return contact_with(*server) == Contact::silent;
    };
    is_druid_silent_ =
        std::ranges::any_of(masters_, is_silent) || is_silent(&world_.druid.router().server);
    for (const auto* server : world_.servers()) {
        // Of a database, the agent must also learn which one streams to the other.
        const bool is_database = std::ranges::count(databases_, server) > 0;
        const bool one_streams = std::ranges::all_of(databases_, &Server::works) &&
                                 (world_.databases.streams(0) || world_.databases.streams(1));
        if (server->works() && (!is_database || one_streams)) {
            never_heard_.erase(server);
        } else if (has_just_restarted && !server->works()) {
            never_heard_.insert(server);
        }
    }
    wrong_.clear();
    for (auto& one : all_) {
        if (!one.expectation.is_wrong()) {
            one.wrong_since.reset();
            one.was_reported = false;
            continue;
        }
        if (!one.wrong_since) {
            one.wrong_since = now;
            const bool was_blind = blind_ && now - blind_->to <= asked_before;
            one.wrong_times.push_back({was_blind ? blind_->from : now, now});
        }
        wrong_.push_back(&one);
    }
}

/// Whether something that the alert reports is wrong, or was a moment ago.
bool Expectations::is_justified(const std::string& alert, Time now) const {
    return std::ranges::any_of(all_, [&](const Watched& one) {
        return one.expectation.alert == alert &&
               one.was_wrong_since(now - one.expectation.aftermath);
    });
}

/// Whether everything that the alert reports was right then.
bool Expectations::was_right(const std::string& alert, Time at) const {
    return std::ranges::none_of(all_, [&](const Watched& one) {
        const auto& expected = one.expectation;
        return expected.alert == alert && std::ranges::any_of(one.wrong_times, [&](Period wrong) {
                   return expected.looks_back() ||
                          (at + asked_before >= wrong.from && at <= wrong.to + expected.aftermath);
               });
    });
}

std::vector<std::string> Expectations::false_alerts(const std::vector<alerting::Alert>& alerts,
                                                    Time now) {
    std::vector<std::string> wrong;
    std::set<std::string> firing;
    kept_.clear();
    for (const auto& alert : alerts) {
        if (alert.state != alerting::AlertState::firing) continue;
        auto name = name_of(alert.key, world_);
        const auto since = std::chrono::duration_cast<Time>(alert.violated_since - start_);
        const bool is_new = !firing_.contains(name);
        if (is_new && !is_justified(name, now)) {
            wrong.push_back(fmt::format("false: {}: {}", name, alert.description));
        } else if (is_new && was_right(name, since)) {
            wrong.push_back(fmt::format("false: {} since {}, when all was right: {}", name,
                                        rfc3339(alert.violated_since).substr(14, 9),
                                        alert.description));
        }
        if (alert.kept) kept_.insert(name);
        firing.insert(std::move(name));
    }
    firing_ = std::move(firing);
    return wrong;
}

/// Whether the agent can get a session, in which it reads latches and announcements.
bool Expectations::can_read_zookeeper() const {
    for (std::size_t i = 0; i < members_.size(); ++i) {
        if (contact_with(*members_[i]) == Contact::answers && world_.ensemble.grants_sessions(i))
            return true;
    }
    return false;
}

/// Whether the agent can get the answers of all these servers.
bool Expectations::is_reached(const std::vector<const Server*>& servers) const {
    return !world_.is_agent_starved &&
           std::ranges::none_of(servers, &Server::is_cut_off_from_agent);
}

std::vector<std::string> Expectations::missed_alerts(Time now) {
    std::vector<std::string> missed;
    for (auto* wrong : wrong_) {
        auto& one = *wrong;
        const auto& deadline = one.expectation.deadline;
        if (!deadline) continue;
        if (!is_reached(deadline->needs)) one.wrong_since = now;
        const bool can_prove = !deadline->is_proved_by_change ||
                               std::ranges::none_of(deadline->needs, [&](const Server* server) {
                                   return never_heard_.contains(server);
                               });
        constexpr auto pause = probes::BlockingRequestPolicy::longest_pause;
        const bool may_pause =
            deadline->needs_slow_question && druid_silent_at_ > *one.wrong_since - pause;
        const auto within = deadline->within + (may_pause ? pause : 0ms);
        const bool is_due = can_prove && now - *one.wrong_since > within;
        if (!is_due || one.was_reported || firing_.contains(one.expectation.alert)) continue;
        one.was_reported = true;
        missed.push_back(
            fmt::format("missed: {} should fire after {}", one.expectation.alert, human(within)));
    }
    return missed;
}

std::vector<std::string> Expectations::left_alerts() const {
    std::vector<std::string> left;
    for (const auto& name : firing_) {
        const auto longer = kept_.contains(name) ? kept_longer : 0ms;
        const bool is_justified = std::ranges::any_of(all_, [&](const Watched& one) {
            const auto& expected = one.expectation;
            const auto stays = expected.looks_back() ? expected.aftermath : longer;
            return expected.alert == name && one.was_wrong_since(world_.now() - stays);
        });
        if (!is_justified) left.push_back("not resolved: " + name);
    }
    return left;
}

}  // namespace druidwatch::simulation
