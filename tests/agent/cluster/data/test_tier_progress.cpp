#include "cluster/data/tier_progress.hpp"
#include "support/catch.hpp"

namespace test_tier_progress {

using namespace druidwatch;

namespace {

/// One count in each minute. The result has `v` for each count after which the number falls.
std::string falls_after(const std::vector<int>& counts) {
    cluster::TierProgress progress;
    std::string marks;
    for (Monotonic now{1h}; const auto count : counts) {
        progress.update(count, now += 1min, 3min);
        marks += progress.falls() ? 'v' : '-';
    }
    return marks;
}

}  // namespace

TEST_CASE("a tier fills until its count has not fallen for the patience") {
    CHECK(falls_after({130, 125, 127, 120, 120, 120, 120, 119}) == "-vvvvv-v");
}

TEST_CASE("hand-offs and batch jobs are no progress of a tier") {
    CHECK(falls_after({10, 15, 12, 10, 14, 11, 10, 13, 10}) == "---------");
    CHECK(falls_after({10, 10, 60, 10, 10}) == "-----");
    CHECK(falls_after({2, 6, 5, 9, 7, 12, 11, 16, 14}) == "---------");
}

TEST_CASE("a tier also fills after its count has risen") {
    // A stream never lets the count be 0 before the new rule.
    CHECK(falls_after({2, 3, 2, 130, 125, 120, 115, 110}) == "-------v");
    // The second new rule wants fewer replicas than the first one.
    CHECK(falls_after({50, 45, 40, 35, 30, 25, 48, 43, 38, 33, 28}) == "-vvvvvvv--v");
}

}  // namespace test_tier_progress
