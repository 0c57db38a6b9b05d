#include "agent/alerting/stage.hpp"
#include "agent/alerting/stand_in_server.hpp"
#include "alerting/delivery/heartbeat.hpp"
#include "support/catch.hpp"

namespace test_heartbeat {

using namespace druidwatch;
using namespace druidwatch::alerting;
using test::StandInServer;
using Manner = StandInServer::Manner;

namespace {

constexpr Monotonic start = Monotonic{} + 1h;

struct Scene : test::Stage {
    std::unique_ptr<StandInServer> listener;
    std::unique_ptr<Heartbeat> heartbeat;

    explicit Scene(Manner manner) : listener(std::make_unique<StandInServer>(loop, manner)) {
        heartbeat = std::make_unique<Heartbeat>(loop, http, listener->url() + "/secret-path", 1h);
    }
    ~Scene() {
        end([this] {
            heartbeat.reset();
            listener.reset();
        });
    }
};

}  // namespace

TEST_CASE("the first heartbeat is due as soon as the agent works") {
    HeartbeatSchedule schedule(1min);
    CHECK(!schedule.next_due());
    schedule.report_working();
    CHECK(schedule.next_due().value() <= start);
}

TEST_CASE("a heartbeat is due once per interval, and only if the agent still works") {
    HeartbeatSchedule schedule(1min);
    schedule.report_working();
    schedule.report_delivery(true, start);
    CHECK(!schedule.next_due());
    schedule.report_working();
    CHECK(schedule.next_due() == start + 1min);
    schedule.report_working();
    CHECK(schedule.next_due() == start + 1min);
}

TEST_CASE("a heartbeat that does not arrive is tried again, less and less often") {
    HeartbeatSchedule schedule(1min);
    schedule.report_working();
    for (const auto wait : {1s, 2s, 4s, 8s, 15s, 15s}) {
        schedule.report_delivery(false, start);
        CHECK(schedule.next_due() == start + wait);
    }
    schedule.report_delivery(true, start);
    schedule.report_working();
    schedule.report_delivery(false, start);
    CHECK(schedule.next_due() == start + 1s);
}

TEST_CASE("an agent that works calls the URL") {
    Scene scene(Manner::accepts);
    scene.heartbeat->report_working();
    REQUIRE(scene.until([&] { return scene.heartbeat->status().sent == 1; }));
    CHECK(scene.listener->requests()[0].head.starts_with("GET /secret-path HTTP/1.1"));
    scene.heartbeat->report_working();
    CHECK(scene.listener->requests().size() == 1);
}

TEST_CASE("the error of a heartbeat does not contain its URL") {
    Scene scene(Manner::errs);
    scene.heartbeat->report_working();
    REQUIRE(scene.until([&] { return scene.heartbeat->status().failed == 1; }));
    CHECK(scene.heartbeat->status().last_error == "HTTP 500");
    scene.listener->behave(Manner::talks_garbage);
    REQUIRE(scene.until([&] { return scene.heartbeat->status().failed == 2; }));
    const auto error = scene.heartbeat->status().last_error;
    CAPTURE(error);
    CHECK(error.starts_with("no answer in HTTP: "));  // the rest depends on the version of libcurl
    CHECK(!error.contains("secret-path"));
    CHECK(!error.contains("127.0.0.1"));
}

}  // namespace test_heartbeat
