#pragma once

#include "exporters/prometheus/probe/probe_runner.hpp"
#include "simulation/transports/network.hpp"
#include "stopping/adviser.hpp"
#include "watch/agent.hpp"

namespace druidwatch::simulation {

/// One process of druidwatch. It is put together as in `cli::RunningAgent`, without the disk and
/// the web server.
class Agent {
  public:
    /// What it keeps for its next start.
    using Memory = std::map<std::string, std::vector<alerting::RememberedAlert>>;
    using Recorder = std::function<void(watch::SnapshotPtr, watch::InputEvents)>;

    /// `number` is 1 or 2.
    Agent(World& world, int number, Network::Monitoring monitoring, Memory memory = {},
          Recorder record = {});
    ~Agent();

    /// Runs until the next step of the model. Reloads if the file has changed.
    void step();

    watch::SnapshotPtr snapshot() const { return board_.latest(); }
    const Memory& memory() const { return memory_; }

    /// Asks `ok-to-stop`. A later step calls `take`.
    void ask_whether_may_stop(const Server& server, std::function<void(stopping::Answer)> take);
    /// The same for any query of the API. The caller leaves when it drops the handle.
    net::TaskHandle ask_whether_may_stop(const std::string& query,
                                         std::function<void(stopping::Answer)> take);
    /// Asks `/probe` with this query. A later step calls `take` with `probe_success`.
    void probe(const std::string& query, std::function<void(bool)> take);

  private:
    watch::SettingsPtr read_file();
    net::Task<void> advise(stopping::Question question, std::function<void(stopping::Answer)> take);
    net::Task<void> run_probe(std::string query, std::function<void(bool)> take);

    Network network_;
    Memory memory_;
    int edition_of_file_ = 0;
    std::shared_ptr<probes::LoginMemory> logins_ = std::make_shared<probes::LoginMemory>();
    net::Loop loop_;
    probes::Gates gates_{loop_};
    net::HttpClient http_{loop_};
    watch::SnapshotBoard board_;
    alerting::AlertmanagerClient alertmanagers_{loop_, http_, {}};
    watch::SettingsPtr settings_;
    watch::Agent agent_;
    stopping::Adviser adviser_{gates_, board_, [this] { return settings_; }};
    exporters::ProbeRunner probes_{gates_, settings_, {}};
};

}  // namespace druidwatch::simulation
