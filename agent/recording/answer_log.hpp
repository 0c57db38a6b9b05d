#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "cluster/every_track.hpp"
#include "recording/json_codec.hpp"

namespace druidwatch::recording {

/// The question to each ZooKeeper member that the agent's kept session asks by itself. The answer
/// is the zxid.
inline constexpr std::string_view ping_question = "ping";

/// The question when the node at the base path was created. That session asks it, too.
inline constexpr std::string_view base_node_question = "base node";

/// Collects the new answers of one cluster for the next line of a recording.
///
/// Most answers are the same as the one before, and come at regular times. So equal answers in a
/// row take one entry. Of an answer with many fields, only those that have changed are written.
class AnswerLog {
  public:
    /// Adds the answers of the track that are not in the log yet. If the question is new in this
    /// file, adds only its last answer, and the newest failure if it failed since then.
    template <class T>
    void add(const cluster::Asked& asked, const cluster::Track<T>& track) {
        const auto index = find(asked);
        const auto all = track.observations();
        const auto until = questions_[index].answered_last;
        if (!until) {
            const auto* last_answer = track.last_answer();
            if (last_answer && last_answer != track.newest()) add_one(index, *last_answer);
            if (track.newest()) add_one(index, *track.newest());
            return;
        }
        const auto known = std::ranges::find_if(
            all, [&](const auto& seen) { return seen.answered.mono <= *until; });
        for (auto seen = known; seen != all.begin();) add_one(index, *--seen);
    }

    /// Adds one answer, unless it is in the log already.
    template <class T>
    void add(const cluster::Asked& asked, const cluster::Observation<T>& seen) {
        const auto index = find(asked);
        if (questions_[index].answered_last < seen.answered.mono) add_one(index, seen);
    }

    /// Call it before the answers of a snapshot are added: they come in the same order each time.
    void begin_snapshot() { place_ = 0; }

    /// Moves what was collected into `frame`. Times are counted from `now`.
    void take(boost::json::object& frame, Monotonic now);

  private:
    struct Question {
        std::string tier;
        std::string node;
        std::string name;
        std::optional<Monotonic> answered_last{};
        boost::json::value answer{};       ///< the last one; null: there was none
        boost::json::value failure{};      ///< null if the question was answered since
        std::optional<std::size_t> run{};  ///< its last run in this line
    };
    /// Equal answers to one question in a row, at regular times.
    struct Run {
        std::size_t question;
        Monotonic first;
        Monotonic last;
        Monotonic::duration took;
        int times = 1;
        boost::json::object said;  ///< what differs from the answer before; empty: nothing

        /// Whether another answer has the same duration and rhythm.
        bool fits(Monotonic asked, Monotonic answered) const;
    };

    std::size_t find(const cluster::Asked& asked);

    template <class T>
    void add_one(std::size_t index, const cluster::Observation<T>& seen) {
        auto said = seen.answer ? answered(questions_[index], json_of(*seen.answer))
                                : failed(questions_[index], json_of(seen.answer.error()));
        if (seen.trigger != cluster::Trigger::poll) said["means"] = json_of(seen.trigger);
        add_run(index, seen.asked.mono, seen.answered.mono, std::move(said));
    }

    static boost::json::object answered(Question& question, boost::json::value answer);
    static boost::json::object failed(Question& question, boost::json::value failure);
    void add_run(std::size_t index, Monotonic asked, Monotonic answered, boost::json::object said);

    std::vector<Question> questions_;
    std::size_t questions_written_ = 0;
    std::size_t place_ = 0;  ///< where the next question probably is
    std::vector<Run> runs_;
};

}  // namespace druidwatch::recording
