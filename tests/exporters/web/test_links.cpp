#include "exporters/web/links.hpp"
#include "support/catch.hpp"

namespace test_links {

using namespace druidwatch;
using namespace druidwatch::exporters;

TEST_CASE("the link for a silence has all labels of its alert") {
    const alerting::Alert alert{.key = {"production", Tier::broker, "NodeDown", "b\"1:8082"}};
    CHECK(silence_url("http://am1:9093/", alert) ==
          "http://am1:9093/#/silences/new?filter="
          "%7Balertname%3D%22DruidHaNodeDown%22%2C%20druid_cluster%3D%22production%22%2C%20"
          "node%3D%22b%5C%221%3A8082%22%2C%20severity%3D%22warning%22%2C%20tier%3D%22broker%22%7D");
}

TEST_CASE("the link to a runbook has the tier and the name, or is empty") {
    const alerting::Alert alert{.key = {"production", Tier::broker, "NodeDown", ""}};
    CHECK(runbook_url("https://wiki/druid/", alert) ==
          "https://wiki/druid/broker/NodeDown?cluster=production&tier=broker");
    CHECK(runbook_url("", alert) == "");
}

}  // namespace test_links
