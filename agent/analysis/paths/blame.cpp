#include "analysis/paths/blame.hpp"

#include <algorithm>

namespace druidwatch::analysis {
namespace {

/// The first case that applies decides.
Blame find_culprit(const Path& path) {
    using enum Target::State;
    const auto first_that = [&](Target::State state) -> const Target* {
        const auto found = std::ranges::find(path.to_one_of, state, &Target::state);
        return found == path.to_one_of.end() ? nullptr : &*found;
    };
    if (path.source_has_no_target) return {Culprit::source};
    if (const auto* target = first_that(hangs_in_use)) return {Culprit::kept_target, *target};
    if (const auto* target = first_that(fails)) return {Culprit::target, *target};
    if (const auto* target = first_that(busy)) return {Culprit::busy_target, *target};
    if (const auto* target = first_that(pauses)) return {Culprit::target, *target};
    if (const auto* target = first_that(named)) return {Culprit::target, *target};
    if (path.fails_only_at_source) return {Culprit::source};
    if (path.is_wrong_at_all_sources) return {Culprit::data};
    if (path.source_was_in_outage) return {Culprit::late_checks};
    if (!first_that(works))
        return {first_that(has_returned) ? Culprit::late_checks : Culprit::unclear};
    if (const auto* target = first_that(being_dropped)) return {Culprit::leaving_target, *target};
    return {path.source_reaches_others ? Culprit::link : Culprit::source};
}

}  // namespace

Blame blame(const Path& path) {
    auto found = find_culprit(path);
    const bool hits_all = path.is_second_error || !found.excuses_source();
    found.stops_source = hits_all && !path.is_single_hang && !path.source_reaches_others;
    return found;
}

}  // namespace druidwatch::analysis
