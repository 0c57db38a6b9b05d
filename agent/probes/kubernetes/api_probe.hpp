#pragma once

#include <map>

#include "probes/kubernetes/list_watch.hpp"
#include "probes/kubernetes/pod_store.hpp"
#include "probes/probe.hpp"

namespace druidwatch::probes::kubernetes {

/// One entry for each section that has `discovery: kubernetes`, by the key that
/// `KubernetesView::namespace_of` takes.
std::map<Tier, WantedPods> wanted_pods(const config::Cluster& cluster);

/// Watches the pods and the locks of one cluster at the API server.
class ApiProbe final : public Probe {
  public:
    /// `on_change` is called when `view` may return something new.
    ApiProbe(ProbeContext context, net::HttpClient& http, const config::Cluster& cluster,
             std::function<void()> on_change);

    /// Until the first lists are whole, the result has the pods of `before`: after a reload, the
    /// API server may be away.
    cluster::KubernetesView view(const cluster::KubernetesView& before);

  private:
    void on_start() override;
    void watch_locks(const PodStore& druid);
    /// An empty `pod_namespace` is that of the section `kubernetes`.
    net::Task<void> follow(ListWatch& objects, std::string pod_namespace);
    net::Task<Result<net::HttpResponse>> ask(ListWatch& objects, std::string pod_namespace);
    void report_change() const {
        if (!stopped()) on_change_();
    }

    net::HttpClient& http_;
    std::string cluster_;
    std::shared_ptr<const net::HttpCredentials> credentials_;  ///< of the last request
    config::Kubernetes settings_;
    std::function<void()> on_change_;
    std::string namespace_;
    std::map<Tier, PodStore> stores_;
    /// By namespace and selector.
    std::map<std::pair<std::string, std::string>, ListWatch> pod_watches_;
    std::map<cluster::Role, ListWatch> lock_watches_;
    std::map<cluster::Role, std::string> holders_;
};

}  // namespace druidwatch::probes::kubernetes
