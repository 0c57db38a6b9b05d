#include <cerrno>

#include <boost/asio/error.hpp>
#include <boost/asio/ssl/error.hpp>

#include "net/reason_of.hpp"
#include "support/catch.hpp"

namespace test_reason_of {

using namespace druidwatch;
using namespace druidwatch::net;
using namespace std::chrono_literals;

TEST_CASE("each errno has its reason") {
    CHECK(reason_of_errno(ECONNREFUSED) == Reason::refused);
    CHECK(reason_of_errno(ECONNRESET) == Reason::reset);
    CHECK(reason_of_errno(EPIPE) == Reason::reset);
    CHECK(reason_of_errno(ETIMEDOUT) == Reason::timed_out);
    CHECK(reason_of_errno(EHOSTUNREACH) == Reason::unreachable);
    CHECK(reason_of_errno(ENETUNREACH) == Reason::unreachable);
    for (const int error : {EMFILE, ENFILE, ENOMEM, ENOBUFS, EADDRNOTAVAIL})
        CHECK(reason_of_errno(error) == Reason::local);
}

TEST_CASE("the text of a timeout has whole milliseconds, rounded up") {
    CHECK(timeout_text(2s) == "timed out after 2 s");
    CHECK(timeout_text(299ms + 1us) == "timed out after 300 ms");
    CHECK(timeout_text(1999600us) == "timed out after 2 s");
    CHECK(timeout_text(-158ms) == "timed out before the request was sent");
}

TEST_CASE("the end of a stream is `closed`, also if TLS was not ended properly") {
    CHECK(reason_of(boost::asio::error::eof) == Reason::closed);
    CHECK(reason_of(boost::asio::ssl::error::stream_truncated) == Reason::closed);
    CHECK(reason_of({1, boost::asio::error::get_ssl_category()}) == Reason::tls);
}

}  // namespace test_reason_of
