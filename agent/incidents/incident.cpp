#include "incidents/incident.hpp"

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

}  // namespace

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
        if (impact.state == PartState::broken) impact.broken_for += passed;
    }
    if (is_critical_) incident_.critical_until = to;
    if (has_fault_) last_fault_ = now_;
    if (incident_.is_end_proved) return;
    last_doubt_ = to;
    incident_.duration = now_.after_beginning;
}

void IncidentBuilder::take(WallTime at, const history::PartsChange& change) {
    advance(at - change.clock_jump);
    now_.at = at;
    has_fault_ = incidents::has_fault(change);
    take_states(change);
    take_faults(change);
    // After the proof, only a new fault lets the incident go on. A missing answer does not.
    const bool are_all_proved =
        std::ranges::all_of(incident_.impacts,
                            [](const Impact& one) { return one.state == PartState::proved; }) &&
        std::ranges::count(change.states, PartState::proved) > 0;
    incident_.is_end_proved = !has_fault_ && (incident_.is_end_proved || are_all_proved);
}

void IncidentBuilder::take_states(const history::PartsChange& change) {
    auto& impacts = incident_.impacts;
    for (std::size_t part = 0; part < change.states.size(); ++part) {
        const auto state = change.states[part];
        const auto known = std::ranges::find(impacts, part, &Impact::part);
        if (known == impacts.end() && state != PartState::broken) continue;
        auto& impact = known == impacts.end() ? impacts.emplace_back(part) : *known;
        impact.state = state;
        if (part == history::ingestion_part)
            impact.broken_for += std::min<Duration>(change.found_late, now_.after_beginning);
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
}

}  // namespace druidwatch::incidents
