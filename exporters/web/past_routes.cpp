#include "exporters/web/past_routes.hpp"

#include "config/values.hpp"
#include "exporters/query_values.hpp"
#include "exporters/web/api/history_query.hpp"
#include "exporters/web/handlers.hpp"
#include "exporters/web/recording_lookup.hpp"

namespace druidwatch::exporters {
namespace {

boost::asio::awaitable<Response> past_answer(Handler answer, Request request, Context context,
                                             std::string name, WallTime at) {
    auto found = co_await context.recording->snapshot_at(at, request.has_left);
    if (!found) co_return error_response(404, found.error());
    context.snapshot = *std::move(found);
    context.now = context.snapshot->taken;
    co_return answer(request, context, name);
}

boost::asio::awaitable<Response> recorded(RecordingLookup& lookup, history::Query wanted,
                                          std::function<bool()> has_left) {
    const auto download = lookup.begin_download();
    auto files = co_await lookup.recorded(wanted.from, wanted.to, std::move(has_left));
    if (!files) co_return error_response(404, files.error());
    Response response{.content_type = "application/gzip",
                      .body = *std::move(files),
                      .headers = {{"Cache-Control", "no-store"}},
                      .is_binary = true,
                      .until_sent = download};
    co_return response;
}

Response busy(std::string_view why) {
    auto response = error_response(503, why);
    response.headers.emplace_back("Retry-After", "1");  // seconds
    return response;
}

Response nothing_recorded() { return error_response(503, "nothing is recorded here"); }

}  // namespace

Response answer_as_of(Handler answer, const Request& request, const Context& context,
                      std::string_view name) {
    const auto values = query_values(request.query());
    if (!values) return error_response(400, "the query can't be read");
    const auto wanted = values->find("at");
    if (wanted == values->end()) return answer(request, context, name);
    const auto at = config::parse_wall_time(wanted->second);
    if (!at) return error_response(400, "at: " + at.error().message + ": " + at.error().remedy);
    if (!context.recording) return nothing_recorded();
    if (!context.recording->has_room()) {
        return busy("too many look-ups are running: try again later");
    }
    return {.later = [answer, request, context, name = std::string(name), when = *at] {
        return past_answer(answer, request, context, name, when);
    }};
}

Response recording(const Request& request, const Context& context, std::string_view) {
    const auto wanted = read_history_query(request.query(), context.now.wall);
    if (!wanted) return error_response(400, wanted.error());
    if (!context.recording) return nothing_recorded();
    if (context.recording->is_downloaded()) {
        return busy("another client downloads the recording: try again later");
    }
    return {.later = [&lookup = *context.recording, wanted = *wanted, has_left = request.has_left] {
        return recorded(lookup, wanted, has_left);
    }};
}

}  // namespace druidwatch::exporters
