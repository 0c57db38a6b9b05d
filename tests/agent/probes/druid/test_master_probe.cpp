#include "agent/probes/druid/master_stage.hpp"

namespace test_master_probe {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::probes::druid;
using cluster::LeaderRequest;
using cluster::Role;
using cluster::Trigger;
using Status = LeaderRequest::Status;

TEST_CASE("a combined master is asked about both roles, the leaders and its properties") {
    MasterStage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator, Role::overlord});
        CHECK((co_await stage.coordinator_leads.next()).answer == true);
        CHECK((co_await stage.overlord_leads.next()).answer == false);
        CHECK((co_await stage.properties.next()).answer->session_timeout == 6s);
        CHECK((co_await stage.coordinator_leader.next()).answer ==
              cluster::NamedLeader{"http://m1:8081"});
        CHECK((co_await stage.overlord_leader.next()).answer ==
              cluster::NamedLeader{"http://m2:8081"});
        CHECK((co_await stage.coordinator_request.next()).answer ==
              LeaderRequest{Status::answered, {}});
        CHECK((co_await stage.overlord_request.next()).answer ==
              LeaderRequest{Status::redirected, "http://m2:8081/druid/indexer/v1/workers"});
    });
    CHECK(!std::ranges::any_of(stage.master->requests,
                               [](const auto& r) { return r.contains("isLeader/"); }));
}

TEST_CASE("a master that is only a Coordinator is not asked about Overlords") {
    MasterStage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator});
        co_await stage.coordinator_leads.next();
        CHECK((co_await stage.coordinator_leader.next()).answer ==
              cluster::NamedLeader{"http://m1:8081"});
        co_await stage.properties.next();
    });
    CHECK(!std::ranges::any_of(stage.master->requests,
                               [](const auto& r) { return r.contains("/indexer/"); }));
}

TEST_CASE("if the kept connection to a master ends, the master is asked at once") {
    MasterStage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator});
        co_await stage.coordinator_leads.next();
        co_await stage.coordinator_leader.next();
        co_await stage.properties.next();
        stage.master->die();
        const auto seen = co_await stage.coordinator_leads.next();
        CHECK(seen.trigger == Trigger::connection_closed);
        REQUIRE(!seen.answer);
        CHECK(seen.answer.error().reason == Reason::refused);
        CHECK(seen.answer.error().target == stage.master->node());
        CHECK(seen.answer.error().attempted == "GET /druid/coordinator/v1/isLeader");
    });
}

TEST_CASE(
    "if no leader is known, a standby is asked on a new connection, which may lead to the leader") {
    MasterStage stage;
    stage.stop_leading();
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator});
        CHECK((co_await stage.coordinator_leads.next()).answer == false);
        co_await stage.properties.next();
        stage.master->change_process();
        stage.master->answer("/druid/coordinator/v1/isLeader", 200, R"({"leader":true})");
        const auto ask = [&] {
            probe->ask_now();
            return stage.coordinator_leads.next();
        };
        CHECK((co_await ask()).answer == false);
        stage.is_led = false;
        CHECK((co_await ask()).answer == false);
        CHECK((co_await ask()).answer == true);
    });
}

TEST_CASE("a master that leads in one role keeps its connections") {
    MasterStage stage;
    stage.is_led = false;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator, Role::overlord});
        for (int i = 0; i < 10; ++i) {
            CHECK((co_await stage.coordinator_leads.next()).answer == true);
            CHECK((co_await stage.overlord_leads.next()).answer == false);
            probe->ask_now();
        }
    });
    // For isLeader of both roles, the properties, the slow questions, and the check of a new
    // connection. That check may or may not be due in this time.
    CHECK(stage.master->connections() <= 5);
}

TEST_CASE("the properties are asked for again when a master begins to lead") {
    MasterStage stage;
    stage.stop_leading();
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator});
        co_await stage.coordinator_leads.next();
        co_await stage.properties.next();
        stage.master->answer("/druid/coordinator/v1/isLeader", 200, R"({"leader":true})");
        probe->ask_now();
        CHECK((co_await stage.coordinator_leads.next()).answer == true);
        co_await stage.properties.next();  // an hour before they are due
    });
}

TEST_CASE("the properties are asked for again after a restart, and some time after a failure") {
    EarlyRepeat recheck;
    const Monotonic start{};
    CHECK(!recheck.take_due(start));
    recheck.refused();
    CHECK(recheck.take_due(start));
    CHECK(!recheck.take_due(start));
    recheck.asked(false, start);
    CHECK(!recheck.take_due(start + 9s));
    CHECK(recheck.take_due(start + 10s));
    recheck.asked(true, start + 10s);
    CHECK(!recheck.take_due(start + 24h));
}

}  // namespace test_master_probe
