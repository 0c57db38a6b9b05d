#pragma once

#include "exporters/routes.hpp"
#include "history/history_writer.hpp"
#include "stopping/roll_state.hpp"
#include "stopping/window_request.hpp"

namespace druidwatch::exporters {

/// Passes the requests about maintenance windows, accepted losses and rolling restarts to the
/// agent's loop. It answers when the change is on the disk, so that no crash undoes what it has
/// confirmed.
class WindowRequests {
  public:
    /// `adviser` and `agent` are used only on the loop.
    WindowRequests(net::Loop& loop, stopping::Adviser& adviser, watch::Agent& agent,
                   const watch::SnapshotBoard& board, const history::HistoryWriter& archive)
        : loop_(loop), adviser_(adviser), agent_(agent), board_(board), archive_(archive) {}

    /// Call it on the web server's thread.
    boost::asio::awaitable<Response> answer(stopping::WindowRequest request,
                                            stopping::WindowRequest::Action action,
                                            std::function<bool()> has_left);

    boost::asio::awaitable<Response> answer(stopping::RollRequest request,
                                            std::function<bool()> has_left);

  private:
    net::Task<Response> claim(stopping::RollRequest request);
    net::Task<Response> change(stopping::WindowRequest request,
                               stopping::WindowRequest::Action action);
    net::Task<std::string> await_disk();

    net::Loop& loop_;
    stopping::Adviser& adviser_;
    watch::Agent& agent_;
    const watch::SnapshotBoard& board_;
    const history::HistoryWriter& archive_;
};

Response list_windows(const Request& request, const Context& context, std::string_view);
Response begin_window(const Request& request, const Context& context, std::string_view);
Response end_window(const Request& request, const Context& context, std::string_view);
Response accept_loss(const Request& request, const Context& context, std::string_view);
Response claim_cluster(const Request& request, const Context& context, std::string_view);

}  // namespace druidwatch::exporters
