#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "exporters/web/event_feed.hpp"
#include "exporters/web/http/limits.hpp"
#include "os/log.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::exporters {

class HistoryLookup;
class ProbeRunner;
class StopAdviser;
class RecordingLookup;
class ReloadRequests;
class WindowRequests;

struct WebSettings {
    std::vector<Endpoint> listen_addresses{{"", 19105}};
    /// Sockets that listen already; if there are any, `listen_addresses` does not count.
    std::vector<int> sockets{};
    /// nullopt: the path of `external_url`, as in Prometheus.
    std::optional<std::string> route_prefix;
    std::string external_url;  ///< the URL by which a person reaches this agent
    LinkBases links;
    WebLimits limits;
    FeedIntervals events;
    std::shared_ptr<ProbeRunner> probes{};         ///< runs the probes for /probe
    std::shared_ptr<StopAdviser> adviser{};        ///< answers /api/v1/ok-to-stop
    std::shared_ptr<HistoryLookup> history{};      ///< looks events up; stops with the server
    std::shared_ptr<RecordingLookup> recording{};  ///< tells what was known; stops with the server
    std::shared_ptr<const ReloadRequests> reload{};  ///< reads the configuration again
    std::shared_ptr<WindowRequests> windows{};       ///< begins and ends maintenance windows
    /// In the format of exporter-toolkit; empty: plain HTTP without users.
    std::string config_file{};
    os::Log log{};
};

/// Serves metrics, page and API. It has a thread of its own and uses only snapshots, so no client
/// can delay a probe.
class WebServer {
  public:
    /// Listens to the board from now on, so it must be made before the agent publishes. Throws
    /// std::runtime_error with all errors of the web configuration file.
    WebServer(WebSettings settings, watch::SnapshotBoard& board, Clock clock = system_now);
    ~WebServer();  ///< calls stop()
    WebServer(const WebServer&) = delete;
    WebServer& operator=(const WebServer&) = delete;

    /// Binds every address and begins to serve. Throws std::runtime_error that names the address
    /// that is not available, and says what to do.
    void start();

    /// Closes every connection and ends the thread. A second call does nothing.
    void stop();

    /// The addresses that it listens on. If port 0 was asked for, this has the real port.
    std::vector<Endpoint> listening() const;

  private:
    class Impl;
    std::shared_ptr<Impl> impl_;
};

}  // namespace druidwatch::exporters
