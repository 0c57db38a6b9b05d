#include "incidents/incident.hpp"

#include <fmt/ranges.h>

#include "config/values.hpp"

namespace druidwatch::incidents {
namespace {

using invariants::Severity;

/// What users lose in an outage of each part.
constexpr history::ByPart<std::string_view> impact_of_outage{
    "No leader can be elected, and Druid does not notice servers that come or go.",
    "New tasks can't start, and new segments can't be published.",
    "New segments are not loaded, and lost replicas are not replaced.",
    "New tasks can't start, and supervisors don't run.",
    "Queries fail.",
    "Queries return less data.",
    "New data does not arrive."};

/// An outage of the part is worse than what a row says of itself.
std::string_view impact_on(std::size_t part, const std::vector<Fault>& faults) {
    std::string_view own;
    for (const auto& fault : faults) {
        const auto* row = fault.parts[part] ? invariants::find({fault.tier, fault.name}) : nullptr;
        if (row && row->impact.empty() && (fault.fires || own.empty()))
            return impact_of_outage[part];
        if (row && own.empty()) own = row->impact;
    }
    return own.empty() ? impact_of_outage[part] : own;
}

template <class T>
void add_once(std::vector<T>& all, const T& one) {
    if (std::ranges::find(all, one) == all.end()) all.push_back(one);
}

/// The cause may also be a warning that breaks no part, such as the dead leader for NoLeader.
bool has_cause_among(const Fault& fault, const std::vector<Fault>& faults) {
    const auto* row = invariants::find({fault.tier, fault.name});
    return row && std::ranges::any_of(faults, [&](const Fault& other) {
               const invariants::InvariantId id{other.tier, other.name};
               return std::ranges::count(row->because_of, id) > 0;
           });
}

/// `fault` is the fault of the course, as it is now.
void add_to(FaultCourse& course, const Fault& fault) {
    // After its cause, a consequence goes on for a while: ZooKeeper is back, and the masters elect.
    constexpr Duration recovery = 1min;
    if (fault.is_consequence) course.recovery_left = recovery;
    auto& known = course.fault;
    course.ended.reset();
    // Before a hold is over, the nodes are only suspected.
    if (!known.fires && (known.nodes.empty() || (fault.fires && !fault.nodes.empty())))
        known.nodes = fault.nodes;
    if (fault.fires) {
        for (const auto& node : fault.nodes) add_once(known.nodes, node);
    }
    known.parts |= fault.parts;
    known.is_critical = known.is_critical || fault.is_critical;
    known.fires = known.fires || fault.fires;
    known.is_intermittent = known.is_intermittent || fault.is_intermittent;
}

}  // namespace

std::string FaultCourse::effect() const {
    std::vector<std::string_view> sentences;
    for (std::size_t part = 0; part < fault.parts.size(); ++part) {
        if (fault.parts[part]) add_once(sentences, impact_on(part, {fault}));
    }
    if (sentences.empty()) return "Not known. The whole cluster may be down.";
    return fmt::format("{}", fmt::join(sentences, " "));
}

Duration FaultCourse::harm() const {
    constexpr int weight_of_queries = 10;
    const bool hurts_queries =
        fault.parts.none() || fault.parts[history::queries_part] || fault.parts[history::data_part];
    return own_time * (hurts_queries ? weight_of_queries : 1);
}

std::string Incident::title() const {
    const auto worst = std::ranges::min_element(faults, {}, &FaultCourse::rank_as_title);
    return worst == faults.end() ? "" : summary_of(worst->fault);
}

std::vector<FaultCourse> Incident::own_faults() const {
    constexpr Duration shortest = 5s;  // a failover passes through several faults
    const auto worst = std::ranges::min_element(faults, {}, &FaultCourse::rank_as_title);
    std::vector<FaultCourse> own;
    std::ranges::copy_if(faults, std::back_inserter(own), [&](const FaultCourse& one) {
        const bool is_small = !one.fault.fires && (worst->fault.fires || one.duration < shortest);
        return &one == &*worst || (!is_small && one.harm() > 0s);
    });
    return own;
}

std::string Incident::id() const {
    auto time = rfc3339(began);
    time.resize(time.find('.'));
    std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
    return fmt::format("{}-{}Z", cluster, time);
}

///     production-20270102T195210Z
std::optional<std::pair<std::string, WallTime>> parse_id(std::string_view id) {
    const auto dash = id.rfind('-');
    if (dash == std::string_view::npos) return {};
    std::string time(id.substr(dash + 1));
    if (time.size() != std::string_view("20270102T195210Z").size()) return {};
    const auto began =
        config::parse_wall_time(time.insert(13, ":").insert(11, ":").insert(6, "-").insert(4, "-"));
    if (!began) return {};
    return std::pair(std::string(id.substr(0, dash)), *began);
}

std::string summary_of(const Fault& fault) {
    const auto* row = invariants::find({fault.tier, fault.name});
    if (!row) return invariants::alert_name(fault.name);
    return fault.is_intermittent ? row->if_intermittent.summary : row->summary;
}

bool has_fault(const history::PartsChange& change) {
    return !change.faults.empty() || std::ranges::count(change.states, PartState::broken) > 0;
}

IncidentBuilder::IncidentBuilder(std::string cluster, WallTime began, WallTime at)
    : incident_{.cluster = std::move(cluster),
                .began = began,
                .duration = std::max(at, began) - began},
      now_{at, incident_.duration},
      last_fault_(now_),
      last_doubt_(at) {}

void IncidentBuilder::advance(WallTime to) {
    if (to <= now_.at) return;
    const auto passed = to - std::exchange(now_.at, to);
    now_.after_beginning += passed;
    for (auto& impact : incident_.impacts) {
        if (impact.state != PartState::broken) continue;
        impact.broken_for += passed;
        auto& broken = courses_[impact.part].broken;
        std::erase_if(broken, [&](const auto& span) {
            return span.second < elapsed() - history::PartsChange::latest_finding;
        });
        if (broken.empty() || broken.back().second < elapsed() - passed)
            broken.emplace_back(elapsed() - passed, elapsed());
        broken.back().second = elapsed();
    }
    for (auto& course : incident_.faults) {
        if (!course.ended) course.duration += passed;
    }
    for (const auto own : own_courses_) {
        auto& course = incident_.faults[own];
        const auto recovering = std::min(passed, course.recovery_left);
        course.recovery_left -= recovering;
        course.own_time += passed - recovering;
    }
    if (is_out_of_reach_) out_of_reach_until_ = elapsed();
    if (is_critical_) incident_.critical_until = to;
    if (has_fault_) last_fault_ = now_;
    if (incident_.is_end_proved) return;
    last_doubt_ = to;
    incident_.duration = now_.after_beginning;
}

void IncidentBuilder::take(WallTime at, const history::PartsChange& change) {
    follow_split(at, change);
    advance(at - change.clock_jump);
    now_.at = at;
    has_fault_ = incidents::has_fault(change);
    take_states(change);
    take_faults(change);
    follow_courses(change);
    // After the proof, only a new fault lets the incident go on. A missing answer does not.
    const bool are_all_proved =
        std::ranges::all_of(incident_.impacts,
                            [](const Impact& one) { return one.state == PartState::proved; }) &&
        std::ranges::count(change.states, PartState::proved) > 0;
    const bool was_proved = incident_.is_end_proved;
    incident_.is_end_proved = !has_fault_ && (was_proved || are_all_proved);
    if (was_proved || !incident_.is_end_proved || incident_.impacts.empty()) return;
    for (std::size_t part = 0; part < change.states.size(); ++part)
        unproved_at_end_[part] = change.states[part] == PartState::unknown;
    auto end = out_of_reach_until_;
    for (const auto& impact : incident_.impacts)
        end = std::max(end, courses_[impact.part].proved_since);
    last_doubt_ -= elapsed() - end;
    incident_.duration -= elapsed() - end;
}

void IncidentBuilder::follow_split(WallTime at, const history::PartsChange& change) {
    // A fault that comes and goes, or that is found late, was there during the small ones.
    const bool reaches_back = change.found_late != history::PartsChange().found_late ||
                              std::ranges::any_of(change.faults, &Fault::is_intermittent);
    const auto before = std::exchange(split_, nullptr);
    if (incident_.severity != Severity::info || reaches_back) return;
    // A killed Historical first fails queries, and the agent proves only later that data is lost.
    const auto is_new = [&](const Fault& one) { return (one.parts & unproved_at_end_).none(); };
    const bool begins = incident_.is_end_proved && incidents::has_fault(change) &&
                        std::ranges::all_of(change.faults, is_new);
    if (!begins && !before) return;
    auto split = begins ? Split{*this, {incident_.cluster, at, at}} : *before;
    if (begins) split.small.close();
    split.rest.take(at, change);
    split_ = std::make_shared<Split>(std::move(split));
}

void IncidentBuilder::follow_courses(const history::PartsChange& change) {
    const auto runbook = [](const Fault& one) {
        return invariants::runbook_of({one.tier, one.name});
    };
    auto& courses = incident_.faults;
    std::vector<std::size_t> present;
    own_courses_.clear();
    for (auto fault : change.faults) {
        fault.is_consequence = fault.is_consequence && has_cause_among(fault, change.faults);
        auto course = std::ranges::find(courses, runbook(fault),
                                        [&](const FaultCourse& one) { return runbook(one.fault); });
        if (course == courses.end()) course = courses.insert(course, {fault, now_.at});
        add_to(*course, fault);
        for (std::size_t part = 0; part < fault.parts.size(); ++part) {
            const auto late = std::min<Duration>(change.found_late[part], now_.after_beginning);
            if (!fault.parts[part] || late <= course->duration) continue;
            course->own_time += fault.is_consequence ? 0s : late - course->duration;
            course->duration = late;
            course->began = std::min(course->began, now_.at - late);
        }
        present.push_back(static_cast<std::size_t>(course - courses.begin()));
        if (!fault.is_consequence) add_once(own_courses_, present.back());
    }
    for (std::size_t i = 0; i < courses.size(); ++i) {
        if (std::ranges::count(present, i) == 0) end_course(courses[i]);
    }
}

/// A late finding may show that the parts have worked sooner.
void IncidentBuilder::end_course(FaultCourse& course) const {
    course.ended = course.ended.value_or(now_.at);
    if (course.fault.parts.none()) return;
    Duration longest{};
    for (const auto& impact : incident_.impacts) {
        if (course.fault.parts[impact.part]) longest = std::max(longest, impact.broken_for);
    }
    if (longest >= course.duration) return;
    *course.ended -= std::exchange(course.duration, longest) - longest;
    course.own_time = std::min(course.own_time, longest);
}

void IncidentBuilder::date_back(WallTime began) {
    const auto earlier = incident_.began - began;
    if (earlier <= 0s) return;
    incident_.began = began;
    for (auto* time :
         {&incident_.duration, &now_.after_beginning, &last_fault_.after_beginning, &origin_})
        *time += earlier;
}

/// Lets the part have had its state for this time.
void IncidentBuilder::revise(Impact& impact, Duration time) {
    auto& [broken, proved_since] = courses_[impact.part];
    const auto since = elapsed() - time;
    for (auto& [from, to] : broken) {
        const auto new_end = std::clamp(since, from, to);
        impact.broken_for -= std::exchange(to, new_end) - new_end;
    }
    if (impact.state == PartState::proved) proved_since = since;
    if (impact.state != PartState::broken) return;
    broken.emplace_back(since, elapsed());
    impact.broken_for += time;
}

void IncidentBuilder::take_states(const history::PartsChange& change) {
    auto& impacts = incident_.impacts;
    for (std::size_t part = 0; part < change.states.size(); ++part) {
        const bool is_repaired = part == history::metadata_part && change.leaders_read_store;
        const auto state = is_repaired ? PartState::proved : change.states[part];
        const auto known = std::ranges::find(impacts, part, &Impact::part);
        if (known == impacts.end() && state != PartState::broken) continue;
        auto& impact = known == impacts.end() ? impacts.emplace_back(part) : *known;
        if (std::exchange(impact.state, state) != state || change.found_late[part] > 0s)
            revise(impact, std::min<Duration>(change.found_late[part], now_.after_beginning));
        if (state != PartState::broken) {
            if (had_outage_[part]) impact.text = impact_of_outage[part];
            continue;
        }
        const bool fires = std::ranges::any_of(
            change.faults, [&](const Fault& one) { return one.parts[part] && one.fires; });
        if (impact.text.empty() || fires) impact.text = impact_on(part, change.faults);
        if (fires && impact.text == impact_of_outage[part]) had_outage_.set(part);
    }
}

void IncidentBuilder::take_faults(const history::PartsChange& change) {
    is_critical_ = false;
    is_out_of_reach_ =
        std::ranges::any_of(change.faults, [](const Fault& one) { return one.parts.none(); });
    if (change.faults.empty()) return;
    const auto& first = change.faults.front();
    if (!incident_.cause || rank_as_cause(first) < rank_as_cause(*incident_.cause)) {
        // Before a hold is over, the nodes are only suspected.
        if (incident_.severity == Severity::info) incident_.nodes = first.nodes;
        incident_.cause = first;
        incident_.description = change.description;
    }
    for (const auto& fault : change.faults) {
        if (!fault.fires) continue;
        is_critical_ = is_critical_ || fault.is_critical;
        incident_.severity = std::min(incident_.severity,
                                      fault.is_critical ? Severity::critical : Severity::warning);
        add_once(incident_.fired, invariants::find({fault.tier, fault.name}));
        if (fault.is_consequence) continue;
        for (const auto& node : fault.nodes) add_once(incident_.nodes, node);
    }
}

void IncidentBuilder::close() {
    incident_.ended = incident_.is_end_proved ? last_doubt_ : last_fault_.at;
    if (!incident_.is_end_proved) incident_.duration = last_fault_.after_beginning;
    for (auto& course : incident_.faults) end_course(course);
}

}  // namespace druidwatch::incidents
