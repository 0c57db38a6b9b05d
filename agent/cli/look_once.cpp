#include "cli/look_once.hpp"

#include <algorithm>

#include <unistd.h>

#include "cli/login_memory_file.hpp"
#include "cli/version.hpp"
#include "watch/one_round.hpp"

namespace druidwatch::cli {
namespace {

/// The readiness through a balancer may pass while the first query still hangs.
bool were_balancers_queried(const cluster::ClusterView& view) {
    return !view.druid || std::ranges::all_of(view.druid->balancers, [](const auto& balancer) {
        return balancer.query.newest() != nullptr;
    });
}

/// Whether the round may end. Some verdicts need a second answer, so the round goes on for a while
/// after all was asked.
bool nothing_is_unclear(const watch::Snapshot& snapshot) {
    for (const auto& cluster : snapshot.clusters) {
        if (!cluster.complete || !were_balancers_queried(cluster.view)) return false;
        if (std::ranges::count(cluster.health.parts, watch::PartState::unknown,
                               &watch::Part::state) > 0)
            return false;
        for (const auto& [row, verdicts] : cluster.evaluated) {
            for (const auto& verdict : verdicts) {
                if (verdict.state == invariants::State::unknown) return false;
            }
        }
    }
    return true;
}

/// The files whose change makes another login worth a try.
std::vector<std::filesystem::path> sources_of(const Startup& startup, const Options& options) {
    std::vector<std::filesystem::path> sources{options.config_file};
    for (const auto& [path, secret] : startup.secrets.values) sources.emplace_back(path);
    return sources;
}

}  // namespace

watch::SnapshotPtr look_once(const Startup& startup, const Options& options) {
    return look_once(startup, options, nothing_is_unclear);
}

watch::SnapshotPtr look_once(const Startup& startup, const Options& options,
                             bool (*is_enough)(const watch::Snapshot&)) {
    use_all_descriptors();
    auto config = startup.config;
    auto& poll_timeout = config.global.poll_timeout;
    const auto time_limit = options.timeout.value_or(2 * poll_timeout + 2s);
    // A silent node must be recognised before the time is up.
    poll_timeout = std::min(poll_timeout, time_limit * 4 / 5);
    const LoginMemoryFile file(path_of_login_memory(options.config_file));
    const auto logins =
        std::make_shared<probes::LoginMemory>(file.read(sources_of(startup, options)));
    if (isatty(STDIN_FILENO) != 0) logins->something_changed();  // a person tries again
    auto snapshot =
        watch::one_round({.config = config, .secrets = startup.secrets.values, .logins = logins},
                         {agent_name(options), std::string(version())}, {is_enough, time_limit});
    file.save(*logins);
    return snapshot;
}

}  // namespace druidwatch::cli
