#pragma once

#include "net/http/http.hpp"
#include "net/loop/loop.hpp"
#include "stopping/nodes.hpp"
#include "watch/reload/settings.hpp"

namespace druidwatch::stopping {

/// Reads the `Details` of one cluster, with one request at a time.
class DetailsReader {
  public:
    /// All arguments must outlive it. `now` is the time of the view.
    DetailsReader(net::Loop& loop, const cluster::ClusterView& view, Monotonic now,
                  const config::Cluster& config, const watch::Settings& settings, Details& details);

    /// Finds the nodes that the view lacks, and the hosts and zones of all.
    net::Task<void> find_nodes(const Question& question);
    /// Reads what is needed to judge these nodes.
    net::Task<void> read_about(const Nodes& nodes);

  private:
    template <class T>
    net::Task<Result<T>> ask(net::HttpRequest request, Result<T> (*parse)(int, std::string_view));
    /// Stores the answer. Or sets `error`, and returns false.
    template <class T>
    net::Task<bool> ask_leader(cluster::Role role, std::string_view path,
                               Result<T> (*parse)(int, std::string_view), T& into,
                               std::string& error);
    net::HttpRequest get(std::string url, milliseconds deadline) const;

    net::Task<void> read_zones();
    net::Task<void> read_balancers(const Nodes& nodes);
    net::Task<void> read_segments();
    net::Task<bool> read_list(SegmentServer& server, Segments& segments);
    net::Task<bool> read_brokers(Segments& segments);
    net::Task<bool> renew_servers();
    std::string url_of(const SegmentServer& server) const;

    net::Loop& loop_;
    net::HttpClient http_{loop_};
    const cluster::ClusterView& view_;
    Monotonic now_;
    const config::Cluster& config_;
    milliseconds timeout_;
    std::shared_ptr<const net::HttpCredentials> credentials_;
    Details& details_;
};

}  // namespace druidwatch::stopping
