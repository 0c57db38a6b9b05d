#include "exporters/web/window_routes.hpp"

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>

#include "config/maintenance.hpp"
#include "exporters/on_agent_loop.hpp"
#include "exporters/web/api/json_parts.hpp"
#include "watch/agent.hpp"

namespace druidwatch::exporters {
namespace {

using Action = stopping::WindowRequest::Action;

Response response_with(std::string_view key, const alerting::Windows& windows, bool has_storage,
                       const std::string& storage_error) {
    return json_response(
        serialize(boost::json::object{{key, windows_json(windows)},
                                      {"survives_restart", has_storage && storage_error.empty()},
                                      {"storage_error", storage_error}}));
}

std::string_view log_message_of(Action action) {
    if (action == Action::accept_loss) return "a loss is accepted";
    return action == Action::begin ? "a maintenance window begins"
                                   : "a maintenance window ends early";
}

/// Why the client may not change a window; empty if it may. A request from loopback proves nothing:
/// a proxy on this host passes on the requests of everybody.
std::string refusal_of(const Request& request, const config::Alerting& alerting) {
    if (request.is_from_administrator) return {};
    if (request.user.empty() || std::ranges::count(alerting.maintenance_users, request.user) == 0)
        return "you may not change maintenance windows or accept a loss: run the command on the "
               "agent's host or in its container, as root or as the agent's user. Or log in as one "
               "of "
               "alerting.maintenance_users";
    // A browser adds a stored login to the requests that any web site makes it send.
    return request.has_custom_header ? "" : "add the header `X-Requested-With: druidwatch`";
}

/// Lets `WindowRequests` answer, if the client may ask. `more` follows the request in that call.
template <class Asked>
Response pass_on(const Request& request, const Context& context,
                 std::expected<Asked, std::string> asked, auto... more) {
    if (!context.windows || !context.snapshot || !context.snapshot->config)
        return error_response(503, "nothing has been watched yet");
    if (const auto why = refusal_of(request, context.snapshot->config->alerting); !why.empty())
        return error_response(403, why);
    if (!asked) return error_response(400, asked.error());
    if (!request.is_from_administrator) asked->author = request.user;
    if (asked->author.empty()) asked->author = "the administrator";
    return {.later = [windows = context.windows, asked, more..., has_left = request.has_left] {
        return windows->answer(*asked, more..., has_left);
    }};
}

Response change_window(const Request& request, const Context& context, Action action) {
    return pass_on(request, context, stopping::parse_window_request(request.query(), action),
                   action);
}

boost::asio::awaitable<Response> respond_on_loop(net::Loop& loop,
                                                 std::function<net::Task<Response>()> work,
                                                 std::function<bool()> has_left) {
    auto response = co_await on_agent_loop<Response>(loop, work, has_left);
    co_return response ? *std::move(response)
                       : error_response(503, "the agent could not finish the answer");
}

}  // namespace

boost::asio::awaitable<Response> WindowRequests::answer(stopping::WindowRequest request,
                                                        Action action,
                                                        std::function<bool()> has_left) {
    return respond_on_loop(
        loop_, std::bind_front(&WindowRequests::change, this, std::move(request), action),
        std::move(has_left));
}

boost::asio::awaitable<Response> WindowRequests::answer(stopping::RollRequest request,
                                                        std::function<bool()> has_left) {
    return respond_on_loop(loop_, std::bind_front(&WindowRequests::claim, this, std::move(request)),
                           std::move(has_left));
}

net::Task<Response> WindowRequests::claim(stopping::RollRequest request) {
    const auto state = answer_roll(request, agent_.rolls(), *board_.latest(), loop_.now());
    co_return state ? json_response(serialize(boost::json::value_from(*state)))
                    : error_response(400, state.error());
}

net::Task<Response> WindowRequests::change(stopping::WindowRequest request, Action action) {
    stopping::ChangedWindows changed;
    if (action == Action::begin) {
        changed = co_await stopping::begin_window(request, adviser_, agent_, loop_);
    } else if (action == Action::end) {
        changed = stopping::end_windows(request, agent_, *board_.latest());
    } else {
        changed =
            stopping::accept_loss(request, agent_, *board_.latest()->config, loop_.now().wall);
    }
    if (!changed) co_return error_response(400, changed.error());
    for (const auto& window : *changed)
        loop_.log().info(log_message_of(action),
                         {{"window", describe(window)}, {"by", request.author}});
    const bool has_storage = archive_.status().has_value();
    std::string storage_error;
    if (has_storage) storage_error = co_await await_disk();
    co_return response_with(action == Action::accept_loss ? "acceptances" : "windows", *changed,
                            has_storage, storage_error);
}

/// Waits until all that the agent remembers now is on the disk. If it is not, returns why.
net::Task<std::string> WindowRequests::await_disk() {
    const auto edition = archive_.edition();
    const auto deadline = loop_.in(10s);
    while (!archive_.has_stored(edition)) {
        if (const auto status = archive_.status(); status && !status->ok)
            co_return status->last_error;
        if (loop_.now().mono >= deadline) co_return "the disk does not answer";
        co_await loop_.wheel().sleep_until(loop_.in(10ms));
    }
    co_return "";
}

Response list_windows(const Request&, const Context& context, std::string_view) {
    if (!context.snapshot) return error_response(503, "nothing has been watched yet");
    const auto& history = context.snapshot->history;
    return response_with("windows", context.snapshot->maintenance, history.has_value(),
                         history ? history->last_error : "");
}

Response begin_window(const Request& request, const Context& context, std::string_view) {
    return change_window(request, context, Action::begin);
}

Response end_window(const Request& request, const Context& context, std::string_view) {
    return change_window(request, context, Action::end);
}

Response accept_loss(const Request& request, const Context& context, std::string_view) {
    return change_window(request, context, Action::accept_loss);
}

Response claim_cluster(const Request& request, const Context& context, std::string_view) {
    return pass_on(request, context, stopping::parse_roll_request(request.query()));
}

}  // namespace druidwatch::exporters
