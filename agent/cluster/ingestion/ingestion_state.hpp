#pragma once

#include <map>

#include "base/copy_on_write.hpp"
#include "cluster/epoch.hpp"
#include "cluster/ingestion/kept_rows.hpp"
#include "cluster/ingestion/publishing.hpp"
#include "cluster/ingestion/stream.hpp"
#include "cluster/ingestion/stream_lag.hpp"
#include "cluster/ingestion/task_answers.hpp"
#include "config/data_limits.hpp"

namespace druidwatch::cluster {

/// What is known of one supervisor.
struct Supervisor {
    /// Supervisors that stop together for one cause. They share one alert.
    struct Incident {
        std::string name;  ///< the id of the first one
        Monotonic began;
    };

    /// It was there before an election, and is gone after it.
    struct Loss {
        Instant since;
        bool was_history_asked = false;
    };

    /// Why a task has failed. The agent asks only while rows wait.
    struct TaskError {
        std::string task;  ///< empty: the newest one that has ended
        std::string text;
        Monotonic asked;
    };

    Monotonic first_listed{};
    std::optional<Instant> answered_at{};  ///< of its last report; the next fields come from that
    SupervisorReport::Kind kind = SupervisorReport::Kind::stream;
    std::string data_source{};
    std::string state{};
    bool is_suspended = false;
    bool is_state_unknown = false;
    CopyOnWrite<Stream> stream{};          ///< empty unless it is a stream, and is not suspended
    CopyOnWrite<Publishing> publishing{};  ///< the same
    CopyOnWrite<StreamLag> lag{};          ///< empty unless it is a stream
    CopyOnWrite<KeptRows> rows{};          ///< empty until the first `stats`
    std::optional<TaskError> task_error{};
    std::string recent_error{};             ///< of the supervisor itself
    std::optional<Instant> last_read{};     ///< when a position last moved
    std::optional<Monotonic> spec_asked{};  ///< for `has_bounds`
    std::optional<Monotonic> last_fault{};  ///< the last report in which it `has_fault`

    std::string seen_at{};  ///< the Overlord that last had it
    Monotonic seen{};
    bool is_listed = false;  ///< else the agent has guessed its name
    std::optional<Incident> incident{};
    std::optional<Loss> loss{};

    bool keeps_no_rows() const { return rows && rows->keeps_none(); }
    bool has_fault() const;
    /// Of the supervisor, or else of a failed task; empty if there is no recent one.
    std::string last_error() const {
        return recent_error.empty() && task_error ? task_error->text : recent_error;
    }
    /// Whether a stop is critical. `named`: the data sources of the file.
    bool may_page(const std::vector<std::string>& named) const {
        return !is_state_unknown && std::ranges::count(named, data_source) > 0;
    }
};

/// Concludes from the answers of the leading Overlords which supervisors there are, and how each
/// one does. It outlasts elections, because a supervisor may vanish in one, and because a new
/// leader calls a broken supervisor healthy for a while.
class IngestionState {
  public:
    /// The Overlord that has answered.
    struct Leader {
        const std::string& node;
        Epoch term;  ///< since this process leads
        bool has_authorizer;
    };

    struct Request {
        std::string id;
        bool wants_history = false;  ///< if the supervisor is absent
        bool is_in_turn = false;     ///< the next round goes on after the last such request
        /// The task whose error is wanted; an empty text for the newest one that has ended.
        std::optional<std::string> failed_task{};
        bool wants_spec = false;
    };

    /// Each `status` reads the metadata store. So a round asks only so many.
    static constexpr std::size_t most_in_a_round = 30;
    /// A lost supervisor can't be terminated, so its alert ends after this time.
    static constexpr milliseconds loss_is_kept = 24h;

    void take(const SupervisorList& list, const Leader& leader, Instant asked);
    /// `named`: the data sources of the file. Their stops are not mixed with others. A data source
    /// that has alerts of its own by the `entries` stops alone.
    void take(const SupervisorReport& report, const Leader& leader,
              const std::vector<std::string>& named, Instant answered,
              std::span<const config::DataLimits> entries = {});
    void take(const RowStats& stats, Instant answered);
    /// For alerts from before the agent's start.
    void remember_loss(const std::string& id, Instant since);
    void remember_failed_publishing(const std::string& id, Monotonic now);
    void remember_rows_not_kept(const std::string& id, Monotonic now);

    /// Whom to ask in the next round. It goes on after `last_asked`. `named`: the names in the
    /// file. `data_sources`: all of the cluster, because most supervisors have such a name.
    std::vector<Request> next_round(const std::string& last_asked,
                                    const std::vector<std::string>& named,
                                    const std::vector<std::string>& data_sources,
                                    Monotonic now) const;
    bool is_first_round_over() const;
    /// Whether the next report of the supervisor should have come long ago.
    bool is_overdue(const Supervisor& supervisor, Monotonic now) const;

    milliseconds interval = 15s;  ///< between two rounds
    std::map<std::string, Supervisor> supervisors;
    std::optional<SupervisorList> list;  ///< the last one
    bool may_be_filtered = false;        ///< by the rights of the agent's user

  private:
    /// Returns whether to forget the supervisor.
    static bool note_absence(Supervisor& supervisor, const Leader& leader, Instant now);
    /// Whether the Overlord has lately reported about any supervisor.
    bool are_reports_current(Monotonic now) const;
    void leave_out_silence(Monotonic now);
    void join_incident(const std::string& id, const std::vector<std::string>& named,
                       std::span<const config::DataLimits> entries, Monotonic now);
    std::vector<std::string> due_guesses(const std::vector<std::string>& data_sources,
                                         Monotonic now) const;
    void ask_for_one_error(std::vector<Request>& round, Monotonic now) const;

    std::optional<Monotonic> reported_at_;
    std::size_t reports_ = 0;
    std::map<std::string, Monotonic> refuted_at_;  ///< guesses that were no supervisor
};

}  // namespace druidwatch::cluster
