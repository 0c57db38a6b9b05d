#include <set>

#include "cluster/all_checks.hpp"
#include "invariants/catalog.hpp"
#include "judged.hpp"

namespace test_catalog {

using namespace druidwatch;
using namespace druidwatch::test;
using invariants::State;

TEST_CASE("every row has a name of its own, a summary, a phrase and causes that exist") {
    std::set<invariants::InvariantId> ids;
    for (const auto& row : invariants::catalog()) {
        CAPTURE(row.id.tier, row.id.name);
        CHECK(ids.insert(row.id).second);
        CHECK(row.summary.ends_with('.'));
        CHECK(!row.phrase.empty());
        for (const auto& cause : row.because_of) CHECK(invariants::find(cause));
    }
}

TEST_CASE("a healthy cluster violates nothing and leaves nothing unknown") {
    Scene scene;
    scene.at(1s).all_is_well();
    scene.at(2s).again();
    for (const auto& row : invariants::catalog()) {
        for (const auto& verdict : verdicts_of(row, scene)) {
            CAPTURE(row.id.tier, row.id.name, verdict.node, verdict.text);
            CHECK(verdict.state == State::holds);
        }
    }
}

// Otherwise `druidwatch check`, which asks everything once, would always end with UNKNOWN.
TEST_CASE("one answer to each check is enough, also without ZooKeeper") {
    Scene scene;
    scene.at(1s).all_is_well();
    auto& balancer = scene.view().druid->balancers.front();
    balancer.recent_backends.clear();
    scene.answers_through_balancer("b1");
    if (GENERATE(false, true)) scene.view().zookeeper.reset();
    for (const auto& row : invariants::catalog()) {
        for (const auto& verdict : verdicts_of(row, scene)) {
            CAPTURE(row.id.tier, row.id.name, verdict.node, verdict.text);
            CHECK(verdict.state == State::holds);
        }
    }
}

TEST_CASE("before anything was asked nothing is violated") {
    const Scene scene;
    for (const auto& row : invariants::catalog()) {
        for (const auto& verdict : verdicts_of(row, scene)) {
            CAPTURE(row.id.tier, row.id.name, verdict.node, verdict.text);
            CHECK(verdict.state != State::violated);
        }
    }
}

TEST_CASE("no row holds or vanishes without an answer that the agent can use") {
    Scene scene;
    const auto reason = GENERATE(as<std::optional<Reason>>(), std::nullopt, Reason::authentication,
                                 Reason::protocol, Reason::timed_out);
    for_each_history(
        scene.at(1s).view(),
        [&]<class T>(const cluster::CheckId&, const cluster::ObservationHistory<T>& history) {
            if (reason)
                const_cast<cluster::ObservationHistory<T>&>(history).record(
                    scene.failure<T>("m1", *reason));
        });
    Scene well;
    well.all_is_well();
    // A refusal proves that a node can be reached, and that a database runs.
    const std::set<invariants::InvariantId> of_reach{{Tier::cluster, "Unreachable"},
                                                     {Tier::agent, "TargetUnknown"},
                                                     {Tier::metadata, "NodeDown"}};
    for (const auto& row : invariants::catalog()) {
        CAPTURE(row.id.tier, row.id.name, reason ? name_of(*reason) : "not asked");
        const auto verdicts = verdicts_of(row, scene);
        CHECK(verdicts.size() >= verdicts_of(row, well).size());
        if (!of_reach.contains(row.id))
            CHECK(std::ranges::count(verdicts, State::holds, &invariants::Verdict::state) == 0);
    }
}

TEST_CASE("what was true an hour ago is unknown, not violated") {
    Scene scene;
    scene.at(1s).all_is_well();
    scene.at(std::chrono::hours{1});
    for (const auto& row : invariants::catalog()) {
        for (const auto& verdict : verdicts_of(row, scene)) {
            CAPTURE(row.id.tier, row.id.name, verdict.node, verdict.text);
            CHECK(verdict.state != State::violated);
        }
    }
}

TEST_CASE("of what a cluster does not have, nothing is said") {
    Scene scene;
    scene.at(1s).all_is_well();
    scene.view().druid.emplace();
    scene.view().metadata->endpoint.reset();
    scene.view().zookeeper.reset();
    for (const auto& row : invariants::catalog()) {
        CAPTURE(row.id.tier, row.id.name);
        const bool absent = row.id.tier == Tier::broker || row.id.tier == Tier::master ||
                            row.id.tier == Tier::coordinator || row.id.tier == Tier::overlord ||
                            row.id.tier == Tier::zookeeper || row.id.name == "EndpointNotPrimary";
        if (absent) CHECK(verdicts_of(row, scene).empty());
    }
}

}  // namespace test_catalog
