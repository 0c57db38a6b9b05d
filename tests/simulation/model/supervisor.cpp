#include "simulation/model/supervisor.hpp"

namespace druidwatch::simulation {
namespace {

// As measured with Druid 33, but for the short tasks.
constexpr seconds task_duration{100};
constexpr seconds task_starts_within{6};
constexpr seconds first_offsets_after{21};
constexpr seconds offsets_every{30};
/// A task needs the database for each new segment.
constexpr seconds reads_without_database{60};
/// Each writer ends its transaction with a marker, which has an offset.
constexpr std::int64_t markers = 3;

}  // namespace

void Supervisor::step(Time now, const Election::Master* leader, const Worker& worker,
                      bool has_database) {
    if (leader && std::exchange(leader_, leader) != leader) {
        offsets_.reset();
        next_reading_ = now + first_offsets_after;
    }
    const bool runs = leader && runs_on(leader->server());
    if (is_suspended || (leader && !runs)) end_task(true);
    step_task(now, runs && has_database && !is_suspended, worker);

    const bool can_store = without_database_.of(!has_database, now) < reads_without_database;
    if (is_kafka_frozen) return;
    if (!is_producer_idle) ++rows_;
    written_at_.resize(static_cast<std::size_t>(rows_ - published_), now);
    ++steps_;
    if (has_task() && !is_task_held_ && can_store) {
        if (readable_rows() > 0) last_read_ = now;
        for (auto left = readable_rows(); left > 0; --left) read_row();
    }
    if (!runs || !has_database || is_kafka_hidden || now < next_reading_) return;
    offsets_ = {now, rows_ + markers, position_};
    next_reading_ = now + offsets_every;
}

std::int64_t Supervisor::readable_rows() const {
    const auto waiting = rows_ - position_;
    const std::int64_t each_fourth_step = steps_ % 4 == 0 ? 1 : 0;
    if (is_task_slow) return std::min(waiting, each_fourth_step);
    return is_task_at_limit ? std::min(waiting, 1 + each_fourth_step) : waiting;
}

void Supervisor::read_row() {
    ++position_;
    if (are_rows_unparseable || (are_some_rows_unparseable && position_ % 3 == 0)) {
        ++rows_of_task_.unparseable;
    } else if (are_rows_too_old || (has_strict_filter && position_ % (4min / step_length) != 0)) {
        ++rows_of_task_.thrown_away;
    } else {
        ++rows_of_task_.kept;
    }
}

seconds Supervisor::time_left(Time now) const {
    return std::max(0s, std::chrono::floor<seconds>(task_duration - (now - *task_began_)));
}

void Supervisor::end_task(bool publishes) {
    if (!std::exchange(task_began_, std::nullopt) || position_ == published_) return;
    failures_ = publishes ? 0 : failures_ + 1;
    if (publishes) {
        written_at_.erase(written_at_.begin(), written_at_.begin() + (position_ - published_));
        published_ = position_;
    }
    position_ = published_;
}

void Supervisor::step_task(Time now, bool can_start, const Worker& worker) {
    const bool is_due = has_task() && now - *task_began_ >= task_duration && !is_task_paused;
    if (!worker.is_listed || do_tasks_crash) end_task(false);
    if (is_due && can_start) end_task(!does_publishing_fail);
    const bool has_slot = worker.takes_tasks() && !do_tasks_crash;
    if (without_task_.of(!has_task() && can_start && has_slot, now) >= task_starts_within) {
        task_began_ = now;
        ++task_number_;
        rows_of_task_ = {};
    }
    is_task_held_ = has_task() ? is_task_paused : !has_slot || is_task_held_;
}

}  // namespace druidwatch::simulation
