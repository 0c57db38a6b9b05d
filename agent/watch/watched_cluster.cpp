#include "watch/watched_cluster.hpp"

#include <fmt/format.h>

#include "cluster/own_names.hpp"
#include "watch/discovered_processes.hpp"
#include "watch/same_hosts.hpp"

namespace druidwatch::watch {
namespace {

constexpr milliseconds names_compared_every{100};

}  // namespace

WatchedCluster::WatchedCluster(const config::Cluster& cluster, Shared shared, Instant starts,
                               WatchedCluster* before)
    : config_(cluster),
      shared_(std::move(shared)),
      known_(cluster, shared_.settings->config.global, shared_.settings->config.alerting, starts),
      setup_(setup()),
      judged_at_(starts.mono) {
    if (before) {
        missed_before_ = before->missed_rounds();  // a counter never goes down
        known_.take_over(before->known_, before->config_, config_, shared_.settings->config);
    }
    if (config_.druid)
        known_.view().druid->unresolved = unresolved_names(*config_.druid, shared_.loop.resolver());
    add_zookeeper_probes(setup_, probes_);
    add_metadata_probes(setup_, probes_);
    add_druid_probes(setup_, probes_);
    probes_.shrink_to_fit();
    renew_snapshot();
}

ProbeSetup WatchedCluster::setup() {
    return {.context = {.loop = shared_.loop,
                        .timeout = shared_.settings->config.global.poll_timeout,
                        .first_rounds_within = shared_.first_rounds_within,
                        .not_before = known_.view().started.mono,
                        .meter =
                            [this](const probes::ProbeReport& report) {
                                known_.count_answer(report);
                                shared_.count(report);
                                log_failure(report);
                            },
                        .logins = shared_.settings->logins},
            .http = shared_.http,
            .slow_http = shared_.slow_http,
            .cluster = config_,
            .global = shared_.settings->config.global,
            .secrets = shared_.settings->secrets,
            .writer = {
                .known = known_,
                .changed =
                    [this](std::string_view tier, bool is_harmless) {
                        if (!is_harmless) known_.note_change(tier, shared_.loop.now().mono);
                        has_new_answers_ = true;
                        shared_.due(*this);
                    },
                .properties_told = [this] { follow_druid(); },
                .ask_masters = [this] { tell_probes(Occasion::leader_in_doubt); },
                .found_primary = [this] { tell_probes(Occasion::primary_found); },
            }};
}

void WatchedCluster::start() {
    for (auto& one : probes_) one.probe->start();
    follow_druid();
    wait_for_deadline();
}

void WatchedCluster::stop() {
    missed_before_ = missed_rounds();
    stopped_at_ = shared_.loop.now().mono;
    alarm_.reset();
    of_told_endpoint_.clear();
    probes_.clear();
}

void WatchedCluster::tell_probes(Occasion occasion) {
    for (const auto* probes : {&probes_, &of_told_endpoint_}) {
        for (const auto& one : *probes) {
            if (one.waits_for == occasion) one.react();
        }
    }
}

/// Uses what Druid's masters tell of themselves: where their latch is, and which database they
/// connect to.
void WatchedCluster::follow_druid() {
    tell_probes(Occasion::properties_told);
    // The probes write into the old endpoint, so they must be gone before it changes.
    const auto remove_probes = [this] {
        for (const auto& one : of_told_endpoint_) missed_before_ += one.probe->missed_rounds();
        of_told_endpoint_.clear();
    };
    auto& view = known_.view();
    const auto& global = shared_.settings->config.global;
    if (!cluster::follow_connect_uri(view, global, remove_probes) || !view.metadata->endpoint) {
        return;
    }
    of_told_endpoint_ = probes_of_told_endpoint(setup_);
    for (auto& one : of_told_endpoint_) one.probe->start();
}

News WatchedCluster::judge() {
    const bool were_compared = are_names_compared();
    look_for_nodes();
    compare_hosts();
    const bool has_new_answers =
        std::exchange(has_new_answers_, false) || were_compared != are_names_compared();
    bool has_new_alerts = false;
    const auto now = shared_.loop.now();
    const auto late = shared_.loop.wheel().delays().late_time(judged_at_, now.mono);
    if (late > renewal) known_.leave_out(late);
    if (shared_.loop.log().writes(net::LogLevel::debug)) {
        const auto judged = known_.judged();
        const auto alerts = known_.alerts();
        has_new_alerts = known_.evaluate(now);
        log(changes_of_verdicts(judged, known_.judged()));
        log(changes_of_alerts(alerts, known_.alerts()));
    } else {
        has_new_alerts = known_.evaluate(now);
    }
    judged_at_ = now.mono;
    hurry();
    renew_snapshot();
    wait_for_deadline();
    if (has_new_alerts) return News::alerts;
    return has_new_answers ? News::answers : News::nothing;
}

void WatchedCluster::log(const std::vector<Change>& changes) const {
    for (const auto& [message, what, text] : changes) {
        shared_.loop.log().debug(message, {{"cluster", name()}, {"about", what}, {"text", text}});
    }
}

void WatchedCluster::log_failure(const probes::ProbeReport& report) const {
    if (!report.failure || !shared_.loop.log().writes(net::LogLevel::debug)) return;
    shared_.loop.log().debug("a question failed",
                             {{"cluster", name()},
                              {"node", std::string(report.target)},
                              {"question", fmt::format("{} {}", report.tier, report.question)},
                              {"reason", std::string(name_of(*report.failure))}});
}

void WatchedCluster::renew_snapshot() {
    auto renewed = known_.snapshot(shared_.loop.now());
    renewed.counters.missed_rounds = missed_rounds();
    snapshot_ = std::make_shared<const ClusterSnapshot>(std::move(renewed));
}

void WatchedCluster::wait_for_deadline() {
    const auto pause = are_names_compared() ? renewal : names_compared_every;
    auto next = std::max(shared_.loop.now().mono, setup_.context.not_before) + pause;
    if (const auto judge_at = known_.next_deadline(judged_at_)) next = std::min(next, *judge_at);
    alarm_.emplace(shared_.loop.wheel(), next, [this] { on_deadline(); });
}

void WatchedCluster::on_deadline() {
    if (!are_names_compared() || known_.judge_again_at(judged_at_) <= shared_.loop.now().mono) {
        shared_.due(*this);
        return;
    }
    look_for_nodes();
    renew_snapshot();
    wait_for_deadline();
}

/// Notes which names and addresses lead to one host. They rarely change.
void WatchedCluster::compare_hosts() {
    constexpr milliseconds hosts_compared_every = 10s;
    const auto now = shared_.loop.now().mono;
    if (now - hosts_compared_at_ < hosts_compared_every) return;
    hosts_compared_at_ = now;
    known_.view().same_hosts = same_hosts(known_.view(), [this](const std::string& host) {
        return shared_.loop.resolver().last_known(host);
    });
}

/// Adds and removes nodes as discovery tells. Stops the probes of nodes that are gone and starts
/// those of new nodes.
void WatchedCluster::look_for_nodes() {
    const auto& druid = config_.druid;
    if (!druid) return;
    look_up_balancers();
    auto& view = known_.view();
    auto& nodes = *view.druid;
    auto& resolver = shared_.loop.resolver();
    const auto now = shared_.loop.now();
    const cluster::SameHost same_host = [&](const auto& one, const auto& other) {
        return is_same_host(resolver, one, other);
    };
    cluster::learn_own_names(nodes, now.mono);
    if (!doubles_found_) {
        const auto doubles = cluster::find_doubles(nodes, same_host);
        doubles_found_ = doubles.names_compared;
        change_nodes(doubles);
    }
    nodes.unresolved = unresolved_names(*druid, resolver);
    auto told = discovered_processes(view, *druid, resolver, now);
    // The list can be lost, for example with the session that reads it. Its names are compared to
    // the end, because an address that leads to several processes must not count as one.
    if (!told) told = half_compared_;
    // If two masters lead, they may be one process with two names. The name server may have
    // answered by now, so compare the names again. The same is true for an address that may lead to
    // another master: if it counted as one, its next answer could look like a failover.
    const bool is_any_unsure =
        std::ranges::any_of(nodes.masters, &cluster::Master::may_be_another) ||
        nodes.has_several_claimants(now.mono);
    if (told && (told->answered.mono != nodes_as_of_ || half_compared_ || is_any_unsure)) {
        nodes_as_of_ = told->answered.mono;
        cluster::learn_names(nodes, *told->answer, same_host, now.mono);
        const auto changes = cluster::find_changes(nodes, *told->answer, same_host,
                                                   druid->tls.has_value(), now.mono);
        half_compared_ = changes.names_compared ? std::nullopt : std::move(told);
        change_nodes(changes);
    }
    nodes.knows_all_masters = knows_all_masters(view, *druid);
    const auto poll_timeout = shared_.settings->config.global.poll_timeout;
    nodes.names_compared = doubles_found_ && !half_compared_ &&
                           !is_first_list_awaited(view, *druid, now.mono, poll_timeout);
}

/// Whether it is known which names belong to one process. False while `look_for_nodes` waits for a
/// name server or a first answer.
bool WatchedCluster::are_names_compared() const {
    return !config_.druid || known_.view().druid->names_compared;
}

void WatchedCluster::change_nodes(const cluster::NodeChanges& changes) {
    if (changes.empty()) return;
    // Stopped before the change, because their answers go into the view.
    std::erase_if(probes_, [&](const auto& one) {
        if (!changes.concern(one.node)) return false;
        missed_before_ += one.probe->missed_rounds();
        return true;
    });
    cluster::apply(changes, *known_.view().druid,
                   cluster::NodeMaker(shared_.settings->config.global));
    const auto before = probes_.size();
    add_druid_probes(setup_, probes_);
    for (auto i = before; i < probes_.size(); ++i) probes_[i].probe->start();
}

void WatchedCluster::look_up_balancers() {
    for (auto& balancer : known_.view().druid->balancers) {
        const auto endpoint = endpoint_of_url(balancer.url);
        const auto addresses =
            endpoint ? shared_.loop.resolver().known(endpoint->host) : std::nullopt;
        if (addresses) balancer.addresses = addresses->size();
    }
}

/// Asks suspicious tiers in their short interval, and all others in their usual one. A failover
/// concerns the masters and both roles, which are asked by the same probe.
void WatchedCluster::hurry() {
    const auto now = shared_.loop.now().mono;
    // After a start, thousands of nodes are suspicious. If the agent then asked even more, it would
    // miss most answers, and that is suspicious again.
    const bool keeps_up = !shared_.loop.wheel().delays().is_overloaded(now);
    const auto is_suspicious = [&](std::string_view tier) {
        return keeps_up && known_.suspicious(tier, now);
    };
    const bool masters =
        is_suspicious("master") || is_suspicious("coordinator") || is_suspicious("overlord");
    for (const auto* probes : {&probes_, &of_told_endpoint_}) {
        for (const auto& one : *probes) {
            one.probe->set_suspicious(one.tier == "master" ? masters : is_suspicious(one.tier));
        }
    }
}

std::uint64_t WatchedCluster::missed_rounds() const {
    auto missed = missed_before_;
    for (const auto* probes : {&probes_, &of_told_endpoint_}) {
        for (const auto& one : *probes) missed += one.probe->missed_rounds();
    }
    return missed;
}

}  // namespace druidwatch::watch
