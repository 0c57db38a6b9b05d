#include "cluster/kubernetes/kubernetes_view.hpp"

#include <algorithm>

namespace druidwatch::cluster {

/// Names are POD.SERVICE.NAMESPACE.svc, or 10-244-1-6.SERVICE.NAMESPACE.svc.
bool Pod::is_at(std::string_view other_host) const {
    std::string first(other_host.substr(0, other_host.find('.')));
    if (first == name) return true;
    std::ranges::replace(first, '-', address.contains(':') ? ':' : '.');
    return !address.empty() && (first == address || other_host == address ||
                                (address.contains(':') && is_same_host(other_host, address)));
}

/// Pods with `hostNetwork` have the address and the name of their worker. Only their ports differ.
bool KubernetesView::leads_to(const Pod& pod, const Endpoint& endpoint) const {
    const auto& [host, port] = endpoint;
    if (port == pod.port && host.starts_with(pod.worker) &&
        (host.size() == pod.worker.size() || host[pod.worker.size()] == '.'))
        return true;
    const auto is_there = [&](const Pod& one) { return one.is_at(endpoint.host); };
    return is_there(pod) && (port == pod.port || std::ranges::count_if(pods, is_there) == 1);
}

const Pod* KubernetesView::pod_of(std::string_view label) const {
    // Pods of two namespaces may have the same name.
    for (const auto& pod :
         std::ranges::equal_range(pods, label.substr(0, label.rfind(':')), {}, &Pod::name)) {
        if (pod.node() == label) return &pod;
    }
    return nullptr;
}

}  // namespace druidwatch::cluster
