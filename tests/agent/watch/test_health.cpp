#include "analysis/ingestion/supervisors.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"
#include "watch/health.hpp"

namespace test_health {

using namespace druidwatch;
using namespace druidwatch::watch;
using alerting::Alert;
using alerting::AlertState;
using test::Scene;

namespace {

Scene healthy() {
    Scene scene;
    scene.all_is_well();
    scene.view().metadata->manager = config::ManagerKind::external;
    scene.view().druid->ingestion.edit().list.emplace();
    return scene;
}

Health health(const Scene& scene, const std::vector<Alert>& alerts = {}) {
    return health_of(scene.view(), invariants::evaluate(scene.facts()),
                     invariants::headroom(scene.facts()), alerts, scene.instant());
}

std::string_view state(const Health& health, std::string_view part) {
    return name_of(std::ranges::find(health.parts, part, &Part::name)->state);
}

Alert alert(Tier tier, const std::string& name, seconds age,
            AlertState state = AlertState::firing) {
    return {.key = {"production", tier, name, ""},
            .severity = invariants::Severity::critical,
            .state = state,
            .violated_since = Scene().instant().wall - age};
}

}  // namespace

TEST_CASE("health follows the fault, and not its alert") {
    auto kept = alert(Tier::overlord, "MultipleLeaders", 1min);
    kept.basis = alerting::Basis::none;
    CHECK(health(healthy(), {kept}).is_healthy == false);
    kept.over.emplace();
    CHECK(health(healthy(), {kept}).sentence == health(healthy()).sentence);
    CHECK(health(healthy(), {kept}).is_healthy == true);
}

TEST_CASE("a broken part takes the headline from an older warning") {
    std::vector all{alert(Tier::broker, "NoRedundancy", 1h),
                    alert(Tier::overlord, "RowsNotPublished", 1min)};
    for (auto& one : all) one.severity = invariants::Severity::warning;
    CHECK(health(healthy(), all).sentence == health(healthy(), {all.back()}).sentence);
}

TEST_CASE("a healthy cluster says how many nodes are spare") {
    const auto found = health(healthy());
    CHECK(found.is_healthy == true);
    for (const auto& part : found.parts) CHECK(part.state == PartState::proved);
    CHECK(found.sentence ==
          "production is healthy. Spare: 1 ZooKeeper member, 1 metadata store node, 1 Coordinator, "
          "1 Overlord, 1 Broker.");
    CHECK(health(healthy().fails_broker("b2", Reason::refused)).sentence.ends_with(", no Broker."));
}

TEST_CASE("ingestion that the agent can't see is not watched, and the cluster stays healthy") {
    using Kind = cluster::SupervisorReport::Kind;
    auto scene = healthy();
    auto& ingestion = scene.view().druid->ingestion.edit();
    const std::string node = "m1";
    const cluster::IngestionState::Leader leader{node, {}, true};
    const auto check = [&](const std::string& title) {
        const auto found = health(scene);
        CHECK(found.is_healthy == true);
        CHECK(state(found, "ingestion") == "not_watched");
        CHECK_THAT(found.sentence, Catch::EndsWith(" Not watched: " + title + "."));
    };
    ingestion.take({.is_refused = true}, leader, scene.instant());
    check("ingestion");
    ingestion.take({}, leader, scene.instant());
    check("ingestion (the agent's user sees no supervisor)");
    ingestion.take({.id = "a", .kind = Kind::hidden}, leader, {}, scene.instant());
    const std::string others = " and supervisors that Druid hides from the agent's user";
    check("ingestion of a (no READ on the data source)" + others);
    ingestion.take({.id = "a", .kind = Kind::other}, leader, {}, scene.instant());
    check("ingestion of a (unknown kind of supervisor)" + others);
}

TEST_CASE("a stopped stream that only warns is no outage, and not healthy") {
    auto scene = healthy();
    const std::string node = "m1";
    scene.view().druid->ingestion.edit().take(
        {.id = "a", .data_source = "a", .offsets_age = 4min, .partitions = {{"0", "7"}}},
        {node, {}, false}, {}, scene.instant());
    CHECK(state(health(scene), "ingestion") == "broken");
    CHECK_FALSE(health(scene).is_healthy.has_value());
}

TEST_CASE("lost workers explain a stopped stream better than the supervisor's error") {
    auto scene = healthy();
    const std::string node = "m1";
    for (auto time = 0s; time <= 4min; time += 30s) {
        scene.at(time).leads_both("m1");
        scene.view().druid->ingestion.edit().take({.id = "a", .error = "pause: no answer"},
                                                  {node, {}, false}, {}, scene.instant());
    }
    const auto why_with = [&](std::size_t workers) {
        const cluster::LeaderRequest list{.workers = workers, .usable_workers = workers};
        auto& request = scene.master("m1").role(cluster::Role::overlord)->request;
        request.record(scene.answer(list));
        return std::string(analysis::supervisors(scene.view(), scene.instant().mono).front().why);
    };
    CHECK(why_with(1) == "the supervisor fails");
    CHECK(why_with(0) == "the Overlord has no worker");
}

TEST_CASE("the sentence says what is wrong and for how long") {
    const auto found = health(healthy(), {alert(Tier::overlord, "MultipleLeaders", 14s)});
    CHECK(found.sentence == "production has two leading Overlords, for 14 s.");
    CHECK(found.is_healthy == false);
    CHECK(state(found, "overlord") == "broken");
    CHECK(state(found, "coordinator") == "proved");
}

TEST_CASE("the sentence names the cause, and its consequence only if that lasts longer") {
    auto consequence = alert(Tier::coordinator, "NoLeader", 20s);
    consequence.probable_cause = "zookeeper QuorumLost";
    auto cause = alert(Tier::zookeeper, "QuorumLost", 30s);
    CHECK(health(healthy(), {consequence, cause}).sentence ==
          "production has a ZooKeeper that can't write, for 30 s.");
    cause.state = AlertState::resolved;
    CHECK(health(healthy(), {consequence, cause}).sentence.ends_with(", for 20 s."));
}

TEST_CASE("a critical alert counts until it resolves, unless it is in maintenance") {
    auto kept = alert(Tier::overlord, "MultipleLeaders", 14s);
    kept.basis = alerting::Basis::none;
    CHECK(health(healthy(), {kept}).is_healthy == false);
    CHECK(!health(healthy(), {kept}).sentence.contains("healthy"));
    kept.in_maintenance = true;
    CHECK(health(healthy(), {kept}).is_healthy == true);
    CHECK(health(healthy(), {alert(Tier::overlord, "MultipleLeaders", 14s, AlertState::resolved)})
              .is_healthy == true);
}

TEST_CASE("a cluster is not healthy without fresh answers") {
    for (const auto& found : {health(Scene()), health(healthy().at(1h))}) {
        CHECK(!found.is_healthy.has_value());
        CHECK(found.sentence.starts_with("It is not known whether production is healthy. "));
        for (const auto& part : found.parts) CHECK(part.state == PartState::unknown);
    }
}

TEST_CASE("a cluster is not healthy if its masters are not watched") {
    auto scene = healthy();
    scene.view().druid->masters.clear();
    SECTION("because the file names none") {
        scene.view().druid->looks_for_masters = false;
        CHECK(state(health(scene), "overlord") == "not_watched");
        CHECK(health(scene).sentence ==
              "It is not known whether production is healthy. Not watched: the Coordinators, the "
              "Overlords and the segments.");
    }
    SECTION("because ZooKeeper can't be read") {
        scene.view().druid->routers.clear();
        scene.view().zookeeper->record_announcements(
            scene.failure<cluster::Announcements>("zk1", Reason::not_allowed));
        CHECK(state(health(scene), "overlord") == "unknown");
        CHECK(health(scene).sentence.contains("No master is watched"));
        CHECK(health(scene).sentence.contains("`discovery: coordinator`"));
    }
    CHECK(!health(scene).is_healthy.has_value());
}

TEST_CASE("the sentence names what is not watched") {
    auto scene = healthy();
    scene.view().metadata.reset();
    scene.broker("b1").query.record(scene.answer(cluster::QueryResult::sql_off));
    scene.master("m1").record_duties(scene.answer(cluster::Duties{.are_listed = false}));
    CHECK(health(scene).is_healthy == true);
    CHECK(health(scene).sentence.ends_with(
        "Not watched: the metadata store, queries (SQL is switched off) and single runs of the "
        "Coordinator's duties (before Druid 32)."));
    scene.view().druid.reset();
    CHECK(health(scene).is_healthy == true);
    CHECK(health(scene).sentence ==
          "ZooKeeper of production works. Spare: 1 ZooKeeper member. Not watched: the metadata "
          "store and Druid.");
}

TEST_CASE("clients on a standby may be Druid as long as its user is not known") {
    auto scene = healthy();
    auto standby = test::standby_state("pg2", 0x3000000, "streaming", 1);
    standby.may_have_clients = true;
    scene.says_database("pg2", standby);
    CHECK(state(health(scene), "metadata") == "unknown");
    CHECK(health(scene).sentence.contains("set `druid_user`"));

    auto properties = Scene::properties();
    properties.database_user = "druid_app";
    auto& user = scene.view().metadata->druid_user;
    user.is_configured = GENERATE(false, true);
    cluster::follow_database_user(scene.tells("m1", properties).view());
    CHECK(user.name == (user.is_configured ? "druid" : "druid_app"));
    CHECK(state(health(scene), "metadata") == "proved");
}

TEST_CASE("without a known failover manager a cluster is healthy, and says what is not watched") {
    const auto found = health(Scene().all_is_well());
    CHECK(found.is_healthy == true);
    CHECK(found.sentence.ends_with("Not watched: the failover of the metadata store."));
}

TEST_CASE("a leader is proved only by work of its term") {
    auto scene = healthy();
    scene.at(1s).denies_both("m1").at(2s).leads_both("m1");
    CHECK(state(health(scene), "overlord") == "unknown");
    CHECK(state(health(scene.at(3s).works("m1")), "overlord") == "proved");
}

TEST_CASE(
    "a table that all Brokers have lost ends the proof of queries, although it is not named") {
    auto scene = healthy();
    const auto with_tables = [&](const std::string& broker, const cluster::Tables& tables) {
        scene.view().druid->record_tables(scene.broker(broker), scene.answer(tables));
        return state(health(scene), "queries");
    };
    CHECK(with_tables("b1", {{"a", "b"}, {}}) == "proved");
    CHECK(with_tables("b2", {{"a"}, {"b"}}) == "proved");
    CHECK(with_tables("b1", {{"a"}, {"b"}}) == "unknown");
    CHECK(health(scene).sentence.contains("has lost the table of b"));
}

TEST_CASE("a Broker that is not announced is no spare, and the cluster is not healthy") {
    auto scene = healthy();
    scene.at(1s).announces({"m1", "m2", "b1", "r1"});
    CHECK(health(scene).sentence.ends_with(", no Broker."));
    auto warning = alert(Tier::broker, "NotAnnounced", 1s);
    warning.severity = invariants::Severity::warning;
    CHECK(!health(scene, {warning}).is_healthy.has_value());
}

}  // namespace test_health
