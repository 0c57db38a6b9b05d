#include <set>

#include "cluster/druid/permission.hpp"
#include "config/load.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"
#include "watch/gaps/gap_list.hpp"
#include "watch/gaps/remedies.hpp"

namespace test_gap_list {

using namespace druidwatch;
using namespace druidwatch::watch;
using test::Scene;

namespace {

Scene without_gaps() {
    Scene scene;
    scene.all_is_well().at(1s);
    scene.view().metadata->manager = config::ManagerKind::external;
    return scene;
}

GapList listed(const Scene& scene, config::Cluster file = test::small_cluster()) {
    const auto config =
        std::make_shared<config::Config>(config::Config{.clusters = {std::move(file)}});
    return gaps_of({.taken = scene.instant(), .config = config}, {.view = scene.view()});
}

config::Cluster cluster_with(const std::string& line) {
    return config::parse_config("clusters:\n- name: production\n  " + line, "")
        .value()
        .clusters.front();
}

int unexplained_verdicts(const Scene& scene) {
    int count = 0;
    for (const auto& [row, verdicts] : invariants::evaluate(scene.facts())) {
        for (const auto& one : verdicts)
            count += one.state == invariants::State::unknown && !one.explained_by ? 1 : 0;
    }
    return count;
}

}  // namespace

TEST_CASE("a fault is no gap") {
    for (const auto reason :
         {Reason::refused, Reason::timed_out, Reason::unreachable, Reason::unavailable})
        CHECK(listed(without_gaps().fails_broker("b1", reason)).empty());
}

TEST_CASE("a missing right to see changes is a gap, and violates nothing") {
    auto scene = without_gaps();
    scene.view().druid->masters.front().lookup_config.record(
        {.asked = scene.instant(),
         .answered = scene.instant(),
         .answer = std::unexpected(failure_of_answer(403, "", cluster::Permission::config_read))});
    const auto gaps = listed(scene);
    REQUIRE(gaps.size() == 1);
    CHECK(gaps.front().title().starts_with("Changes of versions and settings"));
    for (const auto& [row, verdicts] : invariants::evaluate(scene.facts())) {
        if (row->id != invariants::rows::unknown_target) continue;
        for (const auto& one : verdicts) CHECK(one.state == invariants::State::holds);
    }
}

TEST_CASE("one missing password is one gap, which explains the unknown verdicts") {
    constexpr auto refused = Reason::authentication;
    auto scene = without_gaps();
    const auto before = unexplained_verdicts(scene);
    scene.fails_database("pg1", refused).fails_database("pg2", refused).fails_endpoint(refused);
    const auto gaps = listed(
        scene,
        cluster_with("metadata_store: {kind: postgresql, nodes: ['host=pg1 user=On-Call']}"));
    REQUIRE(gaps.size() == 1);
    CHECK(gaps.front().nodes.size() == 3);
    CHECK(gaps.front().remedy.contains("GRANT pg_read_all_stats TO \"On-Call\";"));
    CHECK(gaps.front().remedy.contains("password_file"));
    CHECK(unexplained_verdicts(scene) <= before);
    CHECK(unexplained_verdicts(scene.fails_database("pg1", Reason::timed_out)) > before);
}

TEST_CASE("the remedy of a missing section can be pasted into the configuration") {
    auto scene = without_gaps();
    scene.view().zookeeper = {};
    scene.view().metadata = {};
    const auto pasted = [&](std::size_t index) {
        const auto remedy = listed(scene).at(index).remedy;
        const auto before_end = remedy.substr(0, remedy.rfind('`'));
        return cluster_with(before_end.substr(before_end.rfind('`') + 1));
    };
    CHECK(pasted(0).zookeeper.value().ensemble.size() == 3);
    CHECK(pasted(1).metadata_store.value().nodes.at(0).endpoint == Endpoint{"pg-vip", 5432});
}

TEST_CASE("an empty list of load balancers closes that gap") {
    auto scene = without_gaps();
    scene.view().druid->balancers.clear();
    CHECK(listed(scene).at(0).remedy.contains("`load_balancers: []`"));
    CHECK(listed(scene, cluster_with("druid: {routers: [http://r1:8888], load_balancers: []}"))
              .empty());
}

TEST_CASE("each kind of TLS error has its own remedy") {
    std::set<std::string> remedies{remedy_at_druid({.reason = Reason::expired}, "the file")};
    for (const auto lack : {Lack::unknown, Lack::authority, Lack::server_name, Lack::valid_time,
                            Lack::client_certificate, Lack::common_protocol, Lack::other_scheme})
        CHECK(remedies.insert(remedy_at_druid({.reason = Reason::tls, .lack = lack}, "the file"))
                  .second);
}

TEST_CASE("a refused request has the permission that it needs") {
    const auto remedy_for = [](cluster::Permission needed) {
        return remedy_at_druid(failure_of_answer(403, "", needed), "");
    };
    CHECK(remedy_for(cluster::Permission::state_read).contains(R"("type": "STATE")"));
    CHECK(remedy_for(cluster::Permission::config_read).contains(R"("type": "CONFIG")"));
    const cluster::CheckId znodes{cluster::checks::announcements, cluster::whole_ensemble};
    CHECK(remedy_text(znodes, {.reason = Reason::not_allowed}, {}).contains("digest"));
}

}  // namespace test_gap_list
