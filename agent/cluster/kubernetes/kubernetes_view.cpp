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

const Pod* KubernetesView::pod_of(std::string_view label) const {
    const auto found =
        std::ranges::lower_bound(pods, label.substr(0, label.rfind(':')), {}, &Pod::name);
    return found != pods.end() && found->node() == label ? &*found : nullptr;
}

}  // namespace druidwatch::cluster
