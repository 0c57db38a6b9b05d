#pragma once

#include <map>
#include <set>

#include "base/copy_on_write.hpp"
#include "base/result.hpp"
#include "cluster/data/data_answers.hpp"
#include "cluster/druid/answers.hpp"
#include "cluster/ingestion/task_list.hpp"
#include "probes/kubernetes/objects.hpp"

namespace druidwatch::stopping {

/// A MiddleManager or an Indexer.
struct Worker {
    std::string node;
    std::string url{};
    std::vector<std::string> task_groups{};  ///< the replicas of a task have the same group
    bool answers = false;                    ///< the Overlord lists a dead one for half a minute
    bool takes_tasks = true;                 ///< it is neither disabled nor blacklisted
    std::vector<std::string> tasks{};
    /// By the Overlord's clock. A new leader, or a worker that joins, sets it to that time.
    WallTime last_task_ended = WallTime::max();
};

/// Reads the Overlord's `workers`:
///
///     [{"worker":{"scheme":"http","host":"w1:8091"},"availabilityGroups":["index_kafka_a_1"]}]
Result<std::vector<Worker>> parse_workers(int status, std::string_view body);

/// By task: whether it has read as far as the other replicas of its group.
using TasksInStep = std::map<std::string, bool>;

/// Reads `supervisor/ID/status`. Druid asks all tasks for their offsets at the same time.
///
///     {"generationTime":"...","payload":{"activeTasks":[{"id":"index_kafka_a_1_kppe",
///      "startTime":"...","startingOffsets":{"0":66},"currentOffsets":{"0":78}}]}}
Result<TasksInStep> parse_tasks_in_step(int status, std::string_view body);

/// The running jobs with hashed or range partitioning. The subtasks of their first phase leave
/// files on their workers, and those of the last phase fetch them
/// (LocalIntermediaryDataManager.java).
std::vector<cluster::ListedTask> shuffling_jobs(const cluster::TaskList& list);

/// The parallel jobs and shuffling subtasks that run on these workers, but that the list lacks.
/// Druid leaves out the tasks of each data source that the user may not read.
std::vector<std::string> hidden_jobs(const std::vector<Worker>& workers,
                                     const cluster::TaskList& list);

/// One replica of a segment. A million ids would need 100 MB as texts.
struct SegmentReplica {
    std::size_t id;        ///< a hash
    std::uint32_t source;  ///< index in `Segments::sources`
    std::uint32_t server;  ///< index in `Details::servers`
};

/// A Historical that the Coordinator lists.
struct SegmentServer {
    std::string name;
    std::string tier{};
    std::int64_t bytes = 0;
    std::int64_t max_bytes = 0;
    std::optional<bool> is_ready{};  ///< nullopt: it is silent
    CopyOnWrite<std::vector<SegmentReplica>>
        replicas{};  ///< empty: they have changed while they were read
    int priority = 0;
};

/// Reads the Coordinator's `servers?simple`:
///
///     [{"host":"h1:8083","type":"historical","tier":"hot","priority":0,"currSize":10,"maxSize":100}]
Result<std::vector<SegmentServer>> parse_segment_servers(int status, std::string_view body);

/// By server: the ids of the segments that it is told to drop.
using Drops = std::map<std::string, std::set<std::size_t>>;

/// Reads `loadqueue`: {"h1:8083":{"segmentsToLoad":[],"segmentsToDrop":["a_2024-01-01T..."]}}
Result<Drops> parse_drops(int status, std::string_view body);

/// What is needed, beside the servers, to count the replicas of each segment.
struct Segments {
    std::vector<std::string> sources{};
    std::vector<SegmentReplica>
        lasting{};  ///< all replicas that nobody is told to drop, ordered by id
    std::map<std::string, cluster::ServersSeen> of_brokers{};
    cluster::Rules rules{};
    cluster::DynamicConfig config{};
    cluster::MissingReplicaCounts missing{};

    /// Fills `lasting`.
    void index(const std::vector<SegmentServer>& servers, const Drops& drops);
};

/// Reads the ids of one server in parts, as they come:
///
///     ["events_2024-01-01T18:00:00.000Z_2024-01-01T19:00:00.000Z_2026-12-26T20:17:07.134Z"]
class SegmentListParser {
  public:
    /// `sources`: the data sources of the lists before.
    explicit SegmentListParser(std::vector<std::string> sources) : sources_(std::move(sources)) {}

    /// Returns false if the text is no list of ids.
    bool take(std::string_view bytes);
    /// nullopt unless the list was whole. Adds the new data sources to `sources`.
    std::optional<std::vector<SegmentReplica>> finish(std::vector<std::string>& sources) &&;

  private:
    void add(std::string_view id);

    std::vector<std::string> sources_;
    std::map<std::string, std::uint32_t, std::less<>> indexes_;
    std::vector<SegmentReplica> replicas_;
    std::string item_;  ///< with its first quote; empty between two ids
    bool is_escaped_ = false;
    std::string brackets_;
};

/// All pods in the namespaces of the cluster's nodes, also those that the agent does not watch.
struct PodList {
    std::vector<probes::kubernetes::ListedPod> pods{};
    std::string error{};  ///< why the pods of a watched namespace are missing
};

/// What the agent reads only when somebody asks. What was not needed stays empty. Copies of it
/// share the long lists.
struct Details {
    std::vector<Worker> workers{};
    /// nullopt for a plan, which asks no supervisor. Then each replica of a task counts.
    std::optional<TasksInStep> tasks_in_step{};
    std::vector<cluster::ListedTask> shuffling_jobs{};
    std::vector<std::string> hidden_jobs{};
    std::string jobs_error{};
    std::vector<SegmentServer> servers{};
    CopyOnWrite<Segments> segments{};
    std::map<std::string, std::vector<std::string>>
        behind_balancers{};                          ///< who has answered through each
    std::map<std::string, std::string> addresses{};  ///< of hosts
    std::map<std::string, std::string> zones{};      ///< of the workers of Kubernetes
    std::string list_error{};                        ///< why workers or servers may be missing
    std::string segments_error{};
    CopyOnWrite<PodList> listed{PodList()};
};

}  // namespace druidwatch::stopping
