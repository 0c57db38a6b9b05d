#include "probes/kubernetes/api_probe.hpp"

#include <ranges>

#include "net/loop/off_loop.hpp"
#include "probes/http_login_pause.hpp"
#include "probes/kubernetes/api_access.hpp"

namespace druidwatch::probes::kubernetes {

std::map<Tier, WantedPods> wanted_pods(const config::Cluster& cluster) {
    using enum WantedPods::System;
    std::map<Tier, WantedPods> wanted;
    if (const auto& section = cluster.zookeeper; has_pods(section))
        wanted[Tier::zookeeper] = {zookeeper, section->selector, 0, section->pod_namespace};
    if (const auto& section = cluster.metadata_store; has_pods(section))
        wanted[Tier::metadata] = {database, section->selector, section->nodes.front().endpoint.port,
                                  section->pod_namespace};
    if (const auto& section = cluster.druid; has_pods(section))
        wanted[Tier::master] = {druid, section->selector, 0, section->pod_namespace};
    return wanted;
}

ApiProbe::ApiProbe(ProbeContext context, net::HttpClient& http, const config::Cluster& cluster,
                   std::function<void()> on_change)
    : Probe(std::move(context), Tier::agent, cluster::KubernetesView::node),
      http_(http),
      cluster_(cluster.name),
      settings_(cluster.kubernetes.value_or(config::Kubernetes{})),
      on_change_(std::move(on_change)) {
    const auto watch_of = [](const WantedPods& pods) {
        return std::pair(pods.pod_namespace, pods.selector);
    };
    for (const auto& [tier, wanted] : wanted_pods(cluster)) {
        stores_.try_emplace(tier, wanted);
        const auto take = [this, watch_of, watch = watch_of(wanted)](const auto& name,
                                                                     const auto* pod) {
            bool is_kept = false;
            for (auto& store : stores_ | std::views::values)
                is_kept |=
                    watch_of(store.wanted()) == watch && store.take(name, pod, loop().now().mono);
            if (is_kept) report_change();
            return is_kept;
        };
        pod_watches_.try_emplace(watch_of(wanted), "pods", "labelSelector", wanted.selector, take);
    }
}

void ApiProbe::on_start() {
    for (auto& [where, pods] : pod_watches_) spawn(follow(pods, where.first));
}

/// Each lock has a watch of its own, so that a Role can allow just these names. Other ConfigMaps
/// often have Druid's passwords.
void ApiProbe::watch_locks(const PodStore& druid) {
    for (const auto role : cluster::both_roles) {
        const auto take = [this, role](const auto&, const auto* lock) {
            const auto holder = lock ? parse_lock_holder(*lock) : "";
            if (std::exchange(holders_[role], holder) != holder) report_change();
            return lock != nullptr;
        };
        const auto [watch, is_new] = lock_watches_.try_emplace(
            role, "configmaps", "fieldSelector",
            fmt::format("metadata.name={}-leaderelection-{}", druid.druid_cluster(), name_of(role)),
            take);
        if (is_new) spawn(follow(watch->second, druid.wanted().pod_namespace));
    }
}

cluster::KubernetesView ApiProbe::view(const cluster::KubernetesView& before) {
    cluster::KubernetesView view{.pod_namespace = namespace_, .was_listed = true};
    for (const auto& [where, pods] : pod_watches_) {
        view.was_listed &= pods.was_listed();
        if (view.error.empty()) view.error = pods.error();
    }
    if (!view.was_listed) {
        view.pods = before.pods;
        return view;
    }
    for (auto& [tier, store] : stores_) {
        if (const auto& own = store.wanted().pod_namespace; !own.empty())
            view.other_namespaces[tier] = own;
        store.add_to(view, loop().now());
        if (!store.druid_cluster().empty()) watch_locks(store);
    }
    std::ranges::sort(view.pods, {}, &cluster::Pod::name);
    for (const auto& [role, lock] : lock_watches_)
        view.locks.push_back({role, lock.error().empty() ? holders_[role] : "", lock.error()});
    return view;
}

net::Task<void> ApiProbe::follow(ListWatch& objects, std::string pod_namespace) {
    for (;;) {
        Round round;
        cluster::Observation<net::HttpResponse> seen{.asked = loop().now()};
        seen.answer = co_await ask(objects, pod_namespace);
        seen.answered = objects.is_watch_next()
                            ? seen.asked
                            : loop().now();  // a watch has no duration to measure
        measure("kubernetes", round, seen);
        const auto pause = objects.finish(seen.answer);
        report_change();
        if (pause > 0ms) co_await loop().wheel().sleep_until(loop().in(pause));
    }
}

net::Task<Result<net::HttpResponse>> ApiProbe::ask(ListWatch& objects, std::string pod_namespace) {
    const auto patience = std::max<milliseconds>(timeout(), 10s);
    const auto read_files = std::bind_front(read_api_access, settings_);
    const auto read = co_await net::run_off_loop(loop(), loop().in(patience), read_files);
    const auto access = read.value_or(std::unexpected("its files can't be read in time"));
    if (!access)
        co_return std::unexpected(
            Failure{Reason::authentication, "login", target(), access.error()});
    namespace_ = access->pod_namespace;
    net::HttpRequest request{
        .url =
            access->url + objects.next_target(pod_namespace.empty() ? namespace_ : pod_namespace),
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
