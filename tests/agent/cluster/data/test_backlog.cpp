#include "cluster/data/backlog.hpp"
#include "support/catch.hpp"

namespace test_backlog {

using namespace druidwatch;
using namespace druidwatch::cluster;
using enum Loading::Pace;

namespace {

/// One count each minute. The result has an S for each count after which the work is stalled.
std::string course_of(const std::vector<double>& counts, Loading loading) {
    Backlog backlog;
    std::string course;
    for (Monotonic now{1h}; const auto count : counts) {
        backlog.update(count, now += 1min, 3min, loading);
        course += backlog.is_stalled() ? 'S' : '.';
    }
    return course;
}

}  // namespace

TEST_CASE("only a count below the lowest one is progress") {
    CHECK(course_of({10, 11, 10, 12, 10, 11, 10, 9}, {steady}) == "....SSS.");
    CHECK(course_of({90, 80, 85, 70, 75, 60, 65, 50}, {none}) == "........");
}

TEST_CASE("a large job does not end a stall that is proved") {
    CHECK(course_of({1, 1, 1, 1, 1, 500, 200, 1, 0}, {steady}) == "....SSSS.");
}

TEST_CASE("one pause of the loading does not turn steady hand-offs into a lasting stall") {
    Backlog backlog;
    for (auto time = 0min; time <= 15min; ++time) {
        backlog.update(2, Monotonic(1h + time), 3min,
                       time == 10min ? Loading{none} : Loading{steady, 2});
        CHECK(backlog.is_stalled() == (time >= 10min && time < 15min));
    }
}

TEST_CASE("work that comes and ends all the time is no stall") {
    CHECK(course_of({20, 35, 25, 40, 22, 30, 21, 38}, {steady}) == "........");
    CHECK(course_of({2, 2, 2, 2, 2, 2}, {steady, 2}) == "......");
    CHECK(course_of({2, 2, 2, 2, 2, 2}, {none}) == "....SS");
}

TEST_CASE("work may pile up only while the Historicals are busy") {
    CHECK(course_of({5, 10, 15, 20, 25, 30}, {busy}) == "......");
    CHECK(course_of({5, 10, 15, 20, 25, 30}, {steady, 2}) == "....SS");
}

}  // namespace test_backlog
