#pragma once

#include <map>

#include "recording/json_codec.hpp"

namespace druidwatch::recording {

/// Returns `{"answer": value}`, or `{"changed": ...}` with the fields that differ from `before`.
json::object difference(const json::value& before, const json::value& value);

/// Collects the answers of one cluster for the next line of a recording.
///
/// Most answers are the same as the one before, and come at regular times. So equal answers in a
/// row take one entry. Of an answer with many fields, only those that have changed are written.
class AnswerLog {
  public:
    void add(const cluster::Answer& answer);

    /// Begins again with the last answer to each check, and its failure since then. So each file
    /// can be read alone. Forgets the nodes that the view does not have any more.
    void begin_file(const cluster::ClusterView& view, Monotonic now);

    /// Moves what was collected into `frame`. Times are counted from `now`.
    void take(json::object& frame, Monotonic now);

  private:
    struct Seen {
        json::value value;  ///< null: there is none
        Monotonic asked;
        Monotonic answered;
    };
    /// One check of one node.
    struct Series {
        Seen answer;
        Seen failure;                       ///< after `answer`
        std::optional<std::size_t> number;  ///< in this file
        std::optional<std::size_t> run;     ///< its last run in this line
    };
    using Key = std::pair<std::string, const cluster::CheckInfo*>;

    /// Equal answers of one series in a row, at regular times.
    struct Run {
        Series* series;
        Monotonic first;
        Monotonic last;
        Monotonic::duration took;
        int times = 1;
        json::object said;  ///< what differs from the answer before; empty: nothing

        /// Whether another answer has the same duration and rhythm.
        bool fits(Monotonic asked, Monotonic answered) const;
    };

    void add(const Key& key, Seen seen, bool has_failed, cluster::Trigger trigger = {});

    std::map<Key, Series> series_;
    std::size_t next_number_ = 0;
    json::array new_names_;
    std::vector<Run> runs_;
};

}  // namespace druidwatch::recording
