#include "cli/cluster_access.hpp"

#include <algorithm>

#include <unistd.h>

#include "cli/files/open_counts_file.hpp"
#include "cli/startup.hpp"
#include "cli/version.hpp"

namespace druidwatch::cli {
namespace {

/// The files whose change makes another login worth a try.
std::vector<std::filesystem::path> sources_of(const Startup& startup, const Options& options) {
    std::vector<std::filesystem::path> sources{options.config_file};
    for (const auto& [path, secret] : startup.secrets.values) sources.emplace_back(path);
    return sources;
}

}  // namespace

watch::SnapshotPtr ClusterAccess::look(const Startup& startup, watch::Purpose purpose,
                                       watch::LocalAgent::IsEnough is_enough) {
    use_all_descriptors();
    auto config = startup.config;
    auto& poll_timeout = config.global.poll_timeout;
    const auto time_limit = options_.timeout.value_or(2 * poll_timeout + 2s);
    // A silent node must be recognised before the time is up.
    poll_timeout = std::min(poll_timeout, time_limit * 4 / 5);
    const auto logins =
        std::make_shared<probes::LoginMemory>(memory_.read(sources_of(startup, options_)));
    if (isatty(STDIN_FILENO) != 0) {
        logins->something_changed();  // a person tries again
    } else {
        gates_.remember(read_open_counts(options_));
    }
    agent_.emplace(gates_,
                   watch::Settings{std::move(config), startup.secrets.values, purpose, logins},
                   watch::AgentInfo{agent_name(options_), std::string(version())});
    adviser_.emplace(gates_, agent_->board(), [this] { return agent_->settings(); });
    return await(agent_->first_view(std::move(is_enough), time_limit));
}

ClusterAccess::~ClusterAccess() {
    constexpr milliseconds patience = 500ms;
    loop_.run_task(gates_.let_requests_end(patience), loop_.in(patience));
    if (agent_) {
        memory_.save(*settings().logins);
        save_open_counts(options_, gates_.open_counts());
    }
    loop_.stop();
    loop_.run();  // ends all tasks
}

}  // namespace druidwatch::cli
