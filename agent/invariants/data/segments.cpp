#include "invariants/data/segments.hpp"

#include <cmath>

#include "analysis/evidence_lines.hpp"
#include "analysis/historicals.hpp"
#include "analysis/queries/limited_brokers.hpp"
#include "analysis/queries/query_faults.hpp"
#include "cluster/data/count_schedule.hpp"
#include "invariants/data/room.hpp"

namespace druidwatch::invariants::data {

using cluster::ClusterView;
using cluster::DataSource;
using cluster::DataState;
using cluster::Role;
using Loss = cluster::Loss::State;

namespace {

constexpr std::string_view short_results = "Queries now return less data, without an error.";
/// One slow run of the duties looks like a stall. If new work then hides the end of that stall, the
/// hold must be longer than the proof of a `Backlog` lasts.
constexpr milliseconds hidden_stall_hold = 10min;

/// "events (10 unavailable, 66.6 % loaded)". It says nothing about rows: one missing partition
/// hides its whole time chunk, and a tombstone has no rows.
std::string describe_unavailable(const std::string& name, const DataSource& source) {
    const auto percent = std::floor(source.percent * 10) / 10;
    if (source.unavailable > 0)
        return fmt::format("{} ({} unavailable, {} % loaded)", name, *source.unavailable, percent);
    return fmt::format("{} ({} % loaded)", name, percent);
}

/// The data sources for which `is_concerned` is true.
std::vector<std::string> names_where(const DataState& data, auto is_concerned) {
    std::vector<std::string> names;
    for (const auto& [name, source] : data.sources) {
        if (!source.has_only_cold_segments() && is_concerned(source)) names.push_back(name);
    }
    return names;
}

/// The same for a person; empty if there is none.
std::string sources_where(const DataState& data, auto is_concerned) {
    auto names = names_where(data, is_concerned);
    for (auto& name : names) name = describe_unavailable(name, data.sources.at(name));
    return names.empty() ? "" : enumerate_some(std::move(names));
}

std::string name_servers(const ClusterView& view, std::set<std::string> servers) {
    for (const auto& node : view.druid->historicals) {
        const auto* server = node.is_pod ? view.druid->server_of(node) : nullptr;
        if (server && servers.erase(server->first) > 0) servers.insert(node.node);
    }
    return fmt::format("the Historical{} {}", servers.size() == 1 ? "" : "s",
                       enumerate_some({servers.begin(), servers.end()}));
}

/// Names the Historicals that could load the missing segments or replicas of these data sources,
/// and have loaded nothing since then. A sentence after a space, or an empty text.
std::string idle_servers(const ClusterView& view, Monotonic since, auto is_concerned) {
    const auto& data = *view.druid->data;
    std::set<std::string> tiers;
    for (const auto& [name, source] : data.sources) {
        if (!is_concerned(source) || !source.missing_by_tier) continue;
        for (const auto& [tier, count] : *source.missing_by_tier) {
            if (count > 0) tiers.insert(tier);
        }
    }
    std::set<std::string> idle;
    for (const auto& [name, server] : data.servers) {
        if (tiers.contains(server.tier) && data.takes_segments(name) && server.resized_at <= since)
            idle.insert(name);
    }
    if (idle.empty()) return {};
    return fmt::format(" Nothing new arrives on {}, although the Coordinator sees room there.",
                       name_servers(view, idle));
}

/// " on the Historicals h1:8083 and h2:8083"; empty if none takes segments.
std::string on_listed_servers(const ClusterView& view) {
    std::set<std::string> names;
    for (const auto& [name, server] : view.druid->data->servers) {
        if (view.druid->data->takes_segments(name)) names.insert(name);
    }
    return names.empty() ? "" : " on " + name_servers(view, std::move(names));
}

std::string age_of_count(std::optional<Instant> count, Monotonic now) {
    return count ? fmt::format("The last count is {} old.",
                               human(std::chrono::ceil<seconds>(now - count->mono)))
                 : "There is no count yet.";
}

/// Call it only while the count is valid.
cluster::EvidenceList evidence_of_counts(const ClusterView& view, Monotonic now) {
    const auto& leader = *view.druid->sole_leader(Role::coordinator, now);
    cluster::EvidenceList evidence;
    const auto as_text = [](const auto& answer) { return cluster::describe(answer); };
    add_evidence(evidence, leader.node, leader.servers,
                 [&](const auto& list) { return "lists " + as_text(list); });
    add_evidence(evidence, leader.node, leader.loaded, as_text);
    const cluster::Epoch since_change(view.druid->data->changed_at);
    if (leader.unavailable.evidence(now, since_change))
        add_evidence(evidence, leader.node, leader.unavailable, as_text);
    if (leader.missing_replicas.evidence(now, since_change))
        add_evidence(evidence, leader.node, leader.missing_replicas, as_text);
    return evidence;
}

/// The verdict if the answer depends on a run of the Coordinator's duties that is missing.
Verdict waits_for_run(std::string_view what, const ClusterView& view, Monotonic now) {
    const auto& data = *view.druid->data;
    const auto& leader = *view.druid->sole_leader(Role::coordinator, now);
    auto why = last_error(leader.node, leader.duties, now) +
               last_error(leader.node, leader.rules, now) +
               last_error(leader.node, leader.missing_replicas, now);
    if (why.empty())
        why = data.config.is_paused ? " The Coordinator is paused (pauseCoordination)."
                                    : " The Coordinator's next runs will show it.";
    return unknown(fmt::format("It is not known whether {}.{} {}", what, why,
                               age_of_count(data.replicas_counted_at, now)));
}

/// Overshadowed segments count as unavailable until the Coordinator marks them as unused. A new
/// leader waits with that. From Druid 32 on, the count of missing replicas rules them out.
bool may_be_overshadowed(const ClusterView& view, Monotonic now) {
    const auto& data = *view.druid->data;
    const auto lacks_wanted_replicas = [](const DataSource& source) {
        return source.is_stalled() && source.all_missing_replicas() != 0;
    };
    if (data.has_run_lately &&
        std::ranges::none_of(data.sources | std::views::values, lacks_wanted_replicas))
        return true;
    const auto delay = data.config.keeps_overshadowed_for;
    const auto& failovers = view.druid->history_of(Role::coordinator).failovers;
    // The hold covers the last minutes, and the start delay.
    if (!failovers.empty() &&
        now - failovers.front().began.mono < (data.shows_runs() ? 15min : delay) - 2min)
        return true;
    // The agent does not know when a leader was elected that it has found at its start.
    const bool is_ruled_out =
        data.shows_runs() && (data.replicas_counted_at || !data.has_run_lately);
    return !is_ruled_out && now - view.started.mono < delay - 2min &&
           std::ranges::all_of(
               data.sources | std::views::values,
               [](const DataSource& source) {
                   return !source.is_stalled() || source.loss.is(Loss::short_since_start);
               });
}

bool is_none_left(const ClusterView& view, Monotonic now) {
    return std::ranges::none_of(view.druid->data->servers | std::views::values,
                                &cluster::DataServer::is_listed) &&
           std::ranges::none_of(view.druid->historicals, [&](const auto& node) {
               return has_served_since(view, node, now, now);
           });
}

/// The Historicals of the file or of Kubernetes that have been down since the agent's start.
std::set<std::string> never_listed(const ClusterView& view, Monotonic now) {
    std::set<std::string> nodes;
    for (const auto& node : view.druid->historicals) {
        const bool is_down =
            view.is_pod_unready(node.node) ||
            (node.configured && probe_status(node.ready, now) == cluster::ProbeStatus::down);
        if (is_down && !view.druid->server_of(node)) nodes.insert(node.node);
    }
    return nodes;
}

/// The Historicals with which segments went.
std::set<std::string> holders_of_lost_segments(const ClusterView& view, Monotonic now) {
    std::set<std::string> holders;
    bool is_short_since_start = false;
    for (const auto& [name, source] : view.druid->data->sources) {
        const auto& servers = source.loss.cause().servers;
        if (source.loss.is(Loss::lost)) holders.insert(servers.begin(), servers.end());
        is_short_since_start |= source.loss.is(Loss::short_since_start) && source.is_stalled();
    }
    holders = really_gone(std::move(holders), view, now);
    if (is_short_since_start) holders.merge(never_listed(view, now));
    return holders;
}

/// Whether as many Historicals have joined the tier of this server as it has lost since the server
/// began to fail. On Kubernetes, a new pod may have another address.
bool is_replaced(const cluster::DataServer& gone, std::optional<Monotonic> fails_since,
                 const DataState& data) {
    const auto since = std::min(gone.listing_changed_at, fails_since.value_or(Monotonic::max()));
    int balance = 0;
    for (const auto& [name, server] : data.servers) {
        if (server.tier == gone.tier && server.listing_changed_at >= since)
            balance += !server.is_listed ? -1 : server.absence ? 0 : 1;
    }
    return balance >= 0;
}

/// The labels of these servers, without those that are replaced, or back: listed, and not known to
/// fail.
std::vector<std::string> still_gone(const std::set<std::string>& servers, const ClusterView& view,
                                    Monotonic now) {
    std::vector<std::string> labels;
    const auto& data = *view.druid->data;
    for (const auto& server : servers) {
        const auto* node = historical_called(*view.druid, server);
        const auto known = data.servers.find(server);
        const auto fails_since = node ? node->ready.failing_since() : std::nullopt;
        const bool is_there =
            known != data.servers.end() &&
            (known->second.is_listed ? !node || !node->ready.failure(now)
                                     : is_replaced(known->second, fails_since, data));
        if (!is_there) labels.push_back(label_of_server(*view.druid, server));
    }
    return labels;
}

Verdict lost_for_limited_brokers(const ClusterView& view, Monotonic now) {
    auto gaps = gaps_of_limited_brokers(view, now);
    if (gaps.empty()) {
        auto why = why_replicas_are_unclear(*view.druid->data, limited_brokers(*view.druid));
        return why.empty() ? holds() : unknown(std::move(why));
    }
    const bool is_proved = std::ranges::any_of(gaps, &UnusableData::is_proved);
    std::erase_if(gaps, [&](const UnusableData& gap) { return gap.is_proved != is_proved; });
    std::set<std::string> sources;
    std::set<std::string> servers;
    for (auto& gap : gaps) {
        sources.insert(gap.source);
        servers.merge(gap.servers);
    }
    const auto what = fmt::format("replica in the tiers that Broker {} uses", gaps.front().broker);
    const auto names = enumerate_some({sources.begin(), sources.end()});
    if (!is_proved)
        return unknown(
            fmt::format("It is not known whether each segment of {} has a {}.", names, what));
    return violated(fmt::format("Segments of {} have no {}.{} {}", names, what,
                                servers.empty()
                                    ? ""
                                    : fmt::format(" They were on {}.", name_servers(view, servers)),
                                short_results),
                    evidence_of_counts(view, now))
        .blaming(still_gone(servers, view, now))
        .about({sources.begin(), sources.end()});
}

bool wants_several_replicas(const DataSource& source) {
    return source.rules.empty() || std::ranges::any_of(source.rules, [](const cluster::Rule& rule) {
               return rule.copies.size() > 1 ||
                      (!rule.copies.empty() && rule.copies.begin()->second > 1);
           });
}

/// Until the replicas are counted, the agent assumes that they are as the rules want.
bool may_have_no_replica_without(const std::set<std::string>& servers, const std::string& name,
                                 const cluster::DruidView& druid) {
    const auto& data = *druid.data;
    const auto& source = data.sources.at(name);
    if (source.has_only_cold_segments()) return false;
    const auto is_used = [&](const auto& server) {
        return may_any_broker_use(server, name, druid);
    };
    if (!source.replicated_at && (source.missing_replicas || !wants_several_replicas(source)) &&
        std::ranges::any_of(servers, is_used))
        return true;
    const auto sizes = data.tier_sizes(source.replicated_at.value_or(Monotonic{}), servers);
    return std::ranges::any_of(
        usable_rules(name, data, limited_brokers(druid)),
        [&](const auto& one) { return has_no_replica_left(one.rule, sizes); });
}

/// How many servers may fail before a segment of this rule has no replica.
std::optional<int> headroom_of_rule(const cluster::Rule& rule, const DataSource& source,
                                    const cluster::ByDruidTier<cluster::TierSize>& tiers) {
    const auto left = replicas_left(rule, tiers);
    if (left <= 1) return 0;
    if (source.replicated_at || rule.action == cluster::Rule::Action::broadcast) return left - 1;
    // Druid sums the missing replicas. Of three wanted ones, the worst segment may have one or two.
    return source.unloaded_replicas.is_stalled() && left == 2 ? std::optional(0) : std::nullopt;
}

/// A headroom of 0 or less is the lowest, also if others are unknown.
std::optional<int> lower(std::optional<int> a, std::optional<int> b) {
    const auto least = std::min(a.value_or(1), b.value_or(1));
    return least <= 0 ? least : std::min(a, b);
}

}  // namespace

std::optional<std::string> why_count_is_stale(const cluster::DruidView& druid, Monotonic now) {
    const auto& data = *druid.data;
    const auto because = [&](std::string_view why) {
        return fmt::format("It is not known whether all segments are available.{} {}", why,
                           age_of_count(data.counted_at, now));
    };
    const auto* leader = druid.sole_leader(Role::coordinator, now);
    if (!leader) return because(" That needs one leading Coordinator.");
    const auto& role = *leader->role(Role::coordinator);
    if (!leader->loaded.newest() && leader->waits_for_first_run(now))
        return because(" The Coordinator is a new leader, and has not begun to run its duties.");
    if (!leader->servers.current(now, role.term()))
        return because(last_error(leader->node, leader->servers, now));
    if (!leader->loaded.current(now)) return because(last_error(leader->node, leader->loaded, now));
    // A loss that is known stays true when another server leaves.
    const bool has_loss = data.has_loss();
    if (!data.uncounted.empty() && !has_loss) return because(" A Historical has just left.");
    if (has_loss && !leader->loaded.current(now, role.term()))
        return because(" The leader is new, and the lost segments may be back.");
    if (!data.counted_at || now - data.counted_at->mono > 2 * count_interval(data, *leader) + 1min)
        return because("");
    return {};
}

Verdict segments_lost(const Facts& facts) {
    const auto& view = facts.view;
    const auto now = facts.now;
    if (auto why = why_count_is_stale(*view.druid, now)) return unknown(*std::move(why));
    const auto& data = *view.druid->data;
    const auto is_old_gap = [](const DataSource& source) {
        return source.loss.is(Loss::short_since_start) && source.percent < source.enough;
    };
    const auto is_lost = [&](const DataSource& source) {
        return source.loss.is(Loss::lost) || (is_old_gap(source) && source.is_stalled());
    };
    const bool none_is_left = is_none_left(view, now);
    const auto is_concerned = [&](const DataSource& source) {
        return none_is_left ? source.percent < source.enough : is_lost(source);
    };
    const auto lost = sources_where(data, is_concerned);
    const auto holders = holders_of_lost_segments(view, now);
    if (!lost.empty() && (none_is_left || !holders.empty())) {
        auto gone = still_gone(holders, view, now);
        auto where =
            holders.empty() ? "" : fmt::format(" They were on {}.", name_servers(view, holders));
        if (gone.empty() && !none_is_left)
            where += " The Historicals run again, but have not loaded them yet.";
        return violated(fmt::format("{}Segments of {} are unavailable.{} {}",
                                    none_is_left ? "No Historical is left. " : "", lost, where,
                                    short_results),
                        evidence_of_counts(view, now))
            .blaming(std::move(gone))
            .about(names_where(data, is_concerned));
    }

    auto for_brokers = lost_for_limited_brokers(view, now);
    if (for_brokers.state == State::violated) return for_brokers;

    const auto exposed_by = [&](const std::set<std::string>& servers) {
        std::vector<std::string> names;
        for (const auto& [name, source] : data.sources) {
            if (!servers.empty() && may_have_no_replica_without(servers, name, *view.druid))
                names.push_back(name);
        }
        return names.empty() ? ""
                             : fmt::format(
                                   "Druid still lists {}, but the agent gets no answer. Segments "
                                   "of {} may have no other replica, and queries for them fail.",
                                   name_servers(view, servers), enumerate_some(names));
    };
    const auto failing = failing_servers(facts, failover_budget(view));
    if (auto text = exposed_by(failing); !text.empty())
        return violated(std::move(text), evidence_of_counts(view, now))
            .blaming(still_gone(failing, view, now));
    if (auto text = exposed_by(unproved_servers(facts)); !text.empty())
        return unknown(std::move(text));
    if (for_brokers.state == State::unknown) return for_brokers;

    const auto& unreadable =
        view.druid->sole_leader(Role::coordinator, now)->loaded.current(now)->unreadable;
    if (!unreadable.empty())
        return unknown(
            fmt::format("druidwatch does not understand what `loadstatus` says about {}.",
                        enumerate_some(unreadable)));

    // An alert from before the agent's start must go on.
    const auto unexplained = sources_where(data, [&](const DataSource& source) {
        // New segments raise the share, too. So a rise does not explain a gap.
        const bool is_first_gap = now < source.unexplained_until && source.percent < source.enough;
        return source.loss.is(Loss::lost) || is_old_gap(source) || is_first_gap ||
               (source.loss.is(Loss::suspected) && source.is_stalled());
    });
    if (unexplained.empty()) return holds();
    return unknown(
        fmt::format("It is not known whether segments of {} went with a Historical.", unexplained));
}

namespace {

Verdict why_not_loaded(const ClusterView& view, Monotonic now) {
    if (auto why = why_count_is_stale(*view.druid, now)) return unknown(*std::move(why));
    const auto& data = *view.druid->data;
    const auto stalled =
        sources_where(data, [](const DataSource& source) { return source.is_stalled(); });
    if (stalled.empty()) {
        const auto unclear = sources_where(data, [](const DataSource& source) {
            return source.may_have_cold_segments() && !source.unavailable &&
                   source.percent < source.enough;
        });
        return unclear.empty()
                   ? holds()
                   : waits_for_run(fmt::format("the rules want more segments of {}", unclear), view,
                                   now);
    }
    const auto not_loaded_because = [&](const std::string& why) {
        return violated(
                   fmt::format("Segments of {} are not loaded.{} {}", stalled, why, short_results),
                   evidence_of_counts(view, now))
            .after(full_tier_hold);
    };
    for (const auto& [name, source] : data.sources) {
        if (const auto why = source.is_stalled() ? missing_tier_of(data, name) : ""; !why.empty())
            return not_loaded_because(why).in_case("tier");
    }
    if (const auto full = full_tiers_of(data, &DataSource::is_stalled); !full.empty())
        return not_loaded_because(full);
    if (data.is_loading_stopped)
        return violated(
                   fmt::format("Segments of {} wait, and no segment at all is loaded{}. Deep "
                               "storage may be unreadable, or the segment caches may be full. {}",
                               stalled, on_listed_servers(view), short_results),
                   evidence_of_counts(view, now))
            .after(stopped_loading_hold);
    if (may_be_overshadowed(view, now))
        return unknown(fmt::format(
            "Segments of {} are not loaded, but they may only be overshadowed.", stalled));
    // `check` counts once, and a new agent has seen no second run of the duties.
    const bool has_compared = data.counted_at->mono - view.started.mono >= 2min;
    return violated(
        fmt::format("Segments of {} are unavailable{}.{} {}", stalled,
                    has_compared ? ", and their number does not fall" : "",
                    idle_servers(view, now - 10min, std::mem_fn(&DataSource::is_stalled)),
                    short_results),
        evidence_of_counts(view, now));
}

}  // namespace

Verdict segments_not_loaded(const ClusterView& view, Monotonic now) {
    auto verdict = why_not_loaded(view, now);
    if (verdict.state == State::violated)
        verdict.data_sources = names_where(*view.druid->data, std::mem_fn(&DataSource::is_stalled));
    return verdict;
}

Verdict under_replicated(const ClusterView& view, Monotonic now) {
    if (auto why = why_count_is_stale(*view.druid, now)) return unknown(*std::move(why));
    const auto& data = *view.druid->data;
    std::vector<std::string> stalled;
    bool is_known = true;
    bool shows_stall = false;
    auto absent = never_listed(view, now);
    // After this time, a stall would be known. A stream may hand a segment off in each count.
    const bool is_watch_new =
        !view.druid->sole_leader(Role::coordinator, now)->coordinator_term().contains(now - 10min);
    for (const auto& [name, source] : data.sources) {
        if (!wants_several_replicas(source) || data.waits_in_filling_tiers(source)) continue;
        shows_stall = shows_stall || source.unloaded_replicas.shows_stall();
        // One count may show a hand-off. If a second one has no fewer replicas missing, an alert
        // from before the agent's start must go on.
        const bool was_never_whole = source.missing_replicas > 0 && !source.replicated_at;
        is_known = is_known && source.missing_replicas &&
                   !(is_watch_new && was_never_whole && source.unloaded_replicas.is_suspect());
        if ((source.missing_replicas && source.unloaded_replicas.is_stalled()) ||
            (was_never_whole && !absent.empty()))
            stalled.push_back(fmt::format("{} ({} missing)", name, *source.missing_replicas));
    }
    if (stalled.empty())
        return is_known ? holds() : waits_for_run("all segments have their replicas", view, now);
    absent.merge(data.absent_since({}));
    const auto lacks_replicas = [](const DataSource& one) { return one.missing_replicas > 0; };
    auto verdict = violated(
        fmt::format("Segments of {} have fewer replicas than the rules want, and "
                    "these replicas are not loaded.{}{}",
                    enumerate_some(stalled), full_tiers_of(data, lacks_replicas),
                    absent.empty()
                        ? idle_servers(view, now - unloaded_replicas_hold, lacks_replicas)
                        : fmt::format(" Replicas were on {}.", name_servers(view, absent))),
        evidence_of_counts(view, now));
    verdict.data_sources = names_where(data, lacks_replicas);
    if (absent.empty()) verdict.hold = shows_stall ? unloaded_replicas_hold : hidden_stall_hold;
    return verdict;
}

Verdicts load_queue_stuck(const ClusterView& view, Monotonic now) {
    const auto& data = *view.druid->data;
    if (data.servers.empty()) return {};
    const auto* leader = view.druid->sole_leader(Role::coordinator, now);
    if (!leader || !leader->servers.current(now))
        return {unknown("No leading Coordinator reports the sizes of the Historicals.")};
    std::set<std::string> stuck;
    for (const auto& [name, server] : data.servers) {
        if (server.is_queue_stuck(*data.listed_at)) stuck.insert(name);
    }
    if (stuck.empty()) return {holds()};
    const auto& role = *leader->role(Role::coordinator);
    if (!role.request.current(now, role.term()))
        return {unknown("The leading Coordinator does not report its load queues.")};
    const auto names = name_servers(view, stuck);
    return {
        violated(
            fmt::format(
                "Segments wait for {}, and none is loaded there. The Coordinator "
                "{} can't reach {}, the download from deep storage hangs, or the disk is full.",
                names, leader->node, stuck.size() == 1 ? "that Historical" : "these Historicals"),
            {said(leader->node, *role.request.newest(),
                  "has segments in the load queue of " + names)})
            .proved_by(role.request)};
}

std::vector<DataTier> data_tiers(const Facts& facts) {
    const auto& data = *facts.druid().data;
    auto failing = failing_servers(facts);
    failing.merge(unusable_servers(facts));
    const auto sizes = data.tier_sizes({}, failing);
    const auto brokers = limited_brokers(facts.druid());
    auto holders = holders_of_lost_segments(facts.view, facts.now);
    for (auto& gap : gaps_of_limited_brokers(facts.view, facts.now)) {
        if (gap.is_proved) holders.merge(gap.servers);
    }
    const bool is_unknown = why_count_is_stale(facts.druid(), facts.now) ||
                            !why_replicas_are_unclear(data, brokers).empty();
    std::vector<DataTier> tiers;
    for (const auto& [name, size] : sizes) {
        auto& tier = tiers.emplace_back(DataTier{name, size.serving, false, size.serving});
        const auto limit_to = [&](std::optional<int> headroom) {
            tier.is_used = true;
            tier.headroom = lower(tier.headroom, headroom);
        };
        for (const auto& [source_name, source] : data.sources) {
            if (source.rules.empty()) limit_to({});
            for (const auto& [rule, broker] : usable_rules(source_name, data, brokers)) {
                if (rule.copies.contains(name) || rule.action == cluster::Rule::Action::broadcast)
                    limit_to(source.is_stalled() ? std::nullopt
                                                 : headroom_of_rule(rule, source, sizes));
            }
        }
        if (std::ranges::any_of(holders, [&](const auto& holder) {
                return data.servers.contains(holder) && data.servers.at(holder).tier == tier.name;
            }))
            limit_to(-1);
        if (is_unknown || !tier.is_used) tier.headroom.reset();
    }
    return tiers;
}

bool has_data(const cluster::DruidView& druid) {
    return !std::ranges::all_of(druid.data->sources | std::views::values,
                                &DataSource::has_only_cold_segments);
}

std::optional<int> data_headroom(const Facts& facts) {
    if (segments_lost(facts).state == State::violated) return -1;
    auto tiers = data_tiers(facts);
    std::erase_if(tiers, [](const DataTier& tier) { return !tier.is_used; });
    auto least = tiers.empty() ? std::nullopt : tiers.front().headroom;
    for (const auto& tier : tiers) least = lower(least, tier.headroom);
    return least;
}

}  // namespace druidwatch::invariants::data
