#pragma once

#include <map>
#include <set>

#include "config/config.hpp"
#include "net/http/http.hpp"
#include "probes/kubernetes/objects.hpp"

namespace druidwatch::probes::kubernetes {

/// Reads from the API server what `ok-to-stop` needs beside the watched pods. The agent does not
/// watch these objects, because a namespace may have thousands of other pods.
class ApiReader {
  public:
    ApiReader(net::Loop& loop, config::Kubernetes settings, milliseconds timeout)
        : loop_(loop), http_(loop), settings_(std::move(settings)), timeout_(timeout) {}

    /// All pods of the namespace that have not finished, or why they can't be listed.
    net::Task<std::expected<std::vector<ListedPod>, std::string>> pods_in(
        std::string pod_namespace);

    /// The zone of each of these workers that exists; an empty text if it has none. After a
    /// failure, the other workers are left out.
    net::Task<std::map<std::string, std::string>> zones_of(std::set<std::string> workers);

  private:
    net::Task<Result<net::HttpResponse>> get(std::string target);

    net::Loop& loop_;
    net::HttpClient http_;
    config::Kubernetes settings_;
    milliseconds timeout_;
    std::string url_;
    std::shared_ptr<const net::HttpCredentials> credentials_;  ///< nullptr before the first request
};

}  // namespace druidwatch::probes::kubernetes
