#pragma once

#include <cstdint>
#include <optional>
#include <ranges>

#include <boost/container/static_vector.hpp>

#include "base/copy_on_write.hpp"
#include "cluster/epoch.hpp"
#include "cluster/observation.hpp"

namespace druidwatch::cluster {

/// Remembers the last observations of one check to one target, as many as a proof needs. A copy
/// shares the observations, because a snapshot copies every history.
template <class T>
class ObservationHistory {
  public:
    static constexpr std::uint8_t depth = 6;

    ObservationHistory() = default;
    /// `interval` is the usual time between two answers, `timeout` the deadline of one check.
    /// Both decide when an observation is too old to be evidence.
    explicit ObservationHistory(milliseconds interval, milliseconds timeout = 2s) {
        configure(interval, timeout, depth);
    }

    /// Sets them again, and how many observations to keep. The observations stay.
    void configure(milliseconds interval, milliseconds timeout, std::uint8_t kept) {
        stale_after_ = std::max(3 * interval, interval + 2 * timeout);
        kept_ = std::min(kept, depth);
    }

    /// Adds an observation. True if it means something else than the one before.
    bool record(Observation<T> observation) {
        const auto* before = newest();
        const bool changed = !before || !same_meaning<T>(before->answer, observation.answer);
        Kept kept(std::move(observation));
        auto& [all, last_answer, interruptions] = past_.edit();
        const auto& [asked, answered, trigger, answer] = *kept;
        if (answer) last_answer = kept;
        has_failed_ = !answer;
        const bool is_in_time = answer && answered.mono - asked.mono < Timeline::freeze_after;
        if (!is_in_time || timeline().is_interrupted())
            interruptions.edit().add(answer ? nullptr : &answer.error(), asked, answered);
        while (all.size() >= kept_) all.pop_back();
        all.insert(all.begin(), std::move(kept));
        return changed;
    }

    /// Newest first; a range of Observation<T>.
    auto observations() const {
        return std::views::transform(
            past().observations, [](const Kept& kept) -> const Observation<T>& { return *kept; });
    }

    /// The newest observation, whatever its age; nullptr if the check has never run.
    const Observation<T>* newest() const {
        return past_ ? past_->observations.front().get() : nullptr;
    }

    /// The newest observation that has an answer, whatever its age and whatever failed since.
    const Observation<T>* last_answer() const { return past().last_answer.get(); }

    /// The newest observation, if it still counts: it is not too old, and belongs to `epoch`.
    const Observation<T>* evidence(Monotonic now, Epoch epoch = {}) const {
        return now <= stale_at() && epoch.contains(*newest()) ? newest() : nullptr;
    }

    /// The newest answer; nullptr if it does not count any more, or if the check failed since.
    const T* current(Monotonic now, Epoch epoch = {}) const {
        const auto* observation = evidence(now, epoch);
        return observation && observation->answer ? &*observation->answer : nullptr;
    }

    /// The newest failure; nullptr if it is too old to be evidence, or if the check was answered
    /// since.
    const Failure* failure(Monotonic now) const {
        return has_failed_ && evidence(now) ? &newest()->answer.error() : nullptr;
    }

    const Timeline& timeline() const {
        static const Timeline uninterrupted;
        return past().timeline ? *past().timeline : uninterrupted;
    }
    std::optional<Monotonic> failing_since() const {
        return has_failed_ ? timeline().failing_since() : std::nullopt;
    }

    /// While the check fails: about when the node stopped answering. The first failure comes at
    /// once only if the process closes its connections, and the agent has CPU time.
    std::optional<Monotonic> answered_until() const {
        if (!failing_since() || !last_answer()) return failing_since();
        const auto last = last_answer()->answered.mono;
        const bool has_refused = !timeline().since_restart().contains(last);
        return has_refused && *failing_since() - last <= stale_after_ / 3 ? failing_since() : last;
    }

    /// Since the check fails; all time if it does not. What others say about the node must be of
    /// this epoch.
    Epoch since_failing() const { return Epoch(failing_since()); }
    /// Since the newest request was sent.
    Epoch since_request() const { return newest() ? Epoch(newest()->asked.mono) : Epoch(); }

    /// For a liveness check: whether the node was in sight during the whole of `other`. If it was
    /// not, the network may have lost that request.
    template <class U>
    bool was_in_sight_during(const Observation<U>& other) const {
        return timeline().since_silence().contains(other) &&
               newest()->asked.mono >= other.asked.mono;
    }

    /// For how long an observation is evidence.
    milliseconds stale_after() const { return stale_after_; }

    /// When the newest observation becomes too old to be evidence.
    std::optional<Monotonic> stale_at() const {
        const auto* observation = newest();
        if (!observation) return {};
        return observation->answered.mono + stale_after_;
    }

  private:
    using Kept = CopyOnWrite<Observation<T>>;
    using Observations = boost::container::static_vector<Kept, depth>;

    struct Past {
        Observations observations;  ///< newest first
        Kept last_answer;
        CopyOnWrite<Timeline> timeline;  ///< empty until the first interruption
    };

    const Past& past() const {
        if (past_) return *past_;
        static const Past never_asked;
        return never_asked;
    }

    CopyOnWrite<Past> past_;
    /// 32 bits are enough for 24 days. The longest interval in a configuration is one hour.
    std::chrono::duration<std::int32_t, std::milli> stale_after_{6s};
    std::uint8_t kept_ = depth;
    /// Whether the newest observation is a failure. With this copy, a search for failures among
    /// 10,000 checks follows no pointer.
    bool has_failed_ = false;
};

}  // namespace druidwatch::cluster
