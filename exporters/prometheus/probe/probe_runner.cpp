#include "exporters/prometheus/probe/probe_runner.hpp"

#include "cluster/all_checks.hpp"
#include "exporters/counted.hpp"
#include "exporters/on_agent_loop.hpp"

namespace druidwatch::exporters {
namespace {

/// Whether all checks have run. Checks of the ensemble as a whole don't run for a single
/// member.
bool everything_was_asked(const watch::Snapshot& snapshot) {
    bool all = true;
    for (const auto& cluster : snapshot.clusters) {
        cluster::for_each_history(
            cluster.view, [&](const cluster::CheckId& asked, const auto& history) {
                const bool must_be_asked =
                    asked.node != cluster::whole_ensemble && asked.check.is_needed_for_first_view();
                all = all && (history.newest() || !must_be_asked);
            });
    }
    return all;
}

}  // namespace

void ProbeRunner::use_settings(watch::SettingsPtr settings) {
    const std::lock_guard lock(guard_);
    settings_.swap(settings);  // the old ones are destroyed outside the lock
}

watch::SettingsPtr ProbeRunner::settings() const {
    const std::lock_guard lock(guard_);
    return settings_;
}

boost::asio::awaitable<watch::SnapshotPtr> ProbeRunner::ask(config::Config config,
                                                            milliseconds timeout,
                                                            std::function<bool()> has_left) {
    const Counted counted(under_way_);
    const auto seen = co_await on_agent_loop<watch::SnapshotPtr>(
        gates_.loop(), std::bind_front(&ProbeRunner::run, this, std::move(config), timeout),
        has_left);
    co_return seen.value_or(nullptr);
}

net::Task<watch::SnapshotPtr> ProbeRunner::run(config::Config config, milliseconds timeout) {
    const auto agents = settings();
    watch::LocalAgent agent(
        gates_, {std::move(config), agents->secrets, watch::Purpose::probe, agents->logins}, info_);
    co_return co_await agent.first_view(everything_was_asked, timeout);
}

}  // namespace druidwatch::exporters
