#include "simulation/judge/downtime.hpp"

#include <fmt/ranges.h>

#include "simulation/judge/users.hpp"
#include "watch/stored_report.hpp"

namespace druidwatch::simulation {
namespace {

using history::PartState;

/// The time of detection, for the beginning and for the end of an outage.
constexpr history::ByPart<milliseconds> detected_within{15s, 15s, 15s, 15s, 15s, 15s, 1min};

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

incidents::ClusterReport report_of(const history::HistoryWriter& archive, const World& world) {
    const auto report = watch::read_report(archive, {story_begins - 24h, story_begins + 24h},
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
    if (world_.now % 1s == 0s) works_ = working_parts(world_);
    const auto shown = seen ? seen->recorded_states() : history::ByPart<PartState>();
    for (std::size_t i = 0; i < parts_.size(); ++i) {
        parts_[i].down.step(seen && !works_[i]);
        parts_[i].shown_broken.step(shown[i] == PartState::broken);
        parts_[i].shown_proved.step(shown[i] == PartState::proved);
    }
}

void Downtime::compare_with_health() {
    auto reported = report_of(archive_, world_);
    // The report dates a stopped stream back, so it differs from the page for ingestion.
    for (std::size_t i = 0; i < history::ingestion_part; ++i) {
        for (const auto& [state, shown] : {std::pair(PartState::broken, parts_[i].shown_broken),
                                           {PartState::proved, parts_[i].shown_proved}}) {
            const auto time = reported.parts[i].times[state];
            // A state goes on through a pause of up to 10 s.
            if (abs(time - shown.time) > 2s + 1s * shown.periods + 10s * paused_.periods)
                report_.complain(world_.now, fmt::format("wrong report: {} was {} for {}, not {}",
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
        if (abs(broken - down.time) > detections * detected_within[i])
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
