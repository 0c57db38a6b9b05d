#pragma once

#include <cstdint>
#include <optional>
#include <ranges>

#include <boost/container/static_vector.hpp>

#include "base/shared.hpp"
#include "cluster/failure_log.hpp"
#include "cluster/observation.hpp"

namespace druidwatch::cluster {

/// Remembers the last observations of one question to one target, as many as a proof needs. A copy
/// shares the observations, because a snapshot copies every track.
template <class T>
class Track {
  public:
    static constexpr std::size_t depth = 6;

    Track() = default;
    /// `interval` is the usual time between two answers, `timeout` the deadline of one question.
    /// Both decide when an observation is too old to be evidence.
    explicit Track(milliseconds interval, milliseconds timeout = 2s)
        : stale_after_(std::max(3 * interval, interval + 2 * timeout)) {}

    /// For a question whose rules read only the last `needed` observations. The track then forgets
    /// older ones that say nothing new.
    Track shallow(std::size_t needed = 1) && {
        needed_ = static_cast<std::uint8_t>(needed);
        return std::move(*this);
    }

    /// Adds an observation. True if it means something else than the one before.
    bool record(Observation<T> observation) {
        const auto* before = newest();
        const bool changed = !before || !same_meaning<T>(before->answer, observation.answer);
        Kept kept(std::move(observation));
        auto& [all, last_answer, trouble] = past_.edit();
        if (kept->answer) {
            last_answer = kept;
            if (failing_since()) trouble.edit().failing_since.reset();
        } else {
            trouble.edit().note(kept->answer.error(), kept->asked, kept->answered);
        }
        if (all.size() == depth) all.pop_back();
        all.insert(all.begin(), std::move(kept));
        while (all.size() > needed_ && is_oldest_a_repetition(all)) all.pop_back();
        return changed;
    }

    /// Newest first; a range of Observation<T>.
    auto observations() const {
        return std::views::transform(
            past().observations, [](const Kept& kept) -> const Observation<T>& { return *kept; });
    }

    /// The newest observation, whatever its age; nullptr if the question was never asked.
    const Observation<T>* newest() const {
        return past_ ? past_->observations.front().get() : nullptr;
    }

    /// The newest observation that has an answer, whatever its age and whatever failed since.
    const Observation<T>* last_answer() const { return past().last_answer.get(); }

    /// The newest observation; nullptr if it is too old to be evidence.
    const Observation<T>* evidence(Monotonic now) const {
        const auto* observation = newest();
        return observation && now <= observation->answered.mono + stale_after_ ? observation
                                                                               : nullptr;
    }

    /// The newest answer; nullptr if it is too old to be evidence, or if the question failed since.
    const T* current(Monotonic now) const {
        const auto* observation = evidence(now);
        return observation && observation->answer ? &*observation->answer : nullptr;
    }

    /// The newest failure; nullptr if it is too old to be evidence, or if the question was answered
    /// since.
    const Failure* failure(Monotonic now) const {
        const auto* observation = evidence(now);
        return observation && !observation->answer ? &observation->answer.error() : nullptr;
    }

    /// The failures of the last hour, which go further back than the observations.
    const FailureLog& failures() const { return trouble().failures; }

    /// If the newest observation is a failure: when the first of the failures in a row was asked.
    std::optional<Monotonic> failing_since() const { return trouble().failing_since; }

    /// When the question last timed out or did not reach the node; nullopt if that never happened.
    std::optional<Monotonic> silent_at() const { return trouble().silent_at; }

    /// Whether the node's host has accepted a new connection since the question got silent. One is
    /// enough: the host stops accepting when the backlog of a process that hangs is full.
    bool was_accepted_while_silent() const { return failing_since() && trouble().was_accepted; }

    /// When the node's host last refused the connection; nullopt if that did not happen lately.
    std::optional<Monotonic> refused_at() const { return failures().last_at(Reason::refused); }

    /// Takes over the observations of `before`, but keeps its own limit for when they are too old.
    void continue_from(const Track& before) { past_ = before.past_; }

    /// When the newest observation becomes too old to be evidence.
    std::optional<Monotonic> stale_at() const {
        const auto* observation = newest();
        if (!observation) return {};
        return observation->answered.mono + stale_after_;
    }

  private:
    using Kept = Shared<Observation<T>>;
    using Observations = boost::container::static_vector<Kept, depth>;

    struct Trouble {
        FailureLog failures;
        std::optional<Monotonic> failing_since;
        std::optional<Monotonic> silent_at;
        bool was_accepted = false;

        void note(const Failure& failure, Instant asked, Instant ended) {
            const auto reason = failure.reason;
            const bool is_same_silence = failing_since && reason == Reason::timed_out;
            was_accepted = failure.was_accepted || (was_accepted && is_same_silence);
            if (!failing_since) failing_since = asked.mono;
            failures.note(reason, ended);
            if (reason == Reason::timed_out || reason == Reason::unreachable)
                silent_at = ended.mono;
        }
    };

    struct Past {
        Observations observations;  ///< newest first
        Kept last_answer;
        Shared<Trouble> trouble;  ///< empty if the question has never failed
    };

    static bool is_oldest_a_repetition(const Observations& all) {
        // The recording reads each observation from a snapshot, so it must stay for this time.
        constexpr milliseconds recorded_within{3500};
        const auto& oldest = *all.back();
        return all.front()->answered.mono - oldest.answered.mono > recorded_within &&
               same_meaning<T>(oldest.answer, all[all.size() - 2]->answer);
    }

    const Past& past() const {
        if (past_) return *past_;
        static const Past never_asked;
        return never_asked;
    }

    const Trouble& trouble() const {
        if (past_ && past_->trouble) return *past_->trouble;
        static const Trouble never_failed;
        return never_failed;
    }

    Shared<Past> past_;
    /// 32 bits are enough for 24 days. The longest interval in a configuration is one hour.
    std::chrono::duration<std::int32_t, std::milli> stale_after_{6s};
    std::uint8_t needed_ = depth;
};

}  // namespace druidwatch::cluster
