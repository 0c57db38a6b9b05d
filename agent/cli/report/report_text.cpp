#include "cli/report/report_text.hpp"

#include <ranges>

#include <fmt/format.h>

#include "base/human_time.hpp"
#include "cli/api_client/reading.hpp"
#include "cli/report/document.hpp"
#include "incidents/objective.hpp"

namespace druidwatch::cli {
namespace {

namespace json = boost::json;
using Rows = std::vector<TextDocument::Row>;

auto objects_in(const json::object& object, std::string_view key) {
    return object.at(key).as_array() |
           std::views::transform(
               [](const json::value& one) -> const json::object& { return one.as_object(); });
}

std::string time_at(const json::object& object, std::string_view key) {
    return human(time_of(object, key));
}

std::string duration_at(const json::object& object, std::string_view key) {
    const auto seconds = object.at(key).to_number<double>();
    return seconds >= 0.0005 ? incidents::time_in_words(seconds) : "-";
}

std::string names_at(const json::object& object, std::string_view key) {
    std::string names;
    for (const auto& name : object.at(key).as_array())
        names.append(names.empty() ? "" : ", ").append(name.as_string());
    return names;
}

std::string cause_in(const json::object& incident, std::string_view key) {
    const auto* cause = incident.at("probable_cause").if_object();
    return cause ? text_of(*cause, key) : "";
}

TextDocument::Row incident_row(const json::object& incident) {
    const auto parts = names_at(incident, "parts");
    return {text_of(incident, "id"),
            duration_at(incident, "duration_seconds") +
                (incident.at("ended").is_null() ? ", open" : ""),
            text_of(incident, "severity"), parts, text_of(incident, "title")};
}

Rows part_rows(const json::object& cluster) {
    Rows rows{
        {"part", "available", "broken", "unknown", "unrecorded", "maintenance", "not watched"}};
    for (const auto& [name, value] : cluster.at("parts").as_object()) {
        const auto& part = value.as_object();
        rows.push_back(
            {name,
             maybe_number_of(part, "availability").transform(incidents::as_percent).value_or("-")});
        for (const auto* key : {"broken_seconds", "unknown_seconds", "unrecorded_seconds",
                                "maintenance_seconds", "not_watched_seconds"})
            rows.back().push_back(duration_at(part, key));
    }
    return rows;
}

Rows failover_rows(const json::object& object) {
    Rows rows{{"failover", "cluster", "tier", "from", "to", "no leader seen for"}};
    for (const auto& one : objects_in(object, "failovers"))
        rows.push_back({time_at(one, "at"), text_of(one, "druid_cluster"), text_of(one, "tier"),
                        text_of(one, "from"), text_of(one, "to"), duration_at(one, "gap_seconds")});
    return rows;
}

Rows change_rows(const json::object& object) {
    Rows rows{{"time", "cluster", "change"}};
    for (const auto& one : objects_in(object, "changes")) {
        rows.push_back({time_at(one, "at"), text_of(one, "druid_cluster"), text_of(one, "text")});
        if (time_of(one, "until") - time_of(one, "at") > 1min)
            rows.back().back() +=
                fmt::format(" That took {}.", human(time_of(one, "until") - time_of(one, "at")));
    }
    return rows;
}

Rows fault_rows(const json::object& incident) {
    Rows rows{{"from", "for", "fault", "nodes", "effect on users"}};
    for (const auto& one : objects_in(incident, "faults"))
        rows.push_back({time_at(one, "began"), duration_at(one, "duration_seconds"),
                        text_of(one, "summary"), names_at(one, "nodes"), text_of(one, "effect")});
    return rows;
}

Rows window_rows(const json::object& object) {
    Rows rows{{"maintenance of", "from", "to", "set by", "reason"}};
    for (const auto& one : objects_in(object, "windows")) {
        const auto author = text_of(one, "set_by");
        rows.push_back({text_of(one, "title"), time_at(one, "from"), time_at(one, "to"),
                        author.empty() ? "the configuration" : author, text_of(one, "reason")});
    }
    return rows;
}

std::string period_of_incident(const json::object& incident) {
    const auto began = time_at(incident, "began");
    const auto duration = duration_at(incident, "duration_seconds");
    const bool is_proved = incident.at("is_end_proved").as_bool();
    if (incident.at("ended").is_null())
        return fmt::format("It began at {}. After {}, {}.", began, duration,
                           is_proved ? "all parts worked again" : "it is still open");
    return fmt::format("It lasted {}, from {} to {}.{}", duration, began,
                       time_at(incident, "ended"), is_proved ? "" : " Its end was not proved.");
}

}  // namespace

std::string availability_text(const json::object& availability, OutputFormat format) {
    TextDocument document(format == OutputFormat::markdown);
    document.heading(1, fmt::format("Availability from {} to {}", time_at(availability, "from"),
                                    time_at(availability, "to")));
    if (text_of(availability, "source") == "memory")
        document.paragraph(
            "The agent has no history on disk, so it knows only the last day of this run. Set "
            "storage.path, or see its log.");
    const auto clusters = objects_in(availability, "clusters");
    for (const auto& cluster : clusters) {
        const auto name = clusters.size() > 1 ? text_of(cluster, "name") + ": " : "";
        for (const auto& one : objects_in(cluster, "verdicts"))
            document.paragraph(name + text_of(one, "text"));
    }
    document.paragraph(text_of(availability, "accuracy"));
    if (std::ranges::all_of(clusters,
                            [](const auto& one) { return one.at("objective").is_null(); }))
        document.paragraph("For a verdict, give an objective such as --objective=99.9.");
    for (const auto& cluster : clusters) {
        document.heading(2, "Cluster " + text_of(cluster, "name"));
        document.table(part_rows(cluster));
    }
    document.paragraph(
        "The share counts only the time in which a part was proved to work, or was broken.");
    return std::move(document).text();
}

std::string incident_list_text(const json::object& incidents, OutputFormat format) {
    TextDocument document(format == OutputFormat::markdown);
    Rows rows{{"incident", "duration", "severity", "broken", "worst fault"}};
    for (const auto& one : objects_in(incidents, "incidents")) rows.push_back(incident_row(one));
    document.heading(2, fmt::format("Incidents: {}", rows.size() - 1));
    if (rows.size() > 1) {
        document.table(std::move(rows));
        if (format == OutputFormat::text)
            document.paragraph("`druidwatch report INCIDENT` prints the timeline of an incident.");
    }
    for (const auto& [title, table] :
         {std::pair("Failovers", failover_rows(incidents)), {"Changes", change_rows(incidents)}}) {
        document.heading(2, fmt::format("{}: {}", title, table.size() - 1));
        if (table.size() > 1) document.table(table);
    }
    if (auto windows = window_rows(incidents); windows.size() > 1) {
        document.heading(2, fmt::format("Maintenance windows: {}", windows.size() - 1));
        document.table(std::move(windows));
    }
    return std::move(document).text();
}

std::string incident_text(const json::object& incident, OutputFormat format) {
    TextDocument document(format == OutputFormat::markdown);
    document.heading(
        1, fmt::format("Incident {} ({})", text_of(incident, "id"), text_of(incident, "severity")));
    document.paragraph(period_of_incident(incident));
    if (auto faults = fault_rows(incident);
        faults.size() > 2 || text_of(incident, "title") != cause_in(incident, "summary")) {
        document.paragraph("Worst fault: " + text_of(incident, "title"));
        document.table(std::move(faults));
    } else {
        if (const auto cause = cause_in(incident, "summary"); !cause.empty())
            document.paragraph(
                fmt::format("Probable cause: {} ({})", cause, cause_in(incident, "alert")));
        if (const auto nodes = names_at(incident, "nodes"); !nodes.empty())
            document.paragraph("Nodes: " + nodes);
    }
    Rows impacts{{"part", "broken for", "effect on users"}};
    for (const auto& one : objects_in(incident, "impact"))
        impacts.push_back(
            {text_of(one, "part"), duration_at(one, "broken_seconds"), text_of(one, "text")});
    if (impacts.size() > 1) document.table(std::move(impacts));
    if (!incident.contains("timeline")) return std::move(document).text();

    if (auto changes = failover_rows(incident); changes.size() > 1)
        document.table(std::move(changes));
    document.heading(2, "Timeline");
    Rows timeline{{"time", "event"}};
    for (const auto& one : objects_in(incident, "timeline"))
        timeline.push_back({time_at(one, "at"), text_of(one, "text")});
    document.table(std::move(timeline));
    return std::move(document).text();
}

std::string incidents_text(const json::array& newest_first) {
    std::string text = newest_first.empty() ? "" : "\n";
    for (const auto& one : newest_first | std::views::reverse)
        text += incident_text(one.as_object(), OutputFormat::text);
    return text;
}

}  // namespace druidwatch::cli
