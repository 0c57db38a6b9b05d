#include "simulation/trace.hpp"

#include <fmt/ranges.h>

#include "simulation/judge/report.hpp"

namespace druidwatch::simulation {
namespace {

std::string_view basis_of(const alerting::Alert& alert) {
    constexpr std::array words{"violated", "kept", "remembered", "unknown", "removed", "accepted"};
    return words.at(static_cast<std::size_t>(alert.basis));
}

std::string line_of(const alerting::Alert& alert) {
    return fmt::format("{}, {}, {} since {}{}, by [{}], at [{}]: {} {}", name_of(alert.state),
                       name_of(alert.severity), basis_of(alert), rfc3339(alert.violated_since),
                       alert.over ? ", over" : "", alert.probable_cause,
                       fmt::join(alert.nodes, " "), alert.summary, alert.description);
}

}  // namespace

std::map<std::string, std::string> lines_of(const invariants::Evaluation& evaluated) {
    std::map<std::string, std::string> lines;
    for (const auto& [row, verdicts] : evaluated) {
        for (const auto& verdict : verdicts) {
            if (verdict.state == invariants::State::holds) continue;
            lines[fmt::format("verdict {} {}", to_string(row->id), verdict.node)] =
                fmt::format("{}, hold {} ms: {}", name_of(verdict.state),
                            verdict.hold.value_or(row->hold).count(), verdict.text);
        }
    }
    return lines;
}

void Trace::take(watch::SnapshotPtr snapshot, Time now) {
    const auto before = std::exchange(last_, std::move(snapshot));
    const auto& cluster = last_->clusters.front();
    if (before && &before->clusters.front() == &cluster) return;
    auto lines = lines_of(cluster.evaluated);
    for (const auto& alert : cluster.alerts)
        lines[fmt::format("alert {} {} {}", alert.key.tier, alert.key.name, alert.key.node)] =
            line_of(alert);
    for (const auto& [name, state] : cluster.health.parts)
        lines[fmt::format("part {}", name)] = name_of(state);
    lines["summary"] = cluster.health.sentence;

    for (const auto& [subject, text] : lines) {
        const auto known = lines_.extract(subject);
        if (!known || known.mapped() != text) add(now, subject, text);
    }
    for (const auto& [subject, text] : lines_) add(now, subject, "ends");
    lines_ = std::move(lines);
}

void Trace::add(Time now, std::string_view subject, std::string_view text) {
    text_ += fmt::format("{} {}: {}\n", clock_time(now), subject, text);
}

}  // namespace druidwatch::simulation
