#include <set>

#include <fmt/ranges.h>

#include "probes/druid/samples/segment_pass.hpp"
#include "support/catch.hpp"

namespace test_segment_pass {

using namespace druidwatch;
using namespace druidwatch::probes::druid;

namespace {

constexpr WallTime newest{std::chrono::sys_days{std::chrono::year{2026} / 12 / 18}};

/// A stand-in for a Broker. Each data source has hourly time chunks up to `newest`.
struct Timelines {
    struct Shape {
        int hours;
        int partitions;
    };

    std::string answer_to(std::string_view path) {
        ++requests;
        path.remove_prefix(std::string_view("/druid/v2/datasources/").size());
        const auto [hours, partitions] =
            shapes.at(std::string(path.substr(0, path.find_first_of("/?"))));
        if (path.contains("?full"))
            return fmt::format(R"({{"{}/{}":{{}}}})", rfc3339(newest - hours * 1h),
                               rfc3339(newest));
        const auto asked =
            parse_intervals(200, fmt::format(R"({{"{}":{{}}}})", path.substr(path.find('=') + 1)))
                .value()
                .at(0);
        std::vector<std::string> found;
        for (auto end = newest - (hours - 1) * 1h; end <= newest; end += 1h) {
            for (int i = 0; i < partitions && end > asked.begin && end - 1h < asked.end; ++i)
                found.push_back(fmt::format(
                    R"({{"interval":"{}/{}","version":"v","partitionNumber":{},"locations":[{{"name":"h1:8083"}}]}})",
                    rfc3339(std::max(end - 1h, asked.begin)), rfc3339(std::min(end, asked.end)),
                    i));
        }
        longest_answer = std::max(longest_answer, found.size());
        return fmt::format("[{}]", fmt::join(found, ","));
    }

    /// Takes steps as the probe does. Returns the names of the segments that they query.
    std::set<std::string> walk(milliseconds time) {
        pass.follow({std::views::keys(shapes).begin(), std::views::keys(shapes).end()});
        std::set<std::string> queried;
        for (const auto end = now + time; now < end; now += SegmentPass::step) {
            while (const auto path = pass.next_path(now)) pass.take(200, answer_to(*path));
            const auto segments = pass.next_segments();
            CHECK(segments.size() <= SegmentPass::segments_per_step);
            for (const auto& one : segments) queried.insert(one.name());
        }
        return queried;
    }

    std::map<std::string, Shape> shapes;
    SegmentPass pass;
    Monotonic now{1h};
    int requests = 0;
    std::size_t longest_answer = 0;
};

}  // namespace

TEST_CASE("a pass over 15 small data sources takes three minutes, and then one request for each") {
    Timelines broker;
    for (int i = 0; i < 15; ++i) broker.shapes[fmt::format("source{}", i)] = {3, 1};
    CHECK(broker.walk(3min).size() == 45);
    broker.requests = 0;
    CHECK(broker.walk(3min).size() == 45);
    CHECK(broker.requests == 15);
}

TEST_CASE("a single small data source is not queried in each step") {
    Timelines broker;
    broker.shapes["events"] = {3, 1};
    CHECK(broker.walk(SegmentPass::step).size() == 3);
    CHECK(broker.walk(2min).empty());
}

TEST_CASE("a pass reaches each segment of a large data source, with short answers") {
    Timelines broker;
    broker.shapes = {{"large", {500, 10}}, {"small", {2, 1}}};
    CHECK(
        broker.walk(10min).contains("small at 2026-12-17T23:59:59.999Z (version v, partition 0)"));
    CHECK(broker.walk(75min).size() == 5002);
    CHECK(broker.longest_answer <= 100);
}

TEST_CASE("a request that fails is repeated only after an hour") {
    Timelines broker;
    broker.shapes["events"] = {3, 1};
    broker.walk(0s);
    REQUIRE(broker.pass.next_path(broker.now));
    broker.pass.take(Failure{.reason = Reason::timed_out});
    CHECK(broker.walk(59min).empty());
    CHECK(broker.walk(2min).size() == 3);
}

TEST_CASE("a damaged segment is examined again, and stays a sample only if there are several") {
    SegmentPass pass;
    const Monotonic now{1h};
    const Sample one{"events", {newest - 1h, newest}, "v", 0};
    const Sample other{"events", {newest - 1h, newest}, "v", 1};
    pass.note_result(one, true, now);
    CHECK(pass.is_only_damaged(one));
    CHECK(!pass.is_only_damaged(other));
    CHECK(!pass.next_to_examine(now + 1s));
    CHECK(pass.next_to_examine(now + 30s) == one);

    pass.note_result(other, true, now);
    CHECK(!pass.is_only_damaged(one));
    pass.note_result(one, false, now);
    CHECK(pass.is_only_damaged(other));
}

}  // namespace test_segment_pass
