#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "exporters/web/http/client_stream.hpp"
#include "support/catch.hpp"

namespace test_client_stream {

using namespace druidwatch;
using boost::asio::ip::tcp;

TEST_CASE("a limit that has passed closes the connection, unless it was replaced before") {
    boost::asio::io_context io;
    tcp::acceptor acceptor(io, {boost::asio::ip::address_v4::loopback(), 0});
    tcp::socket client(io);
    client.connect(acceptor.local_endpoint());
    exporters::ClientStream stream(acceptor.accept());
    stream.set_limit(0ms);
    // A busy server does other work between the end of the limit and the handler of its timer.
    const auto is_open_after = [&](const auto& other_work) {
        boost::asio::steady_timer earlier(io, Monotonic{});
        earlier.async_wait([&](const auto&) { other_work(); });
        io.run_one();
        io.poll();
        char byte = 0;
        boost::system::error_code error;
        client.non_blocking(true);
        client.read_some(boost::asio::buffer(&byte, 1), error);
        return error == boost::asio::error::would_block;
    };
    SECTION("the same limit") {
        CHECK(!is_open_after([] {}));
    }
    SECTION("a new limit") {
        CHECK(is_open_after([&] { stream.set_limit(1h); }));
    }
    SECTION("no limit") {
        CHECK(is_open_after([&] { stream.remove_limit(); }));
    }
}

}  // namespace test_client_stream
