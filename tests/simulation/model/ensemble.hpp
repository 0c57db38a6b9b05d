#pragma once

#include "simulation/model/random.hpp"
#include "simulation/model/server.hpp"

namespace druidwatch::simulation {

/// A ZooKeeper ensemble: elections, quorum, and the sessions that it keeps.
///
/// Its times are those of ZooKeeper with tickTime=2000 and syncLimit=5, as measured with 3.8.0: an
/// election takes 0.35 to 0.6 s, and a member that falls silent is given up after 10 s.
class Ensemble {
  public:
    enum class Mode { looking, following, leading };

    struct Member {
        Server& server;
        Mode mode = Mode::following;
        int elections = 0;   ///< that it has entered; each one ends its clients' connections
        Duration unheard{};  ///< by its leader
        std::optional<Time> joins_at{};  ///< when it follows the leader that it has found
        std::uint64_t zxid = 0;
        // The counters of `mntr`.
        int requests = 0;
        int prepared = 0;
        int logged = 0;
        int digest_mismatches = 0;
        int updates = 0;
        milliseconds latency{0};  ///< of all updates

        bool serves() const { return mode != Mode::looking; }
        bool is_foreign() const {
            return server.defect == Defect::standalone || server.defect == Defect::own_ensemble;
        }
        bool can_vote() const { return server.works() && !server.is_isolated && !is_foreign(); }
        bool votes() const { return serves() && can_vote(); }
        /// A member acknowledges a transaction when its disk has it.
        bool acknowledges() const { return votes() && !server.has(Defect::stalled_disk); }
        bool is_stuck() const {
            return mode == Mode::leading && server.has(Defect::stuck_requests);
        }
        bool is_behind() const {
            return mode == Mode::following && server.has(Defect::behind_leader);
        }
    };

    Ensemble(const Servers& servers, Random& random);

    void step(Time now);

    const std::vector<Member>& members() const { return members_; }
    /// Whether a write is committed now.
    bool writes() const { return writes_; }
    /// If a member serves and does not grant a new session, the request hangs.
    bool grants_sessions(const Member& member) const;
    /// An only member runs in this mode by default. It knows no list of servers.
    bool is_standalone(const Member& member) const {
        return members_.size() == 1 || member.server.has(Defect::standalone);
    }
    /// As the leader counts them.
    std::ptrdiff_t followers() const;

    using SessionId = std::uint64_t;
    SessionId open_session(milliseconds timeout);
    void close_session(SessionId session);
    bool has_session(SessionId session) const;
    /// The client of the session has sent something in this step.
    void hear(SessionId session);

  private:
    struct Session {
        SessionId id;
        milliseconds ends_after;
        Time heard;
    };

    bool is_majority(std::ptrdiff_t count) const { return 2 * count > std::ssize(members_); }
    void elect();
    void lead(const Member& leader);

    Random& random_;
    std::vector<Member> members_;
    std::vector<Session> sessions_;
    std::optional<Time> elected_at_;  ///< when the election that runs now will be over
    Time now_{0};
    Time led_since_{0};
    SessionId last_session_ = 0;
    bool writes_ = false;
};

}  // namespace druidwatch::simulation
