#include "cluster/changes/known_settings.hpp"

#include <ranges>

namespace druidwatch::cluster {
namespace {

/// `common` has all that the changes share.
std::vector<Change> changes_of_subjects(const SettingsBySubject& before,
                                        const SettingsBySubject& after, const Change& common) {
    std::vector<Change> changes;
    const auto add = [&](const std::string& subject, Change::Action action, const SettingList& old,
                         const SettingList& next) {
        auto& change = changes.emplace_back(common);
        if (!subject.empty()) change.subject = subject;
        change.action = action;
        // A new lookup differs in each key. But new rules are short, and are what people look for.
        if (action == Change::Action::changed || common.kind == Change::Kind::rules)
            change.set_differences(changes_between(old, next));
    };
    for (const auto& [subject, settings] : after) {
        const auto old = before.find(subject);
        if (old == before.end()) {
            add(subject, Change::Action::came, {}, settings);
        } else if (old->second != settings) {
            add(subject, Change::Action::changed, old->second, settings);
        }
    }
    for (const auto& [subject, settings] : before) {
        if (!after.contains(subject)) add(subject, Change::Action::went, settings, {});
    }
    return changes;
}

bool shows_fault(const Supervisor& supervisor) {
    return supervisor.has_fault() || (supervisor.stream && supervisor.stream->stalled_at());
}

}  // namespace

std::optional<std::vector<Change>> KnownSettings::take(const Reading& reading) {
    const std::pair key(reading.kind, reading.supervisor);
    const auto known = documents_.find(key);
    const auto fingerprint = fingerprint_of(reading.body);
    if (known != documents_.end() && known->second.fingerprint == fingerprint) {
        known->second.asked = reading.asked.wall;
        known->second.writer = reading.writer;
        return std::vector<Change>();
    }
    auto settings = read_settings(reading.kind, reading.body);
    if (!settings) return {};
    std::vector<Change> changes;
    if (known != documents_.end()) {
        const auto& last = known->second;
        if (last.writer == reading.writer || last.writer.empty() || reading.writer.empty())
            changes = changes_of_subjects(last.settings, *settings,
                                          {.at = reading.asked.wall,
                                           .not_before = last.asked,
                                           .kind = reading.kind,
                                           .subject = reading.supervisor});
    }
    documents_[key] = {*std::move(settings), fingerprint, reading.writer, reading.asked.wall};
    return changes;
}

std::vector<std::string> KnownSettings::next_specs(const IngestionState& ingestion,
                                                   const std::vector<std::string>& named,
                                                   Monotonic now) {
    constexpr milliseconds least_pause = 55s;  // four rounds
    enum class Need { news, fault, first_read, turn };
    std::erase_if(turns_, [&](const auto& turn) {
        if (ingestion.supervisors.contains(turn.first)) return false;
        documents_.erase({Change::Kind::supervisor, turn.first});
        return true;
    });
    std::vector<std::tuple<Need, Monotonic, bool, std::string_view>> due;
    for (const auto& [id, supervisor] : ingestion.supervisors) {
        if (!supervisor.answered_at) continue;
        const bool is_unnamed = std::ranges::count(named, supervisor.data_source) == 0;
        const auto last = turns_.find(id);
        if (last == turns_.end()) {
            due.emplace_back(Need::first_read, Monotonic(), is_unnamed, id);
            continue;
        }
        const auto& [asked, state, had_fault] = last->second;
        const bool has_fault = shows_fault(supervisor);
        if (supervisor.state != state || (has_fault && !had_fault)) {
            due.emplace_back(Need::news, asked, is_unnamed, id);
        } else if (now - asked >= least_pause) {
            due.emplace_back(has_fault ? Need::fault : Need::turn, asked, is_unnamed, id);
        }
    }
    std::ranges::sort(due);
    std::vector<std::string> ids;
    for (const auto id : due | std::views::take(specs_in_a_round) | std::views::elements<3>) {
        const auto& supervisor = ingestion.supervisors.at(ids.emplace_back(id));
        turns_[ids.back()] = {now, supervisor.state, shows_fault(supervisor)};
    }
    return ids;
}

}  // namespace druidwatch::cluster
