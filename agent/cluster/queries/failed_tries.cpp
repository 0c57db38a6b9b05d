#include "cluster/queries/failed_tries.hpp"

namespace druidwatch::cluster {
namespace {

void count_success(const Try& success, std::vector<FailedTries>& all) {
    const auto was_reached = [&](const std::string& server) {
        return std::ranges::binary_search(success.servers, server);
    };
    for (auto& failed : all) {
        failed.has_any_passed |= success.asked.mono > failed.since.mono;
        if (failed.is_error_of_broker) {
            failed.weight = 0;  // the windows of SELECT 1 show a Broker that fails at random
        } else if (std::ranges::all_of(failed.suspects, was_reached)) {
            --failed.weight;
        } else {
            std::erase_if(failed.suspects, was_reached);
        }
    }
    std::erase_if(all, [](const FailedTries& failed) { return failed.weight <= 0; });
}

void count_failure(const Try& failure, std::vector<FailedTries>& all) {
    const auto possible =
        failure.host.empty() ? std::span(failure.servers) : std::span(&failure.host, 1);
    const auto is_possible = [&](const std::string& server) {
        return std::ranges::binary_search(possible, server);
    };
    auto failed = std::ranges::find_if(all, [&](const FailedTries& one) {
        return std::ranges::any_of(one.suspects, is_possible);
    });
    if (failed != all.end()) {
        std::erase_if(failed->suspects, std::not_fn(is_possible));
        failed->is_confirmed = true;
    } else {
        if (all.size() == FailedTries::most_per_broker) all.pop_back();
        const auto since = failure.failing_since.value_or(failure.asked);
        failed = all.insert(all.end(), {.suspects = {possible.begin(), possible.end()},
                                        .since = since,
                                        .is_confirmed = since.mono < failure.asked.mono});
    }
    failed->last = &failure;
    failed->weight = std::min(failed->weight + 1, FailedTries::most_weight);
    if (failure.has_timed_out()) failed->timed_out_at = failure.answered.mono;
    if (failure.has_timed_out() || !failure.host.empty()) failed->is_error_of_broker = false;
}

std::vector<FailedTries> at_last_round(const DruidView& druid, const TriesOf& of,
                                       const ObservationHistory<SampleRound>& rounds) {
    if (!rounds.newest()) return {};
    return failed_tries(QueryLog::tries(druid, of), rounds.stale_after(),
                        rounds.newest()->answered.mono);
}

}  // namespace

std::vector<FailedTries> failed_tries(std::span<const Try> tries, milliseconds stale_after,
                                      Monotonic now) {
    std::vector<FailedTries> all;
    const auto forget_stale_at = [&](Monotonic time) {
        std::erase_if(all, [&](const FailedTries& failed) {
            return time - failed.last->answered.mono > stale_after;
        });
    };
    for (const auto& one : tries) {
        if (one.outcome == Try::Outcome::fails_without_data) {
            std::erase_if(all, std::mem_fn(&FailedTries::is_error_of_broker));
            continue;
        }
        forget_stale_at(one.asked.mono);
        if (one.has_failed()) {
            count_failure(one, all);
        } else {
            count_success(one, all);
        }
    }
    forget_stale_at(now);
    return all;
}

std::vector<FailedTries> failed_samples(const DruidView& druid, const Broker& broker) {
    return at_last_round(druid, {TriesOf::Kind::samples, broker.node}, broker.sample_queries);
}

std::vector<FailedTries> failed_large_samples(const DruidView& druid, const Broker& broker) {
    return at_last_round(druid, {TriesOf::Kind::large_samples, broker.node}, broker.large_samples);
}

std::set<std::string> suspects_of(std::span<const FailedTries> all) {
    std::set<std::string> servers;
    for (const auto& failed : all) servers.insert(failed.suspects.begin(), failed.suspects.end());
    return servers;
}

}  // namespace druidwatch::cluster
