#include "cli/replay/replay_report.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "invariants/catalog.hpp"

namespace druidwatch::cli {
namespace {

namespace json = boost::json;
using history::AlertChange;
using history::Event;
using recording::Happened;
using recording::Stretch;

/// Two replays evaluate at slightly different moments.
constexpr milliseconds same_moment{1'500};

std::string name_of_alert(const Event& event) {
    const auto& alert = std::get<AlertChange>(event.what);
    return fmt::format("{} ({} {}{}{})", invariants::alert_name(alert.name), event.cluster,
                       event.tier, alert.node.empty() ? "" : " ", alert.node);
}

std::string text_of_event(const Event& event, const Look& look) {
    const auto when = rfc3339(event.at);
    const auto* alert = std::get_if<AlertChange>(&event.what);
    if (alert == nullptr) {
        return fmt::format("{}  {} {}: {}\n", when, event.cluster, event.tier,
                           without_control_characters(sentence(event)));
    }
    if (alert->resolved)
        return fmt::format("{}  resolved {}\n", when,
                           without_control_characters(name_of_alert(event)));
    auto text = fmt::format("{}  {} {}\n", when,
                            painted(alert->severity, colour_of_severity(alert->severity), look),
                            without_control_characters(name_of_alert(event)));
    text += indented(alert->description, Colour::none, look);
    if (!alert->cause.empty()) text += indented("cause: " + alert->cause, Colour::none, look);
    for (const auto& [who, said, at] : alert->evidence) {
        text += indented(fmt::format("{}: {} ({})", who, said, rfc3339(at)), Colour::dim, look);
    }
    return text;
}

bool is_fired(const Event& event) { return kind_of(event) == history::Kind::alert_fired; }

/// Two alerts are about the same fault if it began at the same moment.
bool is_same_moment(WallTime one, WallTime other) {
    return std::chrono::abs(one - other) < same_moment;
}

/// Finds the alert that fired because of the same fault. nullptr if there is none.
const Event* find_same(const Event& event, const std::vector<Event>& events) {
    const auto& alert = std::get<AlertChange>(event.what);
    const auto found = std::ranges::find_if(events, [&](const Event& other) {
        return is_fired(other) && name_of_alert(other) == name_of_alert(event) &&
               is_same_moment(std::get<AlertChange>(other.what).since, alert.since);
    });
    return found == events.end() ? nullptr : &*found;
}

/// All alerts that fired, each once. `events` may lack one that fired while nothing was recorded.
std::vector<Event> fired_alerts(const Happened& happened) {
    auto all = happened.firing;
    std::ranges::copy_if(happened.events, std::back_inserter(all), [&](const Event& event) {
        return is_fired(event) && !find_same(event, happened.firing);
    });
    return all;
}

/// Whether the alert fires in the stretch. It may have fired before.
bool fires_in(const Stretch& stretch, const Happened& happened, const Event& event) {
    return stretch.has(event) || find_same(event, happened.firing);
}

/// Whether the fault of this event still waited for the end of its hold when the replay ended.
bool is_pending(const Event& event, const Happened& happened) {
    const auto& what = std::get<AlertChange>(event.what);
    return std::ranges::any_of(happened.pending, [&](const alerting::Alert& alert) {
        const auto& key = alert.key;
        return key.cluster == event.cluster && name_of(key.tier) == event.tier &&
               key.name == what.name && key.node == what.node &&
               is_same_moment(alert.violated_since, what.since);
    });
}

/// "critical instead of warning, later by 30 s"; empty if nothing differs.
std::string text_of_difference(const Event& was, const Event& would) {
    std::vector<std::string> all;
    const auto& before = std::get<AlertChange>(was.what).severity;
    const auto& after = std::get<AlertChange>(would.what).severity;
    if (before != after) all.push_back(fmt::format("{} instead of {}", after, before));
    const auto by = would.at - was.at;
    if (by > same_moment) all.push_back("later by " + human(by));
    if (by < -same_moment) all.push_back("earlier by " + human(-by));
    return fmt::format("{}", fmt::join(all, ", "));
}

/// When an alert fired, and how severe it was; null if it did not fire.
json::value json_of_firing(const std::optional<Event>& event) {
    if (!event) return nullptr;
    return json::object{{"at", rfc3339(event->at)},
                        {"severity", std::get<AlertChange>(event->what).severity}};
}

}  // namespace

std::string replay_text(const Happened& happened, const Stretch& stretch, const Look& look) {
    std::string text;
    if (!happened.firing.empty()) {
        text = fmt::format("Already firing at {}:\n", rfc3339(stretch.from));
        for (const auto& event : happened.firing) text += text_of_event(event, look);
        text += "After that:\n";
    }
    bool has_more_than_changes = false;
    for (const auto& event : happened.events) {
        if (!stretch.has(event)) continue;
        text += text_of_event(event, look);
        has_more_than_changes = has_more_than_changes || kind_of(event) != history::Kind::change;
    }
    if (has_more_than_changes) return text;
    const bool is_whole =
        happened.coverage.damage.empty() && happened.coverage.gaps(stretch).empty();
    return text +
           (is_whole ? "No alert fired, and no leader changed.\n"
                     : "A part is missing. In the rest, no alert fired, and no leader changed.\n");
}

std::string coverage_text(const recording::Coverage& coverage, const Stretch& stretch,
                          const Look& look) {
    std::string text;
    const auto& recorded = coverage.recorded;
    if (!recorded.empty())
        text = fmt::format("This replay covers {} to {}.\n", rfc3339(recorded.front().from),
                           rfc3339(recorded.back().to));
    const auto warn = [&](const std::string& line) {
        text += painted(without_control_characters(line), Colour::yellow, look) + "\n";
    };
    for (const auto& [from, to] : coverage.gaps(stretch))
        warn(fmt::format("Gap: nothing was recorded from {} to {} ({}).", rfc3339(from),
                         rfc3339(to), human(to - from)));
    for (const auto& where : coverage.damage) warn(fmt::format("Damaged: {}.", where));
    return text;
}

json::object coverage_json(const recording::Coverage& coverage, const Stretch& stretch) {
    const auto array_of = [](const std::vector<Stretch>& stretches) {
        json::array array;
        for (const auto& [from, to] : stretches)
            array.push_back(json::object{{"from", rfc3339(from)}, {"to", rfc3339(to)}});
        return array;
    };
    return {{"recorded", array_of(coverage.recorded)},
            {"gaps", array_of(coverage.gaps(stretch))},
            {"damage", json::value_from(coverage.damage)}};
}

std::vector<Difference> differences(const Happened& was, const Happened& would,
                                    const Stretch& stretch) {
    const auto before = fired_alerts(was);
    const auto after = fired_alerts(would);
    std::vector<Difference> all;
    for (const auto& event : before) {
        const auto* same = find_same(event, after);
        if (!fires_in(stretch, was, event) && !(same && fires_in(stretch, would, *same))) continue;
        if (same) {
            const auto text = text_of_difference(event, *same);
            if (!text.empty()) all.push_back({event, *same, text, Colour::bold});
        } else if (is_pending(event, would)) {
            all.push_back(
                {event,
                 {},
                 fmt::format("had not fired at {}, when the replay ends", rfc3339(would.end)),
                 Colour::bold});
        } else {
            all.push_back({event, {}, "would not fire", Colour::green});
        }
    }
    for (const auto& event : after) {
        if (fires_in(stretch, would, event) && !find_same(event, before)) {
            all.push_back({{}, event, "would also fire", Colour::yellow});
        }
    }
    std::ranges::sort(all, {}, [](const Difference& one) {
        return std::pair(one.alert().at, name_of_alert(one.alert()));
    });
    return all;
}

std::string difference_text(const std::vector<Difference>& all, const Look& look) {
    if (all.empty()) {
        return "The same alerts would fire at the same times. Maintenance windows are not "
               "compared.\n";
    }
    std::string text;
    for (const auto& one : all) {
        text += fmt::format("{}  {}: {}\n", rfc3339(one.alert().at),
                            without_control_characters(name_of_alert(one.alert())),
                            painted(one.text, one.colour, look));
    }
    return text;
}

boost::json::array difference_json(const std::vector<Difference>& all) {
    json::array array;
    for (const auto& one : all) {
        const auto& event = one.alert();
        const auto& alert = std::get<AlertChange>(event.what);
        array.push_back(json::object{{"druid_cluster", event.cluster},
                                     {"tier", event.tier},
                                     {"alert", invariants::alert_name(alert.name)},
                                     {"node", alert.node},
                                     {"since", rfc3339(alert.since)},
                                     {"was", json_of_firing(one.was)},
                                     {"would", json_of_firing(one.would)},
                                     {"text", one.text}});
    }
    return array;
}

}  // namespace druidwatch::cli
