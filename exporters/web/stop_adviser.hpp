#pragma once

#include "exporters/routes.hpp"
#include "stopping/adviser.hpp"

namespace druidwatch::exporters {

/// Answers /api/v1/ok-to-stop. It passes each request to the agent's loop.
class StopAdviser {
  public:
    static constexpr std::size_t at_once = 16;

    /// `settings` is called on the agent's loop.
    StopAdviser(probes::Gates& gates, const watch::SnapshotBoard& board,
                std::function<watch::SettingsPtr()> settings)
        : loop_(gates.loop()), adviser_(gates, board, std::move(settings)) {}

    /// Call it on the web server's thread.
    boost::asio::awaitable<Response> answer(stopping::Request request,
                                            std::function<bool()> has_left);

    stopping::Adviser& adviser() { return adviser_; }

  private:
    net::Task<stopping::Advice> advise(stopping::Request request);

    net::Loop& loop_;
    stopping::Adviser adviser_;
    std::size_t under_way_ = 0;
};

Response ok_to_stop(const Request& request, const Context& context, std::string_view);

}  // namespace druidwatch::exporters
