#include "cluster/ingestion/stream.hpp"

#include <algorithm>
#include <utility>

namespace druidwatch::cluster {
namespace {

/// Each transaction ends with a marker that has an offset, but is no row. So an idle topic keeps a
/// lag of one for each writer (seen with Kafka 3.9 and Druid 33).
constexpr std::int64_t most_markers = 100;

/// Without the stream, the Overlord reads the offsets of the tasks once in each timeout of Kafka's
/// client, which is a minute (updateCurrentAndLatestOffsets in SeekableStreamSupervisor.java).
constexpr milliseconds tasks_move_within = 80s;

/// Druid lets the old tasks run for two minutes (`repartitionTransitionDuration`), and only its
/// next run starts tasks that read a new partition.
constexpr milliseconds new_partition_waits = 3min;

bool has_any_task(const SupervisorReport& report) {
    return std::ranges::any_of(report.partitions, &PartitionReport::has_task);
}

bool do_all_tasks_publish(const SupervisorReport& report) {
    return !report.groups.empty() && std::ranges::all_of(report.groups, &TaskGroup::is_at_end) &&
           !has_any_task(report);
}

}  // namespace

bool Stream::Partition::has_moved_in(const PartitionReport& report) const {
    return !last.position.empty() && is_before(last.position, report.position);
}

bool Stream::Partition::take(const PartitionReport& report) {
    const bool has_moved = has_moved_in(report);
    is_unchanged = report.position == last.position && report.lag == last.lag;
    if (has_moved) {
        lag_after_move = report.lag;
        changes_since_move = 0;
    } else if (!is_unchanged && !last.position.empty()) {
        ++changes_since_move;
    }
    if (report.lag == 0 || is_before(report.position, last.position)) has_transactions = false;
    auto position = report.position.empty() ? last.position : report.position;
    last = report;
    last.position = std::move(position);
    has_transactions = has_transactions || (is_unchanged && has_only_markers());
    return has_moved;
}

bool Stream::Partition::has_only_markers() const {
    return last.has_task && last.lag > 0 &&
           last.lag <= std::clamp(lag_after_move, {1}, most_markers);
}

/// If a writer dies, Kafka aborts its transaction. The end then jumps once, and the task gets no
/// row. If the end goes on growing, Druid's answers are the same as for a task that stands.
bool Stream::Partition::has_aborted_transaction() const {
    return has_transactions && last.has_task && last.lag > 0 && is_unchanged &&
           changes_since_move == 1;
}

/// In Kafka, a negative lag lasts only if the position is after the end of the stream. RabbitMQ
/// gives the beginning of its last chunk as the end (RabbitStreamRecordSupplier.java).
bool Stream::is_all_read(const Partition& partition) const {
    const auto lag = partition.last.lag;
    return is_lag_current_ && (lag == 0 || (lag < 0 && is_rabbit_mq_) ||
                               partition.has_only_markers() || partition.has_aborted_transaction());
}

bool Stream::is_idle(const std::string& partition) const {
    const auto* found = find(partition);
    return found && found->is_unchanged && is_all_read(*found);
}

std::optional<Instant> Stream::unreachable_since() const {
    if (!contact_lost_at_ || moved_at_->mono - contact_lost_at_->mono < stopped_after) return {};
    return contact_lost_at_;
}

const Stream::Partition* Stream::find(const std::string& name) const {
    const auto name_of = [](const Partition& one) -> std::string_view { return one.last.name; };
    const auto found = std::ranges::lower_bound(partitions_, name, is_before, name_of);
    return found != partitions_.end() && found->last.name == name ? &*found : nullptr;
}

/// While tasks fail, only a task that has got records shows that Kinesis tells the lag.
void Stream::follow_source(const SupervisorReport& report) {
    if (!report.groups.empty() && !report.groups.front().tasks.empty())
        is_rabbit_mq_ = report.groups.front().tasks.front().starts_with("index_rabbit_");
    is_lag_current_ = !report.may_lag_be_old || !report.do_tasks_fail;
    if (is_lag_current_) return readers_.clear();
    const bool has_any_moved =
        std::ranges::any_of(report.partitions, [&](const PartitionReport& one) {
            const auto* known = find(one.name);
            return known && known->has_moved_in(one);
        });
    if (has_any_moved) readers_ = report.groups;
    is_lag_current_ = std::ranges::find_first_of(readers_, report.groups, {}, &TaskGroup::tasks,
                                                 &TaskGroup::tasks) != readers_.end();
}

void Stream::take(const SupervisorReport& report, Instant answered) {
    const auto read_at = answered + -report.offsets_age.value_or(0ms);
    if (!began_) {
        began_ = read_at;
        waits_for_offsets_since_ = read_at.mono;
    }
    shorten_unseen_wait(answered.mono);
    follow_source(report);
    is_bounded_ = report.is_bounded.value_or(is_bounded_);
    if (report.offsets_age &&
        (!offsets_read_at_ || read_at.mono > *offsets_read_at_ + same_offsets_within))
        take_offsets(report.partitions, read_at);
    if (report.offsets_age >= offsets_are_old_after) follow_tasks_alone(report, answered);
    stop_ = find_stop(report, answered);
}

/// With hundreds of supervisors, minutes pass between two reports. Rows that wait in the second
/// report may have come a moment ago, so that report alone must not prove a stop.
void Stream::shorten_unseen_wait(Monotonic now) {
    const auto earliest = now - stopped_after / 2;
    if (std::exchange(answered_at_, now) >= earliest || stop_) return;
    for (auto& one : partitions_) {
        if (!one.has_stalled) one.waits_since = std::max(one.waits_since, earliest);
    }
}

void Stream::take_offsets(const std::vector<PartitionReport>& reports, Instant read_at) {
    // The wait for the first offsets counts, too. But a second report must be able to prove a move.
    const auto new_ones_wait_since =
        partitions_.empty() ? std::max(waits_for_offsets_since_, read_at.mono - stopped_after / 2)
                            : read_at.mono + new_partition_waits;
    offsets_read_at_ = read_at.mono;
    old_offsets_since_.reset();
    contact_lost_at_.reset();
    waits_for_offsets_since_ = std::max(waits_for_offsets_since_, read_at.mono);
    std::vector<Partition> partitions;
    partitions.reserve(reports.size());
    bool are_all_proved = true;
    for (const auto& report : reports) {
        const auto* old = find(report.name);
        const bool is_new = !old;
        auto& partition =
            partitions.emplace_back(is_new ? Partition{.waits_since = new_ones_wait_since} : *old);
        partition.is_busy = partition.take(report);
        if (partition.is_busy) moved_at_ = read_at;
        partition.has_stalled = !partition.is_busy && !is_all_read(partition);
        if (!partition.has_stalled) {
            partition.waits_since = std::max(partition.waits_since, read_at.mono);
            partition.was_proved = true;
        } else {
            are_all_proved = false;
            if (!is_new) stalled_at_ = read_at;
        }
        if (is_new) partition.lag_after_move = report.lag;
    }
    partitions_ = std::move(partitions);
    was_proved_ = was_proved_ || std::ranges::all_of(partitions_, &Partition::was_proved);
    if (!are_all_proved) return;
    proved_at_ = read_at;
    stalled_at_.reset();
}

/// A partition that was busy must move on. Nothing tells whether rows wait in the others.
void Stream::follow_tasks_alone(const SupervisorReport& report, Instant answered) {
    // The first report also has the rows that the tasks read just before the stream failed.
    const bool is_first = !old_offsets_since_;
    if (is_first) old_offsets_since_ = answered.mono;
    bool has_any_moved = false;
    for (auto& one : partitions_) {
        const auto told = std::ranges::lower_bound(report.partitions, one.last.name, is_before,
                                                   &PartitionReport::name);
        if (told == report.partitions.end() || told->name != one.last.name) continue;
        const bool had_task = one.last.has_task;
        if (!one.take(*told) || !had_task || is_first) continue;
        has_any_moved = true;
        one.waits_since = std::max(one.waits_since, answered.mono);
    }
    if (!has_any_moved) return;
    moved_at_ = answered;
    contact_lost_at_ = contact_lost_at_.value_or(answered + -*report.offsets_age);
    waits_for_offsets_since_ = std::max(waits_for_offsets_since_, answered.mono);
    for (auto& one : partitions_) {
        if (!one.is_busy) one.waits_since = std::max(one.waits_since, answered.mono);
    }
    if (std::ranges::min(partitions_, {}, &Partition::waits_since).waits_since < answered.mono)
        return;
    proved_at_ = answered;
    stalled_at_.reset();
    was_proved_ = true;
}

std::optional<Stream::Stop> Stream::find_stop(const SupervisorReport& report, Instant now) const {
    // Old offsets don't show that a partition still waits, so only new ones can end its time.
    const auto waits = [&](const Partition& one) {
        return waits_for_offsets_since_ - one.waits_since >= stopped_after - same_offsets_within;
    };
    const bool lacks_offsets = now.mono - waits_for_offsets_since_ >= stopped_after;
    const auto first = std::ranges::find_if(partitions_, waits);
    if (!lacks_offsets && first == partitions_.end()) return {};

    Stop stop{Cause::task_stands};
    if (!report.is_running || now.mono - report.error_age >= unproved_since().mono)
        stop.error = report.error;
    if (lacks_offsets) {
        stop.cause = report.offsets_age || stop.error.empty() ? Cause::no_offsets : Cause::error;
        stop.may_be_refuted = old_offsets_since_ && has_any_task(report) &&
                              now.mono - *old_offsets_since_ < tasks_move_within;
        return stop;
    }
    if (contact_lost_at_) {
        stop.cause = Cause::no_offsets;
    } else if (!is_lag_current_) {
        stop.cause = Cause::tasks_fail;
    } else if (first->last.lag < 0) {
        stop.cause = Cause::beyond_end;
    } else if (!first->last.has_task) {
        stop.cause = stop.error.empty() ? Cause::no_task : Cause::error;
    }
    const bool do_all_wait = std::ranges::all_of(partitions_, waits);
    // One partition after the other stands at its bound, and then the last tasks publish.
    if (is_bounded_ && (!do_all_wait || do_all_tasks_publish(report))) return {};
    if (do_all_wait) return stop;
    for (const auto& one : partitions_) {
        if (waits(one)) stop.partitions.push_back(one.last.name);
    }
    return stop;
}

void Stream::leave_out(Monotonic::duration time) {
    waits_for_offsets_since_ += time;
    for (auto& one : partitions_) one.waits_since += time;
}

}  // namespace druidwatch::cluster
