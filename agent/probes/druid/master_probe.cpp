#include "probes/druid/master_probe.hpp"

#include "probes/druid/answers.hpp"
#include "probes/druid/permission.hpp"
#include "probes/druid/properties.hpp"

namespace druidwatch::probes::druid {

using cluster::Role;
using cluster::Trigger;

namespace {

/// By Role. The metrics use these names.
constexpr std::string_view leads_questions[] = {"coordinator_is_leader", "overlord_is_leader"};
constexpr std::string_view leader_questions[] = {"coordinator_leader", "overlord_leader"};
constexpr std::string_view request_questions[] = {"coordinator_request", "overlord_request"};

constexpr std::size_t index_of(Role role) { return static_cast<std::size_t>(role); }

constexpr int to_the_leader = 307;

/// Of the dynamic configuration. Without it, it is not known whether the duties are paused.
Result<cluster::Duties> parse_refusal(int status, std::string_view body) {
    return std::unexpected(failure_of_answer(status, body, Permission::config_read));
}

}  // namespace

MasterProbe::MasterProbe(ProbeContext context, HttpTarget http,
                         std::shared_ptr<const Common> common, const std::vector<Role>& roles,
                         Sinks sinks)
    : Probe(std::move(context), "master", http.node()),
      common_(std::move(common)),
      http_(std::move(http)),
      scheme_(loop()),
      slow_(loop(), common_->slow_client, common_->paces.slow.interval, common_->has_quorum,
            [this] { hurry_slow_questions(); }),
      properties_sink_(std::move(sinks.properties)),
      duties_sink_(std::move(sinks.duties)),
      servers_sink_(std::move(sinks.servers)),
      cluster_sink_(std::move(sinks.cluster)),
      properties_(ask_every(common_->paces.properties, "properties",
                            [this](Round& round) { return ask_properties(round); })),
      slow_round_(ask_every(common_->paces.slow, "leader",
                            [this](Round& round) { return ask_slow_round(round); })) {
    for (const auto role : roles) {
        roles_.push_back({.role = role,
                          .leads = std::move(sinks.leads[index_of(role)]),
                          .leader = std::move(sinks.leader[index_of(role)]),
                          .request = std::move(sinks.request[index_of(role)])});
    }
    for (auto& state : roles_) {
        state.leads_poller =
            &ask_every(common_->paces.leads, leads_questions[index_of(state.role)],
                       [this, &state](Round& round) { return ask_leads(state, round); });
    }
}

void MasterProbe::ask_now(Trigger trigger) {
    for (const auto& state : roles_) state.leads_poller->ask_now(trigger);
}

void MasterProbe::on_start() { watch_connection(); }

void MasterProbe::on_stop() {
    http_.unwatch_connection();
    slow_.close_connections(http_.url);
}

net::Task<void> MasterProbe::ask_leads(RoleState& state, Round& round) {
    const auto role = state.role;
    auto went = co_await exchange(loop(), http_.client, http_.get(is_leader_path(role), timeout()));
    co_await scheme_.explain(http_.url, went);
    const bool answered = went.response.has_value();
    auto seen = observe(std::move(went), parse_is_leader);
    notice_restart(seen.answer);
    record_is_leader(state, answered, seen.answer);
    report(leads_questions[index_of(role)], round, std::move(seen), state.leads);
    reconnect_if_leader_is_missing(role);
}

void MasterProbe::watch_connection() {
    http_.watch_connection([this] { ask_now(Trigger::connection_closed); });
}

/// The address may be a Service of Kubernetes, and the connection lead to a standby. A new one may
/// lead to the leader. While this address leads in one of its roles, the connection stays: if
/// another process behind the address leads in the other role, the answers would change for ever.
void MasterProbe::reconnect_if_leader_is_missing(Role role) {
    const bool is_standby =
        std::ranges::all_of(roles_, [](const RoleState& one) { return one.is_leader == false; });
    if (!is_standby || common_->is_led(role)) return;
    http_.unwatch_connection();
    watch_connection();
}

void MasterProbe::record_is_leader(RoleState& state, bool answered, const Result<bool>& word) {
    const auto before = state.is_leader;
    const auto says = word ? std::optional(*word) : std::nullopt;
    state.is_leader = says;
    if (says != true) {
        state.has_worked = false;
        ++state.term;
    }
    if (answered) slow_.node_answered();
    if (!says || says == before) return;
    // A Service of Kubernetes may lead to another process now. Its properties tell which one leads.
    if (*says) properties_.ask_now();
    if (std::exchange(state.has_answered, true)) {
        hurry_slow_questions();
    } else {
        ask_what_leaders_tell();  // the other questions have their first round anyway
    }
}

void MasterProbe::notice_restart(const Result<bool>& answer) {
    if (answer) {
        if (properties_recheck_.take_due(loop().now().mono)) properties_.ask_now();
    } else if (answer.error().reason == Reason::refused) {
        properties_recheck_.refused();
    }
}

net::Task<void> MasterProbe::ask_properties(Round& round) {
    auto request = http_.get(properties_path, timeout());
    request.max_body = properties_limit;
    auto went = co_await exchange(loop(), http_.client, std::move(request));
    auto seen = observe(std::move(went), parse_properties);
    properties_recheck_.asked(seen.answer || seen.answer.error().reason == Reason::not_allowed,
                              seen.answered.mono);
    report("properties", round, std::move(seen), properties_sink_);
}

net::Task<void> MasterProbe::ask_slow_round(Round& round) {
    // The first question may close the gate for the others. So each round begins with another one.
    const auto first = slow_rounds_++;
    const auto count = 2 * roles_.size();
    for (auto turn = first; turn < first + count; ++turn) {
        auto& state = roles_[turn % count / 2];
        co_await (turn % 2 == 0 ? ask_leader(state, round) : ask_request(state, round));
    }
}

net::Task<void> MasterProbe::ask_leader(const RoleState& state, Round& round) {
    const auto role = state.role;
    auto went = co_await slow_.ask(http_.get(leader_path(role), timeout()));
    if (!went) co_return;
    report(leader_questions[index_of(role)], round, observe(std::move(*went), parse_named_leader),
           state.leader);
}

net::Task<void> MasterProbe::ask_request(RoleState& state, Round& round) {
    const auto role = state.role;
    const bool leads = state.is_leader == true;
    const auto term = state.term;
    const bool is_settled = !leads || state.has_worked;
    auto request =
        http_.get(leader_request_path(role, is_settled),
                  is_settled ? timeout() : std::max<milliseconds>(timeout(), first_work_within));
    request.max_body = leader_request_limit;
    auto went = co_await slow_.ask(std::move(request));
    if (!went) co_return;
    auto seen = observe(std::move(*went), parse_leader_request);
    // The answer says nothing about a term that began meanwhile.
    state.has_worked = leads && term == state.term && seen.answer &&
                       seen.answer->fate == cluster::LeaderRequest::Fate::answered;
    report(request_questions[index_of(role)], round, std::move(seen), state.request);
}

void MasterProbe::add_questions_to_leader() {
    const auto& paces = common_->paces;
    while_leading_ = {
        &ask_every(paces.duties, "duties", [this](Round& round) { return ask_duties(round); }),
        &ask_every(paces.servers, "servers", [this](Round& round) {
            auto request = http_.get(servers_path, timeout());
            request.max_body = servers_limit;
            return ask_leading_coordinator("servers", std::move(request), round,
                                           parse_coordinator_servers, servers_sink_);
        })};
    if (paces.cluster) add_cluster_question(*paces.cluster);
}

void MasterProbe::add_cluster_question(config::Pace pace) {
    auto& listing = ask_every(pace, "cluster", [this](Round& round) {
        auto request = http_.get(cluster_path, timeout());
        request.max_body = cluster_limit;
        return ask_leading_coordinator("cluster", std::move(request), round, parse_cluster_listing,
                                       cluster_sink_);
    });
    while_leading_.push_back(&listing);
    // This round asks nobody. It looks whether the list is wanted before its usual time.
    const config::Pace hurried{pace.suspicious, pace.suspicious};
    ask_every(hurried, "cluster", [this, &listing](Round&) -> net::Task<void> {
        if (is_leading_coordinator() && common_->is_any_missing()) listing.ask_now();
        co_return;
    });
}

/// Also asks whether the duties are paused, because the list of duties does not say so.
net::Task<void> MasterProbe::ask_duties(Round& round) {
    if (!is_leading_coordinator()) co_return;
    auto configuration = co_await slow_.ask(http_.get(dynamic_configuration_path, timeout()));
    if (!configuration) co_return;
    if (!configuration->response) {
        report("duties", round, observe(std::move(*configuration), parse_duties), duties_sink_);
        co_return;
    }
    const auto status = configuration->response->status;
    if (status == 401 || status == 403) {
        report("duties", round, observe(std::move(*configuration), parse_refusal), duties_sink_);
        co_return;
    }
    const bool paused = is_paused(status, configuration->response->body);
    const Sink<cluster::Duties> sink = [this, paused](cluster::Observation<cluster::Duties> seen) {
        if (seen.answer) {
            for (auto& group : seen.answer->groups) group.paused = paused;
        }
        if (duties_sink_) duties_sink_(std::move(seen));
    };
    co_await ask_leading_coordinator("duties", http_.get(duties_path, timeout()), round,
                                     parse_duties, sink);
}

template <class T>
net::Task<void> MasterProbe::ask_leading_coordinator(std::string_view question,
                                                     net::HttpRequest request, Round& round,
                                                     Result<T> (*read)(int, std::string_view),
                                                     const Sink<T>& sink) {
    if (!is_leading_coordinator()) co_return;
    auto went = co_await slow_.ask(std::move(request));
    // The master may not be the leader any more. Then it has nothing to tell.
    if (!went || (went->response && went->response->status == to_the_leader)) co_return;
    report(question, round, observe(std::move(*went), read), sink);
}

bool MasterProbe::is_leading_coordinator() const {
    return std::ranges::any_of(roles_, [](const RoleState& one) {
        return one.role == Role::coordinator && one.is_leader == true;
    });
}

void MasterProbe::hurry_slow_questions() {
    slow_round_.ask_now();
    ask_what_leaders_tell();
}

void MasterProbe::ask_what_leaders_tell() {
    if (!is_leading_coordinator()) return;
    if (while_leading_.empty()) add_questions_to_leader();
    for (auto* poller : while_leading_) poller->ask_now();
}

}  // namespace druidwatch::probes::druid
