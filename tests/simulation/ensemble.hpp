#pragma once

#include <optional>
#include <vector>

#include "simulation/chance.hpp"
#include "simulation/clock.hpp"

namespace druidwatch::simulation {

/// A ZooKeeper ensemble: elections, quorum, and the sessions that it keeps.
///
/// Its times are those of ZooKeeper with tickTime=2000 and syncLimit=5, as measured with 3.8.0: an
/// election takes 0.35 to 0.6 s, and a member that falls silent is given up after 10 s.
class Ensemble {
  public:
    enum class Mode { looking, following, leading };

    struct Member {
        Server server;
        Mode mode = Mode::following;
        std::optional<Time> unheard_since{};  ///< by its leader
        std::optional<Time> joins_at{};       ///< when it follows the leader that it has found
        std::uint64_t zxid = 0;               ///< how far its log was when the world moved last
        bool gets_writes = false;             ///< its log grows
    };

    Ensemble(std::size_t members, Clock& clock, Random& chance);

    void step(Time now);

    std::vector<Member>& members() { return members_; }
    const std::vector<Member>& members() const { return members_; }

    bool serves(std::size_t member) const { return members_[member].mode != Mode::looking; }
    /// How far the member's log is.
    std::uint64_t zxid_of(const Member& member) const;
    /// Whether a write is committed now.
    bool writes() const;
    /// Whether this member grants a new session now. If it serves and does not grant one, the
    /// request hangs.
    bool grants_sessions(std::size_t member) const;
    /// Followers in sync with the leader, without the leader.
    int followers() const;

    using SessionId = std::uint64_t;
    SessionId open_session(milliseconds timeout);
    void close_session(SessionId session);
    bool has_session(SessionId session) const;
    /// The client of the session has sent something in this step.
    void hear(SessionId session);

  private:
    struct Session {
        SessionId id;
        milliseconds timeout;
        Time heard;
        /// Sessions end in groups, up to 2.3 s late (measured with Druid: 6.7 and 32.3 s for
        /// timeouts of 6 and 30 s).
        milliseconds late;
    };

    const Member* leader() const;
    void elect(Time now);
    void lead(Member& leader, Time now);
    void expire_sessions();

    Clock& clock_;
    Random& chance_;
    std::vector<Member> members_;
    std::vector<Session> sessions_;
    std::optional<Time> elected_at_;  ///< when the election that runs now will be over
    Time led_since_{0};
    SessionId last_session_ = 0;
};

}  // namespace druidwatch::simulation
