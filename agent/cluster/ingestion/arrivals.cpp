#include "cluster/ingestion/arrivals.hpp"

#include <algorithm>
#include <ranges>

namespace druidwatch::cluster {

using TaskState = ListedTask::State;

void Arrivals::take(const TaskList& list, Asked asked) {
    if (!list.is_known) return;
    if (!has_list_near(asked.at)) note_pause(asked.at);
    listed_at = asked.at;
    for (auto& job : open_jobs | std::views::values) job.is_listed = false;
    for (const auto& job : list.tasks | std::views::filter(is_ingestion_job)) {
        if (job.has_ended()) {
            note_end(job, asked);
            // All ended tasks that were created after this one are in the list, too.
            if (job.state == TaskState::succeeded) sources[job.data_source].is_followed = true;
        } else if (open_jobs.contains(job.id) || open_jobs.size() < most_open_jobs) {
            open_jobs[job.id] = {.data_source = job.data_source, .seen_at = asked.at};
        }
    }
    // If more jobs leave than the agent may ask for, the histories have the rest.
    std::erase_if(open_jobs, [&](const auto& one) { return asked.at - one.second.seen_at > 1h; });
}

void Arrivals::take(const JobStatus& status, Asked asked) {
    if (status.job && status.job->has_ended()) {
        note_end(*status.job, asked);
        if (status.job->state == TaskState::succeeded)
            sources[status.job->data_source].is_followed = true;
    }
    open_jobs.erase(status.id);  // if it still waits, a later list has it again
}

void Arrivals::take(const JobHistory& history, Asked asked) {
    for (const auto& job : history.jobs) note_end(job, asked);
    auto& source = sources[history.data_source];
    source.history_read_at = asked.at;
    source.is_refused = history.is_refused;
    source.is_followed = !history.is_refused && (source.is_followed || !history.may_hide_success);
}

void Arrivals::note_end(const ListedTask& job, Asked asked) {
    auto ended = std::min(earliest_end(job) - asked.overlord_ahead, asked.at);
    if (const auto open = open_jobs.extract(job.id)) ended = std::max(ended, open.mapped().seen_at);
    if (job.state == TaskState::canceled || job.created == WallTime()) return;
    auto& source = sources[job.data_source];
    auto& failures = source.failures;
    if (ended <= source.last) return;
    if (job.state == TaskState::succeeded) {
        source.last = ended;
        std::erase_if(failures, [&](const auto& failure) { return failure.second <= ended; });
        if (failures.empty()) source.last_error.clear();
        return;
    }
    failures.try_emplace(job.created, ended);
    if (failures.size() > JobHistory::most_failures) failures.erase(failures.begin());
    if (failures.rbegin()->first == job.created) source.last_error = job.error;
}

void Arrivals::note_pause(WallTime now) {
    open_jobs.clear();
    for (auto& source : sources | std::views::values) {
        source.is_followed = false;
        source.history_read_at.reset();
        if (source.last > now) source.last.reset();  // the agent's clock was set back
    }
}

void Arrivals::restore(Arrivals earlier) {
    // The disk may answer after the Overlord.
    if (listed_at && !earlier.has_list_near(*listed_at)) earlier.note_pause(*listed_at);
    if (!listed_at) listed_at = earlier.listed_at;
    for (auto& [name, stored] : earlier.sources) {
        auto& source = sources[name];
        if (source.last <= stored.last) source = std::move(stored);
    }
    open_jobs.merge(earlier.open_jobs);
}

void Arrivals::forget(const std::function<bool(const std::string&)>& is_gone, WallTime now) {
    std::erase_if(sources, [&](const auto& one) {
        const auto& [name, source] = one;
        const auto last_job =
            source.failures.empty() ? source.last : source.failures.rbegin()->second;
        return last_job < now - 24h && is_gone(name);
    });
}

}  // namespace druidwatch::cluster
