#include "agent/alerting/stage.hpp"
#include "agent/net/http_server.hpp"
#include "support/catch.hpp"
#include "watch/peers/peers.hpp"

namespace test_peers {

using namespace druidwatch;
using namespace druidwatch::watch;
using net::ScriptedServer;

namespace {

/// One peer that answers with what the test has it answer, once per connection, and what was heard
/// of it.
struct Scene : test::Stage {
    Scene() { peers.set_hurried(true); }
    ~Scene() {
        end([this] { peers.set_peers({}); });
    }

    net::Task<void> serve(ScriptedServer::Socket& socket) {
        if (co_await net::hear(socket, wants)) co_await net::say(socket, says);
    }

    static std::string taken_at(int second) {
        return net::answer(fmt::format(
            R"({{"agent":"watch2:19105","taken":"2026-11-24T08:15:{:02}.000Z","sends":[],
                "clusters":[{{"name":"production","invariants":[],"tiers":[{{"tier":"zookeeper",
                "nodes":[{{"node":"zk1:2181","state":"up",
                "last_answer_at":"2026-11-24T08:15:{:02}.000Z"}}]}}]}}]}})",
            second, second));
    }

    std::string says = taken_at(1);
    std::string wants = net::request_end;  ///< before it answers
    ScriptedServer server{loop,
                          [this](ScriptedServer::Socket& socket, int) { return serve(socket); }};
    std::vector<PeerReport> heard;
    Peers peers{loop, http, [this](const std::string&, const PeerReport& report, Instant) {
                    heard.push_back(report);
                }};
};

}  // namespace

TEST_CASE("an agent does not ask itself") {
    const std::vector<std::string> one_file{"http://watch1:19105", "http://watch2:19105",
                                            "https://proxy/watch1", "https://proxy/watch2"};
    CHECK(urls_of_others(one_file, "watch1:19105") ==
          std::vector{one_file[1], one_file[2], one_file[3]});
    CHECK(urls_of_others(one_file, "proxy:443/watch2") ==
          std::vector{one_file[0], one_file[1], one_file[2]});
}

TEST_CASE("peers behind one address have different names") {
    Scene scene;
    scene.peers.set_peers({"http://proxy/watch1", "http://proxy/watch2"});
    const auto status = scene.peers.status();
    CHECK(status[0].peer == "proxy:80/watch1");
    CHECK(status[1].peer == "proxy:80/watch2");
}

TEST_CASE("a peer is asked at once, and its report is passed on") {
    Scene scene;
    scene.peers.set_peers({scene.server.url("")});
    CHECK(!scene.peers.status()[0].answers);
    REQUIRE(scene.until([&] { return !scene.heard.empty(); }));
    CHECK(scene.heard[0].clusters["production"].contains("zk1:2181"));
    CHECK(scene.peers.status()[0].answers == true);
    CHECK(scene.peers.status()[0].peer == to_string(scene.server.endpoint()));
}

TEST_CASE("a peer without a new view counts as silent") {
    Scene scene;
    scene.peers.set_peers({scene.server.url("")});
    REQUIRE(scene.until([&] { return scene.peers.status()[0].answers == false; }));
    CHECK(scene.peers.status()[0].error ==
          "it answers, but has had no new view since 2026-11-24T08:15:01.000Z");
    CHECK(scene.heard.size() == 1);
    scene.says = Scene::taken_at(2);
    REQUIRE(scene.until([&] { return scene.peers.status()[0].answers == true; }));
    CHECK(scene.peers.status()[0].error.empty());
}

TEST_CASE("the status says why a peer does not answer") {
    Scene scene;
    scene.says = net::answer("{}", "", "401 Unauthorized");
    scene.peers.set_peers({scene.server.url("")});
    REQUIRE(scene.until([&] { return scene.peers.status()[0].answers == false; }));
    CHECK(scene.peers.status()[0].error ==
          "HTTP 401; name a user of that agent in alerting.peers_client");
    scene.says = net::answer("<html>");
    REQUIRE(scene.until([&] {
        return scene.peers.status()[0].error == "its answer is not from a druidwatch agent";
    }));
    CHECK(scene.heard.empty());
}

TEST_CASE("a peer does not count as silent if this agent itself got no CPU") {
    Scene scene;
    scene.wants = "nothing that will come";
    scene.peers.set_peers({scene.server.url("")});
    REQUIRE(scene.until([&] { return scene.server.connections() == 1; }));
    const net::Timer due(scene.loop.wheel(), scene.loop.in(10ms), [] {});
    const auto held_up = scene.loop.now().mono;
    while (scene.loop.now().mono < held_up + Peers::deadline) continue;
    REQUIRE(scene.until([&] { return scene.server.connections() == 2; }));
    CHECK(!scene.peers.status()[0].answers);
}

TEST_CASE("the agent logs in to a peer with the password of its current configuration") {
    Scene scene;
    const auto login = [](const char* password) {
        return std::make_shared<net::HttpCredentials>(net::HttpCredentials{"watch1", password, {}});
    };
    scene.peers.set_peers({scene.server.url("")}, login("old"));
    REQUIRE(scene.until([&] { return !scene.heard.empty(); }));
    scene.says = Scene::taken_at(2);
    scene.wants = "Authorization: Basic d2F0Y2gxOm5ldw==\r\n";  // watch1:new
    scene.peers.set_peers({scene.server.url("")}, login("new"));
    REQUIRE(scene.until([&] { return scene.heard.size() == 2; }));
}

TEST_CASE("a reload keeps the status of a peer that stays, and forgets a removed one") {
    Scene scene;
    scene.peers.set_peers({scene.server.url("")});
    REQUIRE(scene.until([&] { return !scene.heard.empty(); }));
    scene.peers.set_peers({"http://127.0.0.1:1", scene.server.url("")});
    REQUIRE(scene.peers.status().size() == 2);
    CHECK(!scene.peers.status()[0].answers);
    CHECK(scene.peers.status()[1].answers == true);
    scene.peers.set_peers({});
    CHECK(scene.peers.status().empty());
}

}  // namespace test_peers
