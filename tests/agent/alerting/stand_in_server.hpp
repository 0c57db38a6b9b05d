#pragma once

#include <functional>
#include <string>
#include <vector>

#include <boost/asio/ip/tcp.hpp>
#include <boost/json.hpp>

#include "net/loop/loop.hpp"

namespace druidwatch::test {

/// An HTTP server on a port of its own that answers as the test wants. It stands in for an
/// Alertmanager or for the service that gets heartbeats.
class StandInServer {
  public:
    enum class Manner { accepts, refuses, errs, talks_garbage, is_silent };

    StandInServer(net::Loop& loop, Manner manner);

    void behave(Manner manner) { manner_ = manner; }
    /// Adds this header `Date` to its answers.
    void set_date(std::string date) { date_ = std::move(date); }
    std::string url() const;

    struct Request {
        std::string head;
        boost::json::value body;  ///< null if the request has no body
    };
    const std::vector<Request>& requests() const { return requests_; }

  private:
    net::Task<void> accept();
    net::Task<void> serve(boost::asio::ip::tcp::socket socket);
    std::string answer() const;

    net::Loop& loop_;
    Manner manner_;
    std::string date_;
    boost::asio::ip::tcp::acceptor acceptor_;
    std::vector<Request> requests_;
    net::TaskHandle accepting_;
    std::vector<net::TaskHandle> serving_;
};

}  // namespace druidwatch::test
