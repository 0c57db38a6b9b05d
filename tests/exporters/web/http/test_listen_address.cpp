#include "exporters/web/http/listen_address.hpp"
#include "support/catch.hpp"

namespace test_listen_address {

using namespace druidwatch::exporters;

TEST_CASE("a listen address has a port, and may have a host") {
    CHECK(parse_listen_address(":19105") == ListenAddress{"", 19105});
    CHECK(parse_listen_address("127.0.0.1:0") == ListenAddress{"127.0.0.1", 0});
    CHECK(parse_listen_address("[::1]:19105") == ListenAddress{"::1", 19105});
    CHECK(parse_listen_address("localhost:80") == ListenAddress{"localhost", 80});
}

TEST_CASE("text without a port is not a listen address") {
    for (const auto* text : {"", "localhost", ":", "localhost:", ":http", ":65536", "[::1]"}) {
        CAPTURE(text);
        CHECK(!parse_listen_address(text));
    }
}

}  // namespace test_listen_address
