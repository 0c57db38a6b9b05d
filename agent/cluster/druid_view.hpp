#pragma once

#include <deque>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "base/boxed.hpp"
#include "cluster/claims.hpp"
#include "cluster/druid_answers.hpp"
#include "cluster/peer_word.hpp"
#include "cluster/question.hpp"
#include "cluster/reach.hpp"
#include "cluster/zookeeper_answers.hpp"

namespace druidwatch::cluster {

/// How often the leading Coordinator is asked for the processes that it knows, if the agent does
/// not learn them from ZooKeeper. It asks more often while a process is missing, because another
/// one may have replaced it.
inline constexpr milliseconds cluster_interval = 30s;
inline constexpr milliseconds suspicious_cluster_interval = 5s;
/// How often the agent asks through a balancer which Broker answers.
///
/// Many balancers take the Brokers in turn. If nobody else uses Druid, each such question is the
/// 18th or 19th request of the agent, because it also asks for the readiness and sends queries.
/// With a fixed even distance, always the same one of two Brokers would answer.
inline constexpr milliseconds answerer_interval = 16s;

/// How many answers in a row the rules compare: to `/leader`, and about the servers that a node
/// knows. Of all other answers of Druid, they read only the newest one.
inline constexpr std::size_t leader_answers_compared = 3;
inline constexpr std::size_t server_lists_compared = 2;

/// A Druid process and all names by which it is known.
struct Process {
    /// Its label: the configured host:port, or the announced one if the process is not configured.
    /// If a gateway has several processes behind one host:port, the label also has the path.
    std::string node;
    std::string url;                               ///< where the agent asks it
    std::vector<std::string> also;                 ///< further host:port by which it was announced
    std::optional<Monotonic> unannounced_since{};  ///< since when it is not announced
    /// When it was found beside others, if it has not replaced one of them yet.
    std::optional<Monotonic> added_at{};
    Boxed<PeerWord> peer_word{};
    std::string service{};   ///< druid.service, as it announces it
    std::string own_name{};  ///< host:port by which it calls itself; empty if not known
    bool configured = true;
    bool was_announced = false;
    /// True if this is a configured address that may lead to a process which the agent also knows
    /// by another name. Then it is no node of its own. An example is a Service of Kubernetes.
    bool may_be_another = false;
    /// True while the agent finds out whether this announced process answers by its announced name.
    /// If it does not, only a configured address leads to it, and it is no node of its own.
    bool on_trial = false;

    /// Whether a list of processes has ever named it.
    bool was_listed() const { return was_announced || !configured; }
    /// Whether `name` is its label or a host:port by which it was announced. `own_name` does not
    /// count: one address may lead to several processes, and `own_name` names only one of them.
    bool has_announced_name(std::string_view name) const;
    /// Whether `name`, a host:port, is one of its names, also `own_name`.
    bool is_called(std::string_view name) const;
    /// Whether the URL has one of its names. The scheme does not count: if Druid has TLS, a process
    /// calls itself https, even if the agent asks it by http.
    bool is_at(std::string_view url) const;
};

/// When answers prove that a master did not lead: it denied, or it was down.
struct TimeWithoutLead {
    struct Period {
        Monotonic from;
        Monotonic to;
    };

    Period last;
    Period before_silence{};  ///< it may have led while it was silent between the two
};

/// What a master answers about one of its roles.
struct RoleAnswers {
    Track<bool> leads;          ///< isLeader
    Track<NamedLeader> leader;  ///< /leader
    Track<LeaderRequest> request;
    std::optional<Instant> leads_since{};  ///< when the first claim after its last denial was asked
    std::optional<TimeWithoutLead> did_not_lead{};  ///< since its last claim
    /// When the master announced this role last. The time while the whole master is gone does not
    /// count.
    std::optional<Monotonic> announced_at{};

    /// Since this master leads; all time if it does not.
    Epoch term() const { return leads_since ? Epoch(leads_since->mono) : Epoch(); }

    static constexpr auto questions = std::tuple{
        Question{"", "isLeader", [](auto& role) -> auto& { return role.leads; }},
        Question{"", "leader", [](auto& role) -> auto& { return role.leader; }, true},
        Question{"", "leader's work", [](auto& role) -> auto& { return role.request; }, true},
    };
};
static_assert(members_with_tracks<RoleAnswers>() == 3, "list the new track in `questions`");

/// When a group of duties last ended a run, by the agent's clock.
struct DutyProgress {
    DutyGroup group;
    Instant moved;  ///< the first answer with this `last_run_end`
};

struct Master : Process {
    std::array<Boxed<RoleAnswers>, 2> roles{};  ///< by Role; a combined master has both
    Track<DruidProperties> properties{};
    Track<Duties> duties{};        ///< of the leading Coordinator
    Track<ServersSeen> servers{};  ///< of the leading Coordinator
    /// All processes that the leading Coordinator knows; asked only if nodes are discovered that
    /// way.
    Track<Announcements> cluster{};
    std::vector<DutyProgress> duty_progress{};

    /// Those that are not about one role. `RoleAnswers` has the others.
    static constexpr auto questions = std::tuple{
        Question{"master", "properties", [](auto& master) -> auto& { return master.properties; }},
        Question{"coordinator", "duties", [](auto& master) -> auto& { return master.duties; },
                 true},
        Question{"coordinator", "servers", [](auto& master) -> auto& { return master.servers; },
                 true},
        Question{"coordinator", "cluster", [](auto& master) -> auto& { return master.cluster; },
                 true},
    };

    const RoleAnswers* role(Role which) const {
        return roles[static_cast<std::size_t>(which)].get();
    }
    RoleAnswers* role(Role which) { return roles[static_cast<std::size_t>(which)].get(); }

    /// Whether its newest answer is that it leads, and is not too old.
    bool claims(Role which, Monotonic now) const;

    /// What a peer says that reaches this master while we don't; nullptr if there is no such peer.
    const PeerWord* reached_by(Monotonic now) const;

    /// Whether its address leads to several processes, as a Service of Kubernetes does: it says
    /// that it leads, but redirects a request for the leader. One process decides both by the same
    /// field (CoordinatorRedirectInfo.java, OverlordRedirectInfo.java).
    bool is_several_processes(Monotonic now) const;

    /// Records the answer, also in `duty_progress`. True if it means something else than the one
    /// before.
    bool record_duties(Observation<Duties> observation);
};
static_assert(members_with_tracks<Master>() == 4, "list the new track in `questions`");

/// One change of the leader.
struct Failover {
    std::string from;
    std::string to;
    Instant last_proof_of_old;
    Instant first_proof_of_new;
    Instant ended;  ///< when the old leader stopped, estimated from its answers
    Instant began;  ///< when the new leader began, estimated from its answers
    /// For how long it is proved that neither of the two led. This is less than `gap` if the agent
    /// got no answer from one of them, because that one may have led meanwhile.
    Monotonic::duration proved_gap{};

    /// The time without a leader; 0 if there was none.
    Monotonic::duration gap() const;
};

/// Remembers who led in one role, and when, by the answers of all masters that have the role.
struct RoleHistory {
    static constexpr std::size_t failovers_kept = 16;

    Claims claims;                    ///< the last answers to isLeader, yes and no
    std::optional<Claim> last_proof;  ///< the newest claim to lead of `leader`
    std::string leader;  ///< the last node that was the only one to lead; empty: no node yet
    std::optional<Instant> ended;  ///< when `leader` stopped; set when it denies or does not answer
    std::vector<Failover> failovers;        ///< newest first
    std::optional<Instant> complete_since;  ///< when every master had been asked for the first time

    /// Forgets who led last, so that the next leader does not count as a failover.
    void forget_leader() {
        leader.clear();
        last_proof.reset();
        ended.reset();
    }
};

struct Broker : Process {
    /// Its readiness. Once true, it stays true, even without ZooKeeper (BrokerServerView.java).
    Track<bool> ready{};
    Track<QueryResult> query{};
    Track<ServersSeen> servers{};
    Track<BrokerSettings> settings{};

    static constexpr auto questions = std::tuple{
        Question{"broker", "readiness", [](auto& broker) -> auto& { return broker.ready; }},
        Question{"broker", "SELECT 1", [](auto& broker) -> auto& { return broker.query; }},
        Question{"broker", "sys.servers", [](auto& broker) -> auto& { return broker.servers; },
                 true},
        Question{"broker", "properties", [](auto& broker) -> auto& { return broker.settings; }},
    };

    /// druid.service, as it announces it or as its properties have it; empty if not known.
    const std::string& service_name() const;

    const PeerWord* reached_by(Monotonic now) const {
        return Unreached().add(ready).but_reached_by(peer_word, now);
    }
};
static_assert(members_with_tracks<Broker>() == 4, "list the new track in `questions`");

/// One request through a balancer, on a new connection.
struct BalancerRequest {
    Instant answered;
    bool passed = false;  ///< a ready Broker answered, or a Router that serves
};

struct Balancer : Process {
    static constexpr std::size_t passages_kept = 20;

    Track<bool> ready{};
    Track<AnsweredBy> answered_by{};
    Track<QueryResult> query{};
    std::deque<BalancerRequest> passages{};  ///< newest first
    std::deque<std::string> answerers{};     ///< the Brokers of the last answers, newest first
    std::optional<std::size_t> addresses{};  ///< of its host name; nullopt until looked up

    static constexpr auto questions = std::tuple{
        Question{"balancer", "readiness", [](auto& balancer) -> auto& { return balancer.ready; }},
        Question{"balancer", "answering Broker",
                 [](auto& balancer) -> auto& { return balancer.answered_by; }, true},
        Question{"balancer", "SELECT 1", [](auto& balancer) -> auto& { return balancer.query; },
                 true},
    };

    const PeerWord* reached_by(Monotonic now) const {
        return Unreached().add(ready).but_reached_by(peer_word, now);
    }

    // Each records an answer, and is true if it means something else than the one before.
    bool record_passage(Observation<bool> observation);
    bool record_answerer(Observation<AnsweredBy> observation);
};
static_assert(members_with_tracks<Balancer>() == 3, "list the new track in `questions`");

struct Router : Process {
    /// Always true, except in recordings without `brokers`: there, false means that a druid.service
    /// has no Broker.
    Track<bool> healthy{};
    std::array<Track<bool>, 2> routed_leader{};  ///< by Role: isLeader, asked through this Router
    Track<QueryResult> query{};
    Track<RouterBrokers> brokers{};
    /// The masters and Brokers, asked through this Router; only with `discovery: router`.
    Track<Announcements> cluster{};

    static constexpr auto questions = std::tuple{
        Question{"router", "health", [](auto& router) -> auto& { return router.healthy; }},
        Question{"router", "isLeader of the Coordinator",
                 [](auto& router) -> auto& { return router.routed_leader[0]; }, true},
        Question{"router", "isLeader of the Overlord",
                 [](auto& router) -> auto& { return router.routed_leader[1]; }, true},
        Question{"router", "SELECT 1", [](auto& router) -> auto& { return router.query; }, true},
        Question{"router", "Brokers", [](auto& router) -> auto& { return router.brokers; }, true},
        Question{"router", "cluster", [](auto& router) -> auto& { return router.cluster; }, true},
    };

    /// The values of druid.service to which it sends queries, and of which it knows no Broker.
    std::vector<std::string> services_without_broker(Monotonic now) const;

    /// Whether it says that it knows no Broker of any service.
    bool knows_no_broker(Monotonic now) const;

    const PeerWord* reached_by(Monotonic now) const {
        return Unreached().add(healthy).but_reached_by(peer_word, now);
    }
};
static_assert(members_with_tracks<Router>() == 5, "list the new track in `questions`");

/// A configured address that only leads to processes which are nodes by another name. It is not
/// counted as a node.
struct Alias {
    Process process;
    std::string_view tier;              ///< "master", "broker" or "router"
    std::vector<Role> roles;            ///< the roles of a master; else empty
    std::vector<std::string> leads_to;  ///< host:port of the processes; empty if not known
};

/// A name in a file with `discovery: dns` that has no address. A headless Service of Kubernetes has
/// none while no pod is ready.
struct UnresolvedName {
    std::string tier;         ///< "coordinator", "overlord", "broker" or "router"
    std::string node;         ///< name:port
    std::string error;        ///< of the last look-up; empty until the first one has ended
    bool is_certain = false;  ///< the name server has answered that there is no address

    bool operator==(const UnresolvedName&) const = default;
};

/// What is known of the Druid processes of a cluster. The nodes are in lists, because probes keep
/// references to them while other nodes are added and removed.
struct DruidView {
    std::list<Master> masters;
    std::list<Broker> brokers;
    std::list<Balancer> balancers;
    std::list<Router> routers;
    std::array<RoleHistory, 2> history;
    std::vector<Alias> aliases;
    /// host:port of announced processes that the agent reaches only by configured addresses. An
    /// example is Druid in containers, with the agent outside of them.
    std::vector<std::string> out_of_reach;
    std::vector<UnresolvedName> unresolved;
    /// Whether the agent looks for masters or Brokers. If it finds none, their state is unknown.
    bool looks_for_masters = false;
    bool looks_for_brokers = false;
    /// False while it is not known yet which names belong to one process. Until then, one process
    /// may be counted as two nodes.
    bool names_compared = true;
    /// False while the agent only knows the configured processes and the masters that others name
    /// as leader, but was not told yet which masters and Brokers there are besides.
    bool knows_all_masters = true;

    const RoleHistory& history_of(Role role) const {
        return history[static_cast<std::size_t>(role)];
    }

    /// Records what `master` answered to isLeader, and updates the history of the role. `master`
    /// must be a node of this view. True if the answer means something else than the one before.
    bool record_claim(Master& master, Role role, Observation<bool> observation);

    /// Whether any master has the role.
    bool has(Role role) const;

    /// The masters whose newest answer is that they lead, unless that answer is too old.
    std::vector<const Master*> claimants(Role role, Monotonic now) const;
    /// Whether the role has any of them.
    bool is_led(Role role, Monotonic now) const;
    /// Whether any role has more than one of them.
    bool has_several_claimants(Monotonic now) const;

    /// The label of the master that the URL leads to; the URL itself if it leads to no master here.
    std::string named_by(std::string_view url) const;

    /// Since the last leader began to lead, whether it still leads or not. An answer about the
    /// leader must be of this epoch.
    Epoch term(Role role) const;

    /// The path that has the Coordinator's latch, if druid.zk.paths.coordinatorPath sets it; else
    /// empty. `base_path` is Druid's base path as the agent sees it. If it begins with a chroot,
    /// the result begins with that, too.
    std::string coordinator_path(std::string_view base_path) const;
    /// Whether any master told where the Coordinator's latch is.
    bool tells_coordinator_path() const;

    /// druid.discovery.type, as a master told it: "curator", "k8s" or "consul"; else empty.
    std::string_view discovery_type() const;

    /// The longest session timeout that a master told; nullopt if no master told one.
    std::optional<milliseconds> session_timeout() const;

  private:
    Monotonic::duration proved_gap(Role role, std::string_view old_leader,
                                   const std::optional<TimeWithoutLead>& next) const;
};

}  // namespace druidwatch::cluster
