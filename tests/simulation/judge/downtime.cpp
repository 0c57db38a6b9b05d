#include "simulation/judge/downtime.hpp"

#include <fmt/ranges.h>

#include "simulation/judge/users.hpp"
#include "watch/health.hpp"
#include "watch/stored_report.hpp"

namespace druidwatch::simulation {
namespace {

using history::PartState;
using Content = incidents::ReportQuery::Content;

constexpr std::size_t queries_part = 4;
static_assert(history::part_names[queries_part] == "queries");

/// The time of detection, for the beginning and for the end of an outage.
constexpr history::ByPart<milliseconds> detected_within{15s, 15s, 15s, 15s, 15s, 15s, 1min};

/// How long a part may still count as proved in an outage, by docs/health.md.
constexpr history::ByPart<milliseconds> healthy_for{32s, 32s, 32s, 32s, 32s, 32s, 4min};

history::ByPart<bool> working_parts(const World& world) {
    const auto is_led = [&](Role role) {
        const auto* leader = world.druid.election(role).leader();
        return leader && leader->does_its_work();
    };
    const auto answers = [&](const Server* its) { return answers_queries(world, *its); };
    // While a dead Historical is announced, queries fail. After that, they return less data.
    const auto announced = world.druid.those_that(Kind::historical, &Process::is_announced);
    const auto dead = world.druid.those_that(
        Kind::historical, [](const Process& one) { return !one.server.works(); });
    return {world.ensemble.writes(),
            world.databases.take_writes(),
            is_led(Role::coordinator),
            is_led(Role::overlord),
            any_of(world.all(world.setup.entry_point().value_or(Kind::broker)), answers) &&
                (announced & dead).none(),
            !world.druid.segments.is_any_lost(announced),
            !world.setup.has_supervisor || !world.druid.supervisor.has_fault()};
}

/// What an agent needs to see an outage of the part.
Proof proof_of(std::size_t part, const World& world) {
    const auto overlords = world.druid.election(Role::overlord).masters().front().server().kind;
    const history::ByPart<Servers> servers{
        world.all(Kind::member),
        world.all(Kind::database),
        world.all(Kind::master),
        world.all(overlords),
        world.all(world.setup.entry_point().value_or(Kind::broker)),
        world.all(Kind::master) + world.all(Kind::historical),
        world.all(overlords)};
    return {.about = servers[part], .needs_past = true};
}

incidents::ClusterReport report_of(const history::HistoryWriter& archive, const World& world,
                                   Content content = Content::incidents) {
    const auto report =
        watch::read_report(archive, {story_begins - 24h, story_begins + 24h, content},
                           story_begins + world.now + world.agent.clock_error);
    return report.clusters.empty() ? incidents::ClusterReport() : report.clusters.begin()->second;
}

}  // namespace

void Downtime::Total::step(bool is_true_now) {
    if (!std::exchange(is_true, is_true_now) && is_true_now) ++periods;
    if (is_true) time += step_length;
}

void Downtime::step(const watch::ClusterSnapshot* seen) {
    paused_.step(!seen);
    if (world_.now % 1s == 0s) note_second();
    const auto shown = seen ? seen->recorded_states() : history::ByPart<PartState>();
    for (std::size_t i = 0; i < parts_.size(); ++i) {
        parts_[i].down.step(seen && !works_[i]);
        parts_[i].shown_broken.step(shown[i] == PartState::broken);
        parts_[i].shown_proved.step(shown[i] == PartState::proved);
    }
    if (!seen) return;
    for (const auto& alert : seen->alerts) {
        for (std::size_t i = 0; alert.series && i < parts_.size(); ++i)
            parts_[i].is_dated_back |= watch::parts_broken_by(alert)[i];
    }
}

void Downtime::note_second() {
    works_ = working_parts(world_);
    auto grounds = judge_.grounds_to_break();
    const auto fails_half = [](const Losses::Service& one) {
        return one.servers.front()->kind >= Kind::broker && one.share_now() >= 0.5;
    };
    if (!grounds[queries_part].allowance && any_of(past_.losses().services(), fails_half))
        grounds[queries_part].allowance = Allowance::half_fails;
    const bool is_in_series = past_.is_recent(past_.losses().often_at(), 1s);
    for (std::size_t i = 0; i < parts_.size(); ++i) {
        auto may_be_proved = works_[i] ? std::nullopt : past_.obstacle_to(proof_of(i, world_));
        if (!works_[i] && i == queries_part && !may_be_proved &&
            any_of(world_.all(world_.setup.entry_point().value_or(Kind::broker)),
                   [&](const Server* its) { return answers_queries(world_, *its); }))
            may_be_proved = Allowance::between_samples;
        parts_[i].seconds.resize(static_cast<std::size_t>(world_.now / 1s));
        parts_[i].seconds.push_back({!works_[i], !works_[i] || grounds[i].is_true, is_in_series,
                                     grounds[i].allowance, may_be_proved});
    }
}

void Downtime::compare_each_second() {
    const auto reported = report_of(archive_, world_, Content::lanes);
    for (std::size_t part = 0; part < parts_.size(); ++part) {
        const auto& spans = reported.parts[part].spans;
        for (const auto& [from, to, state] : spans) {
            // An outage that goes on may still be dated back.
            const bool is_broken = state == PartState::broken && to != spans.back().to;
            for (auto at = ceil<seconds>(from - story_begins); story_begins + at < to; ++at) {
                const auto second = static_cast<std::size_t>(at.count());
                if (is_broken) check_broken(part, second, to - from);
                if (state == PartState::proved) check_proved(part, second);
            }
        }
    }
}

/// The seconds of a part from `before` this second until `after` it.
std::span<const Downtime::Second> Downtime::around(std::size_t part, std::size_t second,
                                                   milliseconds before, milliseconds after) const {
    const std::span all(parts_[part].seconds);
    const auto end = std::min(all.size(), second + 1 + static_cast<std::size_t>(after / 1s));
    return all.first(end).subspan(second - std::min(second, static_cast<std::size_t>(before / 1s)));
}

void Downtime::check_broken(std::size_t part, std::size_t second, WallTime::duration broken_for) {
    const auto detection = world_.setup.stretched(detected_within[part]);
    if (any_of(around(part, second, detection, 5s), &Second::has_fault)) return;
    std::optional<Allowance> allowance;
    const auto last_minutes = around(part, second, 3min, 0s);
    const auto may_break = [](const Second& one) { return one.has_fault || one.may_be_broken; };
    const bool is_in_series = any_of(last_minutes, &Second::is_in_series);
    if (is_in_series && any_of(last_minutes, may_break) &&
        any_of(around(part, second, 0s, 2min), may_break))
        allowance = Allowance::series_break;
    // The proof of a repair may need a request that is sent only every 30 s.
    for (const auto& one : around(part, second, detection + world_.setup.stretched(30s), 5s)) {
        if (one.has_fault && !allowance) allowance = Allowance::old_proof;
        if (one.may_be_broken) allowance = one.may_be_broken;
    }
    // If a third of the requests fail, some of them fail in a row.
    if (broken_for <= world_.setup.stretched(is_in_series ? 15s : 5s))
        allowance = Allowance::single_failure;
    note_difference(part, second, "broken without a fault", allowance);
}

void Downtime::check_proved(std::size_t part, std::size_t second) {
    const auto before = around(part, second, world_.setup.stretched(healthy_for[part]), 0s);
    if (second < scenario_begins / 1s || !all_of(before, &Second::is_down)) return;
    std::optional<Allowance> allowance;
    for (const auto& one : before) {
        if (one.may_be_proved) allowance = one.may_be_proved;
    }
    note_difference(part, second, "proved in an outage", allowance);
}

void Downtime::note_difference(std::size_t part, std::size_t second, std::string_view text,
                               std::optional<Allowance> allowance) {
    if (!differences_.emplace(part, allowance).second) return;
    const auto name = fmt::format("report {}", history::part_names[part]);
    if (allowance) return report_.excuse(world_.now, name, *allowance);
    report_.complain(world_.now,
                     fmt::format("wrong {}: {}, at {}", name, text, clock_time(second * 1s)));
}

void Downtime::compare_with_health() {
    auto reported = report_of(archive_, world_);
    // The report dates a stopped stream and both ends of a series back, so it must differ from the
    // page. `compare_each_second` compares these parts with the model.
    for (std::size_t i = 0; i < history::ingestion_part; ++i) {
        if (parts_[i].is_dated_back) continue;
        for (const auto& [state, shown] : {std::pair(PartState::broken, parts_[i].shown_broken),
                                           {PartState::proved, parts_[i].shown_proved}}) {
            const auto time = reported.parts[i].times[state];
            // A state goes on through a pause of up to 10 s.
            if (abs(time - shown.time) > 2s + 1s * shown.periods + 10s * paused_.periods)
                report_.complain(world_.now,
                                 fmt::format("wrong report: {} was shown as {} for {}, not {}",
                                             history::part_names[i], name_of(state),
                                             human(shown.time), human(time)));
        }
    }
}

std::string Downtime::compare_with_model() {
    auto reported = report_of(archive_, world_);
    for (std::size_t i = 0; i < parts_.size(); ++i) {
        const auto& down = parts_[i].down;
        const auto broken = reported.parts[i].times[PartState::broken];
        const auto text = fmt::format("{} was down for {}, and the report says {}",
                                      history::part_names[i], human(down.time), human(broken));
        report_.tell(world_.now, text);
        // After a restart, the agent must detect the outage again.
        const auto detections =
            down.periods == 0 ? 0 : std::max(down.periods, 1 + world_.agent.restarts);
        // The failover of a leader in a window is booked as maintenance.
        const auto planned = reported.parts[i].times[PartState::maintenance];
        const auto error = detections * detected_within[i];
        if (broken > down.time + error || broken + planned < down.time - error)
            report_.complain(world_.now, "wrong downtime: " + text);
    }
    std::vector<std::string> texts;
    for (const auto& one : reported.incidents) {
        const auto& incident = one.incident();
        std::set<std::string_view> parts;
        for (const auto& impact : incident.impacts) parts.insert(history::part_names[impact.part]);
        texts.push_back(fmt::format(
            "{} broke {}, for {} min{}", incident.cause ? incident.cause->name : "something",
            fmt::join(parts, " and "), round<std::chrono::minutes>(incident.duration).count(),
            incident.is_end_proved ? "" : ", with no proved end"));
    }
    return texts.empty() ? "no incident" : fmt::format("{}", fmt::join(texts, "; "));
}

}  // namespace druidwatch::simulation
