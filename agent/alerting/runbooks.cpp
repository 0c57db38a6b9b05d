#include "alerting/runbooks.hpp"

#include <algorithm>

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

#include "base/answer_text.hpp"
#include "base/text.hpp"

namespace druidwatch::alerting {
namespace {

constexpr std::string_view start_of_marks = "\n<!--";

std::string as_query_value(std::string_view value) {
    return boost::urls::encode(value, boost::urls::unreserved_chars);
}

/// tests/checks/runbooks.py demands this form, and a heading after the last step:
///
///     3. **Start the member.** More words,
///        and more lines that are indented or empty.
std::string_view numbered_step(std::string_view runbook, std::string_view number) {
    const auto step = runbook.substr(runbook.find(concatenate("\n", number, ". **")) + 1);
    auto end = step.find('\n') + 1;
    while (step[end] == ' ' || step[end] == '\n') end = step.find('\n', end) + 1;
    return step.substr(0, end);
}

}  // namespace

const EmbeddedFile* find_runbook(std::string_view name) {
    const auto parts = split_at_first(name, '/');
    const auto tier = parts ? parse_tier(parts->before) : std::nullopt;
    const auto path = tier ? invariants::runbook_of({*tier, parts->after}) : std::string(name);
    const auto found = std::ranges::find(embedded_runbooks(), path, &EmbeddedFile::name);
    return found == embedded_runbooks().end() ? nullptr : &*found;
}

std::vector<std::string> runbooks_called(std::string_view name) {
    if (name.ends_with(".md")) name.remove_suffix(3);
    const auto folder = name.substr(0, name.find('/') + 1);
    name.remove_prefix(folder.size());
    if (const auto prefix = invariants::alert_name(""); name.starts_with(prefix))
        name.remove_prefix(prefix.size());
    if (auto whole = concatenate(folder, name); find_runbook(whole)) return {std::move(whole)};
    std::vector<std::string> names;
    for (const auto& file : embedded_runbooks()) {
        if (folder.empty() && file.name.ends_with(concatenate("/", name)))
            names.emplace_back(file.name);
    }
    return names;
}

std::string runbook_query(std::string_view cluster) {
    return cluster.empty() ? "" : "?cluster=" + as_query_value(cluster);
}

std::string runbook_query(const AlertKey& alert) {
    if (alert.cluster.empty()) return {};
    return concatenate(runbook_query(alert.cluster), "&tier=", name_of(alert.tier),
                       alert.node.empty() ? "" : "&node=", as_query_value(alert.node));
}

///     <!-- culprit=pg1 culprit=db1 repair=3 -->
std::vector<std::string> marks_of(std::string_view runbook, std::string_view mark) {
    const auto line = runbook.substr(std::min(runbook.rfind(start_of_marks), runbook.size()));
    const auto key = concatenate(" ", mark, "=");
    std::vector<std::string> values;
    for (auto at = line.find(key); at != line.npos; at = line.find(key, at + 1)) {
        const auto value = line.substr(at + key.size());
        values.emplace_back(value.substr(0, value.find(' ')));
    }
    return values;
}

std::string_view without_marks(std::string_view runbook) {
    return runbook.substr(0, runbook.rfind(start_of_marks));
}

std::string_view repair_step(std::string_view runbook, const Alert& alert) {
    if (alert.over || alert.basis == Basis::remembered || alert.is_intermittent ||
        alert.state == AlertState::resolved)
        return {};
    auto numbers = marks_of(runbook, concatenate("repair-", alert.runbook_case));
    if (numbers.empty() && !alert.nodes.empty()) numbers = marks_of(runbook, "repair");
    return numbers.empty() ? "" : numbered_step(runbook, numbers.front());
}

std::string_view first_step(const Alert& alert) {
    const auto* runbook = find_runbook(invariants::runbook_of({alert.key.tier, alert.key.name}));
    if (!runbook || alert.over) return {};
    auto step = repair_step(runbook->body, alert);
    if (step.empty()) step = numbered_step(runbook->body, "1");
    step.remove_prefix(step.find("**") + 2);
    return step.substr(0, step.find("**"));
}

}  // namespace druidwatch::alerting
