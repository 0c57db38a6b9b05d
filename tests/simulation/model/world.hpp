#pragma once

#include <functional>
#include <set>

#include "simulation/model/capture.hpp"
#include "simulation/model/druid.hpp"
#include "simulation/model/secrets.hpp"

namespace druidwatch::simulation {

/// What Kubernetes knows of a server.
struct Pod {
    const Server& server;
    bool is_ready = true;
    bool is_new = false;  ///< it has replaced one that ended normally, and was never ready
    int stops = 0;
    Time created{0};
    Duration unready{};
};

/// A whole cluster. It knows nothing of what the agents think.
class World {
  public:
    /// The cluster has started and works when this returns.
    World(const Setup& its_setup, Random& its_random);
    World(const World&) = delete;
    World& operator=(const World&) = delete;

    void step();

    Servers all(Kind kind) const;
    /// Those of the kind, if the file tells the agent to ask them.
    Servers watched(Kind kind) const { return setup.watches(kind) ? all(kind) : Servers(); }
    Server& server(std::string_view name) const;
    /// nullptr if the server is in no pod.
    const Pod* pod_of(const Server& server) const;
    /// Grows whenever a pod, a lock or an announcement changes.
    std::uint64_t version() const { return pod_changes_ + druid.changes(); }

    /// As by SIGKILL.
    static void kill(Server& server);
    /// As by SIGTERM: a process of Druid closes its session.
    static void terminate(Server& server);
    /// The process works after the time that such a process needs to start.
    void start(Server& server) const;

    /// Draws whether this defect of the server hits one request.
    bool hits(const Server& server, Defect defect) const {
        return server.has(defect) || (server.works() && server.defect == defect &&
                                      std::cmp_less(random.below(100), server.percent));
    }

    /// Whether no agent reaches the server. The second agent has no faults.
    bool is_out_of_sight(const Server& server) const {
        return !setup.has_second_agent &&
               (server.is_cut_off_from_agent || agent.has_no_name_server);
    }

    const Setup setup;
    Random& random;
    std::deque<Server> storage;  ///< of `servers`
    const Servers servers;
    Ensemble ensemble;
    Databases databases;
    Druid druid;
    std::vector<Pod> pods;
    std::string deleted_pod;      ///< the name of the last one
    std::string suffix_of_names;  ///< of data sources; only `check_new_names` sets these two
    /// If it is set, it takes the place of the elections, and of the state of some processes.
    std::optional<Capture> capture;
    Time now{0};

    /// What happens to the first agent.
    struct {
        bool runs = true;
        bool is_starved = false;  ///< it gets no CPU time
        bool has_no_name_server = false;
        bool has_no_route_to_endpoint = false;
        int restarts = 0;
        bool forgets_nodes = false;           ///< at each restart
        milliseconds clock_error{0};          ///< of its wall clock
        std::set<std::string> unknown_names;  ///< only the cluster's own name server has them
        bool may_read_state = true;
        bool may_read_config = true;
        bool has_database_login = true;
        std::string file;  ///< empty: the file that the set-up describes
    } agent;
    /// Is called when a process of Druid gets a request of an agent. If it returns true, the
    /// request keeps a thread of that process for ever.
    std::function<bool(const Server&, std::string_view path, std::string_view body)> keeps_request;
    mutable std::string harm;  ///< that a request of an agent has done; the scenario then fails
    PlantedSecrets secrets;
    int edition_of_file = 0;  ///< all agents reload when it changes

  private:
    void probe(Pod& pod);

    std::uint64_t pod_changes_ = 0;
};

}  // namespace druidwatch::simulation
