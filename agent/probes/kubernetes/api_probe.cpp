#include "probes/kubernetes/api_probe.hpp"

#include "net/loop/off_loop.hpp"
#include "probes/http_login_pause.hpp"
#include "probes/kubernetes/api_access.hpp"

namespace druidwatch::probes::kubernetes {

ApiProbe::ApiProbe(ProbeContext context, net::HttpClient& http, const config::Cluster& cluster,
                   std::function<void()> on_change)
    : Probe(std::move(context), Tier::agent, cluster::KubernetesView::node),
      http_(http),
      cluster_(cluster.name),
      settings_(cluster.kubernetes.value_or(config::Kubernetes{})),
      on_change_(std::move(on_change)) {
    using System = WantedPods::System;
    if (has_pods(cluster.zookeeper))
        stores_.emplace_back(WantedPods{System::zookeeper, cluster.zookeeper->selector});
    if (const auto& store = cluster.metadata_store; has_pods(store))
        stores_.emplace_back(
            WantedPods{System::database, store->selector, store->nodes.front().endpoint.port});
    if (has_pods(cluster.druid))
        stores_.emplace_back(WantedPods{System::druid, cluster.druid->selector});
    for (const auto& one : stores_) {
        const auto take = [this, selector = one.selector()](const auto& name, const auto* pod) {
            bool is_kept = false;
            for (auto& store : stores_)
                is_kept |= store.selector() == selector && store.take(name, pod, loop().now().mono);
            if (is_kept) report_change();
            return is_kept;
        };
        pod_watches_.try_emplace(one.selector(), "pods", "labelSelector", one.selector(), take);
    }
}

void ApiProbe::on_start() {
    for (auto& [selector, pods] : pod_watches_) spawn(follow(pods));
}

/// Each lock has a watch of its own, so that a Role can allow just these names. Other ConfigMaps
/// often have Druid's passwords.
void ApiProbe::watch_locks(const std::string& druid_cluster) {
    for (const auto role : cluster::both_roles) {
        const auto take = [this, role](const auto&, const auto* lock) {
            const auto holder = lock ? parse_lock_holder(*lock) : "";
            if (std::exchange(holders_[role], holder) != holder) report_change();
            return lock != nullptr;
        };
        const auto [watch, is_new] = lock_watches_.try_emplace(
            role, "configmaps", "fieldSelector",
            fmt::format("metadata.name={}-leaderelection-{}", druid_cluster, name_of(role)), take);
        if (is_new) spawn(follow(watch->second));
    }
}

cluster::KubernetesView ApiProbe::view(const cluster::KubernetesView& before) {
    cluster::KubernetesView view{.pod_namespace = namespace_, .was_listed = true};
    for (const auto& [selector, pods] : pod_watches_) {
        view.was_listed &= pods.was_listed();
        if (view.error.empty()) view.error = pods.error();
    }
    if (!view.was_listed) {
        view.pods = before.pods;
        return view;
    }
    for (auto& store : stores_) {
        store.add_to(view, loop().now());
        if (!store.druid_cluster().empty()) watch_locks(store.druid_cluster());
    }
    std::ranges::sort(view.pods, {}, &cluster::Pod::name);
    for (const auto& [role, lock] : lock_watches_)
        view.locks.push_back({role, lock.error().empty() ? holders_[role] : "", lock.error()});
    return view;
}

net::Task<void> ApiProbe::follow(ListWatch& objects) {
    for (;;) {
        Round round;
        cluster::Observation<net::HttpResponse> seen{.asked = loop().now()};
        seen.answer = co_await ask(objects);
        seen.answered = objects.is_watch_next()
                            ? seen.asked
                            : loop().now();  // a watch has no duration to measure
        measure("kubernetes", round, seen);
        const auto pause = objects.finish(seen.answer);
        report_change();
        if (pause > 0ms) co_await loop().wheel().sleep_until(loop().in(pause));
    }
}

net::Task<Result<net::HttpResponse>> ApiProbe::ask(ListWatch& objects) {
    const auto patience = std::max<milliseconds>(timeout(), 10s);
    const auto read_files = std::bind_front(read_api_access, settings_);
    const auto read = co_await net::run_off_loop(loop(), loop().in(patience), read_files);
    const auto access = read.value_or(std::unexpected("its files can't be read in time"));
    if (!access)
        co_return std::unexpected(
            Failure{Reason::authentication, "login", target(), access.error()});
    namespace_ = access->pod_namespace;
    net::HttpRequest request{
        .url = access->url + objects.next_target(namespace_),
        .deadline = patience,
        .max_body = ListWatch::max_page_bytes,
        .credentials = std::make_shared<net::HttpCredentials>(access->credentials)};
    if (objects.is_watch_next()) {
        request.deadline += ListWatch::watch_time;
        request.new_connection = true;
        request.take_body = std::bind_front(&ListWatch::take_events, &objects);
    }
    const auto login = fmt::format("{} at {}", cluster_, access->url);
    // Kubernetes renews the token in its file.
    const auto before = std::exchange(credentials_, request.credentials);
    if (before && *before != *credentials_) logins().succeeded(login);
    auto went = co_await exchange_unless_paused(loop(), http_, std::move(request), logins(), login);
    co_return std::move(went.response);
}

}  // namespace druidwatch::probes::kubernetes
