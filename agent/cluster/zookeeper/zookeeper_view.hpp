#pragma once

#include <array>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "cluster/check.hpp"
#include "cluster/druid/process.hpp"
#include "cluster/log_positions.hpp"
#include "cluster/peer_observation.hpp"
#include "cluster/probe_status.hpp"
#include "cluster/zookeeper/member_trends.hpp"
#include "cluster/zookeeper/zookeeper_answers.hpp"

namespace druidwatch::cluster {

/// A log was longer in a second answer than in the one before. So a transaction was committed
/// between these two times.
struct LogGrowth {
    Monotonic after;  ///< when the answer before was asked for
    Instant seen;     ///< when the second answer came
};

/// How far a member's log has got. The member tells it with every ping of the held session.
struct LogProgress {
    std::uint64_t zxid = 0;
    Instant asked;
    Instant reported;
    std::optional<milliseconds> behind;  ///< how old the first change is that it lacks; nullopt if
                                         ///< the leader's log is not known
    std::optional<LogGrowth> growth;     ///< the last one; nullopt if none was seen
};

/// One configured member; `node` is its host:port.
struct ZooKeeperMember {
    std::string node;
    ObservationHistory<NewSession> new_session;
    ObservationHistory<bool> ruok;  ///< imok; a member that does not serve says so, too
    ObservationHistory<ServerState> state;
    ObservationHistory<Membership> membership;
    ObservationHistory<NodeCreation> base_node;  ///< when the znode at the base path was created
    ObservationHistory<std::uint64_t> ping;      ///< the zxid that the held session tells

    // What the agent concludes from the answers.

    MemberTrends trends{};
    bool has_local_sessions = false;  ///< by the last answer that reported them
    /// It answers `srvr`, but not `mntr`. While it does not serve, nobody can tell that, so this is
    /// by its last answer before.
    bool refuses_mntr = false;
    bool has_allowed_mntr = false;  ///< at some time since the agent's start
    std::optional<LogProgress> log;

    /// The server in the ensemble's list that this member was when it last answered. The list may
    /// name its host by another name than `node`.
    std::optional<ListedServer> listed_as;
    Boxed<PeerObservation> peer_observation;

    /// Whether it is an observer. The last answer of any age counts: an observer that is down is
    /// still an observer.
    bool observes() const {
        const auto* reported = state.last_answer();
        return reported && reported->answer->mode == ServerMode::observer;
    }

    /// Whether its data has differed from the leader's lately. Each transaction compares them, and
    /// the agent's own sessions are transactions.
    bool has_other_data(Monotonic now) const {
        return trends.digest_differed_at && now - *trends.digest_differed_at < state.stale_after();
    }

    /// Whether the held session has answered after new connections had timed out.
    bool answers_only_old_connections(Monotonic now) const;

    /// What a peer says that reaches the member while we don't; else nullptr.
    const PeerObservation* reached_by(Monotonic now) const {
        return Unreached().add(new_session).add(ruok).but_reached_by(peer_observation, now);
    }

    /// After this time, a log position is too old to be evidence. A ping comes every second.
    static constexpr milliseconds log_stale_after = 10s;
    const LogProgress* current_log(Monotonic now) const;
};

/// The masters that wait in a latch to lead, and how often another one became the first.
struct RoleLatch {
    static constexpr std::size_t turns_kept = 16;

    ObservationHistory<Latch> history;
    std::deque<Instant> turns;  ///< when another child came first, newest first
    std::string first;          ///< the last znode that came first

    bool record(Observation<Latch> observation);
};

struct ZooKeeperView {
    /// The label of what is read through any member.
    static inline const std::string node = "ensemble";

    std::vector<ZooKeeperMember> members;
    ObservationHistory<Membership>
        config_node;                   ///< /zookeeper/config, which every version since 3.5 has
    std::array<RoleLatch, 2> latches;  ///< by Role
    ObservationHistory<Announcements> announcements;
    /// host:port of all that were announced, and whether the last answer has them. A name that is
    /// gone stays while the agent watches its process.
    CopyOnWrite<std::map<std::string, bool>> announced_once{std::map<std::string, bool>()};
    std::string base_path;  ///< the znode below which Druid's nodes are looked for

    LogPositions leaders_log{256, 1s};
    double max_outstanding = 10;  ///< requests; a member with more has a backlog
    milliseconds max_latency{100};
    bool has_oracle = false;  ///< an oracle decides for two voters when one of them is gone

    const RoleLatch& latch_of(Role role) const { return latches[static_cast<std::size_t>(role)]; }
    RoleLatch& latch_of(Role role) { return latches[static_cast<std::size_t>(role)]; }

    bool record_announcements(Observation<Announcements> observation);

    /// Records the state of `members[index]`. True if it means something new, or if a limit was
    /// crossed.
    bool record_state(std::size_t index, Observation<ServerState> observation);

    /// Records how far the log of `members[index]` has got. True if that was not known before, or
    /// if the member fell behind the leader's log or caught up.
    bool record_zxid(std::size_t index, const Observation<std::uint64_t>& ping);

    /// How far a member may be behind its leader. Every follower is a little behind.
    milliseconds behind_beyond() const { return 2 * tick_time(); }

    /// The longest tickTime that a member tells, or else ZooKeeper's default of 2 s.
    milliseconds tick_time() const;
    /// syncLimit × tickTime: how far apart a leader and a follower may be.
    milliseconds sync_time() const;
    /// How long a leader counts a silent follower, and a follower follows a silent leader. They
    /// look only once in a tick or two.
    milliseconds gives_up_after() const {
        return std::min(sync_time() + 2 * tick_time(), longest_delay_by_server);
    }
    /// The longest session timeout that a member grants a client that asks for `wanted`. nullopt if
    /// no member reports its limits.
    std::optional<milliseconds> granted_session_timeout(milliseconds wanted) const;

    /// Whether members create sessions without a committed write, as with localSessionsEnabled.
    bool has_local_sessions() const;

    bool backlogged(const ZooKeeperMember& member, Monotonic now) const;

    /// Whether what is read through this member belongs to the ensemble. False if the member runs
    /// standalone, was removed or is in another ensemble: it may have another tree.
    bool belongs(const std::string& name, Monotonic now) const;

    /// Whether ZooKeeper has no Druid process below the base path, and the agent has never seen one
    /// there. The reason may be a chroot that is missing in the base path.
    bool is_without_druid(Monotonic now) const;

    /// Whether `name` is announced now. nullopt if the announcements can't be read, or if `name`
    /// was never announced: it may be configured by another name than it announces.
    std::optional<bool> announced(const std::string& name, Monotonic now) const;
};

namespace checks {

inline constexpr Check<ZooKeeperMember, NewSession> new_session{
    {.tier = Tier::zookeeper,
     .id = "new_session",
     .title = "new session",
     .interval = &config::Poll::zookeeper_session,
     .failure = judged_by_rules,
     .kind = RequestKind::common,
     .answers_kept = 6,
     .signal = Signal::work},
    stored_in<&ZooKeeperMember::new_session>};
inline constexpr Check<ZooKeeperMember, bool> ruok{{.tier = Tier::zookeeper,
                                                    .id = "ruok",
                                                    .title = "ruok",
                                                    .interval = &config::Poll::zookeeper_member,
                                                    .failure = hides_no_page,
                                                    .answers_kept = 6,
                                                    .signal = Signal::liveness},
                                                   stored_in<&ZooKeeperMember::ruok>};
inline constexpr Check<ZooKeeperMember, ServerState> mntr{
    {.tier = Tier::zookeeper,
     .id = "mntr",
     .title = "mntr",
     .interval = &config::Poll::zookeeper_member,
     .failure = hides_page("zookeeper MultipleLeaders"),
     .answers_kept = 6},
    stored_in<&ZooKeeperMember::state>};
inline constexpr Check<ZooKeeperMember, Membership> conf{{.tier = Tier::zookeeper,
                                                          .id = "conf",
                                                          .title = "conf",
                                                          .interval = &config::Poll::membership,
                                                          .failure = hides_no_page},
                                                         stored_in<&ZooKeeperMember::membership>};
inline constexpr Check<ZooKeeperMember, NodeCreation> base_node{
    {.tier = Tier::zookeeper,
     .id = "base_node",
     .title = "base node",
     .interval = &config::Poll::zookeeper_session,
     .failure = hides_no_page,
     .is_listed = false},
    stored_in<&ZooKeeperMember::base_node>};
inline constexpr Check<ZooKeeperMember, std::uint64_t> ping{
    {.tier = Tier::zookeeper,
     .id = "ping",
     .title = "ping",
     .interval = &config::Poll::zookeeper_session,
     .failure = judged_by_rules,
     .is_listed = false},
    stored_in<&ZooKeeperMember::ping>};

}  // namespace checks

template <>
inline constexpr auto checks_of<ZooKeeperMember> = std::tie(
    checks::new_session, checks::ruok, checks::mntr, checks::conf, checks::base_node, checks::ping);

namespace checks {

template <Role R>
inline constexpr Check<ZooKeeperView, Latch> latch{
    {.tier = Tier::zookeeper,
     .id = by_role(R, "coordinator_latch", "overlord_latch"),
     .title = by_role(R, "latch of the Coordinators", "latch of the Overlords"),
     .interval = &config::Poll::znodes,
     .failure = hides_no_page,
     .answers_kept = 6},
    [](ZooKeeperView& view) { return &view.latch_of(R).history; }};
inline constexpr Check<ZooKeeperView, Announcements> announcements{
    {.tier = Tier::zookeeper,
     .id = "announcements",
     .title = "announcements",
     .interval = &config::Poll::znodes,
     .failure = hides_no_page},
    stored_in<&ZooKeeperView::announcements>};
inline constexpr Check<ZooKeeperView, Membership> config_node{
    {.tier = Tier::zookeeper,
     .id = "config",
     .title = "/zookeeper/config",
     .interval = &config::Poll::membership,
     .failure = hides_no_page},
    stored_in<&ZooKeeperView::config_node>};

constexpr const auto& latch_of(Role role) {
    return role == Role::coordinator ? latch<Role::coordinator> : latch<Role::overlord>;
}

}  // namespace checks

template <>
inline constexpr auto checks_of<ZooKeeperView> =
    std::tie(checks::latch<Role::coordinator>, checks::latch<Role::overlord>, checks::announcements,
             checks::config_node);

}  // namespace druidwatch::cluster
