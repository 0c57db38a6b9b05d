#include "incidents/objective.hpp"

#include <cmath>

#include <fmt/format.h>

namespace druidwatch::incidents {
namespace {

using history::PartState;

/// If more of a period is unknown or unrecorded, no objective counts as met.
constexpr double most_unknown_share = 0.01;

/// "12 of 43 minutes used"
std::string budget_in_words(double used, double allowed) {
    const bool in_minutes = allowed >= 120;
    const auto number = [&](double seconds) {
        const auto value = in_minutes ? seconds / 60 : seconds;
        return value < 10 ? fmt::format("{:.2g}", value) : fmt::format("{:.0f}", value);
    };
    return fmt::format("{} of {} {} used", number(used), number(allowed),
                       in_minutes ? "minutes" : "seconds");
}

}  // namespace

std::optional<double> availability_of(const StateTimes& times) {
    const auto proved = times.seconds_of(PartState::proved);
    const auto broken = times.seconds_of(PartState::broken);
    // The alert of another part may break a part that is not watched. Nothing can prove it.
    if (proved == 0 && broken <= times.seconds_of(PartState::not_watched)) return {};
    return proved / (proved + broken);
}

Judgement judge(const StateTimes& times, std::optional<double> objective) {
    const auto broken = times.seconds_of(PartState::broken);
    const auto known = times.seconds_of(PartState::proved) + broken;
    const auto unknown =
        times.seconds_of(PartState::unknown) + times.seconds_of(PartState::unrecorded);
    const bool is_enough_known = unknown <= most_unknown_share * (known + unknown);

    auto figure = as_percent(availability_of(times).value());
    if (!is_enough_known) figure += " of the known " + time_in_words(known);
    const auto rest = unknown > 0 ? fmt::format(" Not known for {}.", time_in_words(unknown)) : "";
    if (!objective) {
        const auto downtime = broken > 0 ? "; broken for " + time_in_words(broken) : "";
        return {.text = fmt::format("{}{}.{}", figure, downtime, rest)};
    }

    // Even if all of the unknown time was good, the objective may be missed.
    const auto allowed = (100 - *objective) / 100 * (is_enough_known ? known : known + unknown);
    const auto verdict = broken > allowed + 1e-6 ? ObjectiveVerdict::missed
                         : is_enough_known       ? ObjectiveVerdict::met
                                                 : ObjectiveVerdict::none;
    return {verdict, allowed,
            fmt::format("{}. {} against {} %; {}.{}",
                        verdict == ObjectiveVerdict::none
                            ? "no verdict, because too little is known"
                            : boost::describe::enum_to_string(verdict, ""),
                        figure, *objective, budget_in_words(broken, allowed), rest)};
}

std::string time_in_words(double seconds) {
    const auto length = round<milliseconds>(std::chrono::duration<double>(seconds));
    return length < 48h ? human(length) : fmt::format("{} d {} h", length / 24h, length % 24h / 1h);
}

std::string as_percent(double share) {
    return fmt::format("{} %", std::floor(share * 100'000 + 1e-7) / 1000);
}

}  // namespace druidwatch::incidents
