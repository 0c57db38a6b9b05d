#include "cluster/all_checks.hpp"
#include "support/catch.hpp"

namespace test_data_answers {

using namespace druidwatch;
using namespace druidwatch::cluster;

TEST_CASE("the counts of Druid 33 are read") {
    CHECK(parse_loaded_shares(200, R"({"a":66.5,"größe":100.0})") ==
          LoadedShares{{{"a", 66.5}, {"größe", 100}}});
    CHECK(parse_unavailable_segments(200, R"({"a":10})") == UnavailableSegments{{{"a", 10}}});
    CHECK(parse_missing_replicas(200, R"({"hot":{"a":20}})").value().copies.at("hot").at("a") ==
          20);
}

TEST_CASE("an answer that is no count is a failure, also with status 200") {
    for (const auto* body : {"No used segment found", "[]"}) {
        CHECK(!parse_loaded_shares(200, body));
        CHECK(!parse_unavailable_segments(200, body));
        CHECK(!parse_missing_replicas(200, body));
        CHECK(!parse_rules(200, body));
    }
    CHECK(parse_loaded_shares(403, "").error().answer.contains("READ on the resource STATE"));
}

TEST_CASE("the default rules count unless an earlier rule matches every segment") {
    const auto rules =
        parse_rules(200, R"({"_default":[{"type":"loadForever","tieredReplicants":{"hot":2}}],
        "a":[{"type":"loadByPeriod","tieredReplicants":{"hot":0}}],"b":[{"type":"dropForever"}]})")
            .value();
    CHECK(rules.of("a", "_default", {}) ==
          std::vector<Rule>{{}, {.is_forever = true, .copies = {{"hot", 2}}}});
    CHECK(rules.of("b", "_default", {}) == std::vector<Rule>{{Rule::Action::drop, true}});
}

TEST_CASE("clones, decommissioning servers, workers and autoscalers are read") {
    CHECK(parse_dynamic_config(
              200, R"({"decommissioningNodes":["a:1"],"cloneServers":{"b:1":"c:1"}})") ==
          DynamicConfig{false, {"a:1"}, {"b:1"}});
    CHECK(parse_leader_request(200, "[{},{}]", "").value().workers == 2U);
    CHECK(!parse_leader_request(500, "does not support worker listing", "").value().workers);
    CHECK(parse_autoscaling(200, R"({"maximumCapacityWithAutoScale":-1})") == false);
    CHECK(parse_autoscaling(200, R"({"maximumCapacityWithAutoScale":8})") == true);
}

TEST_CASE("no check asks for what is too expensive or misleading") {
    for_each_check([](const CheckInfo& check) {
        // It goes over one data source, and only after that has shrunk.
        if (&check == &checks::time_chunks) return;
        for (const auto* text :
             {"sys.segments", "servers?full", "ClusterView", "coordinator/v1/datasources/",
              "datasources?full", "httpServerInventoryView"}) {
            CHECK(!check.request.path.contains(text));
            CHECK(!check.request.sql.contains(text));
        }
    });
}

TEST_CASE("a new data source of Druid 37 has the share NaN, and is left out") {
    CHECK(parse_loaded_shares(200, R"({"events":50.0,"fresh":"NaN"})") ==
          LoadedShares{{{"events", 50}}});
}

TEST_CASE("an entry about a data source that is not understood spoils only this data source") {
    CHECK(parse_loaded_shares(200, R"({"a":-1,"b":50})") == LoadedShares{{{"b", 50}}, {"a"}});
    CHECK(parse_unavailable_segments(200, R"({"a":"?","b":3})") == UnavailableSegments{{{"b", 3}}});
    CHECK(parse_missing_replicas(200, R"({"hot":{"a":null,"b":3}})") ==
          MissingReplicaCounts{{{"hot", {{"b", 3}}}}, {"a"}});
    const auto rules = parse_rules(200, R"({"a":[{"type":"loadLater"}],
        "_default":[{"type":"loadForever","tieredReplicants":{"hot":2}}]})")
                           .value();
    CHECK(rules.of("a", "_default", {}).empty());  // not the default rule
    CHECK(rules.of("b", "_default", {}).size() == 1);
}

TEST_CASE("the default rules may have another name, and name aliases of tiers") {
    const auto rules = parse_rules(200, R"({"base":[
        {"type":"loadPartialForever","tieredReplicants":{"fast":2,"hot_b":1}},
        {"type":"loadForever","tieredReplicants":{"cold":1}}]})")
                           .value();
    const auto aliases =
        parse_dynamic_config(200, R"({"historicalTierAliases":{"fast":["hot_a","hot_b"]}})")
            .value()
            .aliases;
    const auto name =
        parse_properties(200, R"({"druid.manager.rules.defaultRule":"base"})").value().default_rule;
    const auto used = rules.of("events", name, aliases);
    REQUIRE(used.size() == 2);
    CHECK(used.front().copies == ByDruidTier<int>{{"hot_a", 2}, {"hot_b", 1}});
    CHECK(!parse_dynamic_config(200, R"({"historicalTierAliases":{"fast":7}})"));
}

TEST_CASE("an entry of another list that is not understood is left out") {
    const auto processes = parse_cluster_listing(200, R"({"broker":[7,{"host":"b1"}],"new":1})");
    CHECK(processes.value().processes.size() == 1);
    CHECK(!processes->whole);
    CHECK(parse_sys_processes(200, R"([7,{"host":"b1"}])").value().processes.size() == 1);
    CHECK(parse_coordinator_servers(200, R"([{},{"host":"h1:1","type":"historical"}])")
              .value()
              .historicals.size() == 1);
    CHECK(parse_duties(200, R"({"dutyGroups":[{"name":"a"},{"name":"b","period":"PT5S"}]})")
              .value()
              .groups.size() == 1);
    CHECK(parse_load_queues(200, R"({"h1:1":{},"total":1})") == LoadQueues{{"h1:1"}});
    CHECK(describe(parse_router_brokers(200, R"({"a":[7,"b1:1"],"b":[7],"c":7})").value()) ==
          "a: b1:1");
}

}  // namespace test_data_answers
