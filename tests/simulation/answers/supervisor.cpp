#include <fmt/format.h>

#include "simulation/answers/answers.hpp"

namespace druidwatch::simulation {
namespace {

std::string active_task(const Supervisor& supervisor, Time now) {
    if (!supervisor.has_task()) return {};
    return fmt::format(R"({{"id":"index_kafka_events_0_{}","startingOffsets":{{"0":{}}},)"
                       R"("currentOffsets":{{"0":{}}},"remainingSeconds":{}}})",
                       supervisor.task_number(), supervisor.published(), supervisor.position(),
                       supervisor.time_left(now).count());
}

std::string ended_task(const Supervisor& supervisor) {
    return fmt::format(
        R"({{"id":"index_kafka_events_0_0","statusCode":"{}","errorMsg":"{}"}})",
        supervisor.do_tasks_crash || supervisor.does_publishing_fail ? "FAILED" : "SUCCESS",
        supervisor.do_tasks_crash ? "Max parse exceptions[0] exceeded" : "Cannot create directory");
}

std::string status_of(const Supervisor& supervisor, Time now) {
    std::string offsets = R"("minimumLag":{})";
    if (const auto& last = supervisor.offsets()) {
        offsets = fmt::format(
            R"("latestOffsets":{{"0":{}}},"minimumLag":{{"0":{}}},"offsetsLastUpdated":"{}")",
            last->end, last->end - last->position, rfc3339(story_begins + last->read_at));
    }
    return fmt::format(
        R"({{"generationTime":"{0}","payload":{{"dataSource":"events","activeTasks":[{1}],{2},)"
        R"("suspended":{3},"state":"{4}","detailedState":"{4}","recentErrors":[]}}}})",
        rfc3339(story_begins + now), active_task(supervisor, now), offsets, supervisor.is_suspended,
        supervisor.is_suspended ? "SUSPENDED" : "RUNNING");
}

/// The name of a task has a checksum of the offsets at which it has started.
std::string stats_of(const Supervisor& supervisor) {
    if (!supervisor.has_task()) return "{}";
    const auto& rows = supervisor.rows_of_task();
    return fmt::format(R"({{"0":{{"index_kafka_events_{}_{}":{{"totals":{{"buildSegments":)"
                       R"({{"processed":{},"unparseable":{},"thrownAway":{}}}}}}}}}}})",
                       supervisor.published(), supervisor.task_number(), rows.kept,
                       rows.unparseable, rows.thrown_away);
}

std::string spec_of(const Supervisor& supervisor) {
    return fmt::format(
        R"({{"type":"kafka","suspended":{},"spec":{{"ioConfig":{{"taskCount":{},"replicas":{},)"
        R"("topic":"{}","autoScalerConfig":{{"enableTaskAutoScaler":true}}}}}}}})",
        supervisor.is_suspended, supervisor.is_scaled ? 2 : 1, supervisor.has_new_spec ? 1 : 2,
        supervisor.has_new_spec ? "other" : "events");
}

}  // namespace

HttpAnswer answer_about_supervisors(const World& world, const Server& overlord,
                                    std::string_view path) {
    const auto& supervisor = world.druid.supervisor;
    const bool runs = world.setup.has_supervisor && supervisor.runs_on(overlord);
    if (path == "supervisor") return http(200, runs ? R"(["events"])" : "[]");
    const bool is_of_job = path.starts_with("task/nightly_");
    if (path.ends_with("/status") && !runs && !is_of_job) return http(404);
    if (path == "supervisor/events") return runs ? http(200, spec_of(supervisor)) : http(404);
    if (path == "supervisor/events/stats")
        return runs ? http(200, stats_of(supervisor)) : http(404);
    if (!world.databases.take_writes() || !world.databases.admit(overlord) ||
        overlord.has(Defect::failing_supervisor_status))
        return http(500);
    if (is_of_job) return http(200, R"({"status":)" + nightly_success("nightly_2") + "}");
    if (path.contains("createdTimeInterval="))
        return http(200, path.contains("datasource=events&")
                             ? "[" + nightly_success("nightly_1") + "]"
                             : "[]");
    if (path.starts_with("tasks?max="))
        return http(200, list_of_tasks(world.druid.worker, world.now));
    if (path.ends_with("/reports")) return http(200, report_of_task(world.druid.worker, world.now));
    if (path.starts_with("tasks?")) return http(200, "[" + ended_task(supervisor) + "]");
    if (path.starts_with("task/")) return http(200, R"({"status":)" + ended_task(supervisor) + "}");
    if (path.ends_with("/status")) return http(200, status_of(supervisor, world.now));
    return http(200,
                supervisor.is_terminated ? R"([{"spec":{"type":"noop"}}])" : R"([{"spec":null}])");
}

}  // namespace druidwatch::simulation
