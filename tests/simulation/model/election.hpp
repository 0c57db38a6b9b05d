#pragma once

#include "cluster/druid/process.hpp"
#include "simulation/model/databases.hpp"
#include "simulation/model/process.hpp"

namespace druidwatch::simulation {

using cluster::Role;

/// The election of one role: by a latch in ZooKeeper, or by a lock in Kubernetes.
///
/// A master that loses its connection to ZooKeeper stops leading at once, and joins the latch again
/// 1.6 to 5 s after it is connected (measured with Druid 37). The lock has Druid's defaults.
class Election {
  public:
    struct Master {
        const Process& process;
        bool claims = false;             ///< that it leads
        bool has_read_database = false;  ///< since it leads
        Time leads_since{0};
        Ensemble::SessionId joined_by = 0;  ///< 0: it has no entry, as far as it knows
        bool gives_up_entry = false;        ///< when it is connected again
        Time enters_at{0};
        Duration is_first{};

        Server& server() const { return process.server; }
        bool leads() const { return claims && server().works(); }
        bool does_its_work() const {
            return leads() && has_read_database && !server().has(Defect::failing_work) &&
                   !server().has(Defect::hanging_work);
        }
    };

    struct Entry {
        const Master* master;
        Ensemble::SessionId session;
        std::uint64_t sequence;

        bool operator==(const Entry&) const = default;
    };

    Election(Role role, const std::vector<Process>& processes, const Ensemble& ensemble,
             const Databases& databases, Random& random);

    void step(Time now);
    /// From now on, only this call changes the latch, and which masters claim to lead.
    void impose(const std::vector<Entry>& latch, Indexes claims);

    Role role() const { return role_; }
    const std::vector<Master>& masters() const { return masters_; }
    /// nullptr if the server does not have this role.
    const Master* find(const Server& server) const;
    const std::vector<Entry>& latch() const { return latch_; }
    /// Of the first entry or of the lock; nullptr if there is none.
    const Master* holder() const { return latch_.empty() ? lock_ : latch_.front().master; }
    /// nullptr unless exactly one master leads.
    const Master* leader() const;
    std::ptrdiff_t leaders() const { return count_if(masters_, &Master::leads); }
    /// Whether it leads, or could take over.
    bool is_candidate(const Master& master) const;
    /// How often the latch or the lock has changed.
    std::uint64_t changes() const { return changes_; }

  private:
    void follow_latch(Master& master);
    void follow_lock(Master& master);
    void leave_latch(Master& master, milliseconds pause);
    void begin_to_lead(Master& master);

    Role role_;
    const Ensemble& ensemble_;
    const Databases& databases_;
    Random& random_;
    std::vector<Master> masters_;
    std::vector<Entry> latch_;
    const Master* lock_ = nullptr;
    Time lock_renewed_at_{0};
    Time now_{0};
    bool is_imposed_ = false;
    std::uint64_t changes_ = 0;
};

}  // namespace druidwatch::simulation
