#include "invariants/failing_checks.hpp"

#include <map>
#include <set>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/queries/brokers.hpp"
#include "cluster/all_checks.hpp"

namespace druidwatch::invariants {
namespace {

using cluster::CheckInfo;

bool is_refusal(const Failure& failure) {
    return cluster::probe_status_of(failure.reason) == cluster::ProbeStatus::not_allowed;
}

// The error that the probe has made a part of an answer; empty if there is none.

std::string_view error_in(const auto&) { return {}; }
std::string_view error_in(const cluster::SampleCoverage& search) {
    return search.servers.empty() ? std::string_view(search.error) : std::string_view();
}
std::string_view error_in(const cluster::TaskList& list) {
    return list.is_known ? "" : "HTTP 403 or 404";
}

/// The description of a timeout has its length, which changes with each request.
std::string error_of(const Failure& failure) {
    return failure.reason == Reason::timed_out ? failure.attempted + ": no answer in time"
                                               : analysis::describe(failure);
}

// Whether the node, as it is set up and with its present role, can't answer the check at all.

bool is_not_offered(const auto&, const CheckInfo&, Monotonic, const Failure*) { return false; }

/// A standby does not repeat the checks that it has failed as the leader.
bool is_not_offered(const cluster::Master& master, const CheckInfo& check, Monotonic asked,
                    const Failure*) {
    const auto* role =
        check.tier == Tier::master ? nullptr : master.role(cluster::role_of(check.tier));
    return role && role->did_not_lead && asked < role->did_not_lead->last.from;
}

bool is_not_offered(const cluster::Broker& broker, const CheckInfo& check, Monotonic,
                    const Failure*) {
    return !check.request.sql.empty() && is_sql_off(broker);
}

bool is_not_offered(const cluster::Balancer&, const CheckInfo& check, Monotonic,
                    const Failure* failure) {
    return &check == &cluster::checks::answered_by && cluster::hides_backend(failure);
}

/// False if the node is down, starts, or fails its work. Other alerts tell of that.
template <class Node>
bool works_otherwise(const Node& node, Tier tier, const Facts& facts) {
    if constexpr (std::same_as<Node, cluster::ZooKeeperView>) {
        return facts.ensemble->proven;
    } else {
        bool works =
            facts.status_of(cluster::tier_of_process(tier), node.node).status == Status::answers;
        if constexpr (requires { node.ready; }) {
            const auto* is_ready = node.ready.current(facts.now);
            works = works && is_ready && *is_ready;
        }
        for_each_check(cluster::checks_of<Node>, [&](const auto& check) {
            const bool shows_work =
                check.signal != cluster::Signal::none && check.failure.is_judged_by_rules;
            const auto* failure =
                shows_work && check.of(node) ? check.of(node)->failure(facts.now) : nullptr;
            works = works && (!failure || is_refusal(*failure));
        });
        return works;
    }
}

/// The last request of one check at one node, which has failed.
struct FailedRequest {
    cluster::CheckId id;
    Monotonic asked;
    std::string error;
    bool is_timeout = false;
};

template <class Node, class T>
std::optional<FailedRequest> failed_request(const Node& node, const cluster::Check<Node, T>& check,
                                            const Facts& facts) {
    const auto* history = check.failure.is_judged_by_rules ? nullptr : check.of(node);
    if (!history) return {};
    const auto* failure = history->failure(facts.now);
    const auto* answer = history->current(facts.now);
    if (failure ? is_refusal(*failure) : !answer || error_in(*answer).empty()) return {};
    const auto* seen = history->newest();
    if (is_not_offered(node, check, seen->asked.mono, failure) ||
        !works_otherwise(node, check.tier, facts))
        return {};
    return FailedRequest{{check, node.node},
                         seen->asked.mono,
                         failure ? error_of(*failure) : std::string(error_in(*answer)),
                         failure && failure->reason == Reason::timed_out};
}

std::vector<FailedRequest> failed_requests(const Facts& facts) {
    std::vector<FailedRequest> all;
    cluster::for_each_table(facts.view, [&](const auto& nodes, const auto& table) {
        for (const auto& node : nodes) {
            for_each_check(table, [&](const auto& check) {
                if (auto failed = failed_request(node, check, facts))
                    all.push_back(*std::move(failed));
            });
        }
    });
    return all;
}

/// When each of the failed checks was last sent to a node that has answered it, and has not failed
/// it since.
std::map<const CheckInfo*, Monotonic> last_answers(const std::vector<FailedRequest>& failed,
                                                   const Facts& facts) {
    std::map<const CheckInfo*, Monotonic> times;
    for (const auto& request : failed) times.try_emplace(&request.id.check);
    for_each_history(facts.view, [&](const cluster::CheckId& id, const auto& history) {
        const auto time = times.find(&id.check);
        const auto* answer = time == times.end() ? nullptr : history.current(facts.now);
        if (answer && error_in(*answer).empty())
            time->second = std::max(time->second, history.newest()->asked.mono);
    });
    return times;
}

}  // namespace

cluster::FailingChecks follow_failing_checks(const Evaluation& evaluation, const Facts& facts) {
    auto failed = failed_requests(facts);
    if (failed.empty()) return {};
    const bool is_outage = has_outage(evaluation);
    auto answered = last_answers(failed, facts);
    const auto& before = facts.view.failing_checks;
    cluster::FailingChecks all;
    for (auto& [id, asked, error, is_timeout] : failed) {
        if (is_timeout && is_outage) continue;  // many requests wait for what is down
        cluster::FailingChecks::key_type key{id.check.id, id.node};
        const auto known = before.find(key);
        const auto since = known == before.end() ? facts.now : known->second.since;
        const bool is_answered_elsewhere = answered[&id.check] > std::min(since, asked);
        // The Brokers take turns with some checks. Then the next one has repeated the request.
        const bool keeps_failing = facts.now - std::max(since, asked) < check_is_repeated_within
                                       ? asked - since >= check_fails_for
                                       : !is_answered_elsewhere;
        all.try_emplace(std::move(key),
                        cluster::FailingCheck{&id.check, std::move(error), since, keeps_failing,
                                              is_answered_elsewhere});
    }
    return all;
}

Gaps gaps_of_failing_checks(const cluster::ClusterView& view) {
    struct AtNodes {
        std::string_view error;
        std::vector<std::string> nodes{};
    };
    std::map<std::pair<std::string_view, std::string_view>, AtNodes> by_id_and_title;
    for (const auto& [key, failing] : view.failing_checks) {
        if (!failing.keeps_failing) continue;
        const auto& [id, node] = key;
        by_id_and_title.try_emplace({id, failing.check->title}, AtNodes{failing.error})
            .first->second.nodes.push_back(node);
    }
    Gaps gaps;
    for (auto& [names, at] : by_id_and_title)
        gaps.push_back(
            gap_of_check(names.second, std::move(at.nodes), at.error, Remedy::repair_check));
    return gaps;
}

std::vector<HiddenPage> hidden_pages(const cluster::ClusterView& view) {
    std::vector<HiddenPage> pages;
    std::set<const CheckInfo*> told;
    for (const auto& [key, failing] : view.failing_checks) {
        const auto& check = *failing.check;
        if (failing.is_answered_elsewhere || !told.insert(&check).second) continue;
        const auto& node = key.second;
        if (const auto* row = page_that_depends_on(check))
            pages.push_back({row, node,
                             fmt::format(R"(The check "{}" fails at {} ({}).)", check.title, node,
                                         failing.error),
                             failing.keeps_failing});
    }
    return pages;
}

const Invariant* page_that_depends_on(const CheckInfo& check) {
    if (check.failure.hidden_page.empty()) return nullptr;
    const auto rows = catalog();
    const auto found = std::ranges::find(rows, check.failure.hidden_page,
                                         [](const Invariant& row) { return to_string(row.id); });
    return found == rows.end() ? nullptr : &*found;
}

}  // namespace druidwatch::invariants
