#pragma once

#include <map>

#include "base/copy_on_write.hpp"
#include "cluster/epoch.hpp"
#include "cluster/ingestion/stream.hpp"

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

    Monotonic first_listed{};
    std::optional<Instant> answered_at{};  ///< of its last report; the next five come from that
    SupervisorReport::Kind kind = SupervisorReport::Kind::stream;
    std::string data_source{};
    std::string state{};
    bool is_suspended = false;
    CopyOnWrite<Stream> stream{};  ///< empty unless it is a stream, and is not suspended

    std::string seen_at{};  ///< the Overlord that last had it
    Monotonic seen{};
    bool is_listed = false;  ///< else the agent has guessed its name
    std::optional<Incident> incident{};
    std::optional<Loss> loss{};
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

    struct Question {
        std::string id;
        bool wants_history = false;  ///< if the supervisor is absent
    };

    /// Each `status` reads the metadata store. So a round asks only so many.
    static constexpr std::size_t most_in_a_round = 30;
    /// A lost supervisor can't be terminated, so its alert ends after this time.
    static constexpr milliseconds loss_is_kept = 24h;

    void take(const SupervisorList& list, const Leader& leader, Instant asked);
    /// `named`: the data sources of the file. Their stops are not mixed with others.
    void take(const SupervisorReport& report, const Leader& leader,
              const std::vector<std::string>& named, Instant answered);
    /// For an alert from before the agent's start.
    void remember_loss(const std::string& id, Instant since);

    /// Whom to ask in the next round. It goes on after `last_asked`.
    std::vector<Question> next_round(const std::string& last_asked) const;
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
    void join_incident(const std::string& id, const std::vector<std::string>& named, Monotonic now);
    std::vector<std::string> ids_to_ask() const;

    std::optional<Monotonic> reported_at_;
    std::size_t reports_ = 0;
};

}  // namespace druidwatch::cluster
