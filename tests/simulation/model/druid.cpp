#include "simulation/model/druid.hpp"

#include <ranges>

namespace druidwatch::simulation {

Druid::Druid(const Setup& setup, const Servers& servers, Ensemble& ensemble,
             const Databases& databases, Random& random)
    : segments(setup), setup_(setup), ensemble_(ensemble), databases_(databases) {
    for (auto* server : servers) {
        if (!server->is_of_druid()) continue;
        auto& process =
            processes_[static_cast<std::size_t>(server->kind)].emplace_back(Process{*server, {}});
        if (setup.has_zookeeper())
            process.client.emplace(*server, ensemble, random, setup.session_timeout);
    }
    elections_.emplace_back(Role::coordinator, all(Kind::master), ensemble, databases, random);
    elections_.emplace_back(Role::overlord,
                            all(setup.has_separate_overlords() ? Kind::overlord : Kind::master),
                            ensemble, databases, random);
}

void Druid::step(Time now) {
    for (auto& process : processes_ | std::views::join) step(process, now);
    for (auto& one : elections_) one.step(now);
    const auto* overlord = election(Role::overlord).leader();
    worker.step(now);
    supervisor.step(now, overlord && overlord->does_its_work() ? overlord : nullptr, worker,
                    databases_.take_writes() && !databases_.block_writes() &&
                        (!overlord || databases_.admit(overlord->server())));
    for (const auto& master : election(Role::coordinator).masters()) {
        auto& run = runs_[master.server().index];
        if (master.does_its_work() && !master.server().has(Defect::hanging_duties) &&
            now >= std::max(run.at, master.leads_since) + period) {
            const auto listed = master.process.historicals;
            const auto working = those_that(Kind::historical, &Process::is_ready) &
                                 ~historicals_with(Defect::failing_loads);
            run = {now, listed,
                   segments.run_duties(listed, working, historicals_with(Defect::hanging_loads))};
        }
    }
}

void Druid::step(Process& process, Time now) {
    const auto& server = process.server;
    if (process.client) process.client->step(now);
    const bool was_announced = process.is_announced;
    announce(process);
    if (server.kind <= Kind::overlord) use_database(process, now);
    const auto stopped_for = process.stopped.of(server.is_stopped(), now);
    if (process.client && was_announced != process.is_announced) {
        process.has_lost_session_early =
            server.is_stopped() && server.has_crashed && stopped_for < setup_.session_timeout / 2;
    }
    if (process.connected.of(process.can_read(), now) >= 3s) process.has_started = true;
    if (server.is_stopped()) {
        process.has_started = false;
        process.brokers = process.historicals = {};
    } else if (process.can_read()) {
        process.brokers = those_that(Kind::broker, &Process::is_announced);
        process.historicals = those_that(Kind::historical, &Process::is_announced);
        if (server.has(Defect::missing_historical)) process.historicals.reset(0);
    }
    // HAProxy asks each Broker for its readiness once a second. After two failures it sends it no
    // requests. A frozen Broker is out after 4.2 s (measured).
    const bool fails_checks =
        process.unready.of(!process.is_ready(), now) >= (server.is_silent() ? 4200ms : 2s);
    process.is_in_rotation = server.defect == Defect::unchecked_by_balancer ||
                             (!fails_checks && server.defect != Defect::not_in_balancer);
}

/// A leader uses the database all the time, and a standby once a minute.
void Druid::use_database(Process& master, Time now) {
    if (master.server.is_stopped()) {
        master.database = nullptr;
        master.reads_config_at = now;
    }
    const bool leads = any_of(elections_, [&](const Election& one) {
        return one.find(master.server) && one.find(master.server)->claims;
    });
    if (!master.server.is_alive() || (!leads && now < master.reads_config_at)) return;
    master.reads_config_at = now + 1min;
    if (!databases_.can_be_read_by(master.server)) return;
    master.database = &databases_.used_by_druid().server;
    master.used_database_at = now;
}

/// In ZooKeeper, an announcement ends with its session. In Kubernetes it is a label, which stays
/// after a crash.
void Druid::announce(Process& process) {
    const auto& server = process.server;
    const bool before = process.is_announced;
    const bool is_due = process.can_read() &&
                        (process.has_started || server.kind <= Kind::overlord) &&
                        !server.has(Defect::other_base_path);
    if (process.client) {
        if (is_due && ensemble_.writes()) process.announced_by = process.client->session();
        process.is_announced = ensemble_.has_session(process.announced_by);
    } else {
        process.is_announced = is_due || (before && (!server.is_stopped() || server.has_crashed));
    }
    if (process.is_announced != before) ++announcement_changes_;
}

Indexes Druid::brokers_behind(const Server& proxy) const {
    if (proxy.kind == Kind::router) return process_of(proxy).brokers;
    // HAProxy takes the next Broker if one refuses the connection, and its checks find a cut.
    return those_that(Kind::broker, [&](const Process& broker) {
        return broker.is_in_rotation && !broker.server.is_stopped() &&
               !proxy.cuts.contains(&broker.server);
    });
}

std::uint64_t Druid::changes() const {
    return announcement_changes_ + elections_.front().changes() + elections_.back().changes();
}

}  // namespace druidwatch::simulation
