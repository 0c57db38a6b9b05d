#include "stopping/window_request.hpp"
#include "support/catch.hpp"

namespace test_window_request {

using namespace druidwatch;
using namespace druidwatch::stopping;
using enum WindowRequest::Action;

TEST_CASE("a request for a window has a title that does not depend on the order of its words") {
    const auto [query, title] = GENERATE(table<std::string, std::string>(
        {{"node=b2:8082,b1:8082", "b1:8082, b2:8082"},
         {"zone=east&host=h3", "host h3, zone east"},
         {"alert=ReplicationLag", "DruidHaReplicationLag"},
         {"alert=DruidHaNodeDown&node=b1:8082&cluster=eu", "DruidHaNodeDown of b1:8082 in eu"},
         {"cluster=eu", "cluster eu"}}));
    const auto request = parse_window_request(query + "&for=7d&reason=a%2Bb,+c", begin).value();
    CHECK(request.title() == title);
    CHECK(request.length == 168h);
    CHECK(request.reason == "a+b, c");
    CHECK(parse_window_request(query, end).value().title() == title);
}

TEST_CASE("the length of a window is taken as people type it") {
    CHECK(parse_length(GENERATE("90m", "1h30m", " 1h 30 min", "90 minutes", "1 hour 30m")) ==
          90min);
    CHECK(parse_window_request("node=b1&until-back=true", begin).value().length == 1h);
}

TEST_CASE("a wrong request for a window gets an error with its remedy") {
    const auto [query, error] = GENERATE(table<std::string, std::string>(
        {{"for=1h", "name a node, a host, a zone, an alert or a cluster"},
         {"node=b1", "a window needs an end"},
         {"node=&for=1h", "node has no value"},
         {"node=b1&for=8d", "write a time from 1s to 7 days"},
         {"node=b1&for=0s", "write a time from 1s to 7 days"},
         {"node=b1&for=soon", "`soon` is not a duration"},
         {"node=b1&for=1h&reason=a%0Ab", "write one line"},
         {"node=b1&for=1h&reason=%1B%5B2J", "write one line"},
         {"node=b1&for=1h&reason=%FF", "UTF-8"},
         {"node=b1&for=1h&reason=" + std::string(201, 'x'), "write at most 200"},
         {"alert=NodeDwon&for=1h", "did you mean NodeDown?"},
         {"alert=Watchdog&for=1h", "no window can cover `Watchdog`"},
         {"alert=NodeDown&until-back=true", "name a node, a host or a zone"},
         {"all=true&for=1h", "write only --end --all"},
         {"node=b1&for=1h&plan=true", "unknown parameter `plan`"}}));
    CAPTURE(query);
    const auto request = parse_window_request(query, begin);
    REQUIRE(!request);
    CAPTURE(request.error());
    CHECK(request.error().contains(error));
}

}  // namespace test_window_request
