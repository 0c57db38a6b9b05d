#pragma once

#include <map>
#include <optional>

#include "base/time.hpp"
#include "cluster/ingestion/row_stats.hpp"

namespace druidwatch::cluster {

/// Adds up the counters of the tasks of one supervisor, and finds out whether the tasks have ceased
/// to keep rows. The offsets don't show that, because they move on after a bad row, too.
///
/// A filter may keep few rows, or keep rows only at times. So it is a fault only if the stream's
/// own past makes it very unlikely that no row is kept.
class KeptRows {
  public:
    /// So many answers in a row must show rows that were read, and none that was kept.
    static constexpr int answers_for_proof = 3;

    /// The answers must be about a minute apart, or more.
    void take(const RowStats& stats, Instant answered);
    /// For an alert from before the agent's start: it goes on until a row is kept.
    void assume_fault() { is_fault_assumed_ = true; }
    /// A suspension ends the fault. After it, the fault needs a new proof.
    void forget_fault();

    /// Since the first answer; nullopt before that. It lacks what a task reads after its last
    /// answer.
    const std::optional<RowCounts>& totals() const { return totals_; }
    bool keeps_none() const;
    /// The next answers may prove the fault, or its end.
    bool is_suspect() const;
    /// What was read since the last answer that showed a kept row.
    const RowCounts& dropped() const { return dropped_; }
    /// When that answer came, or else the first one.
    WallTime dropped_since() const { return dropped_since_; }

  private:
    struct Group {
        RowCounts rows{};
        int missed_answers = 0;
    };

    /// Returns the rows that no earlier answer had.
    RowCounts count_new_rows(const RowStats& stats);
    void note_kept(const RowCounts& added);
    bool was_steady() const;

    std::map<std::string, Group> groups_;
    std::optional<RowCounts> totals_;
    RowCounts past_;  ///< all rows before `dropped_`, also those of the first answer
    RowCounts dropped_;
    WallTime dropped_since_;
    // These count only answers with new rows.
    int past_answers_ = 0;
    int keeping_answers_ = 0;  ///< in a row, before `dropped_`
    int dropping_answers_ = 0;
    int last_filtered_answers_ = 0;  ///< when the filter last threw all rows away
    bool is_fault_assumed_ = false;
};

}  // namespace druidwatch::cluster
