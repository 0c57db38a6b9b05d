#include "cluster/ingestion/kept_rows.hpp"

#include <algorithm>
#include <utility>

namespace druidwatch::cluster {
namespace {

/// If so many rows are expected and come at random times, chance keeps none once in 500 million.
constexpr double fewest_expected = 20;

/// A task may miss some answers. If its group were forgotten, its rows would count again.
constexpr int group_lasts_for_answers = 10;

bool are_mostly_unparseable(const RowCounts& rows) { return rows.unparseable > rows.thrown_away; }

}  // namespace

void KeptRows::take(const RowStats& stats, Instant answered) {
    if (stats.groups.empty()) return;
    const auto added = count_new_rows(stats);
    if (!totals_ || added.kept > 0) dropped_since_ = answered.wall;
    if (!totals_) {  // the rows of the first answer have any age
        totals_.emplace();
        if (added.kept > 0) note_kept(added);
        return;
    }
    *totals_ += added;
    if (added.kept > 0) {
        is_fault_assumed_ = false;
        note_kept(added);
    } else if (added.read() > 0) {
        dropped_ += added;
        ++dropping_answers_;
    }
}

RowCounts KeptRows::count_new_rows(const RowStats& stats) {
    for (auto& [name, group] : groups_) ++group.missed_answers;
    RowCounts added;
    for (const auto& [name, rows] : stats.groups) {
        auto& group = groups_[name];
        group.missed_answers = 0;
        added += group.rows.raise_to(rows);
    }
    std::erase_if(groups_, [](const auto& entry) {
        return entry.second.missed_answers > group_lasts_for_answers;
    });
    return added;
}

void KeptRows::note_kept(const RowCounts& added) {
    if (dropping_answers_ > 0) {
        if (!are_mostly_unparseable(dropped_)) last_filtered_answers_ = dropping_answers_;
        keeping_answers_ = 0;
    }
    past_ += std::exchange(dropped_, {});
    past_ += added;
    past_answers_ += std::exchange(dropping_answers_, 0) + 1;
    ++keeping_answers_;
}

void KeptRows::forget_fault() {
    is_fault_assumed_ = false;
    dropped_ = {};
    dropping_answers_ = 0;
}

/// No filter makes a row unparseable, so any kept row is enough for those.
bool KeptRows::was_steady() const {
    constexpr int always_enough = 60;
    if (are_mostly_unparseable(dropped_)) return keeping_answers_ > 0;
    return keeping_answers_ >=
           std::clamp(2 * last_filtered_answers_, answers_for_proof, always_enough);
}

bool KeptRows::is_suspect() const {
    return is_fault_assumed_ || (dropping_answers_ > 0 && was_steady());
}

bool KeptRows::keeps_none() const {
    if (is_fault_assumed_) return true;
    if (dropping_answers_ < answers_for_proof || !was_steady()) return false;
    // Either measure alone would expect too much if the stream has many more or fewer rows now.
    const auto by_rows = static_cast<double>(dropped_.read()) / static_cast<double>(past_.read());
    const auto by_time = static_cast<double>(dropping_answers_) / past_answers_;
    return static_cast<double>(past_.kept) * std::min(by_rows, by_time) >= fewest_expected;
}

}  // namespace druidwatch::cluster
