#include "cluster/druid/master.hpp"

#include <algorithm>

namespace druidwatch::cluster {

namespace {

/// In the order of the servers' names.
std::vector<QueueMismatch> mismatches_of(const ServersSeen& listed, const LoadQueues& queues) {
    using std::ranges::binary_search;
    std::vector<QueueMismatch> found;
    for (const auto& server : listed.historicals) {
        if (!binary_search(queues.servers, server)) found.push_back({.server = server});
    }
    for (const auto& server : queues.servers) {
        if (!binary_search(listed.historicals, server) && !binary_search(listed.others, server))
            found.push_back({.server = server, .has_queue = true});
    }
    std::ranges::sort(found, {}, &QueueMismatch::server);
    return found;
}

}  // namespace

std::vector<Role> Master::role_list() const {
    std::vector<Role> all;
    std::ranges::copy_if(both_roles, std::back_inserter(all), [&](Role one) { return role(one); });
    return all;
}

bool Master::claims(Role which, Monotonic now) const {
    const auto* answers = role(which);
    const auto* leads = answers ? answers->leads.current(now) : nullptr;
    return leads && *leads;
}

const PeerObservation* Master::reached_by(Monotonic now) const {
    Unreached unreached;
    for (const auto& answers : roles) {
        if (answers) unreached.add(answers->leads);
    }
    return unreached.but_reached_by(peer_observation, now);
}

bool Master::is_several_processes(Monotonic now) const {
    // An election takes a moment. So it must have led for a while, and go on after the redirect.
    constexpr milliseconds elected_for = 10s;
    return std::ranges::any_of(roles, [&](const auto& answers) {
        if (!answers || !answers->leads_since) return false;
        const auto* request =
            answers->request.current(now, Epoch(answers->leads_since->mono + elected_for));
        return request && request->fate == LeaderRequest::Status::redirected &&
               answers->leads.current(now, Epoch(answers->request.newest()->answered.mono));
    });
}

bool Master::record_duties(Observation<Duties> observation) {
    if (observation.answer) {
        // A master that is elected again forgets its runs. The agent may have missed that if it
        // could not ask for long.
        const bool was_watched = duties.evidence(observation.asked.mono) != nullptr;
        std::vector<DutyProgress> progress;
        for (const auto& group : observation.answer->groups) {
            const auto before = std::ranges::find_if(
                duty_progress, [&](const auto& one) { return one.group.name == group.name; });
            // The time of a pause does not count.
            const bool stands = before != duty_progress.end() && !before->group.paused &&
                                !group.paused && before->group.last_run_end == group.last_run_end &&
                                (was_watched || !group.last_run_end.empty());
            progress.push_back({group, stands ? before->moved : observation.answered});
        }
        duty_progress = std::move(progress);
    }
    return duties.record(std::move(observation));
}

Epoch Master::coordinator_term() const {
    const auto& answers = *role(Role::coordinator);
    return answers.term() & answers.leads.timeline().since_restart();
}

bool Master::waits_for_first_run(Monotonic now) const {
    const auto* listed = duties.current(now, coordinator_term());
    return listed && listed->are_listed && !listed->has_any_begun();
}

bool Master::record_store_read(Observation<StoreRead> observation) {
    const SlowRead read{observation.asked, observation.answered};
    std::erase_if(slow_reads, [&](const SlowRead& old) {
        return read.answered.mono - old.answered.mono > SlowRead::kept_for;
    });
    const bool is_slow = observation.answer == StoreRead() && read.took() >= SlowRead::shortest;
    if (is_slow) slow_reads.push_back(read);
    if (is_slow && read.took() > StoreRead::patience) return true;
    return store_read.record(std::move(observation));
}

bool Master::record_load_queues(Observation<LoadQueues> observation) {
    if (!observation.answer || !role(Role::coordinator))
        return load_queues.record(std::move(observation));
    const auto now = observation.asked.mono;
    const auto* before = load_queues.last_answer();
    const auto* config = dynamic_config.current(now);
    const auto* listed = servers.current(now, coordinator_term());
    const bool is_paused = config && config->is_paused;
    // Other queues prove a run, whatever is known of the servers. But all go when the duties stop.
    const bool has_run =
        before && *before->answer != *observation.answer && !observation.answer->servers.empty();
    if (is_paused || has_run || !before || !coordinator_term().contains(*before))
        queue_mismatches.clear();
    if (config && listed && !is_paused) {
        const auto watched = before && load_queues.current(now) ? now - before->asked.mono : 0ms;
        auto found = mismatches_of(*listed, *observation.answer);
        for (auto& one : found) {
            for (const auto& old : std::ranges::equal_range(queue_mismatches, one.server, {},
                                                            &QueueMismatch::server)) {
                if (old.has_queue == one.has_queue) one.lasted = old.lasted + watched;
            }
        }
        queue_mismatches = std::move(found);
    }
    return load_queues.record(std::move(observation));
}

}  // namespace druidwatch::cluster
