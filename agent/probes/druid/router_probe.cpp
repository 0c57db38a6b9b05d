#include "probes/druid/router_probe.hpp"

namespace druidwatch::probes::druid {

using cluster::Role;

RouterProbe::RouterProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
                         const cluster::Router& node)
    : QueryProbe(std::move(context), std::move(dependencies), node, checks::router_data_sources,
                 checks::router_storage) {
    poll(checks::router_brokers, [this](Round& round) { return ask_brokers(round); });
    poll(checks::router_query, [this](Round& round) -> net::Task<void> {
        co_await query_through(checks::router_query, round);
    });
    poll(checks::router_health, [this](Round& round) { return ask_health(round); });
    poll(*routed_.front(), [this](Round& round) { return ask_routed_leaders(round); });
    if (const auto& shared = this->dependencies(); shared.samples && !shared.caller.is_command)
        samples_ =
            &ask_every(checks::router_samples, [this](Round& round) { return ask_sample(round); });
}

net::Task<void> RouterProbe::ask_health(Round& round) {
    const auto& check = checks::router_health;
    auto went = *co_await send(check);
    // The first view is complete with this answer, and must have the Router's Brokers.
    if (went.response && !std::exchange(has_answered_, true)) co_await ask_brokers(round);
    report(check, round, observe(std::move(went), check.parse));
}

net::Task<void> RouterProbe::ask_brokers(Round& round) {
    const auto& check = checks::router_brokers;
    auto seen = observe(*co_await send(check), check.parse);
    if (seen.answer) {
        std::set<std::string> listed;
        for (const auto& service : seen.answer->services)
            listed.insert(service.brokers.begin(), service.brokers.end());
        if (!std::ranges::includes(listed, brokers_) && gate().are_queries_held_back())
            gate().note_lost_backend();
        brokers_ = std::move(listed);
    }
    report(check, round, std::move(seen));
}

net::Task<void> RouterProbe::ask_routed_leaders(Round& round) {
    for (const auto* check : routed_) {
        auto seen = co_await ask(*check);
        if (!seen) continue;
        if (check == &checks::routed_leader<Role::coordinator>) {
            reaches_coordinator_ = seen->answer == true;
            has_management_proxy_ = seen->answer || seen->answer.error().http_status != 404;
        }
        report(*check, round, *std::move(seen));
    }
    // The first role may have closed the gate for the other, so the other one is first next time.
    std::swap(routed_.front(), routed_.back());
    if (dependencies().lists_through_routers && !dependencies().is_led(Role::coordinator))
        co_await ask_processes(round);
}

/// Both requests wait for the leading Coordinator. So if the Router says that it reaches none,
/// neither is sent: it would close the gate for the checks that prove this.
net::Task<void> RouterProbe::ask_processes(Round& round) {
    const auto& check = checks::router_processes;
    if (reaches_coordinator_) co_return co_await run(check, round);
    if (has_management_proxy_) co_return;
    auto went = co_await send(
        {.sql = cluster::sys_processes_query, .max_body = check.request.max_body}, timeout());
    if (went) report(check, round, observe(*std::move(went), cluster::parse_sys_processes));
}

const cluster::Router* RouterProbe::serving() const {
    const auto* router = dependencies().view().routers.find(target());
    return router && router->query.current(loop().now().mono) ? router : nullptr;
}

net::Task<void> RouterProbe::ask_sample(Round& round) {
    samples_->ask_again_within(SampleSender::tick);
    const auto* router = serving();
    const auto number = number_of_round(checks::router_samples);
    if (!router || !is_round_due(number, sampled_in_, router->query_times)) co_return;
    // The Brokers' own queries come first, so that their refusals are known.
    const auto& druid = dependencies().view();
    const auto has_answered_sample = [](const cluster::Broker& one) { return !!one.query_times; };
    if (std::ranges::none_of(druid.brokers, has_answered_sample)) co_return;
    auto query = sender_.plan().query_through_router(druid, number);
    if (!query) co_return;
    sampled_in_ = number;
    std::vector queries{*std::move(query)};
    co_await sender_.keep_samples_on_disk(queries);
    auto seen = co_await sender_.send(std::move(queries), [this] { return serving() != nullptr; });
    if (seen) report(checks::router_samples, round, *std::move(seen));
}

}  // namespace druidwatch::probes::druid
