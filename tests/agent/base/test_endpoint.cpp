#include "base/endpoint.hpp"
#include "support/catch.hpp"

namespace test_endpoint {

using namespace druidwatch;

TEST_CASE("an endpoint is a host and a port, and an IPv6 address has brackets") {
    CHECK(parse_endpoint("zk1:2181") == Endpoint{"zk1", 2181});
    CHECK(parse_endpoint("[::1]:8081") == Endpoint{"::1", 8081});
    CHECK(to_string(Endpoint{"::1", 8081}) == "[::1]:8081");
    CHECK(parse_endpoint("zk1", 2181) == Endpoint{"zk1", 2181});
}

TEST_CASE("a text that is not host:port is refused") {
    for (const auto* text :
         {"", ":2181", "zk1", "zk1:", "zk1:0", "zk1:65536", "zk1:21x", "[::1", "[::1]2181"}) {
        CAPTURE(text);
        CHECK(!parse_endpoint(text));
    }
}

TEST_CASE("a host is a name or an address, so an endpoint reads back as it was written") {
    for (const auto* text : {"a]b:1", "[a]b:1", "[a[b]:1", "a b:1", "a\nb:1", "\"a\":1", "a/b:1",
                             "\xc3\xa4:1", "u@a:1"}) {
        CAPTURE(text);
        CHECK(!parse_endpoint(text));
    }
    for (const auto& text : {"zk_1.example:2181", "[fe80::1%eth0]:2181", "10.0.0.1:1"}) {
        CHECK(to_string(parse_endpoint(text).value()) == text);
    }
}

TEST_CASE("the endpoint of a URL has the scheme's port and no credentials") {
    CHECK(endpoint_of_url("http://m1:8081/druid?x=1") == Endpoint{"m1", 8081});
    CHECK(endpoint_of_url("https://u:p@m1") == Endpoint{"m1", 443});
    CHECK(!endpoint_of_url("ftp://m1"));
}

TEST_CASE("different ways to write one host are equal") {
    CHECK(is_same_host("Master1", "master1"));
    CHECK(is_same_host("master1.example.com.", "master1.example.com"));
    CHECK(is_same_host("fd00::1", "fd00:0:0:0:0:0:0:1"));
    CHECK(is_same_host("localhost", "127.0.0.1"));
    CHECK(is_same_host("0:0:0:0:0:0:0:1", "localhost"));
    CHECK(!is_same_host("master1", "master1.example.com"));
    CHECK(!is_same_host("127.0.1.1", "localhost"));
    CHECK(!is_same_host("fd00::1", "fd00::2"));
    CHECK(!is_same_host("", "master1"));
}

TEST_CASE("every way to write a host leads to one name") {
    const std::vector<std::string> hosts{
        "Master1",         "master1",    "master1.", "fd00::1", "fd00:0:0:0:0:0:0:1",
        "localhost",       "LOCALHOST.", "::1",      "fd00::2", "127.0.0.1",
        "0:0:0:0:0:0:0:1", "127.0.1.1",  "10.0.0.1", "",        "localhost.localdomain"};
    for (const auto& one : hosts) {
        for (const auto& other : hosts) {
            CAPTURE(one, other);
            CHECK((one_name_of_host(one) == one_name_of_host(other)) == is_same_host(one, other));
        }
    }
}

TEST_CASE("two addresses with different ports are different") {
    CHECK(is_same_address("Master1:8081", "master1.:8081"));
    CHECK(is_same_address("[::1]:8081", "[0:0:0:0:0:0:0:1]:8081"));
    CHECK(!is_same_address("master1:8081", "master1:8082"));
    CHECK(!is_same_address("master1", "master1:8081"));
    CHECK(!is_same_address("", "master1:8081"));
}

TEST_CASE("localhost and 127.0.0.0/8 lead to the host on which they are used") {
    for (const auto* host :
         {"localhost", "LocalHost.", "127.0.0.1", "127.0.1.1", "::1", "localhost.localdomain",
          "localhost4", "localhost6", "ip6-localhost", "druid.localhost"}) {
        CAPTURE(host);
        CHECK(is_loopback(host));
    }
    for (const auto* host :
         {"", "master1", "10.0.0.1", "fd00::1", "localhost.example.com", "mylocalhost"}) {
        CAPTURE(host);
        CHECK(!is_loopback(host));
    }
}

}  // namespace test_endpoint
