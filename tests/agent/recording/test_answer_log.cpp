#include "recording/answer_log.hpp"
#include "support/catch.hpp"

namespace test_answer_log {

using namespace druidwatch;

namespace {

struct Times {
    milliseconds asked;
    milliseconds answered;
};

/// How many entries equal answers at these times take.
std::size_t entries_of(const std::vector<Times>& answers) {
    const std::string node = "m1:8081";
    recording::AnswerLog log;
    for (const auto& [asked, answered] : answers) {
        log.add({cluster::checks::is_leader<cluster::Role::coordinator>,
                 node,
                 {.asked = Instant{} + asked, .answered = Instant{} + answered, .answer = true}});
    }
    boost::json::object frame;
    log.take(frame, Monotonic{10s});
    return frame.at("answers").as_array().size();
}

}  // namespace

TEST_CASE("equal answers take one entry only if they have the same duration and rhythm") {
    CHECK(entries_of({{1s, 1002ms}, {2s, 2030ms}, {3s, 3001ms}}) == 1);
    CHECK(entries_of({{1s, 1002ms}, {2s, 3500ms}}) == 2);
    CHECK(entries_of({{1s, 1002ms}, {2s, 2002ms}, {8s, 8002ms}}) == 2);
}

}  // namespace test_answer_log
