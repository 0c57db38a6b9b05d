#include "analysis/metadata/store_access.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"

namespace druidwatch::analysis {

namespace {

using cluster::ClusterView;
using cluster::Master;
using cluster::StoreRead;

/// Whether the leader has answered all else while this request failed. Otherwise the leader or the
/// way to it is at fault, and not the store.
bool does_only_store_fail(const ClusterView& view, const Master& leader, Monotonic now) {
    const auto& read = leader.store_read;
    // Two reads that hang fill the gate, so no newer request shows the leader's work. That proof
    // is not needed if the leader has named the database in the error before them.
    const bool has_named_store =
        read.last_answer() && read.last_answer()->answer->status == StoreRead::Status::failed;
    // Only the role whose path was read is a witness. Since Druid 39, requests to a busy
    // Coordinator wait, while the Overlord in the same process answers (pull request 19271).
    const auto role = leader.claims(cluster::Role::coordinator, now) ? cluster::Role::coordinator
                                                                     : cluster::Role::overlord;
    if (!leader.claims(role, now)) return false;
    const auto& answers = *leader.role(role);
    const auto* work = answers.request.newest();
    const auto has_failed = [&](cluster::Signal signal) {
        const auto* window = view.recent_failures.window(tier_of(role), leader.node, signal);
        return window && now - window->last_failed_at().mono < 30s;
    };
    return work && work->answer && (has_named_store || read.since_failing().contains(*work)) &&
           answers.leads.timeline().since_silence().contains(*read.newest()) &&
           !has_failed(cluster::Signal::liveness) && !has_failed(cluster::Signal::work);
}

/// The host from which the process connects. Unlike `host_of`, this is not the worker of a pod.
std::string origin_of(const ClusterView& view, const Master& master) {
    const auto* pod = view.pod_of(master.node);
    return pod ? pod->address : view.host_of(master.node);
}

bool is_origin_of(const ClusterView& view, const Master& master, const std::string& origin) {
    const auto name = one_name_of_host(origin);
    const auto same = view.same_hosts.find(name);
    const auto its = origin_of(view, master);
    return its == name || (same != view.same_hosts.end() && its == same->second);
}

enum class WayToPrimary { direct, through_proxy, unclear };

/// Behind a proxy, the primary sees the agent come from another host than on the direct way. That
/// shows nothing if the agent may run on the host of the proxy.
WayToPrimary way_to_primary(const cluster::MetadataView& store) {
    if (!store.endpoint) return WayToPrimary::unclear;
    for (const auto& host : store.endpoint->hosts) {
        for (const auto& node : store.nodes) {
            const auto* led_to = host.state.last_answer();
            const auto* own = node.state.last_answer();
            if (!led_to || !own || !is_same_server(*led_to->answer, *own->answer)) continue;
            const auto& origin = led_to->answer->agent_origin;
            if (origin != own->answer->agent_origin) return WayToPrimary::through_proxy;
            if (host.node == node.node || !store.activity.last_use.contains(origin))
                return WayToPrimary::direct;
        }
    }
    return WayToPrimary::unclear;
}

/// Whether a master that the primary has never shown can't be among Druid's sessions under another
/// address, as with NAT or a second network.
bool are_all_origins_known(const ClusterView& view) {
    return way_to_primary(*view.metadata) == WayToPrimary::direct &&
           std::ranges::all_of(view.metadata->activity.last_use, [&](const auto& use) {
               return !is_loopback(use.first) &&
                      std::ranges::any_of(view.druid->masters, [&](const Master& master) {
                          return is_origin_of(view, master, use.first);
                      });
           });
}

/// Whether the agent has lately seen the sessions of each node that accepts writes.
bool are_sessions_in_sight(const cluster::MetadataView& store, Monotonic now) {
    const auto may_hide_some = [&](const cluster::DatabaseNode& node) {
        const auto* last = node.state.last_answer();
        return last && last->answer->group && last->answer->group->multi_primary &&
               probe_status(node.state, now) > cluster::ProbeStatus::down;
    };
    return store.activity.listed_at && now - store.activity.listed_at->mono < 1min &&
           std::ranges::none_of(store.nodes, may_hide_some) &&
           way_to_primary(store) != WayToPrimary::through_proxy;
}

/// How often the master reads its configuration; nullopt if that is unknown, or if it may have none
/// to read. An Overlord has one for its workers.
std::optional<milliseconds> config_poll_of(const Master& master) {
    const auto* seen = master.properties.last_answer();
    if (!seen || (!master.role(cluster::Role::coordinator) && !seen->answer->has_remote_runner))
        return {};
    const auto& config = seen->answer->config_poll;
    // A Coordinator that has never led reads only its rules (seen with Druid 33).
    const auto& rules = master.role(cluster::Role::coordinator) ? seen->answer->rules_poll : config;
    if (!config || !rules) return {};
    return std::max<milliseconds>({*config, *rules, 1min});
}

bool runs_since(const Master& master, Monotonic since) {
    return std::ranges::all_of(master.roles, [&](const auto& answers) {
        return !answers || answers->leads.timeline().since_restart().contains(since);
    });
}

}  // namespace

std::vector<const Master*> leading_masters(const ClusterView& view, Monotonic now) {
    std::vector<const Master*> leaders;
    if (!view.druid) return leaders;
    for (const auto& master : view.druid->masters) {
        if (master.claims(cluster::Role::coordinator, now) ||
            master.claims(cluster::Role::overlord, now))
            leaders.push_back(&master);
    }
    return leaders;
}

AccessOfMaster access_of_leader(const ClusterView& view, const Master& leader, Monotonic now) {
    using enum DatabaseAccess;
    const auto* seen = leader.store_read.newest();
    if (!seen) return {};
    const bool is_current = leader.store_read.evidence(now) != nullptr;
    if (seen->answer && seen->answer->status != StoreRead::Status::failed) {
        const auto* properties = leader.properties.last_answer();
        const bool is_proof = seen->answer->status == StoreRead::Status::succeeded && is_current &&
                              properties && properties->answer->has_audit_table;
        return {is_proof ? works : not_checked};
    }
    auto evidence = said(leader.node, *seen, seen->answer ? seen->answer->error : "");
    if (seen->answer) return {is_current ? fails : in_doubt, std::move(evidence)};

    const auto& failure = seen->answer.error();
    if (cluster::probe_status_of(failure.reason) == cluster::ProbeStatus::not_allowed) return {};
    const bool hangs = failure.reason == Reason::timed_out &&
                       seen->answered.mono - seen->asked.mono >= StoreRead::patience;
    // With druid.server.http.showDetailedJettyErrors=false, an error does not name the database.
    const bool is_proof = is_current && (hangs || failure.http_status == 500) &&
                          does_only_store_fail(view, leader, now);
    return {is_proof ? fails : in_doubt, std::move(evidence)};
}

std::optional<Slowness> slowness_of(std::span<const cluster::SlowRead> reads, Monotonic now) {
    using cluster::SlowRead;
    // A store at full load is often better for a minute.
    constexpr milliseconds slowness_ends_after = 2min;
    const auto is_recent = [&](const SlowRead& read) {
        return now - read.answered.mono < slowness_ends_after;
    };
    const auto repeats_another = [&](const SlowRead& read) {
        return is_recent(read) && std::ranges::any_of(reads, [&](const SlowRead& earlier) {
                   const auto pause = read.asked.mono - earlier.answered.mono;
                   return pause >= 0s && pause < slowness_ends_after;
               });
    };
    if (reads.empty() || !is_recent(reads.back())) return {};
    return Slowness{.longest = std::ranges::max(reads, {}, &SlowRead::took),
                    .last_answer = reads.back().answered.mono,
                    .is_repeated = std::ranges::any_of(reads, repeats_another)};
}

AccessOfMaster access_of_standby(const ClusterView& view, const Master& standby, Monotonic now) {
    using enum DatabaseAccess;
    constexpr milliseconds time_to_read = 15s;
    const auto poll = config_poll_of(standby);
    if (!poll || !view.metadata || !are_sessions_in_sight(*view.metadata, now)) return {};
    const auto& activity = view.metadata->activity;
    std::optional<Monotonic> own_use;
    auto newest_use = Monotonic::min();
    for (const auto& [origin, used_at] : activity.last_use) {
        newest_use = std::max(newest_use, used_at);
        if (is_origin_of(view, standby, origin)) own_use = std::max(own_use, {used_at});
    }
    if (!own_use && !are_all_origins_known(view)) return {};
    if (own_use && activity.listed_at->mono - *own_use <= *poll + time_to_read) {
        const auto on_its_host = std::ranges::count_if(view.druid->masters, [&](const Master& one) {
            return origin_of(view, one) == origin_of(view, standby);
        });
        return {on_its_host == 1 ? works : not_checked};
    }
    const auto silent_since = own_use.value_or(activity.first_listed_at);
    const auto two_reads_ago = newest_use - 2 * (*poll + time_to_read);
    const bool is_proved = std::max(silent_since, activity.resumed_at) <= two_reads_ago &&
                           runs_since(standby, two_reads_ago);
    return {
        is_proved ? fails : in_doubt,
        {standby.node,
         fmt::format("the primary has seen no statement of the user {} from this host for {}",
                     view.metadata->druid_user.name,
                     human(std::chrono::floor<seconds>(activity.listed_at->mono - silent_since))),
         activity.listed_at->wall}};
}

std::string failed_read_of(const Master& master, Monotonic now) {
    const auto* seen = master.store_read.newest();
    if (!seen || !seen->answer || seen->answer->status != StoreRead::Status::failed) return {};
    if (master.store_read.current(now))
        return fmt::format(" {} can't use the metadata store: {}.", master.node,
                           seen->answer->error);
    // A Coordinator that was elected without its database lets the count of segments hang. Then
    // the gate allows no newer read.
    if (!master.claims(cluster::Role::coordinator, now) || !runs_since(master, seen->asked.mono))
        return {};
    return fmt::format(" The last read of {} from the metadata store failed: {}.", master.node,
                       seen->answer->error);
}

std::string masters_without_database(const cluster::ClusterView& view, cluster::Role role,
                                     Monotonic now) {
    std::string text;
    for (const auto& master : view.druid->masters) {
        if (!master.role(role) || !master.role(role)->leads.current(now)) continue;
        if (const auto read = failed_read_of(master, now); !read.empty()) {
            text += read;
        } else if (access_of_standby(view, master, now).access == DatabaseAccess::fails) {
            text += fmt::format(" {} does not reach the metadata store.", master.node);
        }
    }
    return text;
}

}  // namespace druidwatch::analysis
