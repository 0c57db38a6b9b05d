#pragma once

#include <optional>
#include <string>

#include <boost/describe/enum.hpp>

#include "incidents/state_times.hpp"

namespace druidwatch::incidents {

/// `none`: there is no objective, or too little of the period is known.
BOOST_DEFINE_ENUM_CLASS(ObjectiveVerdict, none, met, missed)

/// The availability of one part in a period, compared with an objective.
struct Judgement {
    ObjectiveVerdict verdict = ObjectiveVerdict::none;
    std::optional<double> allowed_seconds{};  ///< for which the part may be broken
    std::string text{};                       ///< "met. 99.97 % against 99.9 %; 12 of 43 …"
};

/// proved / (proved + broken). Time that is unknown or unrecorded is neither uptime nor downtime.
/// nullopt if the part was not watched, or nothing is known.
std::optional<double> availability_of(const StateTimes& times);

/// `objective` is in percent. The part must have an availability.
Judgement judge(const StateTimes& times, std::optional<double> objective);

/// "19 s", or "29 d 23 h".
std::string time_in_words(double seconds);
/// Rounds down, so that only a part without any loss has 100 %.
std::string as_percent(double share);

}  // namespace druidwatch::incidents
