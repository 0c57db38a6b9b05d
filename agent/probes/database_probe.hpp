#pragma once

#include "base/endpoint.hpp"
#include "cluster/metadata/metadata_view.hpp"
#include "net/idle_close_detector.hpp"
#include "probes/probe.hpp"

namespace druidwatch::probes {

/// Asks a database node, or the endpoint in front of the nodes, for its state. The probes of
/// PostgreSQL and MySQL share this class. It decides when to ask, when to log in again, and what
/// the end of a session means.
class DatabaseProbe : public Probe {
  public:
    enum class Kind {
        node,      ///< it keeps its session: if this ends, the server may be gone
        endpoint,  ///< each check has a new session, because only that shows where it leads now
        login,     ///< the same at a node, to see whether it accepts new sessions
    };

    /// Asks at once.
    void ask_now(cluster::Trigger trigger = cluster::Trigger::poll);

    /// Call it for an endpoint when the store has a new primary, or has one again. Somebody may
    /// switch the endpoint to it, or a proxy may find it, now or later. So the probe logs in again
    /// at once and from time to time, although the last login failed.
    void look_for_primary();

    /// Tries a refused password once more, after some seconds. A replica that is rebuilt may get
    /// the agent's user only by its stream, and a proxy may learn it from a server that is back.
    void retry_password() { password_retry_at_ = loop().in(10s); }

    /// Opens a new session for the next check, at most twice a minute. A Service of Kubernetes
    /// may lead to another server than when the session began, and a server that shuts down waits
    /// for the end of the old session.
    void reconnect_soon() { wants_new_session_ = loop().now().mono >= reconnected_at_ + 30s; }

    /// While `is_in_the_way` is true, the probe closes its session after each answer. A smart
    /// shutdown of PostgreSQL waits for all sessions; CloudNativePG waits 180 s for that.
    void close_sessions_while(std::function<bool()> is_in_the_way) {
        is_session_in_the_way_ = std::move(is_in_the_way);
    }

    /// The probe leaves out each round in which `is_needed` is false.
    void ask_only_if(std::function<bool()> is_needed) { is_needed_ = std::move(is_needed); }

    bool pauses_logins() const override {
        return logins_->holds_back(login_, loop().now().mono).has_value();
    }

    /// Counts the sessions of this user as Druid's from now on.
    virtual void set_druid_user(std::string user) = 0;

  protected:
    /// How often a primary is asked when each host of Druid last used a session.
    static constexpr milliseconds activity_interval = 20s;

    /// Set `counted_login` to a name of this login for MySQL, which blocks a host after too many
    /// aborted logins. They are remembered together with those of other probes, and after the run.
    DatabaseProbe(ProbeContext context, const Endpoint& endpoint, Kind kind,
                  std::string counted_login = {});

    /// Connects if there is no session, or goes on with a login that the server has not answered.
    /// Sets `asked` to the time when the check itself begins.
    virtual net::Task<Result<cluster::DatabaseState>> read_state(Instant& asked,
                                                                 Monotonic until) = 0;
    virtual bool connected() const = 0;
    /// What the last login has left at the server, if it failed.
    virtual LoginTrace trace_of_login() const = 0;
    virtual void close_session() = 0;

    /// Call it when the session ends while nothing is being asked.
    void session_lost();

    /// Ends a session with TLS once an hour, so that the next login shows the server's certificate.
    /// A handshake without a login would count as a failed login (max_connect_errors of MySQL).
    void close_session_for_handshake(const Endpoint& server) {
        if (connected() && loop().certificates().take_turn(server, loop().now().mono))
            close_session();
    }

    bool keeps_session() const { return kind_ == Kind::node; }

  private:
    net::Task<void> ask(Round& round);
    void note_failed_login(const Failure& failure, Monotonic now, bool went_on);

    std::string host_;
    Kind kind_;
    const cluster::Check<cluster::DatabaseNode, cluster::DatabaseState>& check_;
    net::IdleCloseDetector close_detector_;
    std::string login_;
    std::shared_ptr<LoginMemory> logins_;
    Poller& poller_;
    std::function<bool()> is_session_in_the_way_ = [] { return false; };
    std::function<bool()> is_needed_ = [] { return true; };
    std::optional<Monotonic> primary_found_at_;
    Monotonic next_early_login_{};
    bool has_password_worked_ = false;
    bool wants_new_session_ = false;
    Monotonic reconnected_at_ = Monotonic::min();
    Monotonic password_retry_at_ = Monotonic::max();
};

}  // namespace druidwatch::probes
