#include "support/catch.hpp"
#include "support/scene.hpp"
#include "watch/discovery/same_hosts.hpp"

namespace test_same_hosts {

using namespace druidwatch;
using boost::asio::ip::make_address;

TEST_CASE("names and addresses of one host are found by what the probes have looked up") {
    test::Scene scene;
    const std::map<std::string, net::Addresses> known{
        {"zk1", {make_address("10.0.0.1")}},
        {"m1", {make_address("10.0.0.1"), make_address("fd00::1")}},
        {"b1", {make_address("10.0.0.2")}},
        // A name for all databases, as a Service of Kubernetes has it.
        {"pg1", {make_address("10.0.0.1"), make_address("10.0.0.2")}},
    };
    scene.view().druid->routers.front().node = "[fd00::1]:8888";
    const auto same = watch::same_hosts(scene.view(), [&](const std::string& host) {
        if (auto plain = net::addresses_without_look_up(host)) return plain;
        const auto found = known.find(host);
        return found == known.end() ? std::nullopt : std::optional(found->second);
    });
    CHECK(same == std::map<std::string, std::string>{{"zk1", "m1"}, {"fd00::1", "m1"}});
    scene.view().same_hosts = same;
    CHECK(scene.view().host_of("ZK1:2181") == "m1");
    CHECK(scene.view().host_of("b1:8082") == "b1");
    CHECK(scene.view().host_of("gateway/broker").empty());
}

}  // namespace test_same_hosts
