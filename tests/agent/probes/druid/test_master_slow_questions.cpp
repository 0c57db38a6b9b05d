#include "agent/probes/druid/master_stage.hpp"

namespace test_master_slow_questions {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::probes::druid;
using cluster::LeaderRequest;
using cluster::Role;
using Status = LeaderRequest::Status;

namespace {

const std::string coordinator = "/druid/coordinator/v1/";

/// Requests that ZooKeeper or the leader may delay.
auto slow_requests(const HttpStandIn& master) {
    std::ptrdiff_t sum = master.asked("/druid/indexer/v1/workers");
    for (const auto* path :
         {"leader", "loadstatus", "loadqueue?simple", "duties", "servers?simple", "cluster"}) {
        sum += master.asked(coordinator + path);
    }
    return sum;
}

/// Long enough for a question's first round, which comes within a second.
net::Task<void> first_rounds(MasterStage& stage) {
    const auto enough = stage.loop.in(1100ms);
    while (stage.loop.now().mono < enough) co_await stage.coordinator_leads.next();
}

}  // namespace

TEST_CASE("without a quorum, only questions that never wait for ZooKeeper are asked") {
    MasterStage stage;
    stage.quorum = false;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator}, often);
        co_await first_rounds(stage);
        CHECK(slow_requests(*stage.master) == 0);
        stage.quorum = true;  // an hour before the next round is due
        co_await stage.coordinator_leader.next();
        co_await stage.coordinator_request.next();
        co_await stage.duties.next();
        co_await stage.servers.next();
    });
}

TEST_CASE("a master gets no slow question before it has answered any question") {
    MasterStage stage;
    stage.timeout = 20ms;
    stage.slow = often;
    stage.master->hold(coordinator + "isLeader");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator}, often);
        co_await first_rounds(stage);
        CHECK(slow_requests(*stage.master) == 0);
        stage.master->release();
        co_await stage.coordinator_request.next();
    });
}

TEST_CASE("while a slow question is open, the master gets no other slow question") {
    MasterStage stage;
    stage.timeout = 20ms;
    stage.slow = often;
    stage.master->hold(coordinator + "leader");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator, Role::overlord}, often, often);
        CHECK(!(co_await stage.coordinator_leader.next()).answer);
        const auto before = slow_requests(*stage.master);
        const auto enough = stage.loop.in(300ms);
        while (stage.loop.now().mono < enough) co_await stage.coordinator_leads.next();
        CHECK(slow_requests(*stage.master) == before);
        stage.master->release();
        while (!(co_await stage.coordinator_leader.next()).answer) {
        }
    });
    CHECK(stage.master->asked(coordinator + "leader") > 0);
}

TEST_CASE("slow questions that are due at the same time are asked one after the other") {
    MasterStage stage;
    stage.master->hold(coordinator + "leader");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator});
        while (stage.master->asked(coordinator + "leader") == 0) {
            probe->ask_now();
            co_await stage.coordinator_leads.next();
        }
        stage.master->release();
        co_await stage.coordinator_leader.next();
        co_await stage.duties.next();
        co_await stage.servers.next();
    });
}

TEST_CASE("only the leading Coordinator is asked for duties and servers") {
    MasterStage stage;
    const auto duties = coordinator + "duties";
    const auto servers = coordinator + "servers?simple";
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.master->answer(coordinator + "isLeader", 404, R"({"leader":false})");
        const auto probe = stage.start({Role::coordinator}, often);
        co_await first_rounds(stage);
        CHECK(stage.master->asked(duties) == 0);
        CHECK(stage.master->asked(servers) == 0);
        stage.master->answer(coordinator + "isLeader", 200, R"({"leader":true})");
        const auto groups = co_await stage.duties.next();
        CHECK(groups.answer == cluster::Duties{{{"x", 5s, ""}}});
        const auto seen = co_await stage.servers.next();
        CHECK(seen.answer == cluster::ServersSeen{{"h1:8083"}, {}, {}, {-1}, {""}, {}, {0}, {-1}});
    });
    CHECK(stage.master->asked(coordinator + "cluster") == 0);
}

TEST_CASE("the cluster endpoint is asked if it is used to discover nodes") {
    MasterStage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator}, on_demand, on_demand);
        const auto listed = co_await stage.listed.next();
        REQUIRE(listed.answer);
        CHECK(listed.answer->processes.front() ==
              cluster::Announcement{"BROKER", "b1", 8082, -1, ""});
    });
}

TEST_CASE("the cluster endpoint is asked more often while a process is missing") {
    MasterStage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator}, often,
                                       config::PollInterval{.interval = 1h, .fast = 10ms});
        co_await stage.listed.next();
        co_await first_rounds(stage);
        while (!stage.listed.empty()) co_await stage.listed.next();
        const auto asked = stage.master->asked(coordinator + "cluster");
        for (int round = 0; round < 5; ++round) co_await stage.coordinator_leads.next();
        CHECK(stage.master->asked(coordinator + "cluster") == asked);
        stage.is_any_missing = true;
        for (int round = 0; round < 3; ++round) co_await stage.listed.next();
    });
}

TEST_CASE("if a master stopped leading during the question, its redirect is not reported") {
    MasterStage stage;
    stage.stop_leading();
    stage.master->answer(coordinator + "isLeader", 200, R"({"leader":true})");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator}, often);
        while (stage.master->asked(coordinator + "duties") == 0 ||
               stage.master->asked(coordinator + "servers?simple") == 0) {
            co_await stage.coordinator_leads.next();
        }
        co_await first_rounds(stage);
    });
    CHECK(stage.duties.empty());
    CHECK(stage.servers.empty());
}

TEST_CASE("if a master's answer to isLeader changes, the slow questions are asked at once") {
    MasterStage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator}, often);
        co_await first_rounds(stage);
        while (!stage.coordinator_request.empty()) co_await stage.coordinator_request.next();
        stage.stop_leading();  // an hour before the next round is due
        CHECK((co_await stage.coordinator_request.next()).answer ==
              LeaderRequest{Status::redirected,
                            "http://m2:8081/druid/coordinator/v1/loadqueue?simple"});
    });
}

TEST_CASE("`loadstatus` is asked only until a new leader has answered it once") {
    MasterStage stage;
    stage.slow = often;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator}, often);
        while (stage.master->asked(coordinator + "loadqueue?simple") < 5) {
            co_await stage.coordinator_request.next();
        }
        CHECK(stage.master->asked(coordinator + "loadstatus") == 1);
    });
}

TEST_CASE("a leader without duties gets no `loadstatus`, and does not do its work") {
    MasterStage stage;
    stage.master->answer(coordinator + "duties", 200, R"({"dutyGroups":[]})");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator});
        const auto claim = co_await stage.coordinator_leads.next();
        const auto work = co_await stage.coordinator_request.next();
        CHECK(work.answered.mono - claim.answered.mono >= 1s);
        CHECK(work.answer.error().reason == Reason::unavailable);
        CHECK(stage.master->asked(coordinator + "loadstatus") == 0);
        stage.master->answer(coordinator + "duties", 200,
                             R"({"dutyGroups":[{"name":"x","period":"PT5S"}]})");
        while (!(co_await stage.coordinator_request.next()).answer) {
        }
        CHECK(stage.master->asked(coordinator + "loadstatus") == 1);
    });
}

TEST_CASE("the duties are reported together with whether they are paused") {
    MasterStage stage;
    stage.master->answer(coordinator + "config", 200, R"({"pauseCoordination":true})");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator}, often);
        const auto duties = co_await stage.duties.next();
        REQUIRE(duties.answer);
        CHECK(duties.answer->groups.front().paused);
    });
}

TEST_CASE("the duties are not reported if it is unknown whether they are paused") {
    MasterStage stage;
    stage.timeout = 50ms;
    stage.master->hold(coordinator + "config");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator}, often);
        const auto duties = co_await stage.duties.next();
        REQUIRE(!duties.answer);
        CHECK(duties.answer.error().reason == Reason::timed_out);
    });
    CHECK(stage.duties.empty());
}

TEST_CASE("a leader that does not list its duties is asked for its load queues") {
    MasterStage stage;
    stage.master->answer(coordinator + "duties", 404, "");
    stage.master->answer(coordinator + "loadqueue?simple", 200, R"({"h1:8083":{}})");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator}, often);
        const auto queues = co_await stage.queues.next();
        CHECK(queues.answer == cluster::LoadQueues{{"h1:8083"}});
    });
}

TEST_CASE("a redirect is never followed") {
    MasterStage stage;
    stage.master->redirect("/druid/indexer/v1/workers", stage.master->url() + "/followed");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::overlord});
        CHECK((co_await stage.overlord_request.next()).answer ==
              LeaderRequest{Status::redirected, stage.master->url() + "/followed"});
    });
    CHECK(stage.master->asked("/followed") == 0);
}

TEST_CASE("a request of the leader that hangs is reported again, and sent once") {
    MasterStage stage;
    stage.slow = often;
    stage.timeout = 300ms;
    stage.master->hold(coordinator + "loadqueue?simple");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start({Role::coordinator}, often);
        for (int failures = 0; failures < 3;)
            failures += !(co_await stage.coordinator_request.next()).answer;
        CHECK(stage.master->asked(coordinator + "loadqueue?simple") == 1);
    });
}

}  // namespace test_master_slow_questions
