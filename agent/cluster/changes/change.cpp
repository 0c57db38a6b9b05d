#include "cluster/changes/change.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <span>

#include <fmt/ranges.h>

#include "base/human_time.hpp"
#include "base/stable_sort.hpp"

namespace druidwatch::cluster {
namespace {

using ChangeAction = Change::Action;

/// A Historical with many segments needs minutes to start.
constexpr milliseconds restarts_follow_within = 15min;

std::string_view verb_for_process(ChangeAction action) {
    if (action == ChangeAction::came) return "joined the cluster";
    if (action == ChangeAction::went) return "left the cluster";
    if (action == ChangeAction::stopped) return "stopped";
    return action == ChangeAction::started ? "started" : "changed";
}

std::string what_happened(const Change& change) {
    using enum Change::Kind;
    using enum ChangeAction;
    const auto& subject = change.subject;
    const auto action = change.action;
    const auto* verb = action == came ? "was added" : action == went ? "was removed" : "changed";
    if (action == too_many)
        return fmt::format(
            "There were too many changes{}{}, so today's further ones are not stored",
            subject.empty() ? "" : " of ", subject);
    switch (change.kind) {
        case process:
            return fmt::format("{} {}", subject, verb_for_process(action));
        case rules:
            if (change.data_source.empty()) return "The default rules changed";
            return fmt::format("The rules of {} changed", subject);
        case coordinator_config:
            return "The Coordinator's dynamic configuration changed";
        case overlord_config:
            return "The Overlord's dynamic configuration changed";
        case compaction:
            if (subject.empty()) return "The compaction configuration changed";
            return fmt::format("The compaction configuration of {} {}", subject, verb);
        case lookup:
            return fmt::format("The lookup {} {}", subject, verb);
        case supervisor:
            if (action == changed) return fmt::format("The spec of {} changed", subject);
            if (action == went) verb = "was terminated";
            if (action == stopped) verb = "was suspended";
            if (action == started) verb = "was resumed";
            return fmt::format("The supervisor {} {}", subject, verb);
        case data_source:
            return fmt::format("The data source {} {}", subject,
                               action == came ? "appeared" : "disappeared");
    }
    std::unreachable();
}

std::string with_differences(const std::string& what, const std::vector<std::string>& differences,
                             std::size_t further) {
    if (differences.empty()) return what + '.';
    return fmt::format("{}: {}.", what, list_some(differences, further));
}

/// What is left of all changes of one process.
struct ProcessOutcome {
    int restarts = 0;
    std::optional<ChangeAction> last{};  ///< nullopt if only its settings have changed

    void add(ChangeAction action) {
        if (action == ChangeAction::changed) return;
        if (action == ChangeAction::started && last == ChangeAction::stopped) ++restarts;
        last = action;
    }
    bool is_restarted() const { return restarts > 0 && last == ChangeAction::started; }
};

/// "12 processes were restarted (b1, b2, b3 and 9 more), and h1 stopped: version 32 → 33."
std::string describe_processes(std::span<const Change* const> changes) {
    std::map<std::string_view, ProcessOutcome> outcomes;
    std::vector<std::string_view> in_order;
    std::vector<std::string> differences;
    std::set<std::string_view> known;
    std::size_t further = 0;
    for (const auto* change : changes) {
        if (!outcomes.contains(change->subject)) in_order.push_back(change->subject);
        outcomes[change->subject].add(change->action);
        further = std::max(further, change->further_differences);
        for (const auto& one : change->differences) {
            if (known.insert(one).second) differences.push_back(one);
        }
    }
    std::map<std::string_view, std::vector<std::string>> by_verb;  // the restarts have none
    for (const auto node : in_order) {
        const auto& outcome = outcomes[node];
        const auto verb = verb_for_process(outcome.last.value_or(ChangeAction::changed));
        by_verb[outcome.is_restarted() ? "" : verb].emplace_back(node);
    }
    std::vector<std::string> clauses;
    for (const auto& [verb, nodes] : by_verb) {
        if (nodes.size() > 1) {
            clauses.push_back(fmt::format("{} processes {} ({})", nodes.size(),
                                          verb.empty() ? "were restarted" : verb,
                                          list_some(nodes)));
            continue;
        }
        clauses.push_back(
            fmt::format("{} {}", nodes.front(), verb.empty() ? "was restarted" : verb));
        if (const auto times = outcomes[nodes.front()].restarts; verb.empty() && times > 1)
            clauses.back() += fmt::format(" {} times", times);
    }
    return with_differences(fmt::format("{}", fmt::join(clauses, ", and ")), differences, further);
}

}  // namespace

void Change::set_differences(std::vector<std::string> all) {
    further_differences = all.size() - std::min(all.size(), most_differences);
    all.resize(all.size() - further_differences);
    differences = std::move(all);
}

std::string list_some(const std::vector<std::string>& all, std::size_t further) {
    constexpr std::size_t most = 3;
    auto text = fmt::format("{}", fmt::join(all | std::views::take(most), ", "));
    const auto left_out = all.size() - std::min(all.size(), most) + further;
    return left_out == 0 ? text : fmt::format("{} and {} more", text, left_out);
}

std::string describe(const Change& change) {
    constexpr milliseconds nearly_exact = 30s;
    auto text =
        with_differences(what_happened(change), change.differences, change.further_differences);
    if (!change.author.empty() || !change.comment.empty())
        text += fmt::format(" By {}{}.", change.author.empty() ? "somebody" : change.author,
                            change.comment.empty() ? "" : fmt::format(": \"{}\"", change.comment));
    if (change.not_before && change.at - *change.not_before > nearly_exact)
        text += fmt::format(" It may have happened as early as {}.", human(*change.not_before));
    return text;
}

std::vector<ChangeLine> lines_of(std::vector<const Change*> changes) {
    stable_sort_by(changes, &Change::at);
    std::vector<ChangeLine> lines;
    std::vector<const Change*> row;
    std::set<std::string_view> changed_in_row;
    const auto end_row = [&] {
        if (row.empty()) return;
        lines.push_back(
            {row.front()->at, row.back()->at, Change::Kind::process, describe_processes(row)});
        row.clear();
        changed_in_row.clear();
    };
    for (const auto* change : changes) {
        if (change->kind != Change::Kind::process || change->action == ChangeAction::too_many) {
            lines.push_back({change->at, change->at, change->kind, describe(*change)});
            continue;
        }
        if (!row.empty() && change->at - row.back()->at > restarts_follow_within) end_row();
        // A wrong setting and its repair are two lines.
        if (change->action == ChangeAction::stopped && changed_in_row.contains(change->subject))
            end_row();
        if (!change->differences.empty()) changed_in_row.insert(change->subject);
        row.push_back(change);
    }
    end_row();
    stable_sort_by(lines, &ChangeLine::at);
    return lines;
}

}  // namespace druidwatch::cluster
