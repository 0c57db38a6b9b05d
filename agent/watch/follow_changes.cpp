#include "watch/follow_changes.hpp"

#include <ranges>

#include <boost/unordered/unordered_flat_map.hpp>

#include "cluster/all_checks.hpp"
#include "cluster/discovery/announced_names.hpp"

namespace druidwatch::watch {
namespace {

using cluster::Change;
using cluster::SeenProcess;

/// A damaged recording may have any list.
std::string_view version_in(const cluster::ProcessSettings& told) {
    return told.settings.empty() ? std::string_view() : told.settings[0].shown;
}

class ChangeFollower {
  public:
    ChangeFollower(cluster::ClusterView& view, const analysis::Facts& facts, Instant now)
        : view_(view), facts_(facts), now_(now) {}

    void follow_processes();
    void follow_workers(const cluster::DruidView& druid);
    void follow_data_sources(const cluster::DataState& data);
    void follow_supervisors(const cluster::IngestionState& ingestion);

  private:
    using Action = Change::Action;
    using State = SeenProcess::State;

    void read_announced_starts();
    template <class Node>
    void follow(Tier tier, const Node& node);
    bool were_listed_before(Tier tier) const;
    void follow_return(SeenProcess& process, const auto& node) const;
    void follow_state(SeenProcess& process, const std::string& node);
    void follow_announced_start(SeenProcess& process, const cluster::Process& node);
    void follow_version(SeenProcess& process, const std::string& node, std::string_view version);
    void follow_properties(SeenProcess& process, const auto& node);
    void forget_processes();
    void tell(const SeenProcess& process, const std::string& node, Action action, WallTime at,
              std::vector<std::string> differences = {});

    cluster::ClusterView& view_;
    const analysis::Facts& facts_;
    Instant now_;
    boost::unordered_flat_map<std::string, WallTime> announced_starts_;  ///< by host:port
    std::vector<std::string_view> nodes_;                                ///< that the view has
};

void ChangeFollower::follow_processes() {
    read_announced_starts();
    if (view_.zookeeper) {
        for (const auto& member : view_.zookeeper->members) follow(Tier::zookeeper, member);
    }
    if (view_.metadata) {
        for (const auto& node : view_.metadata->nodes) follow(Tier::metadata, node);
    }
    if (view_.druid) {
        for_each_process_kind(*view_.druid, [&](const auto& nodes) {
            for (const auto& node : nodes) {
                // An address that stays after the comparison is the only way to its process.
                const bool is_own_node = !node.may_be_another || view_.druid->names_compared;
                if (is_own_node && !node.on_trial) follow(node.kind.tier, node);
            }
        });
    }
    forget_processes();
}

void ChangeFollower::read_announced_starts() {
    const auto* all = view_.zookeeper ? view_.zookeeper->announcements.current(now_.mono) : nullptr;
    if (!all) return;
    for (const auto& one : all->processes) {
        if (!one.started) continue;
        // A master announces each role with a time of its own.
        for (auto& name : names_of(one)) {
            auto& earliest = announced_starts_.try_emplace(name, *one.started).first->second;
            earliest = std::min(earliest, *one.started);
        }
    }
}

template <class Node>
void ChangeFollower::follow(Tier tier, const Node& node) {
    nodes_.push_back(node.node);
    const auto* known = view_.last_seen->find(node.node);
    auto process = known ? *known : SeenProcess{.tier = tier};
    if constexpr (std::derived_from<Node, cluster::Process>) {
        if (node.was_listed() && !view_.last_seen->first_listed)
            view_.last_seen.edit().first_listed = now_.mono;
        if (!known && !node.configured && !node.is_remembered)
            process.is_newcomer = were_listed_before(tier);
        follow_announced_start(process, node);
    }
    follow_return(process, node);
    follow_state(process, node.node);
    if constexpr (std::derived_from<Node, cluster::Process>) {
        if (const auto* told = node.own_version.last_answer())
            follow_version(process, node.node, version_in(*told->answer));
        follow_properties(process, node);
    } else if (const auto* told = node.state.last_answer()) {
        follow_version(process, node.node, told->answer->version);
    }
    known = view_.last_seen->find(node.node);
    if (!known || *known != process) view_.last_seen.edit().processes[node.node] = process;
}

/// Discovery finds the processes of its first list one after the other. And without a leader, it
/// may find the Historicals long after the masters.
bool ChangeFollower::were_listed_before(Tier tier) const {
    const auto settled = now_.mono - 30s;
    const auto is_older = [&](const SeenProcess& one) {
        return one.tier == tier && one.state != State::not_seen &&
               (one.state != State::runs || one.state_since.mono < settled);
    };
    return view_.last_seen->first_listed < settled &&
           std::ranges::any_of(view_.last_seen->processes | std::views::values, is_older);
}

/// Call it before `follow_state`. The restart of a member or a database may be too short to change
/// the state, and a host that reboots refuses no connection.
void ChangeFollower::follow_return(SeenProcess& process, const auto& node) const {
    if (facts_.status_of(process.tier, node.node).status != analysis::Status::answers) return;
    bool is_new = process.state == State::not_seen ? process.is_newcomer
                  : process.state == State::silent
                      ? now_.mono - process.state_since.mono >= analysis::longest_pause
                      : process.state == State::stopped;
    const auto last_return = process.returned_at.value_or(view_.started.mono);
    if constexpr (requires { node.ruok; }) {
        // A member may listen again within a second, so one check or none may have been refused.
        const auto since_restart = node.new_session.timeline().since_restart() &
                                   node.ruok.timeline().since_restart() &
                                   node.state.timeline().since_restart();
        is_new = is_new || !since_restart.contains(last_return) ||
                 node.trends.restarted_at > last_return;
    } else if constexpr (requires { node.state; }) {
        const auto* state = node.state.current(now_.mono);
        const auto before = state ? std::exchange(process.identity, state->identity) : "";
        is_new = is_new || !node.state.timeline().since_restart().contains(last_return) ||
                 (!before.empty() && before != process.identity);
    }
    if (is_new) process.returned_at = now_.mono;
}

void ChangeFollower::follow_state(SeenProcess& process, const std::string& node) {
    const auto status = facts_.status_of(process.tier, node);
    const bool has_run = process.state == State::runs || process.state == State::silent;
    const bool is_awaited = process.is_newcomer && process.state == State::not_seen;
    auto next = process.state;
    if (status.status == analysis::Status::answers) {
        next = State::runs;
        if (process.state == State::stopped || is_awaited) {
            tell(process, node, is_awaited ? Action::came : Action::started, now_.wall);
            process.started = process.started.value_or(now_.wall);
        }
    } else if (status.status == analysis::Status::down && status.failure &&
               status.failure->reason == Reason::refused && !is_awaited) {
        next = State::stopped;
        if (has_run) {
            tell(process, node, Action::stopped, status.failed_at);
            process.started.reset();
        }
    } else if (has_run) {
        next = State::silent;
    }
    if (std::exchange(process.state, next) != next) process.state_since = now_;
}

/// A host that restarts refuses no connection, and neither does a gateway. Then only the
/// announcement shows the restart.
void ChangeFollower::follow_announced_start(SeenProcess& process, const cluster::Process& node) {
    constexpr milliseconds roles_start_within = 1min;
    auto found = announced_starts_.find(node.node);
    for (const auto& name : node.also) {
        if (found == announced_starts_.end()) found = announced_starts_.find(name);
    }
    if (found == announced_starts_.end()) return;
    const auto started = found->second;
    const auto before = process.announced_start;
    if (started == before) return;
    const bool was_stop_seen = process.started != before;
    if (before && !was_stop_seen) {
        if (std::chrono::abs(started - *before) < roles_start_within) return;
        const bool is_silent = process.state == State::silent;
        tell(process, node.node, Action::stopped, is_silent ? process.state_since.wall : now_.wall);
        tell(process, node.node, Action::started, now_.wall);
        process.returned_at = now_.mono;
    }
    process.started = process.announced_start = started;
}

void ChangeFollower::follow_version(SeenProcess& process, const std::string& node,
                                    std::string_view version) {
    if (version.empty() || version == process.version_name()) return;
    const auto before = std::exchange(process.version, {{"version", std::string(version)}});
    const auto since = before.empty() ? process.started.value_or(now_.wall) : now_.wall;
    process.version_since = now_.mono - std::max<Monotonic::duration>(now_.wall - since, 0s);
    if (!before.empty())
        tell(process, node, Action::changed, now_.wall, changes_between(before, process.version));
}

void ChangeFollower::follow_properties(SeenProcess& process, const auto& node) {
    const auto* told = node.own_properties.last_answer();
    if (!told || told->answer->settings == process.properties) return;
    const auto before = std::exchange(process.properties, told->answer->settings);
    if (!before.empty())
        return tell(process, node.node, Action::changed, now_.wall,
                    changes_between(before, process.properties));
    if (!process.is_newcomer) return;
    // A new pod has another name than the pod that it replaces.
    view_.last_seen.edit().processes[node.node] = process;
    if (auto found = cluster::PeerComparison(*view_.last_seen).changes_by(process); !found.empty())
        tell(process, node.node, Action::changed, now_.wall, std::move(found));
}

/// A process that answers leaves the view by a reload, or because it has another name.
void ChangeFollower::forget_processes() {
    if (nodes_.size() == view_.last_seen->processes.size()) return;
    std::ranges::sort(nodes_);
    std::erase_if(view_.last_seen.edit().processes, [&](const auto& entry) {
        const auto& [node, process] = entry;
        if (std::ranges::binary_search(nodes_, std::string_view(node))) return false;
        if (process.state == State::silent)
            tell(process, node, Action::went, process.state_since.wall);
        return true;
    });
}

void ChangeFollower::tell(const SeenProcess& process, const std::string& node, Action action,
                          WallTime at, std::vector<std::string> differences) {
    Change change{.at = at, .action = action, .tier = process.tier, .subject = node};
    change.set_differences(std::move(differences));
    view_.changes.edit().add(std::move(change));
}

/// ZooKeeper tells at once that a worker has left. The Overlord's list is read more rarely, and
/// that of a new leader begins empty.
void ChangeFollower::follow_workers(const cluster::DruidView& druid) {
    const auto* leader = druid.sole_leader(cluster::Role::overlord, now_.mono);
    const auto* list =
        leader ? leader->role(cluster::Role::overlord)->request.current(now_.mono) : nullptr;
    if (list && !list->workers) list = nullptr;
    auto workers = view_.last_seen->workers;
    if (list) {
        for (const auto& one : list->listed_workers) workers.try_emplace(one.node);
    }
    for (auto& [node, worker] : workers) {
        auto is_there =
            view_.zookeeper ? view_.zookeeper->announced(node, now_.mono) : std::nullopt;
        if (!is_there && list)
            is_there = std::ranges::binary_search(list->listed_workers, node, {},
                                                  &cluster::ListedWorker::node);
        if (is_there == false && !worker.away_since) worker.away_since = now_.mono;
        if (is_there == true && std::exchange(worker.away_since, {}))
            worker.returned_at = now_.mono;
        const auto start = announced_starts_.find(node);
        if (start == announced_starts_.end()) continue;
        const auto before = std::exchange(worker.announced_start, start->second);
        if (before && before != worker.announced_start) worker.returned_at = now_.mono;
    }
    std::erase_if(workers, [&](const auto& one) {
        return now_.mono - one.second.away_since.value_or(now_.mono) >
               cluster::SeenWorker::forgotten_after;
    });
    if (workers != view_.last_seen->workers) view_.last_seen.edit().workers = std::move(workers);
}

/// The Coordinator counts the data sources of the metadata store. A Broker would also lose one
/// with its last Historical.
void ChangeFollower::follow_data_sources(const cluster::DataState& data) {
    if (!data.counted_at || data.counted_at->wall == view_.last_seen->data_sources_listed) return;
    auto& last_seen = view_.last_seen.edit();
    const auto not_before = std::exchange(last_seen.data_sources_listed, data.counted_at->wall);
    const auto names = data.sources | std::views::keys;
    if (last_seen.data_sources && std::ranges::equal(*last_seen.data_sources, names)) return;
    const auto before = std::exchange(last_seen.data_sources, {{names.begin(), names.end()}});
    if (!before) return;
    std::vector<std::string> others;
    std::ranges::set_symmetric_difference(*before, names, std::back_inserter(others));
    for (const auto& name : others)
        view_.changes.edit().add(
            {.at = data.counted_at->wall,
             .not_before = not_before,
             .kind = Change::Kind::data_source,
             .action = data.sources.contains(name) ? Action::came : Action::went,
             .tier = Tier::coordinator,
             .subject = name,
             .data_source = name});
}

void ChangeFollower::follow_supervisors(const cluster::IngestionState& ingestion) {
    using Known = cluster::LastSeen::Supervisor;
    if (!ingestion.list) return;
    std::map<std::string, Known> all;
    for (const auto& [id, one] : ingestion.supervisors)
        all.try_emplace(
            all.end(), id,
            Known{one.data_source, one.answered_at ? std::optional(one.is_suspended) : std::nullopt,
                  one.loss.has_value()});
    if (all == view_.last_seen->supervisors) return;
    const auto before = std::exchange(view_.last_seen.edit().supervisors, all);
    if (!before) return;
    const auto add = [&](const std::string& id, const Known& one, Action action) {
        view_.changes.edit().add({.at = now_.wall,
                                  .kind = Change::Kind::supervisor,
                                  .action = action,
                                  .tier = Tier::overlord,
                                  .subject = id,
                                  .data_source = one.data_source.empty() ? id : one.data_source});
    };
    for (const auto& [id, one] : all) {
        const auto old = before->find(id);
        if (old == before->end()) {
            // If the agent has only guessed its name, it may have been there before.
            if (ingestion.supervisors.at(id).is_listed) add(id, one, Action::came);
        } else if (const auto was = old->second.is_suspended; was && one.is_suspended == !*was) {
            add(id, one, *was ? Action::started : Action::stopped);
        }
    }
    for (const auto& [id, one] : *before) {
        if (!all.contains(id) && !one.is_lost) add(id, one, Action::went);
    }
}

}  // namespace

void follow_changes(cluster::ClusterView& view, const analysis::Facts& facts, Instant now) {
    ChangeFollower follower(view, facts, now);
    follower.follow_processes();
    if (!view.druid) return;
    follower.follow_workers(*view.druid);
    follower.follow_data_sources(*view.druid->data);
    follower.follow_supervisors(*view.druid->ingestion);
}

}  // namespace druidwatch::watch
