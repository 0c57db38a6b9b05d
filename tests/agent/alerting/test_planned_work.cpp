#include "alerting/maintenance.hpp"
#include "alerting/planned_work.hpp"
#include "support/catch.hpp"

namespace test_planned_work {

using namespace druidwatch;
using namespace druidwatch::alerting;
using enum PlannedWork::Kind;
using Names = std::vector<std::string>;

namespace {

struct Violation {
    Monotonic now{1h};
    PlannedWork planned{now};
    Names nodes;

    const Names& after(seconds time, PlannedWork::Kind kind, const Names& absent) {
        planned.follow({absent}, kind, nodes, now += time);
        return nodes;
    }
};

}  // namespace

TEST_CASE_METHOD(Violation, "a violation that outlasts its stopped node is a fault of its own") {
    CHECK(after(0s, warning, {"h1"}) == Names{"h1"});
    CHECK(after(60s, warning, {}) == Names{"h1"});
    CHECK(after(1s, warning, {}).empty());
    CHECK(after(1s, warning, {"h2"}).empty());
}

TEST_CASE_METHOD(Violation, "a second failure stays a part of an outage, but not of a warning") {
    const auto kind = GENERATE(warning, outage);
    after(0s, kind, {"h1", "h2"});
    CHECK(after(5min, kind, {"h1"}) == (kind == outage ? Names{"h1", "h2"} : Names{"h1"}));
}

TEST_CASE_METHOD(Violation, "an event keeps the nodes of its own time") {
    after(0s, event, {"m1"});
    CHECK(after(5min, event, {}) == Names{"m1"});
    CHECK(after(1min, event, {"m2"}) == Names{"m1"});
}

TEST_CASE_METHOD(Violation, "one failed check of the spare does not end the wait for a restart") {
    const Absence restart{{"b1"}, now + 5min};
    planned.follow(restart, warning, nodes, now);
    after(10s, warning, {"b1", "b2"});
    after(2s, warning, {"b1", "b2"});
    CHECK(planned.waits_until() == now + 3s);
    planned.follow(restart, warning, nodes, now);
    CHECK(planned.waits_until() == restart.restart_awaited_until);
}

TEST_CASE("windows for nodes cover an alert only if they have all its absent nodes") {
    const auto of = [](const Names& nodes) {
        return config::Maintenance{.match = {}, .from = {}, .to = WallTime() + 1h, .nodes = nodes};
    };
    Alert alert{.key = {"eu", Tier::broker, "NoRedundancy", ""}};
    CHECK(!in_maintenance({of({"b1"})}, alert, {}));
    alert.absent_nodes = {"b1", "b2"};
    CHECK(!in_maintenance({of({"b1"})}, alert, {}));
    CHECK(in_maintenance({of({"b1"}), of({"b2"})}, alert, {}));
    alert.severity = invariants::Severity::critical;
    CHECK(!in_maintenance({of({"b1"}), of({"b2"})}, alert, {}));
    CHECK(in_maintenance({of({"b1", "b2", "m1"})}, alert, {}));
}

}  // namespace test_planned_work
