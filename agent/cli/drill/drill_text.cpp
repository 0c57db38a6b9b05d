#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/drill/drill_report.hpp"
#include "cli/report/report_text.hpp"
#include "cli/terminal.hpp"

namespace druidwatch::cli {
namespace {

/// How long after the first sign: "+1.234 s".
std::string after(const DrillReport& report, WallTime at) {
    const auto seconds = std::chrono::duration<double>(at - report.first_sign.value_or(at)).count();
    return fmt::format("{:+.3f} s", seconds);
}

std::string describe_end(const DrillReport& report, const DrillAlert& alert) {
    if (!alert.over_at) return "NOT RESOLVED";
    return (alert.fired_at ? "resolved " : "ended before it fired, ") +
           after(report, *alert.over_at);
}

std::string line_of(const DrillReport& report, const DrillAlert& alert) {
    auto line = fmt::format("  {}  {} {}", after(report, alert.since), alert.severity, alert.id);
    if (alert.fired_at) line += ", fired " + after(report, *alert.fired_at);
    line += ", " + describe_end(report, alert) + "\n";
    line += "      " + alert.description + "\n";
    if (!alert.cause.empty()) line += "      " + alert.related + "\n";
    return line;
}

std::string_view describe_health(const std::optional<bool>& healthy) {
    if (!healthy) return "not known";
    return *healthy ? "healthy" : "not healthy";
}

std::string detected(const DrillReport& report) {
    std::string text = "\nWhat the agent detected, with the time since the first sign:\n";
    for (const auto& alert : report.alerts) text += line_of(report, alert);
    if (report.alerts.empty()) text += "  no alert\n";
    return text;
}

std::string verdicts(const DrillReport& report) {
    if (report.verdicts.empty()) return {};
    std::string text = "\nHealth of the clusters:\n";
    for (const auto& verdict : report.verdicts) {
        text += fmt::format("  {}  {}: {}\n", after(report, verdict.at),
                            describe_health(verdict.healthy), verdict.sentence);
    }
    return text;
}

std::string failovers(const DrillReport& report) {
    std::string text = "\nFailovers:\n";
    for (const auto& change : report.leader_events) {
        text += fmt::format("  {}  {} {}: {}\n", after(report, change.at), change.cluster,
                            change.tier, change.text);
    }
    if (report.leader_events.empty()) text += "  no leader changed\n";
    for (const auto& outage : report.outages) {
        if (outage.down > 0s) {
            text +=
                fmt::format("  {} was not healthy for {}\n", outage.cluster, human(outage.down));
        }
        if (outage.unclear > 0s) {
            text += fmt::format("  for {} it was not known whether {} was healthy\n",
                                human(outage.unclear), outage.cluster);
        }
    }
    return text;
}

std::string streams(const DrillReport& report) {
    if (report.streams.empty()) return {};
    std::string text = "\nIngestion, by the offsets that Druid reads every 30 s:\n";
    for (const auto& one : report.streams) {
        text += fmt::format("  {} {}: {}", one.cluster, one.supervisor,
                            one.stalled > 0s ? "the rows stalled for at least " + human(one.stalled)
                                             : "no stall was seen");
        text += one.unproved > 0s
                    ? fmt::format("; the longest time without a proof of new rows was {}\n",
                                  human(one.unproved))
                    : "; no new offsets came\n";
    }
    return text;
}

std::string unresolved(const DrillReport& report) {
    std::string text;
    for (const auto& alert : report.alerts) {
        if (!alert.over_at) text += "  " + alert.id + "\n";
    }
    if (!text.empty()) return "\nWhat did not resolve:\n" + text;
    if (!report.calm) return "\nThe cluster is still not healthy.\n";
    return report.before.empty() ? "\nEverything is healthy again.\n"
                                 : "\nEverything that the drill broke is healthy again.\n";
}

std::string clean(const std::string& text) {
    std::string lines;
    for (std::size_t begin = 0; begin < text.size();) {
        const auto end = std::min(text.find('\n', begin), text.size());
        lines += without_control_characters(text.substr(begin, end - begin)) + "\n";
        begin = end + 1;
    }
    return lines;
}

}  // namespace

int exit_status(const DrillReport& report) {
    if (report.agent_is_silent) return 3;
    if (!report.first_sign) return 1;
    return report.calm ? 0 : 2;
}

std::string drill_text(const DrillReport& report) {
    auto text = fmt::format("Drill of {}, from {} to {}\n", human(report.ended - report.began),
                            rfc3339(report.began), rfc3339(report.ended));
    if (!report.before.empty()) {
        text += fmt::format("Already wrong before the drill, and not counted: {}\n",
                            fmt::join(report.before, "; "));
    }
    if (report.unanswered > 0) {
        text += fmt::format("Requests that the agent did not answer: {}\n", report.unanswered);
    }
    if (!report.first_sign) return clean(text + "Nothing was detected.\n");
    text += fmt::format("First sign: {}\n", rfc3339(*report.first_sign));
    auto incidents = incidents_text(report.incidents);
    if (!incidents.empty()) incidents.pop_back();
    return clean(text + detected(report) + verdicts(report) + failovers(report) + streams(report) +
                 incidents + unresolved(report));
}

}  // namespace druidwatch::cli
