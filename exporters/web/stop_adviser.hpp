#pragma once

#include <boost/asio/thread_pool.hpp>

#include "exporters/routes.hpp"
#include "stopping/advice.hpp"

namespace druidwatch::exporters {

/// Answers /api/v1/ok-to-stop. Each question has a thread of its own, because it may read long
/// lists.
class StopAdviser {
  public:
    static constexpr std::size_t at_once = 4;

    StopAdviser(const watch::SnapshotBoard& board, std::function<watch::SettingsPtr()> settings)
        : board_(board), settings_(std::move(settings)) {}
    ~StopAdviser() { stop(); }

    /// Call it on the web server's thread.
    boost::asio::awaitable<Response> answer(stopping::Question question);
    /// Ends the running questions, and waits for them.
    void stop();

  private:
    boost::asio::awaitable<std::string> advise(stopping::Question question);

    const watch::SnapshotBoard& board_;
    std::function<watch::SettingsPtr()> settings_;
    std::stop_source stopping_;
    std::size_t under_way_ = 0;
    std::optional<boost::asio::thread_pool> threads_;  ///< made for the first question
};

Response ok_to_stop(const Request& request, const Context& context, std::string_view);

}  // namespace druidwatch::exporters
