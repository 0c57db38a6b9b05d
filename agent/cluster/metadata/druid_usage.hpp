#pragma once

#include <map>

#include "cluster/metadata/database_state.hpp"
#include "cluster/observation.hpp"

// What only several answers of the primary show about Druid's sessions.
namespace druidwatch::cluster {

/// Measures for how long each statement has waited. A server tells only the age of a statement, and
/// a long statement may have worked until now.
class StatementWaits {
  public:
    struct Wait {
        WaitingStatement statement;
        Monotonic since;
    };

    /// `before`: the last answer of the same node; nullptr if there is none.
    void add(const Observation<DatabaseState>& seen, const Observation<DatabaseState>* before);

    /// nullptr if nothing waits.
    const Wait* longest() const;

    /// Whether a long wait has just ended, perhaps only by a timeout. MySQL ends the wait for a row
    /// after 50 s (innodb_lock_wait_timeout). Then Druid tries again, and waits anew.
    bool may_wait_anew(Monotonic now) const { return now < retry_seen_by_; }

  private:
    std::vector<Wait> waits_;
    Monotonic retry_seen_by_ = Monotonic::min();
};

/// Remembers when Druid's user last used the primary from each host, also after the sessions of
/// that host have ended.
struct HostActivity {
    std::map<std::string, Monotonic> last_use{};  ///< by origin
    std::optional<Instant> listed_at{};           ///< when the primary last listed its sessions
    Monotonic first_listed_at{};
    /// The end of the last time in which the primary failed, or no host used it. Until then, the
    /// silence of one host says nothing about that host.
    Monotonic resumed_at = Monotonic::min();

    void add(const Observation<DatabaseState>& seen, const Observation<DatabaseState>* before);
};

}  // namespace druidwatch::cluster
