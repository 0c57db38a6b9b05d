#pragma once

#include "cluster/druid_view.hpp"
#include "probes/druid/url_scheme.hpp"
#include "probes/http_exchange.hpp"
#include "probes/probe.hpp"
#include "probes/slow_gate.hpp"

namespace druidwatch::probes::druid {

/// Says when to ask a question earlier than its long interval: after a restart of the process,
/// because the answer may have changed, and some time after the question failed.
class EarlyRepeat {
  public:
    static constexpr milliseconds retry{10s};

    /// The process refused a connection, so it has ended. What comes back is a new process.
    void refused() { next_ = Monotonic::min(); }

    /// `settled`: there was an answer, or a failure that does not change if we ask again.
    void asked(bool settled, Monotonic now) { next_ = settled ? Monotonic::max() : now + retry; }

    /// Call it when the process answers any question. Returns true once for each reason to ask.
    bool take_due(Monotonic now) {
        if (now < next_) return false;
        next_ = Monotonic::max();
        return true;
    }

  private:
    Monotonic next_ = Monotonic::max();
};

/// Asks one master about each role that it has. If it is the leading Coordinator, also asks it
/// about the cluster.
class MasterProbe final : public Probe {
  public:
    struct Paces {
        config::Pace leads;       ///< `isLeader`
        config::Pace slow;        ///< `/leader`, and a request that only the leader answers
        config::Pace properties;  ///< also asked after a restart, and when it begins to lead
        config::Pace duties;      ///< this and all below: only of the leading Coordinator
        config::Pace servers;
        /// Its cluster endpoint, if it is needed. The suspicious interval also counts while any
        /// process is missing, because another one may have replaced it.
        std::optional<config::Pace> cluster{};
    };

    struct Sinks {
        std::array<Sink<bool>, 2> leads;                      ///< by Role
        std::array<Sink<cluster::NamedLeader>, 2> leader;     ///< by Role
        std::array<Sink<cluster::LeaderRequest>, 2> request;  ///< by Role
        Sink<cluster::DruidProperties> properties;
        Sink<cluster::Duties> duties;
        Sink<cluster::ServersSeen> servers;
        Sink<cluster::Announcements> cluster;
    };

    /// What the probes of all masters of one cluster share.
    struct Common {
        Paces paces;
        /// Slow questions have a client of their own, so that they do not delay the others.
        net::HttpClient& slow_client;
        std::function<bool()> has_quorum;  ///< whether ZooKeeper has a quorum, as far as we know
        /// Whether any master is known to lead in this role.
        std::function<bool(cluster::Role)> is_led;
        /// Whether any process of Druid has stopped answering lately.
        std::function<bool()> is_any_missing;
    };

    /// `roles` must not be empty.
    MasterProbe(ProbeContext context, HttpTarget http, std::shared_ptr<const Common> common,
                const std::vector<cluster::Role>& roles, Sinks sinks);

    /// Asks `isLeader` at once, for every role.
    void ask_now(cluster::Trigger trigger = cluster::Trigger::poll);

  private:
    /// What the probe keeps for each role that the master has.
    struct RoleState {
        cluster::Role role;
        std::optional<bool> is_leader{};  ///< the newest `isLeader`; empty if it failed
        bool has_answered = false;        ///< it has answered `isLeader` before
        bool has_worked = false;          ///< it has done a leader's work since it leads
        unsigned term = 0;                ///< changes whenever the master does not lead
        Poller* leads_poller = nullptr;
        Sink<bool> leads;
        Sink<cluster::NamedLeader> leader;
        Sink<cluster::LeaderRequest> request;
    };

    net::Task<void> ask_leads(RoleState& state, Round& round);
    void record_is_leader(RoleState& state, bool answered, const Result<bool>& word);
    void notice_restart(const Result<bool>& answer);
    void watch_connection();
    void reconnect_if_leader_is_missing(cluster::Role role);
    net::Task<void> ask_properties(Round& round);

    /// Asks one question after the other, because only one slow question may run at a time.
    net::Task<void> ask_slow_round(Round& round);
    net::Task<void> ask_leader(const RoleState& state, Round& round);
    net::Task<void> ask_request(RoleState& state, Round& round);
    void add_questions_to_leader();
    void add_cluster_question(config::Pace pace);
    net::Task<void> ask_duties(Round& round);
    template <class T>
    net::Task<void> ask_leading_coordinator(std::string_view question, net::HttpRequest request,
                                            Round& round, Result<T> (*read)(int, std::string_view),
                                            const Sink<T>& sink);
    bool is_leading_coordinator() const;
    void hurry_slow_questions();
    void ask_what_leaders_tell();

    void on_start() override;
    void on_stop() override;

    std::shared_ptr<const Common> common_;
    HttpTarget http_;
    UrlScheme scheme_;
    SlowGate slow_;
    std::vector<RoleState> roles_;
    Sink<cluster::DruidProperties> properties_sink_;
    Sink<cluster::Duties> duties_sink_;
    Sink<cluster::ServersSeen> servers_sink_;
    Sink<cluster::Announcements> cluster_sink_;
    Poller& properties_;
    EarlyRepeat properties_recheck_;
    std::size_t slow_rounds_ = 0;  ///< how many have begun
    Poller& slow_round_;
    /// The questions to the leading Coordinator. Empty until this master leads for the first time.
    std::vector<Poller*> while_leading_;
};

}  // namespace druidwatch::probes::druid
