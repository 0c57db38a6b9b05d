#include "alerting/webhooks/chat_lines.hpp"

#include <ranges>

#include <boost/algorithm/string/replace.hpp>
#include <fmt/ranges.h>

#include "alerting/runbooks.hpp"
#include "base/human_time.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"

namespace druidwatch::alerting {
namespace {

/// Shortens a server's text, and replaces what chats act on even in a code span: <!channel> in
/// Slack and Mattermost, <users/all> in Google Chat, and @everyone in Discord.
std::string harmless(std::string_view text, std::size_t most_bytes = 900) {
    auto result = without_control_characters(text.substr(0, most_bytes));
    for (const auto& [mark, similar] : {std::pair("`", "'"), {"<", "‹"}, {">", "›"}, {"@", "＠"}})
        boost::replace_all(result, mark, similar);
    return text.size() > most_bytes ? result + "…" : result;
}

/// A named query may have a summary of its own.
std::string summary_of(const Alert& alert) { return harmless(alert.summary, 300); }

std::string title_of(const NotifiedAlert& alert, const Notification& message) {
    const auto* end = message.is_during_incident ? "ENDED" : "RESOLVED";
    if (alert.is_withdrawn) end = "CLOSED";
    const auto* open = alert.is_reminder ? "REMINDER" : "FIRING";
    return fmt::format("[{}] {}: {}", alert.state == AlertState::firing ? open : end,
                       alert.key.cluster.empty() ? "druidwatch" : alert.key.cluster,
                       summary_of(alert));
}

std::string identity_of(const Alert& alert) {
    return fmt::format("{} {} ({})", name_of(alert.severity),
                       invariants::alert_name(alert.key.name), name_of(alert.key.tier));
}

std::string why_withdrawn(const Alert& alert) {
    if (alert.basis == Basis::accepted)
        return "What was lost is not back. What is left counts as normal from now on.";
    const auto* why = alert.basis != Basis::removed   ? "The configuration has changed"
                      : alert.key.data_source.empty() ? "The node is not watched any more"
                                                      : "The data source is not watched any more";
    return fmt::format("{}. The fault may still be there.", why);
}

void add_all_clear(const Alert& alert, std::vector<ChatLine>& lines) {
    if (!alert.all_clear.empty()) lines.push_back({.quoted = harmless(alert.all_clear, 300)});
}

void add_first_step(const Alert& alert, const AgentLinks& links, std::vector<ChatLine>& lines) {
    if (const auto step = first_step(alert); !step.empty())
        lines.push_back({.plain = fmt::format("First: {}", step),
                         .link = {"Runbook", annotations_of(alert, links)["runbook_url"]}});
}

void add_changes(const Alert& alert, std::vector<ChatLine>& lines) {
    for (const auto& change : alert.changed_before)
        lines.push_back({.plain = "Changed before:", .quoted = harmless(change, 300)});
    if (!alert.differs.empty()) lines.push_back({.quoted = harmless(alert.differs, 300)});
}

void add_lines(const NotifiedAlert& alert, const Notification& message, const AgentLinks& links,
               std::vector<ChatLine>& lines) {
    lines.push_back({.bold = title_of(alert, message), .quoted = harmless(subject_of(alert.key))});
    if (alert.state == AlertState::resolved) {
        lines.push_back({.plain = identity_of(alert)});
        if (alert.is_withdrawn) lines.back().plain += ". " + why_withdrawn(alert);
        return add_all_clear(alert, lines);
    }
    if (!message.is_brief) {
        lines.push_back({.quoted = harmless(alert.description)});
        add_changes(alert, lines);
    }
    add_first_step(alert, links, lines);
    lines.push_back({.plain = fmt::format("{}, fault since {}", identity_of(alert),
                                          rfc3339(alert.violated_since))});
}

void add_nodes(const std::vector<std::string>& nodes, std::vector<ChatLine>& lines) {
    if (!nodes.empty())
        lines.push_back({.plain = "Nodes:",
                         .quoted = harmless(fmt::format("{}", fmt::join(nodes, ", ")), 200)});
}

/// "Effect on users: Queries fail. Not proved to work: data."
void add_current_impact(const incidents::Incident& incident, std::vector<ChatLine>& lines) {
    std::string effects;
    std::vector<std::string_view> unproved;
    for (const auto& impact : incident.impacts) {
        if (impact.state == history::PartState::proved) continue;
        if (impact.state != history::PartState::broken) {
            unproved.push_back(history::part_names[impact.part]);
        } else if (!effects.contains(impact.text)) {
            effects.append(" ").append(impact.text);
        }
    }
    if (incident.impacts.empty()) effects = " Not known. The whole cluster may be down.";
    if (!effects.empty()) lines.push_back({.plain = "Effect on users:" + effects});
    if (!unproved.empty())
        lines.push_back(
            {.plain = fmt::format("Not proved to work yet: {}.", fmt::join(unproved, ", "))});
}

/// The faults with one runbook need one repair, so they are told once, with all their nodes.
std::vector<Alert> by_runbook(const std::vector<Alert>& faults) {
    const auto runbook = [](const Alert& one) {
        return invariants::runbook_of({one.key.tier, one.key.name});
    };
    std::vector<Alert> merged;
    for (const auto& fault : faults) {
        const auto same = std::ranges::find(merged, runbook(fault), runbook);
        if (same == merged.end() && (merged.empty() || !fault.over))
            merged.push_back(fault);
        else if (same != merged.end())
            std::ranges::copy(fault.nodes, std::back_inserter(same->nodes));
    }
    for (auto& fault : merged) sort_without_doubles(fault.nodes);
    return merged;
}

void add_open_incident(const NotifiedAlert& alert, bool is_brief, const AgentLinks& links,
                       std::vector<ChatLine>& lines) {
    const auto& news = *alert.news;
    if (news.is_update && !alert.is_reminder && is_recovering(news.faults)) {
        const auto& fault = *std::ranges::find_if(news.faults, &Alert::is_recovering);
        lines.push_back({.bold = fmt::format("[UPDATE] {} is recovering.", alert.key.cluster)});
        return lines.push_back(
            {.plain = fmt::format("Requests have worked since {}. The all-clear follows if that "
                                  "lasts. The fault was: {}",
                                  human(*fault.series->recovering_since), summary_of(fault))});
    }
    const auto faults = by_runbook(news.faults);
    const bool awaits_proof = news.is_update && (faults.empty() || faults.front().over);
    const auto* word = news.is_update ? "UPDATE" : "FIRING";
    lines.push_back({.bold = fmt::format(
                         "[{}] {}: {}", alert.is_reminder ? "REMINDER" : word, alert.key.cluster,
                         awaits_proof ? "The incident is not over yet." : summary_of(alert))});
    add_current_impact(news.incident, lines);
    if (faults.empty() || awaits_proof)
        return lines.push_back({.plain = "This fault has ended: " + summary_of(alert)});
    add_nodes(faults.front().nodes, lines);
    if (!is_brief) {
        lines.push_back({.quoted = harmless(alert.description, 500)});
        add_changes(alert, lines);
    }
    add_first_step(alert, links, lines);
    for (const auto& other : faults | std::views::drop(1) | std::views::take(3)) {
        lines.push_back({.plain = "Also: " + summary_of(other)});
        if (is_brief) continue;
        add_nodes(other.nodes, lines);
        add_first_step(other, links, lines);
    }
}

/// The fault that hurt users most comes first.
void add_each_fault(std::vector<incidents::FaultCourse> faults, std::vector<ChatLine>& lines) {
    std::ranges::sort(faults, {}, &incidents::FaultCourse::rank_as_title);
    for (const auto& one : faults | std::views::take(3)) {
        lines.push_back({.plain = fmt::format("For {}: {} {}", human(one.duration),
                                              incidents::summary_of(one.fault), one.effect())});
        add_nodes(one.fault.nodes, lines);
    }
}

void add_end_of_incident(const NotifiedAlert& alert, std::vector<ChatLine>& lines) {
    const auto& incident = alert.news->incident;
    const auto cause = incident.cause ? incident.title() : summary_of(alert);
    if (!incident.is_end_proved || alert.is_withdrawn) {
        lines.push_back({.bold = fmt::format("[CLOSED] {}: {}", alert.key.cluster, cause)});
        lines.push_back(
            {.plain = alert.is_withdrawn
                          ? why_withdrawn(alert)
                          : "The alerts have ended, but the agent could not prove that all parts "
                            "work again."});
        return;
    }
    lines.push_back({.bold = fmt::format("[RESOLVED] {}: The incident is over after {}.",
                                         alert.key.cluster, human(incident.duration))});
    add_all_clear(alert, lines);
    if (auto faults = incident.own_faults(); faults.size() > 1) {
        add_each_fault(std::move(faults), lines);
    } else {
        lines.push_back({.plain = "Probable cause: " + cause});
        add_nodes(incident.nodes, lines);
    }
    std::vector<std::string> parts;
    for (const auto& impact : incident.impacts)
        parts.push_back(
            fmt::format("{} for {}", history::part_names[impact.part], human(impact.broken_for)));
    if (!parts.empty())
        lines.push_back({.plain = fmt::format("What was broken: {}.", fmt::join(parts, ", "))});
}

void add_incident(const NotifiedAlert& alert, bool is_brief, const AgentLinks& links,
                  std::vector<ChatLine>& lines) {
    const auto& news = *alert.news;
    const bool is_open = alert.state == AlertState::firing;
    if (is_open) {
        add_open_incident(alert, is_brief, links, lines);
    } else {
        add_end_of_incident(alert, lines);
    }
    if (!news.warnings.empty() && !is_brief)
        lines.push_back(
            {.plain = harmless(fmt::format("Open warnings: {}", fmt::join(news.warnings, " ")))});
    const auto& incident = news.incident;
    if (incident.cluster.empty()) return;
    lines.push_back(
        {.plain = fmt::format("{}The incident began at {}.",
                              is_open ? identity_of(alert) + ". " : "", human(incident.began))});
    if (!links.external_url.empty())
        lines.back().link = {"Timeline", fmt::format("{}/?incident={}#{}", links.external_url,
                                                     incident.id(), incident.cluster)};
}

}  // namespace

/// The same alert about further nodes takes one line for each node.
std::vector<ChatLine> chat_lines(const Notification& message, const AgentLinks& links) {
    std::vector<ChatLine> lines;
    std::string last_kind;
    for (const auto& alert : message.news) {
        if (alert.news) {
            add_incident(alert, message.is_brief, links, lines);
            continue;
        }
        const auto kind = title_of(alert, message) + identity_of(alert);
        if (std::exchange(last_kind, kind) == kind && !subject_of(alert.key).empty()) {
            lines.push_back(
                {.plain = "The same alert for", .quoted = harmless(subject_of(alert.key))});
            continue;
        }
        if (!lines.empty()) lines.emplace_back();
        add_lines(alert, message, links, lines);
    }
    if (!message.filler.empty()) lines.push_back({.plain = message.filler});
    return lines;
}

}  // namespace druidwatch::alerting
