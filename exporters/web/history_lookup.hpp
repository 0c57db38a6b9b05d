#pragma once

#include <memory>
#include <optional>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/thread_pool.hpp>

#include "exporters/routes.hpp"
#include "history/history_writer.hpp"

namespace druidwatch::exporters {

/// Runs lookups in the history. It has a thread of its own, so that a slow
/// disk does not delay a scrape.
class HistoryLookup {
  public:
    using Lookup = std::function<Response(const history::HistoryWriter&)>;

    static constexpr std::size_t at_once = 16;

    explicit HistoryLookup(std::shared_ptr<const history::HistoryWriter> archive)
        : archive_(std::move(archive)) {}
    ~HistoryLookup() { stop(); }
    HistoryLookup(const HistoryLookup&) = delete;
    HistoryLookup& operator=(const HistoryLookup&) = delete;

    /// Whether another lookup may begin now.
    bool has_room() const { return under_way_ < at_once; }

    /// Must be called on the web server's thread, and only if `has_room`.
    boost::asio::awaitable<Response> ask(Lookup lookup);

    /// Waits for the lookup that is running. Call it while the server's loop still exists,
    /// because those who wait are destroyed here. Ask nothing after this.
    void stop();

  private:
    boost::asio::awaitable<Response> look_up(Lookup lookup);

    std::shared_ptr<const history::HistoryWriter> archive_;
    std::size_t under_way_ = 0;                       ///< used only on the web server's thread
    std::optional<boost::asio::thread_pool> thread_;  ///< made for the first lookup
};

/// Answers later, with what `lookup` returns on the look-up's thread.
Response from_history(const Context& context, HistoryLookup::Lookup lookup);

}  // namespace druidwatch::exporters
