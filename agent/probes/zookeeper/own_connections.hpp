#pragma once

#include <algorithm>

#include "base/result.hpp"

namespace druidwatch::probes::zookeeper {

/// Counts the agent's connections to one member, to tell who has used up maxClientCnxns.
///
/// That limit is for each client address. Beyond it, the member closes a connection without a word.
/// This is the member's fault only if it has accepted as many connections of the agent before.
class OwnConnections {
  public:
    /// One more connection, until the member has answered on it.
    class Attempt {
      public:
        explicit Attempt(OwnConnections& all)
            : all_(all), sessions_(all.sessions()), others_(all.attempts_++) {}
        ~Attempt() { --all_.attempts_; }
        Attempt(const Attempt&) = delete;
        Attempt& operator=(const Attempt&) = delete;

        void note_answer() {
            all_.most_accepted_ = std::max(all_.most_accepted_, sessions() + 1);
            all_.was_rejected_ = false;
        }

        /// Call it if the member has closed the connection. Returns whether the agent may be the
        /// cause. A member without a quorum closes connections, too, but it keeps no session.
        bool note_rejection() {
            const int own = sessions() + std::max(others_, all_.attempts_ - 1);
            return all_.was_rejected_ = sessions() > 0 && own >= all_.most_accepted_;
        }

      private:
        /// Those that were open all the time.
        int sessions() const { return std::min(sessions_, all_.sessions()); }

        OwnConnections& all_;
        int sessions_;
        int others_;
    };

    static Failure failure() {
        return {Reason::local,
                {},
                {},
                "the member accepts no further connection of this agent: set maxClientCnxns to 10 "
                "or more"};
    }

    bool is_held() const { return is_held_; }
    bool are_at_limit() const { return was_rejected_ && sessions() > 0; }

    /// After a lost session, the member may have started again with another limit.
    void set_held(bool so) {
        is_held_ = so;
        if (!so) most_accepted_ = 0;
    }

    bool reads_znodes = false;  ///< the session of `EnsembleProbe` is with this member

  private:
    int sessions() const { return (is_held_ ? 1 : 0) + (reads_znodes ? 1 : 0); }

    bool is_held_ = false;
    bool was_rejected_ = false;
    int attempts_ = 0;
    int most_accepted_ = 0;
};

}  // namespace druidwatch::probes::zookeeper
