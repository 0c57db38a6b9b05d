#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "exporters/routes.hpp"
#include "exporters/web/access/access.hpp"
#include "exporters/web/access/passwords.hpp"
#include "exporters/web/access/request_rate.hpp"
#include "exporters/web/event_hub.hpp"
#include "exporters/web/http/connection_list.hpp"
#include "exporters/web/http/limits.hpp"

namespace druidwatch::exporters {

/// Counts the bytes of all answers that clients have not taken yet. Clients that take nothing must
/// not fill the memory. Above the limit, the answer that has waited for longest is dropped.
class UnsentAnswers {
  public:
    explicit UnsentAnswers(std::size_t limit) : limit_(limit) {}

    /// Counts one answer until the client has taken it.
    class Answer {
      public:
        /// `give_up` closes the connection. It is called only for older answers, never for this one
        /// while it is added.
        Answer(UnsentAnswers& unsent, std::size_t bytes, std::function<void()> give_up)
            : unsent_(unsent), bytes_(bytes) {
            unsent_.bytes_ += bytes_;
            if (unsent_.bytes_ > unsent_.limit_) unsent_.answers_.close_longest_idle();
            entry_.emplace(unsent_.answers_, std::move(give_up));
        }
        ~Answer() { unsent_.bytes_ -= bytes_; }
        Answer(const Answer&) = delete;
        Answer& operator=(const Answer&) = delete;

      private:
        UnsentAnswers& unsent_;
        std::size_t bytes_;
        std::optional<ConnectionList::Entry> entry_;
    };

    std::size_t bytes() const { return bytes_; }

  private:
    std::size_t limit_;
    std::size_t bytes_ = 0;
    ConnectionList answers_;
};

/// What all connections share. It must outlive them.
struct Service {
    WebLimits limits;
    std::function<Context()> context;  ///< returns the data for answers at this moment
    EventHub documents;                ///< the streams of /api/v1/events
    EventHub changes;                  ///< the streams of /api/v1/changes
    AccessFile access;
    UnsentAnswers unsent{limits.unsent_bytes};
    ConnectionList connections{};
    ConnectionList handshakes{};
    Passwords passwords{};
    RequestRate rate{};
};

/// Answers the requests of one client until it leaves, is idle for too long or misbehaves. The web
/// configuration file, as it is at that moment, decides who may come in and whether TLS is used.
boost::asio::awaitable<void> serve(boost::asio::ip::tcp::socket socket, Service& service);

}  // namespace druidwatch::exporters
