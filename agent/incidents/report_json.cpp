#include "incidents/report_json.hpp"

#include <functional>

#include <boost/json.hpp>

#include "config/maintenance.hpp"
#include "incidents/objective.hpp"
#include "incidents/timeline.hpp"

namespace druidwatch::incidents {
namespace {

namespace json = boost::json;

double in_seconds(Duration duration) {
    return std::chrono::duration<double>(round<milliseconds>(duration)).count();
}

json::value time_or_null(const std::optional<WallTime>& at) {
    return at ? json::value(rfc3339(*at)) : nullptr;
}

json::value number_or_null(std::optional<double> number) {
    return number ? json::value(*number) : nullptr;
}

json::object period_json(const Report& report) {
    return {{"from", rfc3339(report.query.from)},
            {"to", rfc3339(report.query.to)},
            {"source", report.from_memory ? "memory" : "disk"}};
}

json::object times_json(const StateTimes& times) {
    json::object object;
    for (const auto state : history::all_part_states)
        object[fmt::format("{}_seconds", name_of(state))] = times.seconds_of(state);
    return object;
}

json::object part_json(const PartReport& part, bool has_lane) {
    using enum PartState;
    const auto& times = part.times;
    auto object = times_json(times);
    const auto recorded =
        times.seconds_of(proved) + times.seconds_of(broken) + times.seconds_of(unknown);
    // A part that is not watched may be unknown in the first second of the agent, or broken by the
    // alert of another part. Nothing can prove it, so 0 % would be wrong.
    const bool has_figure =
        times.seconds_of(proved) > 0 || recorded > times.seconds_of(not_watched);
    const auto share_of = [&](double all) {
        return has_figure ? json::value(times.seconds_of(proved) / all) : nullptr;
    };
    object["availability_of_recorded"] = share_of(recorded);
    object["availability_of_period"] = share_of(recorded + times.seconds_of(unrecorded));
    object["availability"] = number_or_null(availability_of(times));
    if (!has_lane) return object;
    auto& spans = object["spans"].emplace_array();
    for (const auto& [from, to, state] : part.spans)
        spans.push_back(
            json::object{{"from", rfc3339(from)}, {"to", rfc3339(to)}, {"state", name_of(state)}});
    auto& all_days = object["days"].emplace_array();
    for (const auto& [day, its_times] : part.days) {
        const auto midnight = rfc3339(day);
        all_days.emplace_back(times_json(its_times)).as_object()["day"] =
            midnight.substr(0, midnight.find('T'));
    }
    return object;
}

/// For the parts that users notice.
json::array verdicts_json(const ClusterReport& cluster) {
    static const std::map<std::string_view, std::string_view> titles{
        {"queries", "Queries"}, {"data", "Data"}, {"ingestion", "Ingestion"}};
    json::array verdicts;
    for (std::size_t i = 0; i < cluster.parts.size(); ++i) {
        const auto& times = cluster.parts[i].times;
        const auto title = titles.find(history::part_names[i]);
        if (title == titles.end() || !availability_of(times)) continue;
        const auto [verdict, allowed, text] = judge(times, cluster.objective);
        verdicts.push_back(json::object{{"part", title->first},
                                        {"verdict", boost::describe::enum_to_string(verdict, "")},
                                        {"allowed_seconds", number_or_null(allowed)},
                                        {"text", fmt::format("{}: {}", title->second, text)}});
    }
    return verdicts;
}

json::object failover_json(const Failover& failover, std::string_view cluster) {
    return {{"at", rfc3339(failover.at)}, {"druid_cluster", cluster},
            {"tier", failover.tier},      {"from", failover.from},
            {"to", failover.to},          {"gap_seconds", in_seconds(failover.gap)}};
}

json::object change_json(const cluster::ChangeLine& line, std::string_view cluster) {
    return {{"at", rfc3339(line.at)},
            {"until", rfc3339(line.until)},
            {"druid_cluster", cluster},
            {"kind", name_of(line.kind)},
            {"text", line.text}};
}

json::object fault_json(const FaultCourse& course) {
    const auto& fault = course.fault;
    return {{"alert", invariants::alert_name(fault.name)},
            {"tier", name_of(fault.tier)},
            {"summary", summary_of(fault)},
            {"began", rfc3339(course.began)},
            {"ended", time_or_null(course.ended)},
            {"duration_seconds", in_seconds(course.duration)},
            {"nodes", json::value_from(fault.nodes)},
            {"effect", course.effect()}};
}

json::object brief_json(const Incident& incident) {
    json::value cause;
    if (const auto& fault = incident.cause)
        cause = {{"alert", invariants::alert_name(fault->name)},
                 {"tier", name_of(fault->tier)},
                 {"summary", summary_of(*fault)}};
    json::array parts;
    for (const auto& impact : incident.impacts)
        parts.emplace_back(history::part_names[impact.part]);
    return {{"id", incident.id()},
            {"druid_cluster", incident.cluster},
            {"began", rfc3339(incident.began)},
            {"ended", time_or_null(incident.ended)},
            {"is_end_proved", incident.is_end_proved},
            {"duration_seconds", in_seconds(incident.duration)},
            {"severity", name_of(incident.severity)},
            {"title", incident.title()},
            {"probable_cause", std::move(cause)},
            {"parts", std::move(parts)}};
}

json::object json_of(const Incident& incident, const ClusterReport& cluster) {
    auto object = brief_json(incident);
    if (incident.cause) object["probable_cause"].as_object()["description"] = incident.description;
    object["nodes"] = json::value_from(incident.nodes);
    auto& faults = object["faults"].emplace_array();
    for (const auto& course : incident.own_faults()) faults.push_back(fault_json(course));
    auto& impacts = object["impact"].emplace_array();
    for (const auto& [part, text, broken_for, state] : incident.impacts)
        impacts.push_back(
            json::object{{"part", history::part_names[part]},
                         {"text", text},
                         {"broken_seconds", in_seconds(broken_for)},
                         {"state", name_of(state)},
                         {"is_broken_now", state == PartState::broken && !incident.ended}});
    auto& failovers = object["failovers"].emplace_array();
    for (const auto& failover : during(incident, cluster.failovers))
        failovers.push_back(failover_json(failover, incident.cluster));
    auto& alerts = object["alerts"].emplace_array();
    for (const auto& alert : during(incident, cluster.alerts))
        alerts.push_back(json::object{{"alert", invariants::alert_name(alert.name)},
                                      {"tier", name_of(alert.tier)},
                                      {"node", alert.node},
                                      {"severity", name_of(alert.severity)},
                                      {"fired", rfc3339(alert.at)},
                                      {"resolved", time_or_null(alert.resolved)}});
    return object;
}

/// An element of a list whose JSON is made only when it is written.
struct Element {
    WallTime at;
    std::function<json::object()> make;
};

void append_newest(std::string& document, std::string_view key, std::vector<Element>& elements,
                   std::size_t limit) {
    std::ranges::sort(elements, std::greater(), &Element::at);
    document += fmt::format(R"(,"{}":[)", key);
    for (std::size_t i = 0; i < std::min(limit, elements.size()); ++i)
        document.append(i == 0 ? "" : ",").append(json::serialize(elements[i].make()));
    document += ']';
}

}  // namespace

json::object availability_json(const Report& report) {
    auto document = period_json(report);
    // The agent sends a query of real data to each Broker every 25 s.
    document["accuracy"] =
        "The times are as exact as the checks. An outage may be 30 s longer than counted, as after "
        "the crash of a Historical, and a shorter one may be missing.";
    auto& clusters = document["clusters"].emplace_array();
    for (const auto& [name, cluster] : report.clusters) {
        json::object parts;
        for (std::size_t i = 0; i < cluster.parts.size(); ++i)
            parts[history::part_names[i]] =
                part_json(cluster.parts[i], report.query.content == ReportQuery::Content::lanes);
        clusters.push_back(json::object{{"name", name},
                                        {"objective", number_or_null(cluster.objective)},
                                        {"verdicts", verdicts_json(cluster)},
                                        {"parts", std::move(parts)}});
    }
    return document;
}

std::string incidents_document(const Report& report, std::size_t limit) {
    const bool is_brief = report.query.content == ReportQuery::Content::list;
    std::vector<Element> incidents;
    std::vector<Element> failovers;
    std::vector<Element> changes;
    for (const auto& [name, cluster] : report.clusters) {
        std::vector<const cluster::Change*> all;
        for (const auto& change : cluster.changes) all.push_back(&change);
        for (const auto& line : lines_of(std::move(all)))
            changes.push_back({line.at, [line, &name] { return change_json(line, name); }});
        for (const auto& one : cluster.incidents)
            incidents.push_back({one.incident().began, [&] {
                                     return is_brief ? brief_json(one.incident())
                                                     : json_of(one.incident(), cluster);
                                 }});
        for (const auto& one : cluster.failovers) {
            if (one.at >= report.query.from && one.at <= report.query.to)
                failovers.push_back({one.at, [&] { return failover_json(one, name); }});
        }
    }
    std::vector<Element> windows;
    windows.reserve(report.windows.size());
    for (const auto& [id, window] : report.windows)
        windows.push_back({window.from, [&] { return config::json_of(window); }});
    auto head = period_json(report);
    head["more"] = incidents.size() > limit;
    auto document = json::serialize(head);
    document.pop_back();
    constexpr std::size_t usual_bytes = 2000;  // of an incident
    document.reserve(std::min(incidents.size(), limit) * usual_bytes);
    append_newest(document, "incidents", incidents, limit);
    append_newest(document, "failovers", failovers, limit);
    append_newest(document, "changes", changes, limit);
    append_newest(document, "windows", windows, limit);
    document += '}';
    return document;
}

std::optional<json::object> incident_json(const Report& report, std::string_view id) {
    for (const auto& [name, cluster] : report.clusters) {
        for (const auto& one : cluster.incidents) {
            if (one.incident().id() != id) continue;
            auto object = json_of(one.incident(), cluster);
            auto& timeline = object["timeline"].emplace_array();
            for (const auto& [at, text, is_change] : timeline_of(one.incident(), cluster))
                timeline.push_back(
                    json::object{{"at", rfc3339(at)}, {"text", text}, {"is_change", is_change}});
            return object;
        }
    }
    return {};
}

}  // namespace druidwatch::incidents
