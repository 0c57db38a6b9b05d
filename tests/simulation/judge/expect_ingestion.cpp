#include "simulation/judge/expectations.hpp"

namespace druidwatch::simulation {

namespace {

void expect_of_late_data(Expectations& alerts, const Proof& by_overlord) {
    const auto& world = alerts.world;
    const auto& setup = world.setup;
    const auto& supervisor = world.druid.supervisor;
    const auto is_watched = [&] {
        const auto* leader = world.druid.election(Role::overlord).leader();
        return leader && supervisor.runs_on(leader->server()) && world.databases.take_writes() &&
               !supervisor.is_suspended && !supervisor.is_kafka_hidden;
    };
    const auto is_beyond_limit = [&] {
        return !supervisor.is_suspended &&
               ((setup.max_lag > 0s && supervisor.lag(world.now) > setup.max_lag) ||
                (setup.max_age > 0s && world.now - supervisor.last_read() > setup.max_age));
    };
    // The alert stays for five minutes, and Druid reads the offsets every 30 s.
    constexpr milliseconds ends_within = 6min;
    const auto of_limit =
        fmt::format("{} DataLate events", setup.has_critical_limits ? "ingestion" : "overlord");
    alerts.must(of_limit, 150s, by_overlord, [=] { return is_beyond_limit() && is_watched(); });
    alerts.may(of_limit, is_beyond_limit, ends_within);

    const auto is_far_behind = [&] { return supervisor.lag(world.now) > 10min; };
    alerts.must("overlord DataLate events", 5min, by_overlord, [=, &supervisor] {
        return is_far_behind() && supervisor.is_task_slow && supervisor.reads() && is_watched();
    });
    alerts.may(
        "overlord DataLate events",
        [=, &supervisor] { return is_far_behind() && supervisor.is_task_slow; }, ends_within);
}

}  // namespace

void expect_of_ingestion(Expectations& alerts) {
    const auto& world = alerts.world;
    const auto& supervisor = world.druid.supervisor;
    const auto& worker = world.druid.worker;
    const auto& overlords = world.druid.election(Role::overlord);
    const auto masters = world.watched(Kind::master) + world.watched(Kind::overlord);
    if (masters.empty()) return;
    const Proof by_overlord{.about = world.all(overlords.masters().front().server().kind),
                            .witnesses = masters + world.all(Kind::database),
                            .needs_past = true,
                            .needs_blocking_request = true};

    alerts.must("overlord NoWorkers", 150s, by_overlord,
                [&] { return !worker.is_listed && overlords.leader(); });
    alerts.may("overlord NoWorkers", [&] { return !worker.is_listed; });
    alerts.must("overlord NoWorkersEnabled", 150s, by_overlord,
                [&] { return worker.is_disabled && worker.is_listed && overlords.leader(); });
    alerts.may("overlord NoWorkersEnabled", [&] { return worker.is_disabled; });
    const auto must_tell = [&](const std::string& alert, milliseconds within, auto is_wrong) {
        alerts.must(alert, within, by_overlord,
                    [&, is_wrong] { return is_wrong() && overlords.leader(); });
        alerts.may(alert, is_wrong);
    };
    must_tell("overlord WorkerUnreachable", 6min,
              [&] { return worker.is_listed && worker.is_cut; });
    must_tell("overlord TasksNotStarted", 6min, [&] {
        return !worker.takes_tasks() && worker.is_listed && !worker.is_disabled &&
               worker.has_free_slot();
    });
    const auto are_jobs_in_the_way = [&] {
        using enum Worker::Jobs;
        return worker.jobs != none && worker.jobs != backfill && worker.jobs != merge;
    };
    must_tell("overlord TasksNotStarted", 6min, are_jobs_in_the_way);
    alerts.may("overlord TasksNotStarted", are_jobs_in_the_way, 90s);
    must_tell("overlord TasksFail", 5min, [&] { return worker.fails_tasks; });
    alerts.may("overlord TasksFail", [&] { return worker.fails_tasks; }, 30s);
    if (!world.setup.has_supervisor) return;

    const auto runs = [&] {
        return overlords.leader() && supervisor.runs_on(overlords.leader()->server());
    };
    const auto stopped = fmt::format("{} IngestionStopped events",
                                     world.setup.names_data_source ? "ingestion" : "overlord");
    alerts.must(stopped, 4min, by_overlord, [&, runs] {
        return supervisor.has_fault() && runs() && world.databases.take_writes();
    });
    alerts.may(stopped, [&] { return supervisor.has_fault() || world.databases.block_writes(); });

    alerts.must("overlord RowsNotPublished events", 30s, by_overlord, [&, runs] {
        return supervisor.failures() >= 3 && supervisor.has_task() && runs();
    });
    alerts.may("overlord RowsNotPublished events", [&] { return supervisor.failures() >= 2; }, 30s);

    alerts.must("overlord RowsNotKept events", 6min, by_overlord,
                [&, runs] { return supervisor.keeps_no_rows() && runs(); });
    alerts.may(
        "overlord RowsNotKept events",
        [&] { return supervisor.are_rows_unparseable || supervisor.are_rows_too_old; }, 90s);

    alerts.must("overlord StreamUnreachable events", 4min, by_overlord,
                [&, runs] { return supervisor.is_kafka_hidden && supervisor.reads() && runs(); });
    alerts.may(
        "overlord StreamUnreachable events", [&] { return supervisor.is_kafka_hidden; }, 30s);

    expect_of_late_data(alerts, by_overlord);

    // Without the metadata store, the Overlord reports no status.
    for (const auto* its : masters)
        alerts.may("agent TargetUnknown " + its->name,
                   [&] { return !world.databases.take_writes(); });

    const auto lacks_extension = [](const Server* its) {
        return its->has(Defect::lacks_extension);
    };
    const auto is_lost = [&, runs] {
        return overlords.leader() && !runs() && !supervisor.is_terminated;
    };
    auto by_new_leader = by_overlord;
    by_new_leader.witnesses = world.all(Kind::database);
    alerts.must("ingestion SupervisorLost events", 1min, by_new_leader,
                [&, is_lost] { return is_lost() && !supervisor.is_suspended; });
    alerts.may("ingestion SupervisorLost events", [=, &overlords, all = by_overlord.about] {
        return is_lost() || (!overlords.leader() && any_of(all, lacks_extension));
    });
}

}  // namespace druidwatch::simulation
