#pragma once

#include <array>
#include <list>
#include <vector>

#include "cluster/druid/process.hpp"
#include "simulation/client.hpp"
#include "simulation/databases.hpp"

namespace druidwatch::simulation {

using cluster::Role;

/// A process of Druid with its ZooKeeper session.
struct Process {
    Server server;
    Client client;
    Ensemble::SessionId announced_by =
        0;  ///< the session that announces it; 0: it is not announced
};

/// A master that is Coordinator and Overlord.
struct Master : Process {
    /// What it does in one of its roles.
    struct RoleState {
        bool leads = false;
        bool works = false;       ///< it has read the database after it began to lead
        bool has_joined = false;  ///< the latch, since the process has started
        /// It has led and lost its connection, so it gives up its entry when it is connected again.
        bool gives_up_entry = false;
        std::optional<Time> enters_at{};  ///< when it joins the latch again
        std::optional<Time> begins_at{};  ///< when it says that it leads
    };
    std::array<RoleState, 2> roles{};   ///< by Role
    std::optional<Time> leads_since{};  ///< as Coordinator
};

struct Broker : Process {
    bool is_watched = true;  ///< the configuration of the agent has it
    std::optional<Time> ready_at{};
    std::optional<Time> failing_since{};  ///< as the load balancer sees it
};

/// All processes of Druid, and the latches in which the masters wait to lead.
///
/// It behaves as Druid 37 does. A master that loses its connection to ZooKeeper stops leading at
/// once, and joins the latch again 1.6 to 5 s after it is connected (measured).
class Druid {
  public:
    Druid(Ensemble& ensemble, const Databases& databases, Clock& clock, Random& chance,
          milliseconds session_timeout);

    void step(Time now);

    /// Ends the process, as SIGTERM does: it closes its session before.
    void terminate(Server& server);

    struct Entry {
        std::size_t master;
        Ensemble::SessionId session;
        std::uint64_t sequence;
    };

    std::vector<Master>& masters() { return masters_; }
    const std::vector<Master>& masters() const { return masters_; }
    std::vector<Broker>& brokers() { return brokers_; }
    const std::vector<Broker>& brokers() const { return brokers_; }
    Process& router() { return router_; }
    const Process& router() const { return router_; }
    Server& balancer() { return balancer_; }
    const Server& balancer() const { return balancer_; }

    const std::vector<Entry>& latch_of(Role role) const { return latches_[index(role)]; }
    bool leads(const Master& master, Role role) const {
        return master.server.works() && master.roles[index(role)].leads;
    }
    /// The master that leads, seen by one who knows everything; nullptr if there is none.
    const Master* leader(Role role) const;
    /// Whether the leader can do its work.
    bool can_work() const { return databases_.take_writes(); }
    /// The names of all processes that are announced in ZooKeeper.
    std::vector<std::string> announced() const;
    /// How often the latch or the announcements have changed.
    std::uint64_t changes_of_latch(Role role) const { return latch_changes_[index(role)]; }
    std::uint64_t changes_of_announcements() const { return announcement_changes_; }
    /// Whether the load balancer sends requests to this Broker.
    bool is_in_rotation(const Broker& broker) const;
    bool is_ready(const Broker& broker) const {
        return broker.server.works() && broker.ready_at && clock_.has_reached(*broker.ready_at);
    }

  private:
    static std::size_t index(Role role) { return static_cast<std::size_t>(role); }
    void step(std::size_t master, Role role, Time now);
    void leave_latch(std::size_t master, Role role);
    void step(Process& process, Time now);
    template <class Which>
    void remove_entries(Role role, Which which);

    Ensemble& ensemble_;
    const Databases& databases_;
    Clock& clock_;
    Random& chance_;
    std::vector<Master> masters_;
    std::vector<Broker> brokers_;
    Process router_;
    Server balancer_{.name = "lb"};
    std::array<std::vector<Entry>, 2> latches_;
    std::array<std::uint64_t, 2> latch_changes_{};
    std::uint64_t announcement_changes_ = 0;
    std::uint64_t last_sequence_ = 0;
};

}  // namespace druidwatch::simulation
