#include "exporters/web/stop_adviser.hpp"

#include <boost/json/serialize.hpp>

#include "exporters/counted.hpp"
#include "exporters/on_agent_loop.hpp"

namespace druidwatch::exporters {

boost::asio::awaitable<Response> StopAdviser::answer(stopping::Request asked,
                                                     std::function<bool()> has_left) {
    if (under_way_ >= at_once)
        co_return error_response(503, "too many requests at once: try again later");
    const Counted counted(under_way_);
    const auto advice = co_await on_agent_loop<stopping::Advice>(
        loop_, std::bind_front(&StopAdviser::advise, this, asked), has_left);
    if (!advice) co_return error_response(503, "the agent could not finish the answer");
    auto response = text_response(200, serialize(json_of(*advice)) + "\n");
    response.content_type = "application/json";
    co_return response;
}

net::Task<stopping::Advice> StopAdviser::advise(stopping::Request asked) {
    // The caller may just have stopped another node. The agent needs this time to publish that.
    co_await loop_.wheel().sleep_until(loop_.in(100ms));
    co_return co_await adviser_.advise(std::move(asked));
}

Response ok_to_stop(const Request& request, const Context& context, std::string_view) {
    const auto asked = stopping::parse_request(request.query());
    if (!asked) return error_response(400, asked.error());
    if (!context.adviser) return error_response(503, "nothing is asked here");
    return {.later = [adviser = context.adviser, asked, has_left = request.has_left] {
        return adviser->answer(*asked, has_left);
    }};
}

}  // namespace druidwatch::exporters
