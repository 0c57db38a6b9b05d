#include <fstream>

#include "../judged.hpp"
#include "analysis/metadata/failover_manager.hpp"
#include "analysis/standbys.hpp"
#include "cluster/record_answer.hpp"
#include "invariants/metadata/metadata.hpp"

namespace test_failover_manager {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::DatabaseState;
using cluster::PatroniStatus;
using cluster::RepmgrStatus;
using invariants::State;
namespace checks = cluster::checks;

namespace {

constexpr cluster::LogPosition position = 0x3000000;

std::unexpected<Failure> fails(Reason reason) { return std::unexpected(Failure{.reason = reason}); }

/// A primary and a standby. A test changes what they answer, and lets time pass.
struct Store {
    struct Node {
        Result<DatabaseState> database;
        Result<PatroniStatus> patroni{};
        Result<RepmgrStatus> repmgr{};
    };

    void pass(seconds length) {
        for (const auto end = time + length; time < end;) {
            scene.at(time += 1s);
            say(checks::database_endpoint, "pg-vip", endpoint->database);
            answer("pg1", pg1);
            answer("pg2", pg2);
            invariants::metadata::note_end_of_outage(view(), scene.facts());
        }
    }

    void answer(const std::string& name, Node& node) {
        say(checks::database_node, name, node.database);
        if (view().manager == config::ManagerKind::repmgr)
            say(checks::repmgr_status, name, node.repmgr);
        if (view().manager != config::ManagerKind::patroni) return;
        if (node.patroni && has_dcs) node.patroni->store_seen = 1 + time / 10s;
        say(checks::patroni_status, name, node.patroni);
        say(checks::patroni_config, name, dynamic);
    }

    template <class T>
    void say(const cluster::Check<cluster::DatabaseNode, T>& check, const std::string& name,
             Result<T> result) {
        auto seen = scene.answer(T{});
        seen.answer = std::move(result);
        record_answer(scene.view(), {check, Scene::node(name), seen}, {});
    }

    void use_patroni() {
        pg1.database->has_patroni_session = pg2.database->has_patroni_session = true;
        pg1.patroni->is_primary = true;
        pass(3s);
    }

    void use_mariadb() {
        pg1.database = DatabaseState{.product = cluster::Product::mariadb,
                                     .writable = true,
                                     .identity = "1",
                                     .druid_sessions = 1,
                                     .binlog_readers = 1};
        pg2.database = DatabaseState{.product = cluster::Product::mariadb,
                                     .standby = true,
                                     .identity = "2",
                                     .channels = {{.receives = true}},
                                     .druid_sessions = 0,
                                     .is_read_only_on = true,
                                     .binlog_readers = 0};
        pass(3s);
    }

    void promote_standby() {
        pg2.database = primary_state("pg2", position, 2);
        pg2.database->received = position;
        pg2.database->clients.clear();
    }

    cluster::MetadataView& view() { return *scene.view().metadata; }
    std::optional<int> spare() { return analysis::standbys(scene.facts()); }
    invariants::Verdict verdict(std::string_view name, const std::string& node = {}) const {
        return judged(scene, Tier::metadata, name, node);
    }

    Node pg1{primary_state("pg1", position, 1)};
    Node pg2{standby_state("pg2", position, "streaming", 1)};
    Node* endpoint = &pg1;
    Result<cluster::PatroniConfig> dynamic;
    bool has_dcs = true;
    Scene scene;
    seconds time{};
};

void connect_druid(Store::Node& node, std::string_view hosts) {
    node.database->druid_sessions = 2;
    node.database->druid_origins = cluster::parse_origins(hosts);
}

}  // namespace

TEST_CASE("the answers of Patroni are read, and nonsense is no answer") {
    const auto read = [](const std::string& name) {
        std::string body;
        std::getline(std::ifstream(DRUIDWATCH_FIXTURES "/patroni/" + name + ".json"), body);
        return describe(cluster::parse_patroni_status(200, body).value());
    };
    CHECK(read("primary") == "Patroni: primary, running");
    CHECK(read("replica") == "Patroni: replica, running");
    CHECK(read("paused").ends_with("running, paused"));
    CHECK(read("nofailover").ends_with("running, nofailover"));
    CHECK(read("failsafe").ends_with("sees no leader key, failsafe mode is active"));
    const auto excludes = [](const std::string& tags) {
        return cluster::parse_patroni_status(200,
                                             R"({"state":"","patroni":{},"tags":)" + tags + "}")
            ->is_excluded;
    };
    CHECK(excludes(R"({"failover_priority":"0"})"));
    CHECK(!excludes(R"({"failover_priority":0,"nofailover":false})"));
    for (const auto* body : {"", "{}", "[]", "<html>"})
        CHECK(!cluster::parse_patroni_status(200, body));

    CHECK(cluster::parse_patroni_config(
              200, R"({"synchronous_mode":"Quorum","maximum_lag_on_failover":"7"})") ==
          cluster::PatroniConfig{.max_lag = 7, .is_synchronous = true, .is_quorum = true});
    CHECK(cluster::parse_patroni_config(200, R"({"synchronous_mode":"off"})") ==
          cluster::PatroniConfig{});
    CHECK(!cluster::parse_patroni_config(200, R"({"password":"secret)")
               .error()
               .answer.contains("secret"));
}

TEST_CASE("a standby is a spare only if Patroni would promote it") {
    const std::map<std::string, void (*)(Store&)> faults{
        {"patronictl resume", [](Store& s) { s.pg2.patroni->is_paused = true; }},
        {"tag nofailover", [](Store& s) { s.pg2.patroni->is_excluded = true; }},
        {"watchdog", [](Store& s) { s.pg2.patroni->has_failed_watchdog = true; }},
        {"its store", [](Store& s) { s.has_dcs = false; }},
        {"not synchronous", [](Store& s) { s.dynamic->is_synchronous = true; }},
        {"lacks 2000000 bytes", [](Store& s) { *s.pg1.database->current += 2'000'000; }},
        {"no running Patroni", [](Store& s) {
             s.pg2.patroni = fails(Reason::refused);
             s.pg2.database->has_patroni_session = false;
         }}};
    for (const auto& [words, fault] : faults) {
        Store store;
        store.use_patroni();
        CHECK(store.spare() == 1);
        fault(store);
        store.pass(30s);
        CAPTURE(words);
        CHECK(store.spare() == 0);
        CHECK(store.verdict("NoFailoverCandidate").text.contains(words));
    }
}

TEST_CASE("a synchronous standby is a spare only when Patroni has recorded it") {
    const auto spare = [](const std::string& version, bool by_patroni, const char* at_primary) {
        Store store;
        store.dynamic->is_synchronous = true;
        store.pg1.database->clients.front().sync_state = at_primary;
        store.pg2.patroni = cluster::parse_patroni_status(
            200, R"({"state":"running","patroni":{"version":")" + version + R"("}})");
        store.pg2.patroni->is_synchronous = by_patroni;
        store.use_patroni();
        return store.spare();
    };
    CHECK(spare("4.1.0", true, "sync") == 1);
    CHECK(spare("4.1.0", false, "async") == 0);
    CHECK(!spare("4.1.0", true, "async"));
    for (const auto* version : {"3.0.2", "3.0.10", "4.1.0", "10.0.0"})
        CHECK(!spare(version, false, "sync"));
    CHECK(spare("3.0.1", false, "sync") == 1);
}

TEST_CASE("without a usable answer of its own Patroni, a standby is unknown") {
    Store store;
    store.use_patroni();
    SECTION("no answer") {
        store.pg2.patroni = fails(
            GENERATE(Reason::refused, Reason::timed_out, Reason::authentication, Reason::protocol));
    }
    SECTION("no configuration") { store.dynamic = fails(Reason::unavailable); }
    SECTION("another cluster") {
        store.pg2.patroni = PatroniStatus{.lineage = "8", .is_paused = true};
    }
    SECTION("one Patroni for both") {
        store.pg1.patroni->started = store.pg2.patroni->started = "noon";
    }
    store.pass(1s);
    CHECK(!store.spare());
    CHECK(store.verdict("NodeDown", "pg2").state == State::holds);
    CHECK(judged(store.scene, Tier::agent, "TargetUnknown", "pg2").text.contains("Patroni"));
}

TEST_CASE("a standby is a spare only if repmgrd would promote it") {
    Store store;
    store.pass(1s);
    CHECK(analysis::unwatched_failover(store.view()).value().what ==
          "the failover of the metadata store");
    store.pg1.database->repmgr_database = "repmgr";
    store.pass(1s);
    CHECK(store.spare() == 1);
    for (const auto flag :
         {&RepmgrStatus::is_running, &RepmgrStatus::is_paused, &RepmgrStatus::is_active,
          &RepmgrStatus::has_priority, &RepmgrStatus::follows_primary, &RepmgrStatus::sees_upstream,
          &RepmgrStatus::has_voter_near_primary}) {
        store.pg2.repmgr.emplace().*flag ^= true;
        store.pass(1s);
        CHECK(store.spare() == 0);
    }
}

TEST_CASE("a switchover gets time, but a crash and a long or repeated stop do not") {
    Store store;
    store.use_patroni();
    const auto running = std::exchange(store.pg1.database, fails(Reason::refused));
    store.pass(10s);
    CHECK(store.verdict("NoPrimary").state == State::unknown);
    CHECK(store.verdict("EndpointNotPrimary").state == State::unknown);
    SECTION("long") { store.pass(5s); }
    SECTION("Patroni has died") { store.pg1.patroni = fails(Reason::refused); }
    SECTION("Patroni is paused") { store.pg1.patroni->is_paused = true; }
    SECTION("repeated") {
        store.pg1.database = running;
        store.pass(5s);
        store.pg1.database = fails(Reason::refused);
    }
    store.pass(1s);
    CHECK(store.verdict("NoPrimary").state == State::violated);
    CHECK(store.verdict("ManagerStoreLost").state == State::holds);
}

TEST_CASE("a lost store explains a missing primary, and the same node again is no failover") {
    Store store;
    store.use_patroni();
    store.has_dcs = false;
    store.pg1.patroni->is_unlocked = true;
    store.pass(20s);
    CHECK(store.verdict("ManagerStoreLost").state == State::holds);
    store.pg1.database = standby_state("pg1", position, "", 1);
    store.pass(1s);
    CHECK(store.verdict("ManagerStoreLost").state == State::violated);
    store.pg1.database = primary_state("pg1", position, 2);
    store.pass(1s);
    CHECK(store.verdict("FailedOver").state == State::holds);
}

TEST_CASE(
    "a silent primary is down when Patroni has replaced it, and the outage ends with the "
    "endpoint") {
    Store store;
    store.use_patroni();
    store.pg1 = {fails(Reason::timed_out), fails(Reason::timed_out)};
    store.promote_standby();
    store.pass(5s);
    CHECK(store.verdict("NodeDown", "pg1").state == State::unknown);
    CHECK(store.verdict("FailedOver").text.ends_with("the outage may go on."));
    store.pg2.patroni->is_primary = true;
    store.endpoint = &store.pg2;
    store.pass(3s);
    CHECK(store.verdict("NodeDown", "pg1").state == State::violated);
    CHECK(store.verdict("FailedOver")
              .text.ends_with(
                  "it is not known whether commits after the old primary's last answer were lost. "
                  "Druid's address led to the new primary after at most 6 s."));
}

TEST_CASE("the sessions of a proxy on a standby are no fault, unless Druid writes there") {
    Store store;
    connect_druid(store.pg1, "proxy");
    connect_druid(store.pg2, "proxy");
    store.pass(1s);
    CHECK(store.verdict("DruidOnStandby", "pg2").state == State::holds);
    SECTION("another host") { connect_druid(store.pg2, "master,proxy"); }
    SECTION("the endpoint") { store.endpoint = &store.pg2; }
    SECTION("one write") {
        store.pg2.database->has_druid_write = true;
        store.pass(1s);
        store.pg2.database->has_druid_write = false;
    }
    store.pass(1s);
    CHECK(store.verdict("DruidOnStandby", "pg2").state == State::violated);
}

TEST_CASE("sessions that stay on the old primary are a fault, unless a proxy was seen before") {
    const bool has_proxy = GENERATE(false, true);
    Store store;
    connect_druid(store.pg1, "host");
    if (has_proxy) connect_druid(store.pg2, "host");
    store.pass(2s);
    store.pg1.database = standby_state("pg1", position, "streaming", 2);
    store.promote_standby();
    store.endpoint = &store.pg2;
    connect_druid(store.pg1, "host");
    connect_druid(store.pg2, "host");
    store.pass(25min);
    CHECK(store.verdict("DruidOnStandby", "pg1").state ==
          (has_proxy ? State::holds : State::violated));
}

TEST_CASE("a primary that came back read-only is reported as that") {
    Store store;
    store.use_mariadb();
    store.pg1.database->writable = false;
    store.pg1.database->standby = store.pg1.database->is_read_only_on = true;
    store.pass(1s);
    CHECK(store.verdict("NoPrimary").text.contains("pg1:5432 has read_only=ON"));
    CHECK(store.verdict("ReplicationBroken", "pg1").state == State::holds);
}

TEST_CASE("a silent replica is down when the primary has lost its stream") {
    Store store;
    store.use_mariadb();
    store.pg2.database = fails(Reason::timed_out);
    store.pass(30s);
    CHECK(store.verdict("NodeDown", "pg2").state == State::unknown);
    store.pg1.database->binlog_readers = 0;
    store.pass(1s);
    CHECK(store.verdict("NodeDown", "pg2").state == State::violated);
}

TEST_CASE("only a new pause of repmgr announces a switchover") {
    const auto paused_for = GENERATE(2s, 60s);
    Store store;
    store.pg1.database->repmgr_database = "repmgr";
    store.pass(1s);
    store.pg2.repmgr->is_paused = true;
    store.pass(paused_for);
    store.pg1.database = fails(Reason::refused);
    store.pass(1s);
    CHECK(store.verdict("NoPrimary").state ==
          (paused_for == 2s ? State::unknown : State::violated));
}

}  // namespace test_failover_manager
