#include "exporters/web/stop_adviser.hpp"

#include <thread>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/json/serialize.hpp>

#include "exporters/counted.hpp"

namespace druidwatch::exporters {

boost::asio::awaitable<Response> StopAdviser::answer(stopping::Question question) {
    if (under_way_ >= at_once)
        co_return error_response(503, "too many questions at once: try again later");
    const Counted counted(under_way_);
    if (!threads_) threads_.emplace(at_once);
    auto asking = advise(std::move(question));
    auto response = text_response(
        200,
        co_await co_spawn(threads_->get_executor(), std::move(asking), boost::asio::use_awaitable));
    response.content_type = "application/json";
    co_return response;
}

boost::asio::awaitable<std::string> StopAdviser::advise(stopping::Question question) {
    // The caller may just have stopped another node. The agent needs this time to publish that.
    std::this_thread::sleep_for(100ms);
    co_return serialize(stopping::advise(
        question, [this] { return board_.latest(); }, *settings_(), stopping_.get_token())) +
        "\n";
}

void StopAdviser::stop() {
    stopping_.request_stop();
    if (threads_) threads_->join();
}

Response ok_to_stop(const Request& request, const Context& context, std::string_view) {
    const auto question = stopping::parse_question(request.query());
    if (!question) return error_response(400, question.error());
    if (!context.adviser) return error_response(503, "nothing is asked here");
    return {.later = [adviser = context.adviser, question] { return adviser->answer(*question); }};
}

}  // namespace druidwatch::exporters
