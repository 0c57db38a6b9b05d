#include "exporters/web/history_lookup.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "exporters/counted.hpp"

namespace druidwatch::exporters {

namespace asio = boost::asio;

asio::awaitable<Response> HistoryLookup::ask(Lookup lookup) {
    const Counted counted(under_way_);
    if (!thread_) thread_.emplace(1);
    co_return co_await asio::co_spawn(*thread_, look_up(std::move(lookup)), asio::use_awaitable);
}

asio::awaitable<Response> HistoryLookup::look_up(Lookup lookup) {
    auto found = lookup(*archive_);
    co_return found;
}

void HistoryLookup::stop() {
    if (!thread_) return;
    thread_->stop();
    thread_.reset();
}

Response from_history(const Context& context, HistoryLookup::Lookup lookup) {
    if (!context.history) return error_response(503, "no history is kept here");
    if (!context.history->has_room())
        return error_response(503, "too many look-ups are running: try again later");
    return {.later = [&history = *context.history, lookup = std::move(lookup)] {
        return history.ask(lookup);
    }};
}

}  // namespace druidwatch::exporters
