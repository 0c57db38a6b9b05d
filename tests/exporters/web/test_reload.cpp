#include <thread>

#include "exporters/web/reload_requests.hpp"
#include "exporters/web/served.hpp"
#include "support/catch.hpp"

namespace test_reload {

using namespace druidwatch;
using namespace druidwatch::exporters;
using namespace druidwatch::test;
using Catch::Contains;
using Catch::StartsWith;

namespace {

/// A server whose agent answers each request for a reload with `errors`, on another thread.
class Reloading {
  public:
    explicit Reloading(ReloadRequests::Errors errors, const std::string& config_file = {})
        : errors_(std::move(errors)),
          server_({.listen_addresses = {{"127.0.0.1", 0}},
                   .reload = std::make_shared<const ReloadRequests>(
                       [this](ReloadRequests::WhenDone done) {
                           ++wishes_;
                           agents_.emplace_back([this, done] { done(errors_); });
                       }),
                   .config_file = config_file},
                  board_) {
        board_.publish(healthy_snapshot());
        server_.start();
    }

    std::string ask(const std::string& method, const std::string& path,
                    const std::string& headers = {}) const {
        return Client(server_)
            .send(method + " " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n" + headers +
                  "\r\n")
            .answer();
    }
    int wishes() const { return wishes_; }

  private:
    ReloadRequests::Errors errors_;
    std::atomic<int> wishes_ = 0;
    std::vector<std::jthread> agents_;
    watch::SnapshotBoard board_;
    WebServer server_;
};

}  // namespace

TEST_CASE("POST /-/reload is answered when the new configuration is in use") {
    const Reloading agent({});
    CHECK_THAT(agent.ask("POST", "/-/reload"), StartsWith("HTTP/1.1 200 "));
    CHECK_THAT(agent.ask("POST", "/-/reload"), StartsWith("HTTP/1.1 200 "));
    CHECK(agent.wishes() == 2);
}

TEST_CASE("the answer to a failed reload has every error in a line") {
    const Reloading agent({"a.yml:3:5: one", "a.yml:9:1: two"});
    const auto answer = agent.ask("POST", "/-/reload");
    CHECK_THAT(answer, StartsWith("HTTP/1.1 500 "));
    CHECK_THAT(answer, Contains("\r\n\r\na.yml:3:5: one\na.yml:9:1: two\n"));
}

TEST_CASE("only POST reloads") {
    const Reloading agent({});
    const auto answer = agent.ask("GET", "/-/reload");
    CHECK_THAT(answer, StartsWith("HTTP/1.1 405 ") && Contains("Allow: POST"));
    CHECK(agent.wishes() == 0);
}

TEST_CASE("if there are users, only they may reload") {
    const WebFile file(
        "basic_auth_users: {alice: "
        "$2y$04$abcdefghijklmnopqrstuuLK4yYxcGJwQr33yKnQTmKjI1WQSUD2K}\n");
    const Reloading agent({}, file.path());
    CHECK_THAT(agent.ask("POST", "/-/reload"), StartsWith("HTTP/1.1 401 "));
    CHECK(agent.wishes() == 0);
    CHECK_THAT(agent.ask("POST", "/-/reload", "Authorization: Basic YWxpY2U6cmlnaHQgaG9yc2U=\r\n"),
               StartsWith("HTTP/1.1 200 "));
}

TEST_CASE("an answer after the end of the server does no harm") {
    ReloadRequests::WhenDone done;
    watch::SnapshotBoard board;
    std::atomic<bool> asked = false;
    {
        WebServer server(
            {.listen_addresses = {{"127.0.0.1", 0}},
             .reload = std::make_shared<const ReloadRequests>([&](ReloadRequests::WhenDone late) {
                 done = std::move(late);
                 asked = true;
                 asked.notify_all();
             })},
            board);
        server.start();
        Client client(server);
        client.send("POST /-/reload HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n");
        asked.wait(false);
        server.stop();
        done({});
    }
    SUCCEED();
}

TEST_CASE(
    "/config shows the configuration in use, with the paths of secrets, but without secrets") {
    watch::SnapshotBoard board;
    WebServer server({.listen_addresses = {{"127.0.0.1", 0}}}, board);
    auto snapshot = *healthy_snapshot();
    config::Config config;
    config.clusters.push_back(small_cluster());
    config.clusters[0].druid->client.basic_auth =
        config::Credentials{"monitor", "/etc/druid.password"};
    snapshot.config = std::make_shared<const config::Config>(config);
    board.publish(std::make_shared<const watch::Snapshot>(std::move(snapshot)));
    server.start();
    const auto answer = Client(server).send("GET /config HTTP/1.1\r\nHost: x\r\n\r\n").answer();
    CHECK_THAT(answer, StartsWith("HTTP/1.1 200 "));
    CHECK_THAT(answer, Contains("name: production") && Contains("/etc/druid.password"));
}

}  // namespace test_reload
