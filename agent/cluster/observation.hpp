#pragma once

#include <utility>

#include "base/boxed.hpp"
#include "base/result.hpp"
#include "base/time.hpp"

namespace druidwatch::cluster {

/// How the agent came to an answer.
enum class Trigger {
    poll,
    watch,              ///< a ZooKeeper watch told us
    connection_closed,  ///< asked again because a held connection ended
    word_of_another,    ///< another node told us
};

/// Holds an answer or a failure, like `Result`, but keeps the failure on the heap. A `Failure` is
/// larger than most answers, and the agent keeps ten observations for each master.
template <class T>
class Outcome {
  public:
    Outcome() = default;
    Outcome(const T& answer) : result_(std::in_place, answer) {}
    Outcome(T&& answer) : result_(std::in_place, std::move(answer)) {}
    Outcome(std::unexpected<Failure> failed) : result_(std::unexpect, std::move(failed.error())) {}
    Outcome(const Result<T>& result) : Outcome(Result<T>(result)) {}
    Outcome(Result<T>&& result)
        : result_(result ? Held(std::in_place, *std::move(result))
                         : Held(std::unexpect, std::move(result.error()))) {}

    bool has_value() const { return result_.has_value(); }
    explicit operator bool() const { return has_value(); }

    const T& operator*() const { return *result_; }
    T& operator*() { return *result_; }
    const T* operator->() const { return &*result_; }
    T* operator->() { return &*result_; }

    const Failure& error() const { return *result_.error(); }
    Failure& error() { return *result_.error(); }

    /// False if the question failed.
    bool operator==(const T& answer) const { return has_value() && **this == answer; }

  private:
    using Held = std::expected<T, Boxed<Failure>>;

    Held result_;
};

/// One answer of one target, or the failure to get one. What it tells was true at some moment
/// between `asked` and `answered`.
template <class T>
struct Observation {
    Instant asked;
    Instant answered;
    Trigger trigger = Trigger::poll;
    Outcome<T> answer;
};

/// Whether two answers mean the same to every invariant. Types with counters overload it.
template <class T>
bool same_meaning(const T& a, const T& b) {
    return a == b;
}

/// Takes `closed` and `reset` for the same failure. A ZooKeeper member whose maxClientCnxns is used
/// up accepts a connection and drops it. Whether we then see an end of file or a reset is chance
/// (seen with ZooKeeper 3.8.0).
inline bool same_meaning(Reason a, Reason b) {
    return a == b || (is_disconnect(a) && is_disconnect(b));
}

template <class T>
bool same_meaning(const Outcome<T>& a, const Outcome<T>& b) {
    if (a.has_value() != b.has_value()) return false;
    return a ? same_meaning(*a, *b) : same_meaning(a.error().reason, b.error().reason);
}

}  // namespace druidwatch::cluster
