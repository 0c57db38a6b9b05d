#pragma once

#include <algorithm>

#include <boost/json/value.hpp>

#include "base/shared_list.hpp"
#include "cluster/druid/process.hpp"
#include "cluster/ingestion/listed_workers.hpp"

namespace druidwatch::cluster {

/// The leader that a master names in its answer to `/leader`.
struct NamedLeader {
    std::string url;  ///< empty if the master knows no leader

    bool operator==(const NamedLeader&) const = default;
};
BOOST_DESCRIBE_STRUCT(NamedLeader, (), (url))
std::string describe(const NamedLeader& leader);

/// What a master does with a request that only the leader answers, such as `loadstatus` for a
/// Coordinator and `workers` for an Overlord. If a leader can't do its work, or a master does not
/// answer, the observation has a `Failure` instead.
struct LeaderRequest {
    enum class Status {
        answered,    ///< it leads and works
        redirected,  ///< 307: it is a standby
        nowhere,     ///< 503: it knows no leader, or it leads and does not work yet
    };
    Status fate = Status::answered;
    std::string location;  ///< the header Location of the redirect; else empty
    /// How many MiddleManagers and Indexers a leading Overlord lists; nullopt if its runner has
    /// none.
    std::optional<std::size_t> workers{};
    std::optional<std::size_t> usable_workers{};  ///< of these; older recordings lack it
    std::uint32_t full_workers = 0;               ///< of the usable ones
    /// A worker runs a parallel task. `parallelIndexTaskSlotRatio` may then let other such tasks
    /// wait.
    bool may_limit_slots = false;
    /// The Historicals with segments in their load queues at a leading Coordinator; sorted.
    SharedList<std::string> loading{};
    /// Ordered by `node`, so that a recording has only the changes. Older recordings lack it.
    std::vector<ListedWorker> listed_workers{};

    /// Whether the workers have room for any task. A category or an affinity may bind a task to one
    /// worker, so each worker must have room.
    bool is_room_free() const {
        return usable_workers > 0U && full_workers == 0 && !may_limit_slots;
    }

    bool operator==(const LeaderRequest&) const = default;
};
BOOST_DESCRIBE_STRUCT(LeaderRequest, (),
                      (fate, location, workers, usable_workers, full_workers, may_limit_slots,
                       loading, listed_workers))
std::string describe(const LeaderRequest& request);
/// Leaves out the slots and the queues, because they change all the time.
bool same_meaning(const LeaderRequest& a, const LeaderRequest& b);
BOOST_DESCRIBE_ENUM(LeaderRequest::Status, answered, redirected, nowhere)

/// A group of the Coordinator's duties. Druid lists them since version 32.
struct DutyGroup {
    std::string name;
    milliseconds period{};
    std::string last_run_end;  ///< by the Coordinator's clock, as text; empty: it has not run yet
    milliseconds usual_distance{};  ///< between the starts of two runs, on average
    bool paused = false;            ///< pauseCoordination is set: runs begin and do nothing
    bool has_begun = false;         ///< it tells when a run of this term began

    bool operator==(const DutyGroup&) const = default;
};
BOOST_DESCRIBE_STRUCT(DutyGroup, (),
                      (name, period, last_run_end, usual_distance, paused, has_begun))

/// The group that loads segments and counts their replicas.
inline constexpr std::string_view duties_of_historicals = "HistoricalManagementDuties";

struct Duties {
    std::vector<DutyGroup> groups;
    bool are_listed = true;  ///< false before Druid 32

    /// Each run begins with the segments of the last poll of the metadata store
    /// (DruidCoordinator.java). So a run shows that the first poll has ended.
    bool has_any_begun() const {
        return std::ranges::any_of(groups, [](const DutyGroup& group) {
            return group.has_begun || !group.last_run_end.empty();
        });
    }
    bool operator==(const Duties&) const = default;
};
BOOST_DESCRIBE_STRUCT(Duties, (), (groups, are_listed))
std::string describe(const Duties& duties);

/// Compares the names, the periods and the pauses of the groups. The ends of their runs are left
/// out, because they change all the time; `DutyProgress` keeps them.
bool same_meaning(const Duties& a, const Duties& b);

/// The servers for which the leading Coordinator has a load queue, in ascending order.
struct LoadQueues {
    SharedList<std::string> servers;

    bool operator==(const LoadQueues&) const = default;
};
BOOST_DESCRIBE_STRUCT(LoadQueues, (), (servers))
std::string describe(const LoadQueues& queues);

// isLeader

/// Reads what a master says about itself: 200 {"leader":true} or 404 {"leader":false}. Both the
/// status and the body must say so, because a process without the role answers another 404, or
/// redirects.
Result<bool> parse_is_leader(int status, std::string_view body);

/// Reads from any request that only the leader answers whether this master leads. A standby
/// redirects with 307, or answers 503 if it knows no leader.
Result<bool> parse_plain_leader_request(int status, std::string_view body);

/// Reads `isLeader` of a role, asked through a Router. True if the node to which the Router
/// forwards says that it leads. False if that node says that it does not, or if the Router knows no
/// leader:
///
///     503 {"error":"Unable to determine destination[...]; is your coordinator/overlord running?"}
///
/// Druid 28 and older send this text with 400. If the Router knows a leader but can't reach it
/// (502), the failure is `unavailable`. If the Router forwards nothing, it is `not_allowed`.
Result<bool> parse_routed_leader(int status, std::string_view body);

// /leader

/// Reads whom a master names as the leader. The body is a URL without quotes, or empty if the
/// master knows no leader:
///
///     http://127.0.0.1:8081
Result<NamedLeader> parse_named_leader(int status, std::string_view body);

// What only the leader answers

/// The time that a new leader has for its first count. `loadstatus` took 35 ms of CPU time with
/// 500,000 segments that no Historical had loaded (Druid 33). It takes longer with more segments
/// and with more loaded segments, and a new leader is busy.
inline constexpr seconds first_work_within{10};

/// The most bytes of such an answer: a line for each datasource, or for each worker and its tasks.
inline constexpr std::size_t leader_request_limit = 8 << 20;

/// Reads what a master does with that request. It answers (200), redirects to the leader at
/// `location` (307), or knows no leader that works (503). A leader that can't do its work answers
/// another 5xx, which is the failure `unavailable`.
Result<LeaderRequest> parse_leader_request(int status, std::string_view body,
                                           std::string_view location);
/// The failure that `parse_leader_request` would return, without reading a long answer.
std::optional<Failure> failure_of_leader_request(int status, std::string_view body,
                                                 std::string_view location);

/// Whether the Overlord gives tasks to a worker of its list. A disabled one has no version
/// (WorkerHolder.java), and one whose tasks have failed too often is blacklisted:
///
///     {"worker":{"host":"w1:8091","version":""},"blacklistedUntil":"2026-12-30T15:41:00.000Z"}
bool takes_tasks(const boost::json::value& worker);

/// Reads whether an autoscaler starts workers for the Overlord. Without one, the maximum is -1:
///
///     {"currentClusterCapacity":2,"maximumCapacityWithAutoScale":-1}
Result<bool> parse_autoscaling(int status, std::string_view body);

// The duties of the Coordinator

/// Reads the duty groups of the leading Coordinator:
///
///     {"dutyGroups":[{"name":"HistoricalManagementDuties","period":"PT5S",
///                     "lastRunEnd":"2026-11-24T05:54:31.733Z","avgRunGapMillis":4996}]}
///
/// Druid before 32 does not have this path and answers 404. A group that has not run yet has no
/// `lastRunEnd`.
Result<Duties> parse_duties(int status, std::string_view body);

/// Reads which servers have a load queue:
///
///     {"h1:8083":{"segmentsToLoad":0,"segmentsToDrop":0}}
Result<LoadQueues> parse_load_queues(int status, std::string_view body);

}  // namespace druidwatch::cluster
