#include "watch/cluster_monitor.hpp"

#include <fmt/format.h>

#include "analysis/reported_processes.hpp"
#include "base/masking.hpp"
#include "cluster/discovery/own_names.hpp"
#include "cluster/kubernetes/pod_nodes.hpp"
#include "probes/druid/samples/sample_plan.hpp"
#include "watch/discovery/discovered_processes.hpp"
#include "watch/discovery/discovered_servers.hpp"
#include "watch/discovery/same_hosts.hpp"
#include "watch/part_recorder.hpp"

namespace druidwatch::watch {
namespace {

constexpr milliseconds names_compared_every{100};
constexpr milliseconds answers_collected_for{300};
constexpr std::size_t probes_of_large_cluster = 100;

/// Where the agent connects to each server of the cluster, by the server's label.
std::map<std::string, Endpoint> servers_of(const cluster::ClusterView& view,
                                           const config::Cluster& config) {
    std::map<std::string, Endpoint> all;
    const auto add = [&](const std::string& label, const std::optional<Endpoint>& server) {
        if (server) all.emplace(label, *server);
    };
    for (const auto& one : view.servers->members) add(one.node, Endpoint{one.host, one.port});
    for (const auto& one : view.servers->databases) {
        add(one.node, Endpoint{one.host, one.port});
        if (const auto& manager = config.metadata_store->failover_manager)
            add("Patroni of " + one.node, endpoint_of_url(url_of_patroni(*manager, one)));
    }
    if (view.metadata && view.metadata->endpoint) {
        for (const auto& one : view.metadata->endpoint->hosts)
            add(one.node, parse_endpoint(one.node));
    }
    if (!view.druid) return all;
    for_each_kind(*view.druid, [&](const auto& nodes) {
        for (const auto& one : nodes) add(one.node, endpoint_of_url(one.url));
    });
    return all;
}

/// The settings whose change restarts all probes of Druid's nodes: the whole section `druid`, but
/// not the lists. A node or a named query has a probe of its own, and only rules read the limits.
auto settings_of_druid_probes(const config::Cluster& cluster, const Secrets& secrets) {
    auto druid = cluster.druid.value_or(config::Druid());
    const bool has_named_queries = !druid.queries.empty();
    for (auto* urls : {&druid.coordinators, &druid.overlords, &druid.brokers, &druid.routers,
                       &druid.historicals, &druid.load_balancers})
        urls->clear();
    druid.has_no_load_balancer = false;
    druid.queries.clear();
    druid.limits.clear();
    std::vector<std::string> its_secrets;
    for (const auto& file : secret_files(druid.client))
        its_secrets.push_back(secret(secrets, file));
    return std::tuple(cluster.druid.has_value(), cluster.zookeeper.has_value(), std::move(druid),
                      has_named_queries, its_secrets);
}

auto settings_of_pod_probe(const config::Cluster& cluster) {
    return std::pair(cluster.kubernetes, probes::kubernetes::wanted_pods(cluster));
}

}  // namespace

ClusterMonitor::ClusterMonitor(const config::Cluster& cluster, Dependencies shared, Instant starts)
    : shared_(std::move(shared)),
      known_(std::make_shared<ClusterState>(cluster, shared_.settings->config.global,
                                            shared_.settings->config.alerting, starts)),
      setup_(setup(cluster)),
      evaluated_at_(starts.mono),
      pauses_noted_until_(starts.mono) {
    known_->record_into(shared_.recorded);
    make_probes();
    probes_.shrink_to_fit();
    renew_snapshot();
}

void ClusterMonitor::use_settings(const config::Cluster& cluster, SettingsPtr next) {
    const auto before = std::exchange(shared_.settings, std::move(next));
    const auto& settings = *shared_.settings;
    const auto& was = *std::exchange(setup_.cluster, &cluster);
    setup_.secrets = &settings.secrets;
    setup_.context.timeout = settings.config.global.poll_timeout;
    setup_.context.poll = {shared_.settings, &settings.config.global.poll};

    if (found_through(was) != found_through(cluster)) remembered_ = {};

    const bool has_global_changed = before->config.global != settings.config.global;
    if (has_global_changed) stop_probes([](const TierProbe&) { return true; });
    stop_paused_probes();
    if (has_global_changed || settings_of_pod_probe(was) != settings_of_pod_probe(cluster))
        kubernetes_.reset();
    if (has_global_changed || settings_of_druid_probes(was, before->secrets) !=
                                  settings_of_druid_probes(cluster, settings.secrets)) {
        stop_probes(&TierProbe::asks_druid);
        const auto old = std::exchange(
            setup_.druid, druid_dependencies(cluster, known_, settings, shared_.gates));
        const auto& druid = setup_.druid;
        if (old && druid) druid->caller.query_timeout = old->caller.query_timeout;
        if (old && druid && was.druid->coordinators == cluster.druid->coordinators)
            druid->known_settings = old->known_settings;
        if (old && old->samples && druid && druid->samples)
            druid->samples->take_samples_of(*old->samples);
    }

    const auto servers = known_->view().servers;
    known_->reconfigure(was, cluster, settings.config);
    // The recording repeats the last list in each new file, so it must learn of this one.
    if (*servers != *known_->view().servers)
        known_->apply(*known_->view().servers, shared_.loop.now());
    // Discovery compares all names anew.
    nodes_as_of_.reset();
    half_compared_.reset();
    doubles_found_ = false;
    hosts_compared_at_ = {};
    certificates_as_of_.reset();
    make_probes();
    renew_snapshot();
}

ClusterMemory ClusterMonitor::memory() const {
    return memory_of(known_->view(), config(), remembered_, shared_.loop.now());
}

void ClusterMonitor::restore(const ClusterMemory& earlier) {
    if (earlier.found_through != found_through(config())) return;
    auto moved = in_this_run(earlier, shared_.loop.now());
    remembered_ = std::move(moved.nodes);
    known_->apply(std::move(moved.spares), shared_.loop.now());
}

void ClusterMonitor::retry_logins() {
    stop_paused_probes();
    renew_server_probes();
    start_probes();
    react_to({.properties_reported = true});
}

/// A person may reload after a repair. A new probe repeats a failed login at once.
void ClusterMonitor::stop_paused_probes() {
    std::set<std::shared_ptr<const ProbeOrigin>> paused;
    for (const auto& one : probes_) {
        if (one.probe->pauses_logins()) paused.insert(one.origin);
    }
    stop_probes([&](const TierProbe& one) { return paused.contains(one.origin); });
}

/// Makes the probes fit the configuration and the view, and starts none.
void ClusterMonitor::make_probes() {
    if (config().asks_kubernetes() && !kubernetes_) {
        kubernetes_ = probes::make_probe<probes::kubernetes::ApiProbe>(
            setup_.context, shared_.http, config(), [this] { evaluate_soon(); });
    }
    if (config().druid) {
        auto nodes = node_list(*known_->view().druid);
        nodes.unresolved = unresolved_names(*config().druid, shared_.loop.resolver());
        stop_probes_not_in(nodes);
        known_->apply(std::move(nodes), shared_.loop.now());
    }
    renew_server_probes();
    add_druid_probes(setup_, probes_);
}

ProbeSetup ClusterMonitor::setup(const config::Cluster& cluster) {
    return {.context = {.loop = shared_.loop,
                        .timeout = shared_.settings->config.global.poll_timeout,
                        .first_rounds_within = shared_.first_rounds_within,
                        .not_before = known_->view().started.mono,
                        .meter =
                            [this](const probes::ProbeReport& report) {
                                known_->count_answer(report);
                                shared_.count(report);
                                log_failure(report);
                            },
                        .logins = shared_.settings->logins,
                        .poll = {shared_.settings, &shared_.settings->config.global.poll},
                        .sink = [this](cluster::Answer answer) { take_answer(std::move(answer)); },
                        .rounds = std::make_shared<net::JobGroup>()},
            .http = shared_.http,
            .cluster = &cluster,
            .secrets = &shared_.settings->secrets,
            .view = known_->view(),
            .druid = druid_dependencies(cluster, known_, *shared_.settings, shared_.gates)};
}

void ClusterMonitor::start() {
    if (kubernetes_) kubernetes_->start();
    start_probes();
    // After a reload, the view has the properties from before.
    react_to({.properties_reported = true});
    wait_for_deadline();
}

void ClusterMonitor::start_probes() {
    for (auto& one : probes_) one.probe->start();
}

void ClusterMonitor::take_answer(cluster::Answer answer) {
    const auto effects = known_->apply(std::move(answer), shared_.loop.now());
    has_new_answers_ |= effects.changed;
    // A large cluster gets thousands of first answers within a minute. They wait for the regular
    // evaluation, unless a command waits for them.
    const bool may_wait = effects.is_first_answer && probes_.size() >= probes_of_large_cluster &&
                          !shared_.settings->is_awaited();
    if ((effects.changed && !may_wait) ||
        (next_deadline_.is_due() && shared_.loop.jobs().is_behind()))
        evaluate_soon();
    if (effects.concerns_probes()) react_to(effects);
}

void ClusterMonitor::react_to(const cluster::Effects& effects) {
    for (const auto& one : probes_) {
        if (one.react) one.react(effects);
    }
    if (!effects.endpoint_changed) return;
    renew_server_probes();
    start_probes();
}

void ClusterMonitor::evaluate_soon() {
    if (evaluation_.is_planned()) return;
    if (!shared_.loop.jobs().is_behind())
        return evaluation_.plan(std::max(shared_.loop.now().mono, next_evaluation_from_), 0ms);
    // In a large outage, an evaluation for each answer would leave no time for the checks.
    evaluation_.plan(shared_.loop.in(answers_collected_for), net::Job::urgent);
}

void ClusterMonitor::evaluate() {
    evaluation_.cancel();
    next_deadline_.cancel();
    const bool were_compared = are_names_compared();
    look_for_nodes();
    compare_hosts();
    look_at_certificates();
    const bool has_new_answers =
        std::exchange(has_new_answers_, false) || were_compared != are_names_compared();
    bool has_new_alerts = false;
    const auto now = shared_.loop.now();
    note_pause(now);
    if (shared_.loop.log().writes(os::LogLevel::debug)) {
        const auto evaluated = known_->evaluated();
        const auto alerts = known_->alerts();
        has_new_alerts = known_->evaluate(now);
        log(changes_of_verdicts(evaluated, known_->evaluated()));
        log(changes_of_alerts(alerts, known_->alerts()));
    } else {
        has_new_alerts = known_->evaluate(now);
    }
    evaluated_at_ = now.mono;
    update_intervals();
    renew_snapshot();
    wait_for_deadline();
    limit_evaluations(now.mono);
    const auto of_answers = has_new_answers ? ChangeKind::answers : ChangeKind::nothing;
    shared_.evaluated(*this, has_new_alerts ? ChangeKind::alerts : of_answers);
}

/// A cluster of a thousand nodes needs some milliseconds for an evaluation, and has thousands of
/// new answers after a start. So evaluations get a tenth of the time, apart from the first few.
void ClusterMonitor::limit_evaluations(Monotonic last_began) {
    const auto now = shared_.loop.now().mono;
    // A longer time was probably a pause of the agent.
    const auto took = std::min<Monotonic::duration>(now - last_began, 50ms);
    next_evaluation_from_ = std::clamp(next_evaluation_from_, now - 500ms, now) + 10 * took;
}

void ClusterMonitor::note_pause(Instant now) {
    const auto from = std::exchange(pauses_noted_until_, now.mono);
    // A busy agent is always a little late, and still hears the answers. Its holds must run.
    const auto late = shared_.loop.wheel().delays().late_time(from, now.mono, renewal);
    if (late > renewal) known_->apply(Pause{late}, now + -late);
}

void ClusterMonitor::log(const std::vector<Change>& changes) const {
    for (const auto& [message, what, text] : changes) {
        shared_.loop.log().debug(message, {{"cluster", name()}, {"about", what}, {"text", text}});
    }
}

void ClusterMonitor::log_failure(const probes::ProbeReport& report) const {
    if (!report.failure || !shared_.loop.log().writes(os::LogLevel::debug)) return;
    shared_.loop.log().debug("a check failed",
                             {{"cluster", name()},
                              {"node", std::string(report.target)},
                              {"check", fmt::format("{} {}", report.tier, report.check)},
                              {"reason", std::string(name_of(*report.failure))},
                              {"error", masked(report.error)}});
}

void ClusterMonitor::renew_snapshot() {
    const auto now = shared_.loop.now();
    auto renewed = known_->snapshot(now);
    const auto passed = now.mono - std::exchange(renewed_at_, now.mono);
    if (snapshot_) {
        auto& times = renewed.counters.part_times = snapshot_->counters.part_times;
        const auto states = snapshot_->recorded_states();
        for (std::size_t i = 0; i < times.size() && passed <= PartRecorder::longest_gap; ++i)
            times[i][states[i]] += passed;
    }
    renewed.counters.missed_rounds = missed_rounds();
    snapshot_ = std::make_shared<const ClusterSnapshot>(std::move(renewed));
}

void ClusterMonitor::wait_for_deadline() {
    const auto pause = are_names_compared() ? renewal : names_compared_every;
    auto next = std::max(shared_.loop.now().mono, setup_.context.not_before) + pause;
    if (const auto evaluate_at = known_->next_deadline(evaluated_at_))
        next = std::min(next, *evaluate_at);
    // If the checks of the cluster wait for CPU time, its answers may be too old by now. Then the
    // evaluation must not come before the next answers: see `take_answer`.
    next_deadline_.plan(next, 10s);
}

void ClusterMonitor::on_deadline() {
    if (!are_names_compared() || look_at_certificates() ||
        known_->evaluate_again_at(evaluated_at_) <= shared_.loop.now().mono) {
        evaluate();
        return;
    }
    look_for_nodes();
    renew_snapshot();
    wait_for_deadline();
}

/// Notes which names and addresses lead to one host. They rarely change.
void ClusterMonitor::compare_hosts() {
    constexpr milliseconds hosts_compared_every = 10s;
    const auto now = shared_.loop.now().mono;
    if (now - hosts_compared_at_ < hosts_compared_every) return;
    hosts_compared_at_ = now;
    const auto found = same_hosts(known_->view(), [this](const std::string& host) {
        return shared_.loop.resolver().last_known(host);
    });
    if (found == known_->view().same_hosts) return;
    HostNames names;
    for (const auto& [host, same_as] : found) names.aliases.push_back({host, same_as});
    known_->apply(std::move(names), shared_.loop.now());
}

/// Adds and removes nodes as discovery tells. Stops the probes of nodes that are gone and starts
/// those of new nodes.
void ClusterMonitor::look_for_nodes() {
    const auto planned = known_->planned_absences(shared_.loop.now());
    if (kubernetes_) look_at_pods(planned);
    look_for_servers(planned);
    if (config().druid) look_for_processes(planned);
}

/// Old addresses may lead to other processes now. So the agent asks the nodes of its last run only
/// after discovery has answered, or has not answered in time.
bool ClusterMonitor::is_first_list_late() const {
    return shared_.loop.now().mono >= known_->view().started.mono + first_list_timeout;
}

cluster::NodeList ClusterMonitor::add_remembered(cluster::NodeList nodes, bool is_whole,
                                                 const cluster::PlannedAbsences& planned) {
    nodes =
        with_known_nodes(std::move(nodes), remembered_, is_whole, planned, shared_.loop.now().mono);
    remembered_.processes = {};
    remembered_.tiers_without_pods = {};
    return nodes;
}

bool ClusterMonitor::look_at_certificates() {
    auto& handshakes = shared_.loop.certificates();
    const auto version = handshakes.version();
    if (version == 0 || std::exchange(certificates_as_of_, version) == version) return false;
    const auto& view = known_->view();
    auto found = handshakes.of_cluster(servers_of(view, config()));
    if (view.certificates ? found == *view.certificates : found.ends.empty()) return false;
    known_->apply(std::move(found), shared_.loop.now());
    has_new_answers_ = true;
    return true;
}

void ClusterMonitor::look_at_pods(const cluster::PlannedAbsences& planned) {
    const auto& view = known_->view();
    const auto now = shared_.loop.now();
    auto seen = kubernetes_->view(*view.kubernetes);
    keep_pods_in_windows(seen, view.kubernetes->pods, planned, now.mono);
    const bool has_pods_now = seen.was_listed || is_first_list_late();
    if (has_pods_now && !remembered_.pods.empty()) {
        const auto pods = std::exchange(remembered_.pods, {});
        if (!seen.was_listed && !remembered_.is_old) seen.pods = pods;
        keep_pods_in_windows(seen, pods, planned, now.mono);
    }
    const bool is_new = seen != *view.kubernetes;
    if (!seen.error.empty() && view.kubernetes->error.empty())
        shared_.loop.log().warn(
            "the pods can't be read: the agent goes on with those that it knows",
            {{"cluster", name()}, {"error", seen.error}});
    if (is_new) known_->apply(std::move(seen), now);
    has_new_answers_ |= is_new;
    if (!has_pods(config().druid)) return;
    const auto* list = analysis::last_reported_processes(view);
    const auto as_of = list ? list->answered.mono : Monotonic{};
    const bool adds_remembered = has_pods_now && !remembered_.processes.empty();
    if (std::exchange(nodes_as_of_, as_of) == as_of && !is_new && !adds_remembered) return;
    auto nodes = node_list(*view.druid);
    // `with_pods` keeps only those that still have a pod.
    if (adds_remembered) nodes = add_remembered(std::move(nodes), false, planned);
    set_nodes(with_pods(std::move(nodes), *view.kubernetes,
                        analysis::reported_processes(view, now.mono),
                        config().druid->client.tls.has_value()));
}

void ClusterMonitor::look_for_servers(const cluster::PlannedAbsences& planned) {
    const auto known = known_->view().servers;
    const auto found = discovered_servers(known_->view(), config(), shared_.loop.resolver(),
                                          shared_.loop.now().mono, planned, remembered_.databases);
    if (found == *known) return;
    have_nodes_changed_ = true;
    known_->apply(found, shared_.loop.now());
    certificates_as_of_.reset();
    renew_server_probes();
    start_probes();
    react_to({.properties_reported = true});
}

void ClusterMonitor::look_for_processes(const cluster::PlannedAbsences& planned) {
    const auto& druid = config().druid;
    learn_addresses();
    const auto& view = known_->view();
    const auto& nodes = *view.druid;
    auto& resolver = shared_.loop.resolver();
    const auto now = shared_.loop.now();
    const cluster::SameHost same_host = [&](const auto& one, const auto& other) {
        return is_same_host(resolver, one, other);
    };

    if (!doubles_found_) {
        const auto doubles = cluster::find_doubles(nodes, same_host);
        doubles_found_ = doubles.names_compared;
        if (!doubles.empty()) set_nodes(doubles.applied_to(node_list(nodes)));
    }

    auto reported = discovered_processes(view, *druid, resolver, now);
    // The list can be lost, for example with the session that reads it. Its names are compared to
    // the end, because an address that leads to several processes must not count as one.
    if (!reported) reported = half_compared_;
    const bool has_whole_list = reported && reported->answer->whole;
    // If two masters lead, they may be one process with two names. The name server may have
    // answered by now, so compare the names again. The same is true for an address that may lead to
    // another master: if it counted as one, its next answer could look like a failover.
    const bool is_any_unsure =
        std::ranges::any_of(nodes.masters, &cluster::Master::may_be_another) ||
        nodes.has_several_claimants(now.mono);
    if (reported && (reported->answered.mono != nodes_as_of_ || half_compared_ || is_any_unsure)) {
        nodes_as_of_ = reported->answered.mono;
        auto draft = nodes;
        cluster::learn_names(draft, *reported->answer, same_host, now.mono);
        set_nodes(node_list(draft));
        const auto changes = cluster::find_changes(
            nodes, *reported->answer, same_host, druid->client.tls.has_value(), now.mono, planned);
        half_compared_ = changes.names_compared ? std::nullopt : std::move(reported);
        if (!changes.empty()) set_nodes(changes.applied_to(node_list(nodes)));
    }
    cluster::DiscoveryState state = nodes;
    state.knows_all_masters = knows_all_masters(view, *druid);
    const auto poll_timeout = shared_.settings->config.global.poll_timeout;
    state.names_compared = doubles_found_ && !half_compared_ &&
                           !is_first_list_awaited(view, *druid, now.mono, poll_timeout);
    if (state != nodes) set_nodes({state, node_list(nodes).processes});

    const bool is_done = (state.names_compared && state.knows_all_masters) || is_first_list_late();
    if (is_done && !remembered_.processes.empty() && !has_pods(druid))
        set_nodes(add_remembered(node_list(nodes), has_whole_list, planned));
    if (!planned.accepted_at) return;
    if (const auto accepted = find_accepted(nodes, planned, now.mono); !accepted.empty())
        set_nodes(accepted.applied_to(node_list(nodes)));
}

/// Whether it is known which names belong to one process. False while `look_for_nodes` waits for a
/// name server or a first answer.
bool ClusterMonitor::are_names_compared() const {
    return !config().druid || known_->view().druid->names_compared;
}

/// If the list differs from the view: applies it, and starts and stops probes accordingly.
void ClusterMonitor::set_nodes(cluster::NodeList nodes) {
    if (nodes == node_list(*known_->view().druid)) return;
    have_nodes_changed_ = true;
    stop_probes_not_in(nodes);
    known_->apply(std::move(nodes), shared_.loop.now());
    certificates_as_of_.reset();
    add_druid_probes(setup_, probes_);
    start_probes();
}

void ClusterMonitor::stop_probes(const std::function<bool(const TierProbe&)>& is_old) {
    std::erase_if(probes_, [&](const TierProbe& one) {
        if (!is_old(one)) return false;
        missed_before_ += one.probe->missed_rounds();
        return true;
    });
}

void ClusterMonitor::stop_probes_not_in(cluster::NodeList& nodes) {
    stop_probes([&](const TierProbe& one) {
        const auto* node = one.origin ? nullptr : nodes.find(one.tier, one.node);
        return !one.origin && (!node || node->roles != one.roles || node->url != one.url);
    });
}

/// Makes the probes of ZooKeeper, the metadata store and the named queries fit the view, and starts
/// none.
void ClusterMonitor::renew_server_probes() {
    TierProbes needed;
    add_zookeeper_probes(setup_, needed);
    add_metadata_probes(setup_, needed);
    add_named_query_probes(setup_, needed);
    const auto is_among = [](const TierProbes& all, const TierProbe& one) {
        return std::ranges::any_of(all, [&](const TierProbe& other) {
            return other.origin && *other.origin == *one.origin;
        });
    };
    stop_probes([&](const TierProbe& one) { return one.origin && !is_among(needed, one); });
    std::erase_if(needed, [&](const TierProbe& one) { return is_among(probes_, one); });
    std::ranges::move(needed, std::back_inserter(probes_));
}

/// Updates the masters' own names, and what the name server says about the names in the file.
void ClusterMonitor::learn_addresses() {
    const auto& view = *known_->view().druid;
    auto& resolver = shared_.loop.resolver();
    const auto change = [&](auto edit) {
        auto nodes = node_list(view);
        edit(nodes);
        set_nodes(std::move(nodes));
    };
    for (const auto& master : view.masters) {
        if (const auto named = with_new_own_name(view, master, shared_.loop.now().mono))
            change([&](auto& nodes) { *nodes.find(Tier::master, master.node) = *named; });
    }
    if (const auto names = unresolved_names(*config().druid, resolver);
        names != view.unresolved && !has_pods(config().druid))
        change([&](auto& nodes) { nodes.unresolved = names; });
    for (const auto& balancer : view.balancers) {
        const auto endpoint = endpoint_of_url(balancer.url);
        const auto addresses = endpoint ? resolver.known(endpoint->host) : std::nullopt;
        if (addresses && addresses->size() != balancer.addresses)
            change([&](auto& nodes) {
                nodes.find(Tier::balancer, balancer.node)->addresses = addresses->size();
            });
    }
}

/// Asks suspicious tiers in their short interval, and all others in their usual one.
void ClusterMonitor::update_intervals() {
    const auto now = shared_.loop.now().mono;
    std::map<Tier, bool> is_fast;
    for (const auto& one : probes_) {
        const auto [tier, is_new] = is_fast.try_emplace(one.tier);
        if (is_new) tier->second = known_->polls_fast(one.tier, now);
        one.probe->set_fast(tier->second);
    }
}

std::uint64_t ClusterMonitor::missed_rounds() const {
    auto missed = missed_before_;
    for (const auto& one : probes_) missed += one.probe->missed_rounds();
    return missed;
}

}  // namespace druidwatch::watch
