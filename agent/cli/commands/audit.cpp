#include <cstdio>

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "cli/audit/collect.hpp"
#include "cli/audit/json.hpp"
#include "cli/audit/requirements.hpp"
#include "cli/audit/text.hpp"
#include "cli/cluster_access.hpp"
#include "cli/commands/commands.hpp"
#include "cli/default_config.hpp"
#include "cli/first_view.hpp"
#include "cli/startup.hpp"
#include "cli/terminal.hpp"

namespace druidwatch::cli {

int audit(const Options& options) {
    report_default_config(options);
    ClusterAccess access(options);
    const auto startup = prepare(options, &access);
    if (!startup) {
        for (const auto& line : startup.error()) fmt::print(stderr, "{}\n", line);
        return 3;
    }
    for (const auto& obstacle : startup->obstacles) print_message(obstacle);
    const auto snapshot = access.look(*startup, watch::Purpose::command, nothing_is_unclear);
    if (const auto lack = lack_of_quickstart(options, *snapshot); !lack.empty()) {
        print_message(lack);
        return 3;
    }
    const auto answers =
        access.await(auditing::collect(access.gates(), access.settings(), *snapshot));
    std::vector<auditing::ClusterAudit> audits;
    for (std::size_t i = 0; i < answers.size(); ++i) {
        audits.push_back(
            auditing::audit_cluster(snapshot->clusters[i], answers[i], snapshot->taken.mono));
        audits.back().gaps = gaps_of(*snapshot, snapshot->clusters[i]);
    }
    for (auto& loss : access.await(access.adviser().advise_on_losses()))
        std::ranges::find(audits, loss.cluster, &auditing::ClusterAudit::cluster)
            ->losses.push_back(loss);
    fmt::print("{}", as_utf8(options.format == OutputFormat::json
                                 ? auditing::json_of(audits, snapshot->taken.wall)
                                 : auditing::text_of(audits)));
    return auditing::exit_status(audits);
}

}  // namespace druidwatch::cli
