#pragma once

#include <functional>
#include <map>

#include "cluster/ingestion/job_answers.hpp"

namespace druidwatch::cluster {

/// What is known of the batch jobs of one data source. Times are by the agent's clock.
struct Arrival {
    std::optional<WallTime> last{};  ///< the end of the last job that has succeeded
    /// When the jobs ended that have failed since. The key is Druid's time of their creation.
    std::map<WallTime, WallTime> failures{};
    std::string last_error{};
    /// An answer has shown that `last` is the last success, and the lists have had no pause since.
    bool is_followed = false;
    std::optional<WallTime> history_read_at{};  ///< when its last `JobHistory` was requested
    bool is_refused = false;                    ///< as that answer says
};
BOOST_DESCRIBE_STRUCT(Arrival, (),
                      (last, failures, last_error, is_followed, history_read_at, is_refused))

/// A job that a list has shown as running or waiting, and whose end is not known.
struct OpenJob {
    std::string data_source{};
    WallTime seen_at{};
    bool is_listed = true;  ///< in the last list
};
BOOST_DESCRIBE_STRUCT(OpenJob, (), (data_source, seen_at, is_listed))

/// Follows when a batch job last brought rows to each data source. It outlasts a restart, and each
/// file of a recording begins with it.
///
/// The Overlord's list has only the 50 ended tasks that were created last. So a long job leaves
/// the list when it ends, and the agent asks for its status. A short job on a busy cluster may be
/// in no list at all. Only the `JobHistory` of its data source has that job.
struct Arrivals {
    /// After a longer time without a list, each history is read again.
    static constexpr milliseconds longest_pause = 30min;
    static constexpr std::size_t most_open_jobs = 1000;

    /// When the agent has sent a request, and by how much the Overlord's clock was ahead.
    struct Asked {
        WallTime at;
        seconds overlord_ahead{};
    };

    std::map<std::string, Arrival> sources{};
    std::map<std::string, OpenJob> open_jobs{};  ///< by their ids
    std::optional<WallTime> listed_at{};

    void take(const TaskList& list, Asked asked);
    void take(const JobStatus& status, Asked asked);
    void take(const JobHistory& history, Asked asked);
    /// Adds what an earlier run of the agent knew.
    void restore(Arrivals earlier);
    /// Forgets the data sources that are gone, and have had no job for a day.
    void forget(const std::function<bool(const std::string&)>& is_gone, WallTime now);

    bool has_list_near(WallTime time) const {
        return listed_at && std::chrono::abs(time - *listed_at) <= longest_pause;
    }

  private:
    void note_end(const ListedTask& job, Asked asked);
    void note_pause(WallTime now);
};
BOOST_DESCRIBE_STRUCT(Arrivals, (), (sources, open_jobs, listed_at))

}  // namespace druidwatch::cluster
