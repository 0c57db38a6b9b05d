#include <fmt/format.h>

#include "history/change_quota.hpp"
#include "support/catch.hpp"

namespace test_change_quota {

using namespace druidwatch;
using cluster::Change;
using history::ChangeQuota;

TEST_CASE("a process that crashes all day is stored 200 times, and then once as too many") {
    ChangeQuota quota;
    const Change crash{.action = Change::Action::stopped, .subject = "b1"};
    std::vector<Change> stored;
    for (int i = 0; i < 1000; ++i) {
        if (const auto change = quota.admit(crash, WallTime(1h))) stored.push_back(*change);
    }
    REQUIRE(stored.size() == 201);
    CHECK(stored.back().action == Change::Action::too_many);
    CHECK(quota.admit({.subject = "b2"}, WallTime(1h)));
    CHECK(quota.admit(crash, WallTime(25h)) == crash);
}

TEST_CASE("thousands of pods leave room for the changes of rules") {
    ChangeQuota quota;
    int stored = 0;
    for (int i = 0; i < 9000; ++i)
        stored += quota.admit({.subject = fmt::format("pod{}", i)}, {}) ? 1 : 0;
    CHECK(stored == 5001);
    CHECK(quota.admit({.kind = Change::Kind::rules, .subject = "events"}, {}));
}

}  // namespace test_change_quota
