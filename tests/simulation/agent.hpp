#pragma once

#include "cli/nagios.hpp"
#include "exporters/prometheus/probe/probe_runner.hpp"
#include "simulation/transports/network.hpp"
#include "stopping/adviser.hpp"
#include "watch/agent.hpp"
#include "watch/local_agent.hpp"

namespace druidwatch::simulation {

/// The error is the first one that the agent finds in the file.
std::expected<config::Config, std::string> read_config(const std::string& file);

/// One process of druidwatch. It is put together as in `cli::RunningAgent`, without the disk and
/// the web server.
class Agent {
  public:
    /// What it keeps for its next start.
    struct Memory {
        std::map<std::string, std::vector<alerting::RememberedAlert>> alerts;
        std::map<std::string, history::Documents> of_chat;
        history::HistoryWriter* archive;  ///< an agent without one has no chat either
        history::Documents windows;
        std::vector<watch::RememberedPast> past;
    };
    using Recorder = std::function<void(watch::SnapshotPtr, watch::InputEvents)>;

    /// `number` is 1 or 2.
    Agent(World& world, int number, Network::Monitoring monitoring, Memory memory = {},
          Recorder record = {});
    ~Agent() { network_.stop(loop_); }

    /// Runs until the next step of the model. Reloads if the file has changed.
    void step();

    watch::SnapshotPtr snapshot() const { return board_.latest(); }
    const Memory& memory() const { return memory_; }
    net::Loop& loop() { return loop_; }

    /// The name by which the agent knows the server.
    std::string label_of(const Server& server) const;

    /// Asks `ok-to-stop` with a query of the API. A later step calls `take`. The caller leaves when
    /// it drops the handle.
    net::TaskHandle ask_whether_may_stop(const std::string& query,
                                         std::function<void(stopping::Answer)> take);
    /// Begins a maintenance window with a query of the API. The scenario fails if the agent
    /// refuses.
    void begin_window(const std::string& query);
    /// As `druidwatch maintenance --accept-loss`.
    void accept_loss();
    /// Answers a request of `druidwatch roll`, as the web server does.
    net::Task<std::expected<std::string, std::string>> answer_to_roll(std::string path);
    /// Asks `/probe` with this query. A later step calls `take` with `probe_success`.
    void probe(const std::string& query, std::function<void(bool)> take);

  private:
    watch::SettingsPtr read_file();
    net::Task<void> advise(stopping::Request request, std::function<void(stopping::Answer)> take);
    net::Task<void> ask_for_window(std::string query);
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
    alerting::Webhooks webhooks_{loop_, http_, {}, [this](auto documents, const auto& group) {
                                     memory_.of_chat[group] = std::move(documents);
                                 }};
    watch::SettingsPtr settings_;
    watch::Agent agent_;
    stopping::Adviser adviser_{gates_, board_, [this] { return settings_; }};
    exporters::ProbeRunner probes_{gates_, settings_, {}};
};

/// One run of `druidwatch check`, on the machine of the first agent.
class CheckCommand {
  public:
    /// A later step calls `take`.
    CheckCommand(World& world, std::function<void(cli::NagiosResult)> take);
    ~CheckCommand() { network_.stop(loop_); }

    void step() { network_.run(loop_); }

  private:
    net::Task<void> run(std::function<void(cli::NagiosResult)> take);

    Network network_;
    net::Loop loop_;
    probes::Gates gates_{loop_};
    watch::LocalAgent agent_;
};

}  // namespace druidwatch::simulation
