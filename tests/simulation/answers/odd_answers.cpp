// What a process may answer to one of the agent's requests after an upgrade or with a rare setting.

#include "cluster/all_checks.hpp"
#include "simulation/answers/answers.hpp"

namespace druidwatch::simulation {
namespace {

bool is_request_of(const cluster::CheckInfo& check, const Request& request) {
    const auto& what = check.request;
    if (!what.sql.empty()) return request.body.contains(what.sql);
    if (check.id == "supervisor_status")
        return request.path.starts_with(what.path) && request.path.ends_with("/status");
    if (check.id == "supervisor_stats")
        return request.path.starts_with(what.path) && request.path.ends_with("/stats");
    if (check.id == "supervisor_spec") return request.path.ends_with("/supervisor/events");
    if (check.id == "task_report") return request.path.ends_with("/reports");
    if (check.id == "job_status") return request.path.contains("/task/nightly_");
    if (check.id == "job_history") return request.path.starts_with(what.path);
    if (check.id == "sample_search") return request.path.starts_with("/druid/v2/datasources/");
    if (check.id == "rule_history")
        return request.path.starts_with(what.path) && request.path.contains("/history?count=");
    if (check.id == "intervals") return request.path.ends_with("/intervals?simple");
    if (check.id == "store_read") return request.path.contains("/history?interval=1970");
    if (what.path != request.path) return false;
    const bool has_limits = request.body.contains(R"("useCache")");
    if (check.id == "large_samples") return wants_large_answer(request);
    if (check.id == "segment_queries")
        return has_limits && request.body.contains("timeseries") &&
               !request.body.contains("bySegment") && !wants_large_answer(request);
    if (check.id == "sample_queries") return has_limits && request.body.contains("bySegment");
    return check.id != "data_sources" || (has_limits && request.body.contains("timeBoundary"));
}

}  // namespace

HttpAnswer odd_answer_to(const World& world, const Request& request) {
    bool is_odd = request.path == world.setup.odd_request;
    cluster::for_each_check([&](const cluster::CheckInfo& check) {
        is_odd |= check.id == world.setup.odd_request && is_request_of(check, request);
    });
    if (!is_odd) return {};
    switch (world.setup.odd_answer) {
        case OddAnswer::error:
            return http(500, R"({"errorMessage":"Something new"})");
        case OddAnswer::bad_request:
            return http(400, R"({"errorMessage":"Something new"})");
        case OddAnswer::not_found:
            return http(404);
        case OddAnswer::other_json:
            return http(200, R"({"apiVersion":2,"result":{"items":[{"id":"a"}]}})");
        case OddAnswer::text:
            return http(200, "something new");
        case OddAnswer::blocked:
            return http(500, R"({"errorMessage":"Query[id] blocked by rule[old-data]"})");
    }
    std::unreachable();
}

}  // namespace druidwatch::simulation
