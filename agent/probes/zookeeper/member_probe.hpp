#pragma once

#include "cluster/zookeeper/zookeeper_answers.hpp"
#include "cluster/zookeeper/zookeeper_view.hpp"
#include "probes/probe.hpp"
#include "probes/zookeeper/admin_location.hpp"
#include "probes/zookeeper/held_session.hpp"
#include "probes/zookeeper/state_check.hpp"

namespace druidwatch::probes::zookeeper {

/// Asks one member about itself. Also holds a session with it, so that we notice at once when it
/// dies.
class MemberProbe final : public Probe {
  public:
    struct Listener {
        /// The held session has ended. The four-letter words are being asked again already.
        std::function<void(const Failure&)> on_lost;
        /// A pong of the member is late. The member may be frozen, or the whole ensemble.
        std::function<void()> on_overdue;
    };

    /// `admin` says where the member's AdminServer may be. `base_path` is the znode that
    /// `base_node` is about; empty: none.
    MemberProbe(ProbeContext context, Member member, AdminLocation::Places admin,
                std::string base_path, Listener listener);

    /// Asks for the membership at once. Call it when another member or the leader has changed.
    void ask_membership();

  private:
    /// Asks all words in one rhythm, because each word is a line in the member's log.
    net::Task<void> send_commands(Round& round);
    net::Task<void> ask_conf(Round& round);
    /// Call it when a word is not whitelisted. Looks for the AdminServer if it is not known.
    void want_admin();
    net::Task<void> find_admin();
    void take_note(const cluster::Observation<cluster::ServerState>& seen);
    void emit_zxid(std::uint64_t zxid, Instant asked, Instant answered) const;
    void session_lost(const Failure& failure);
    void on_start() override;

    Member member_;
    AdminLocation admin_;
    Listener listener_;
    HeldSession session_;
    StateCheck state_;
    Poller& commands_;
    net::Backoff admin_retries_;  ///< for an AdminServer that did not tell its ensemble
    Poller& conf_;
    Poller& admin_search_;
    bool wants_admin_ = false;
    bool serves_ = true;  ///< false only if its last answer said so
    bool membership_known_ = false;
    unsigned sessions_lost_ = 0;
    /// Only further answers show whether a member writes its log, and a command can't wait long.
    int early_rounds_left_ = 5;
    std::optional<cluster::ServerMode> mode_;  ///< the mode in which it last served
};

}  // namespace druidwatch::probes::zookeeper
