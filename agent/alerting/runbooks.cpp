#include "alerting/runbooks.hpp"

#include <algorithm>

#include "base/answer_text.hpp"

namespace druidwatch::alerting {

const EmbeddedFile* find_runbook(std::string_view name) {
    const auto parts = split_at_first(name, '/');
    const auto tier = parts ? parse_tier(parts->before) : std::nullopt;
    const auto path = tier ? invariants::runbook_of({*tier, parts->after}) : std::string(name);
    const auto found = std::ranges::find(embedded_runbooks(), path, &EmbeddedFile::name);
    return found == embedded_runbooks().end() ? nullptr : &*found;
}

/// tests/checks/runbooks.py demands this form:
///
///     1. **Find out which members still serve.**
std::string_view first_step(const Alert& alert) {
    constexpr std::string_view mark = "\n1. **";
    const auto* runbook = find_runbook(invariants::runbook_of({alert.key.tier, alert.key.name}));
    if (!runbook || alert.over) return {};
    const auto rest = runbook->body.substr(runbook->body.find(mark) + mark.size());
    return rest.substr(0, rest.find("**"));
}

}  // namespace druidwatch::alerting
