#pragma once

#include "cluster/discovery/node_list.hpp"
#include "cluster/kubernetes/kubernetes_view.hpp"

namespace druidwatch::cluster {

/// Returns the list with one node for each pod of Druid, beside the nodes of the file. `reported`
/// has what Druid says of its processes, and may be nullptr. With `tls`, a pod that has both ports
/// is asked over TLS.
NodeList with_pods(NodeList list, const KubernetesView& kubernetes, const Announcements* reported,
                   bool tls);

}  // namespace druidwatch::cluster
