#pragma once

#include <string>
#include <vector>

#include "simulation/druid.hpp"

namespace druidwatch::simulation {

/// A whole cluster, as `test::small_cluster()` describes it.
class World {
  public:
    World(Clock& clock, Random& chance, milliseconds session_timeout);
    World(const World&) = delete;
    World& operator=(const World&) = delete;

    void step();

    Clock& clock;
    Ensemble ensemble;
    Databases databases;
    Druid druid;
    milliseconds session_timeout;
    bool is_agent_starved = false;  ///< it gets no CPU time

    Time now() const { return clock.now(); }

    /// All servers, each once.
    const std::vector<Server*>& servers() const { return servers_; }
    /// The servers whose names begin so: "zk".
    std::vector<const Server*> servers(std::string_view begin) const;
    Server& server(const std::string& name);

    /// Starts a stopped process. It works after the time that such a process needs to start.
    void start(Server& server, Time now);

  private:
    struct Start {
        Server* server;
        Time at;
    };
    std::vector<Server*> servers_;
    std::vector<Start> starts_;
};

}  // namespace druidwatch::simulation
