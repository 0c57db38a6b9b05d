#include "agent/probes/heard.hpp"
#include "agent/probes/http_stand_in.hpp"
#include "agent/probes/zookeeper/stand_in.hpp"
#include "probes/zookeeper/member_probe.hpp"

namespace test_member_probe {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::probes::zookeeper;
using cluster::ServerMode;
using cluster::Trigger;

namespace {

struct Stage {
    std::shared_ptr<MemberProbe> start() {
        MemberProbe::Listener listener{.on_lost =
                                           [this](const Failure& failure) {
                                               losses.push_back(failure);
                                               lost.wake();
                                           },
                                       .on_overdue =
                                           [this] {
                                               ++overdue;
                                               late.wake();
                                           }};
        const Sink pings = [this](const cluster::Answer& answer) {
            const auto* ping = answer.to(checks::ping);
            if (!ping) return;
            CHECK(ping->asked.mono <= ping->answered.mono);
            zxids.push_back(*ping->answer);
            progress.wake();
        };
        auto probe = make_probe<MemberProbe>(
            heard_by({.loop = loop, .timeout = timeout},
                     {ruok.sink(checks::ruok), state.sink(checks::mntr),
                      membership.sink(checks::conf), base_node.sink(checks::base_node), pings},
                     {{&config::Poll::zookeeper_member, intervals}}),
            member, AdminLocation::Places{admin, usual_admin}, base_path, std::move(listener));
        probe->start();
        return probe;
    }

    seconds shift{0};  ///< by which its clock is ahead
    net::Loop loop{[this] { return system_now() + shift; }};
    StandIn zookeeper{loop};
    net::HttpClient http{loop};
    HttpStandIn admin_server{loop};
    std::optional<HttpTarget> admin;
    std::optional<HttpTarget> usual_admin;
    Member member{.endpoint = zookeeper.endpoint()};
    config::PollInterval intervals = on_demand;
    milliseconds timeout = 2s;
    Heard<bool> ruok;
    Heard<cluster::ServerState> state;
    Heard<cluster::Membership> membership;
    Heard<cluster::NodeCreation> base_node;
    std::string base_path;
    std::vector<Failure> losses;
    std::vector<std::uint64_t> zxids;
    int overdue = 0;
    net::Waiter lost;
    net::Waiter late;
    net::Waiter progress;
};

}  // namespace

TEST_CASE("a member is asked ruok, mntr and conf, each on a connection of its own") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        CHECK((co_await stage.ruok.next()).answer == true);
        const auto state = co_await stage.state.next();
        REQUIRE(state.answer);
        CHECK(state.answer->mode == ServerMode::leader);
        CHECK(state.asked.mono <= state.answered.mono);
        const auto membership = co_await stage.membership.next();
        REQUIRE(membership.answer);
        CHECK(membership.answer->servers.size() == 3);
    });
}

TEST_CASE("if mntr is not whitelisted, the probe asks srvr from then on") {
    Stage stage;
    stage.intervals = {.interval = 10ms, .fast = 10ms};
    stage.zookeeper.mntr = "mntr is not executed because it is not in the whitelist.\n";
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        for (int i = 0; i < 3; ++i) {
            const auto state = co_await stage.state.next();
            REQUIRE(state.answer);
            CHECK(state.answer->zxid == 0x100000000);
        }
    });
    CHECK(std::ranges::count(stage.zookeeper.words, "mntr") == 1);
    CHECK(std::ranges::count(stage.zookeeper.words, "srvr") >= 3);
}

TEST_CASE("when the held session ends, the words are asked again at once") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        co_await stage.state.next();
        while (stage.zookeeper.pings == 0)
            co_await stage.loop.wheel().sleep_until(stage.loop.in(5ms));
        stage.zookeeper.mntr = "This ZooKeeper instance is not currently serving requests\n";
        stage.zookeeper.sessions = StandIn::Sessions::refused;
        stage.zookeeper.drop_sessions();
        co_await stage.lost.wait();
        const auto state = co_await stage.state.next();
        CHECK(state.trigger == Trigger::connection_closed);
        REQUIRE(state.answer);
        CHECK(state.answer->mode == ServerMode::not_serving);
    });
    REQUIRE(stage.losses.size() == 1);
    CHECK(stage.losses[0].reason == Reason::closed);
    CHECK(stage.losses[0].attempted == "held session");
}

TEST_CASE("after a restart, conf is asked again, even if the mode is the same") {
    Stage stage;
    stage.zookeeper.conf = "conf is not executed because it is not in the whitelist.\n";
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        CHECK(!(co_await stage.membership.next()).answer);
        co_await stage.progress.wait();  // the session is held
        stage.zookeeper.conf = capture("zookeeper/healthy.n1.conf.txt");
        stage.zookeeper.drop_sessions();
        CHECK((co_await stage.membership.next()).answer);
    });
}

TEST_CASE("pings and srvr tell how far the member's log is") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        co_await stage.progress.wait();
        CHECK(stage.zxids == std::vector<std::uint64_t>{5});
    });

    Stage other;
    other.zookeeper.mntr = "mntr is not executed because it is not in the whitelist.\n";
    other.zookeeper.sessions = StandIn::Sessions::refused;
    net::run(other.loop, [&]() -> net::Task<void> {
        const auto probe = other.start();
        co_await other.progress.wait();
        CHECK(other.zxids == std::vector<std::uint64_t>{0x100000000});
    });
}

TEST_CASE("each held session asks once when the node at the base path was created") {
    Stage stage;
    stage.base_path = "/druid";
    stage.zookeeper.czxid = 7;
    stage.zookeeper.session_timeout = 6000;  // a busy machine must not lose the session
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        const auto seen = co_await stage.base_node.next();
        CHECK(seen.answer == cluster::NodeCreation{.czxid = 7});
        CHECK(seen.asked.mono <= seen.answered.mono);
        co_await stage.progress.wait();
        CHECK(stage.base_node.empty());
        stage.zookeeper.czxid = 0;
        stage.zookeeper.drop_sessions();
        CHECK((co_await stage.base_node.next()).answer == cluster::NodeCreation{});
    });
    CHECK(stage.losses.size() == 1);
}

TEST_CASE("a late pong is reported once, and the session goes on") {
    Stage stage;
    stage.zookeeper.session_timeout = 1500;
    stage.zookeeper.pongs_take = 300ms;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        co_await stage.late.wait();
        CHECK(stage.zxids.empty());
        co_await stage.progress.wait();
        CHECK(stage.overdue == 1);
    });
    CHECK(stage.losses.empty());
}

TEST_CASE("a session without pongs is lost, even if its connection is open") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        co_await stage.state.next();
        stage.zookeeper.mute = true;
        co_await stage.lost.wait();
    });
    CHECK(stage.losses[0].reason == Reason::timed_out);
}

TEST_CASE("if the member sends what nobody asked for, the session ends, and the next one waits") {
    Stage stage;
    stage.intervals = {.interval = 20ms, .fast = 20ms};
    stage.zookeeper.sends_unasked_frames = true;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        co_await stage.lost.wait();
        // Each word that the member answers is a reason to try.
        for (int i = 0; i < 3; ++i) co_await stage.state.next();
    });
    CHECK(stage.losses[0].reason == Reason::protocol);
    CHECK(stage.losses[0].target == to_string(stage.zookeeper.endpoint()));
    CHECK(stage.zookeeper.granted == 1);
}

TEST_CASE("if the member can't be reached, one attempt fails both words") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        stage.zookeeper.die();
        const auto probe = stage.start();
        const auto ruok = co_await stage.ruok.next();
        const auto state = co_await stage.state.next();
        REQUIRE(!ruok.answer);
        REQUIRE(!state.answer);
        CHECK(ruok.answer.error().reason == Reason::refused);
        CHECK(state.answer.error().reason == Reason::refused);
        CHECK(state.answer.error().target == to_string(stage.zookeeper.endpoint()));
    });
    CHECK(stage.losses.empty());
}

TEST_CASE("a probe that is destroyed reports nothing more") {
    Stage stage;
    net::run(stage.loop, [&]() -> net::Task<void> {
        auto probe = stage.start();
        co_await stage.ruok.next();  // mntr is in flight now
        probe.reset();
        co_await stage.loop.wheel().sleep_until(stage.loop.in(30ms));
    });
    CHECK(stage.state.empty());
    CHECK(stage.losses.empty());
}

TEST_CASE(
    "if a member demands a login, the held session is tried once and does not count as lost") {
    Stage stage;
    stage.intervals = {.interval = 20ms, .fast = 20ms};
    stage.zookeeper.enforces_auth = true;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        while (stage.zookeeper.pings == 0) co_await stage.state.next();
        // Each word that the member answers is a reason to try, where a session is worth it.
        for (int i = 0; i < 3; ++i) co_await stage.state.next();
    });
    CHECK(stage.losses.empty());
    CHECK(stage.zxids.empty());
    CHECK(stage.zookeeper.granted == 1);
}

TEST_CASE("a member that accepts the digest keeps the session") {
    Stage stage;
    stage.zookeeper.enforces_auth = true;
    stage.member.digest = {"me", "pw"};
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        co_await stage.progress.wait();
    });
    CHECK(stage.zookeeper.authentications == 1);
}

namespace {

void start_admin_server(Stage& stage, const std::string& scenario) {
    for (const std::string command : {"monitor", "voting_view"}) {
        auto answer = capture("zookeeper/" + scenario + ".admin." + command + ".json");
        const auto status = answer.rfind("HTTP ");
        stage.admin_server.answer("/commands/" + command, std::stoi(answer.substr(status + 5)),
                                  answer.substr(0, status));
    }
    stage.admin_server.answer(
        "/commands/configuration", 200,
        fmt::format(R"({{"client_port": {}, "tick_time": 3000, "server_id": 3, "error": null}})",
                    stage.member.endpoint.port));
}

void give_admin_server(Stage& stage, const std::string& scenario) {
    stage.admin.emplace(HttpTarget{stage.http, stage.admin_server.url(), nullptr});
    start_admin_server(stage, scenario);
}

constexpr std::string_view closed = " is not executed because it is not in the whitelist.\n";
constexpr std::string_view not_serving =
    "This ZooKeeper instance is not currently serving requests\n";

}  // namespace

TEST_CASE("if words are not whitelisted, the AdminServer is asked instead of srvr") {
    Stage stage;
    give_admin_server(stage, "healthy.n3");
    stage.zookeeper.ruok = "ruok" + std::string(closed);
    stage.zookeeper.mntr = "mntr" + std::string(closed);
    stage.zookeeper.conf = "conf" + std::string(closed);
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        const auto state = co_await stage.state.next();
        REQUIRE(state.answer);
        CHECK(state.answer->told_by == "AdminServer");
        CHECK(state.answer->mode == ServerMode::leader);
        CHECK(state.answer->synced_followers == 2);
        CHECK((co_await stage.ruok.next()).answer == true);
        const auto membership = co_await stage.membership.next();
        REQUIRE(membership.answer);
        CHECK(membership.answer->server_id == 3);
        CHECK(membership.answer->tick_time == 3s);
        CHECK(membership.answer->servers.size() == 3);
    });
    CHECK(std::ranges::count(stage.zookeeper.words, "srvr") == 0);
}

namespace {

/// Every word but srvr is closed, and the AdminServer's usual place is that of the stage's.
void be_as_by_default(Stage& stage) {
    stage.intervals = {.interval = 10ms, .fast = 10ms};
    stage.usual_admin.emplace(HttpTarget{stage.http, stage.admin_server.url(), nullptr});
    stage.zookeeper.ruok = "ruok" + std::string(closed);
    stage.zookeeper.mntr = "mntr" + std::string(closed);
    stage.zookeeper.conf = "conf" + std::string(closed);
}

/// The state that the member tells in the last of `rounds` rounds.
net::Task<cluster::ServerState> state_after(Stage& stage, int rounds) {
    std::optional<cluster::ServerState> last;
    for (int i = 0; i < rounds; ++i) {
        const auto seen = co_await stage.state.next();
        REQUIRE(seen.answer);
        last = *seen.answer;
    }
    co_return *last;
}

}  // namespace

TEST_CASE("if words are not whitelisted, the AdminServer is found at its usual place") {
    Stage stage;
    be_as_by_default(stage);
    start_admin_server(stage, "healthy.n3");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        while ((co_await stage.state.next()).answer->told_by != "AdminServer") continue;
        while (!(co_await stage.membership.next()).answer) continue;
    });
}

TEST_CASE("another program at the usual place of the AdminServer is rarely asked") {
    Stage stage;
    be_as_by_default(stage);
    // A session may time out when the clock jumps, and a lost session starts a new search.
    stage.zookeeper.sessions = StandIn::Sessions::refused;
    SECTION("another program") {}
    SECTION("the AdminServer of another ZooKeeper on that host") {
        start_admin_server(stage, "healthy.n3");
        stage.admin_server.answer("/commands/configuration", 200,
                                  R"({"client_port": 1, "server_id": 3})");
    }
    const auto looks = [&] { return stage.admin_server.asked("/commands/configuration"); };
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        CHECK((co_await state_after(stage, 10)).told_by == "srvr");
        CHECK(looks() == 1);
        stage.shift = 11s;
        CHECK((co_await state_after(stage, 10)).told_by == "srvr");
        CHECK(looks() == 2);
    });
    CHECK(stage.admin_server.asked("/commands/monitor") == 0);
}

TEST_CASE("when a member serves again, its AdminServer is looked for at once") {
    Stage stage;
    be_as_by_default(stage);
    start_admin_server(stage, "healthy.n3");
    const auto srvr = std::exchange(stage.zookeeper.srvr, std::string(not_serving));
    stage.zookeeper.sessions = StandIn::Sessions::refused;
    stage.admin_server.answer("/commands/configuration", 200, R"({"error": "not serving"})");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        for (const auto later : {0s, 11s, 21s, 41s}) {
            stage.shift += later;
            CHECK((co_await state_after(stage, 10)).mode == ServerMode::not_serving);
        }
        CHECK(stage.admin_server.asked("/commands/configuration") == 4);
        start_admin_server(stage, "healthy.n3");
        stage.zookeeper.srvr = srvr;
        CHECK((co_await state_after(stage, 50)).told_by == "AdminServer");
    });
}

TEST_CASE("if words are whitelisted, the probe looks for no AdminServer") {
    Stage stage;
    be_as_by_default(stage);
    stage.zookeeper.mntr = capture("zookeeper/healthy.n3.mntr.txt");
    stage.zookeeper.conf = capture("zookeeper/healthy.n1.conf.txt");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        CHECK((co_await stage.membership.next()).answer);
        co_await state_after(stage, 10);
    });
    CHECK(stage.admin_server.requests.empty());
}

TEST_CASE("if only conf is not whitelisted, the AdminServer is found and tells the ensemble") {
    Stage stage;
    be_as_by_default(stage);
    start_admin_server(stage, "healthy.n3");
    stage.zookeeper.mntr = capture("zookeeper/healthy.n3.mntr.txt");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        CHECK(!(co_await stage.membership.next()).answer);
        const auto reported = co_await stage.membership.next();
        REQUIRE(reported.answer);
        CHECK(reported.answer->server_id == 3);
        CHECK((co_await stage.state.next()).answer->told_by == "mntr");
    });
}

TEST_CASE("when the held session ends, the probe looks for the AdminServer again") {
    Stage stage;
    be_as_by_default(stage);
    start_admin_server(stage, "healthy.n3");
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        while ((co_await stage.state.next()).answer->told_by != "AdminServer") continue;
        // Another ZooKeeper took the port.
        stage.admin_server.answer("/commands/configuration", 200,
                                  R"({"client_port": 1, "server_id": 3})");
        stage.zookeeper.drop_sessions();
        co_await stage.lost.wait();
        co_await state_after(stage, 3);  // one may have been under way
        CHECK((co_await state_after(stage, 10)).told_by == "srvr");
    });
}

TEST_CASE("if the AdminServer fails, srvr is asked, and conf reports how to open the whitelist") {
    Stage stage;
    stage.admin.emplace(HttpTarget{stage.http, stage.admin_server.url(), nullptr});  // only 404s
    stage.zookeeper.ruok = "ruok" + std::string(closed);
    stage.zookeeper.mntr = "mntr" + std::string(closed);
    stage.zookeeper.conf = "conf" + std::string(closed);
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        const auto state = co_await stage.state.next();
        REQUIRE(state.answer);
        CHECK(state.answer->told_by == "srvr");
        CHECK((co_await stage.ruok.next()).answer == true);  // whoever answers srvr runs
        const auto membership = co_await stage.membership.next();
        REQUIRE(!membership.answer);
        CHECK(membership.answer.error().reason == Reason::not_allowed);
    });
}

TEST_CASE("if the AdminServer did not tell the ensemble, it is asked again") {
    Stage stage;
    stage.intervals.interval = 20ms;
    stage.admin.emplace(HttpTarget{stage.http, stage.admin_server.url(), nullptr});  // only 404s
    stage.zookeeper.conf = "conf" + std::string(closed);
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        CHECK(!(co_await stage.membership.next()).answer);
        give_admin_server(stage, "healthy.n3");
        CHECK((co_await stage.membership.next()).answer);
    });
}

TEST_CASE("a silent AdminServer is asked again after longer and longer pauses") {
    Stage stage;
    stage.timeout = 1s;  // also for the questions that must be answered
    give_admin_server(stage, "healthy.n3");
    StateCheck question(stage.loop, stage.member, stage.timeout);
    stage.zookeeper.mntr = "mntr" + std::string(closed);
    stage.admin_server.hold("/commands/monitor");
    const auto asked = [&] { return stage.admin_server.asked("/commands/monitor"); };
    const auto told_by = [&](seconds later) -> net::Task<std::string> {
        stage.shift += later;
        co_return (co_await question.ask(&*stage.admin)).answer.value().told_by;
    };
    net::run(stage.loop, [&]() -> net::Task<void> {
        CHECK(co_await told_by(0s) == "srvr");
        CHECK(co_await told_by(4s) == "srvr");
        CHECK(asked() == 1);
        CHECK(co_await told_by(1s) == "srvr");
        CHECK(asked() == 2);
        stage.admin_server.release();
        CHECK(co_await told_by(9s) == "srvr");
        CHECK(asked() == 2);
        CHECK(co_await told_by(1s) == "AdminServer");
    });
}

TEST_CASE("the session may be lost while the AdminServer is asked") {
    Stage stage;
    give_admin_server(stage, "healthy.n3");
    StateCheck question(stage.loop, stage.member, stage.timeout);
    stage.zookeeper.mntr = "mntr" + std::string(closed);
    const auto wait = [&](auto condition) -> net::Task<void> {
        while (!condition()) co_await stage.loop.wheel().sleep_until(stage.loop.in(1ms));
    };
    net::run(stage.loop, [&]() -> net::Task<void> {
        CHECK((co_await question.ask(nullptr)).answer->told_by == "srvr");
        stage.admin_server.hold("/commands/monitor");
        std::string told_by;
        const auto asking =
            stage.loop.start([](auto& its, auto& admin, auto& by) -> net::Task<void> {
                const auto seen = co_await its.ask(&admin);
                by = seen.answer->told_by;
            }(question, *stage.admin, told_by));
        co_await wait([&] { return stage.admin_server.asked("/commands/monitor") == 1; });
        question.forget_whitelist();
        stage.admin_server.answer("/commands/monitor", 404, "");
        stage.admin_server.release();
        co_await wait([&] { return !told_by.empty(); });
        CHECK(told_by == "srvr");
    });
}

TEST_CASE("the AdminServer tells that a leader with leaderServes=no leads") {
    Stage stage;
    give_admin_server(stage, "leaderServes-no.n3");
    stage.zookeeper.mntr = not_serving;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        const auto state = co_await stage.state.next();
        REQUIRE(state.answer);
        CHECK(state.answer->mode == ServerMode::leader);
        CHECK(state.answer->told_by == "AdminServer");
    });
}

TEST_CASE("with the default whitelist, the AdminServer tells the same about such a leader") {
    Stage stage;
    be_as_by_default(stage);
    stage.zookeeper.srvr = not_serving;
    stage.zookeeper.sessions = StandIn::Sessions::refused;
    start_admin_server(stage, "leaderServes-no.n3");
    // As ZooKeeper 3.8.0 tells it.
    stage.admin_server.answer("/commands/configuration", 200,
                              R"({"client_port": -1, "server_id": 3, "error": null})");
    const auto own_port = [&](int id) {
        return fmt::format(R"({{"current_config": {{"{}": {{"server_addresses": ["127.0.0.1:1"],
            "election_addresses": ["127.0.0.1:2"], "client_address": "127.0.0.1:{}",
            "learner_type": "participant"}}}}, "error": null}})",
                           id, stage.member.endpoint.port);
    };
    SECTION("its own") {
        stage.admin_server.answer("/commands/voting_view", 200, own_port(3));
        net::run(stage.loop, [&]() -> net::Task<void> {
            const auto probe = stage.start();
            while ((co_await stage.state.next()).answer->mode != ServerMode::leader) continue;
            while (!(co_await stage.membership.next()).answer) continue;
        });
    }
    SECTION("not by that of another member") {
        stage.admin_server.answer("/commands/voting_view", 200, own_port(2));
        net::run(stage.loop, [&]() -> net::Task<void> {
            const auto probe = stage.start();
            CHECK((co_await state_after(stage, 10)).mode == ServerMode::not_serving);
        });
    }
}

TEST_CASE("a member does not serve if its AdminServer does not say otherwise") {
    Stage stage;
    give_admin_server(stage, "noquorum-survivor-n2.n2");
    stage.zookeeper.mntr = not_serving;
    net::run(stage.loop, [&]() -> net::Task<void> {
        const auto probe = stage.start();
        const auto state = co_await stage.state.next();
        REQUIRE(state.answer);
        CHECK(state.answer->mode == ServerMode::not_serving);
        CHECK(state.answer->told_by == "mntr");
    });
}

}  // namespace test_member_probe
