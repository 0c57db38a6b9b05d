#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_told_endpoint {

using namespace druidwatch;
using namespace druidwatch::cluster;
using druidwatch::test::Scene;

namespace {

/// A cluster without a configured endpoint, whose masters tell these URIs.
Scene reported(const std::string& by_m1, const std::string& by_m2) {
    Scene scene;
    scene.at(0s).all_is_well();
    scene.view().metadata->endpoint.reset();
    auto& masters = scene.view().druid->masters;
    masters.front().properties.record({.answer = DruidProperties{.connect_uri = by_m1}});
    masters.back().properties.record({.answer = DruidProperties{.connect_uri = by_m2}});
    return scene;
}

/// The hosts of the endpoint after the view has followed what Druid tells.
std::vector<std::string> followed(Scene& scene) {
    follow_connect_uri(scene.view(), {});
    std::vector<std::string> names;
    if (const auto& endpoint = scene.view().metadata->endpoint) {
        for (const auto& host : endpoint->hosts) names.push_back(host.node);
    }
    return names;
}

using Names = std::vector<std::string>;

}  // namespace

TEST_CASE("where none is configured, Druid's own address is the endpoint") {
    const auto uri = "jdbc:postgresql://vip:6432/druid";
    auto scene = reported(uri, uri);

    const auto follow = [&] { return follow_connect_uri(scene.view(), {}); };
    CHECK(follow());
    CHECK(followed(scene) == Names{"vip:6432"});
    CHECK(!follow());
}

TEST_CASE("an address that Druid does not use any more is no endpoint any more") {
    const auto uri = "jdbc:postgresql://vip/druid";
    auto scene = reported(uri, uri);
    REQUIRE(followed(scene) == Names{"vip:5432"});
    auto& masters = scene.view().druid->masters;
    const auto tell = [&](Master& master, const std::string& now) {
        master.properties.record({.answer = DruidProperties{.connect_uri = now}});
    };
    SECTION("all masters use another one") {
        for (auto& master : masters) tell(master, "jdbc:postgresql://new/druid");
        CHECK(followed(scene) == Names{"new:5432"});
    }
    SECTION("the agent can't ask the other one") {
        for (auto& master : masters) tell(master, "jdbc:postgresql://localhost/druid");
        CHECK(followed(scene).empty());
    }
    SECTION("a master that was removed had the old one") {
        masters.front().properties.record(
            {.answer = std::unexpected(Failure{Reason::refused, "", "", ""})});
        tell(masters.back(), "jdbc:postgresql://new/druid");
        CHECK(followed(scene) == Names{"new:5432"});
    }
    SECTION("no master answers") {
        for (auto& master : masters) {
            master.properties.record(
                {.answer = std::unexpected(Failure{Reason::refused, "", "", ""})});
        }
        CHECK(followed(scene) == Names{"vip:5432"});
    }
}

TEST_CASE("localhost is the master's own host, and never asked from another one") {
    const auto uri = "jdbc:postgresql://localhost:5432/druid";
    auto scene = reported(uri, uri);
    CHECK(followed(scene).empty());
    for (auto& master : scene.view().druid->masters) master.url = "http://127.0.0.1:8081";
    CHECK(followed(scene) == Names{"localhost:5432"});
}

TEST_CASE("masters that disagree about it tell none") {
    auto scene = reported("jdbc:postgresql://vip/druid", "jdbc:postgresql://other/druid");
    CHECK(followed(scene).empty());
}

TEST_CASE("several hosts are kept in the driver's order, and what it seeks among them") {
    const auto uri = "jdbc:postgresql://pg1,pg2/druid?targetServerType=primary";
    auto scene = reported(uri, "");
    CHECK(followed(scene) == Names{"pg1:5432", "pg2:5432"});
    CHECK(scene.view().metadata->endpoint->choice == HostChoice::primary);
}

TEST_CASE("a configured endpoint goes before what Druid tells") {
    auto scene = reported("jdbc:postgresql://vip/druid", "jdbc:postgresql://vip/druid");
    scene.view().metadata->endpoint = DatabaseEndpoint{.hosts = {{.node = "pg-vip:5432"}}};
    CHECK(followed(scene) == Names{"pg-vip:5432"});
}

TEST_CASE("Derby is no metadata store that could be watched") {
    const auto uri = "jdbc:derby://localhost:1527/var/druid/metadata.db;create=true";
    auto scene = reported(uri, uri);
    CHECK(followed(scene).empty());
}

TEST_CASE("a reload keeps what the masters have told, unless the file names other masters") {
    auto scene = reported("jdbc:postgresql://vip/druid", "jdbc:postgresql://vip/druid");
    REQUIRE(followed(scene) == Names{"vip:5432"});
    scene.endpoint_leads_to("pg1").master("m1").roles.back().reset();
    auto was = test::small_cluster();
    was.metadata_store->endpoint.reset();
    auto is = was;
    const bool has_same_masters = GENERATE(true, false);
    if (!has_same_masters) is.druid->coordinators.pop_back();
    reconfigure(scene.view(), was, is, {});
    CHECK((scene.view().metadata->endpoint->hosts.front().state.newest() != nullptr) ==
          has_same_masters);
    CHECK((scene.master("m1").role(Role::overlord) == nullptr) == has_same_masters);
}

}  // namespace test_told_endpoint
