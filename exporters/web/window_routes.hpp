#pragma once

#include "exporters/routes.hpp"
#include "stopping/window_request.hpp"

namespace druidwatch::exporters {

/// Passes the requests to begin and to end maintenance windows to the agent's loop.
class WindowRequests {
  public:
    /// `adviser` and `agent` are used only on the loop.
    WindowRequests(net::Loop& loop, stopping::Adviser& adviser, watch::Agent& agent,
                   const watch::SnapshotBoard& board)
        : loop_(loop), adviser_(adviser), agent_(agent), board_(board) {}

    /// Call it on the web server's thread.
    boost::asio::awaitable<Response> answer(stopping::WindowRequest request,
                                            stopping::WindowRequest::Action action,
                                            std::function<bool()> has_left);

  private:
    net::Task<Response> change(stopping::WindowRequest request,
                               stopping::WindowRequest::Action action);

    net::Loop& loop_;
    stopping::Adviser& adviser_;
    watch::Agent& agent_;
    const watch::SnapshotBoard& board_;
};

Response list_windows(const Request& request, const Context& context, std::string_view);
Response begin_window(const Request& request, const Context& context, std::string_view);
Response end_window(const Request& request, const Context& context, std::string_view);

}  // namespace druidwatch::exporters
