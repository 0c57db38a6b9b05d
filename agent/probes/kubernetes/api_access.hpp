#pragma once

#include <expected>
#include <string>

#include "config/config.hpp"
#include "net/http/http_credentials.hpp"

namespace druidwatch::probes::kubernetes {

/// How to reach an API server, and which namespace to read.
struct ApiAccess {
    std::string url;
    std::string pod_namespace;
    net::HttpCredentials credentials{};
};

/// Reads the service account of this pod, or a kubeconfig. Call it before each request, because
/// Kubernetes renews the token in its file. It waits for the disk.
std::expected<ApiAccess, std::string> read_api_access(const config::Kubernetes& settings);

/// Whether the settings name no kubeconfig, and this machine is no pod and has no default
/// kubeconfig. Then the configuration is probably meant for a pod.
bool is_meant_for_a_pod(const config::Kubernetes& settings);

}  // namespace druidwatch::probes::kubernetes
