#include <deque>

#include "cluster/ingestion/stream_lag.hpp"
#include "support/catch.hpp"

namespace test_stream_lag {

using namespace druidwatch;
using namespace druidwatch::cluster;

namespace {

/// A partition that knows when each of its rows came. Druid reads the offsets every 30 s, and the
/// agent asks every 15 s.
struct Stage {
    /// In each second, so many rows are written, and up to so many are read.
    void pass(seconds time, int written, int read) {
        for (; time > 0s; --time) {
            now = now + 1s;
            unread.insert(unread.end(), static_cast<std::size_t>(written), now.mono);
            for (int i = 0; i < read && !unread.empty(); ++i, ++position) unread.pop_front();
            if (now.mono.time_since_epoch() % 30s == 0s) read_offsets();
            if (now.mono.time_since_epoch() % 15s == 7s && !report.partitions.empty()) ask();
        }
    }
    void read_offsets() {
        offsets_read_at = now.mono;
        report.partitions = {{"0", std::to_string(position - unpublished),
                              std::ssize(unread) + markers + unpublished, has_task}};
        if (has_second_partition) report.partitions.push_back({"1", "0", 0, true});
    }
    void ask() {
        report.offsets_age = std::chrono::floor<milliseconds>(now.mono - offsets_read_at);
        stream.take(report, now);
        lag.take(report, is_suspended ? nullptr : &stream, now);
        has_fallen_behind = has_fallen_behind || lag.falls_behind();
    }
    void restart_agent() {
        stream = {};
        lag = {};
    }
    milliseconds time() const { return lag.time(now.mono).value(); }
    milliseconds true_time() const {
        return unread.empty() ? 0ms : std::chrono::floor<milliseconds>(now.mono - unread.front());
    }
    bool is_exact() const {
        return abs(time() - true_time()) <= std::max<milliseconds>(30s, true_time() / 5);
    }

    Instant now = Instant{} + 24h;
    Monotonic offsets_read_at;
    std::deque<Monotonic> unread;
    std::int64_t position = 1'000'000;
    std::int64_t markers = 0;
    std::int64_t unpublished = 0;  ///< rows that Druid leaves out of the position
    bool has_task = true;
    bool has_second_partition = false;
    bool is_suspended = false;
    bool has_fallen_behind = false;
    SupervisorReport report{.is_running = true};
    Stream stream;
    StreamLag lag;
};

}  // namespace

TEST_CASE("the lag is within 20 % or 30 s of the true one") {
    const auto [busy, quiet, read] =
        GENERATE(table<int, int, int>({{1, 1, 0}, {10, 10, 3}, {20, 1, 2}, {50, 5, 0}}));
    Stage stage;
    stage.pass(5min, busy, busy);
    for (auto time = 0s; stage.true_time() < 15min; ++time) {
        stage.pass(1s, time % 7min < 2min ? busy : quiet, read);
        CAPTURE(busy, time.count(), stage.time().count(), stage.true_time().count());
        if (stage.true_time() >= 1min) REQUIRE(stage.is_exact());
    }
    CHECK_FALSE(stage.lag.is_at_least());
    CHECK(stage.lag.grows());
}

TEST_CASE("a lag that is older than the first sample is known only as a lower limit") {
    Stage stage;
    stage.pass(20min, 10, 0);
    stage.restart_agent();
    stage.pass(10s, 10, 12);
    CHECK_FALSE(stage.lag.time(stage.now.mono));
    stage.pass(5min, 10, 12);
    CHECK(stage.lag.is_at_least());
    CHECK(stage.time() == 5min);
    CHECK(abs(stage.lag.gone_in().value() - 95min) < 1min);
    stage.pass(15min, 10, 12);
    CHECK_FALSE(stage.lag.is_at_least());
    CHECK(stage.is_exact());
    CHECK_FALSE(stage.has_fallen_behind);
}

TEST_CASE("markers of transactions are no lag, also when the next rows come") {
    Stage stage;
    stage.markers = 3;
    stage.pass(1min, 1, 1);
    stage.pass(1h, 0, 1);
    CHECK(stage.time() == 0s);
    CHECK(stage.lag.rows() == 0);
    stage.pass(40s, 1, 0);
    CHECK(stage.time() < 1min);
}

TEST_CASE("a negative lag and the time between two tasks are no jump") {
    Stage stage;
    stage.pass(1h, 10, 10);
    stage.unpublished = GENERATE(-50, 30'000);
    stage.has_task = stage.unpublished < 0;
    stage.pass(40s, 10, 10);
    CHECK(stage.time() < 1min);
}

TEST_CASE("rows that a new task reads again are late") {
    Stage stage;
    stage.pass(2h, 10, 10);
    stage.unpublished = 30'000;
    stage.pass(40s, 10, 10);
    CHECK(abs(stage.time() - 50min) < 1min);
    CHECK_FALSE(stage.lag.is_at_least());
}

TEST_CASE("the samples outlast a suspension and a new partition") {
    Stage stage;
    stage.pass(1min, 10, 10);
    stage.is_suspended = true;
    stage.pass(14min, 10, 0);
    stage.is_suspended = false;
    stage.has_second_partition = true;
    stage.pass(1min, 10, 11);
    CHECK(stage.is_exact());
    CHECK_FALSE(stage.lag.is_at_least());
}

TEST_CASE("a topic that is made again begins without a past") {
    Stage stage;
    stage.pass(1h, 10, 10);
    stage.position = 0;
    stage.pass(2min, 10, 0);
    CHECK(stage.is_exact());
}

TEST_CASE("a stream falls behind from ten minutes on, until it catches up") {
    Stage stage;
    stage.pass(1min, 10, 10);
    stage.pass(19min, 10, 5);
    CHECK_FALSE(stage.has_fallen_behind);
    stage.pass(2min, 10, 5);
    CHECK(stage.lag.falls_behind());
    stage.pass(30min, 10, 10);
    CHECK(stage.lag.falls_behind());
    stage.pass(3min, 10, 11);
    CHECK(stage.time() > 10min);
    CHECK_FALSE(stage.lag.falls_behind());
}

TEST_CASE("after a stop, only a stream that reads too slowly falls behind") {
    const int read = GENERATE(5, 11);
    Stage stage;
    stage.pass(1min, 10, 10);
    stage.pass(20min + 25s, 10, 0);
    for (int roll_over = 0; roll_over < 3; ++roll_over) {
        stage.pass(8min, 10, read);
        stage.pass(100s, 10, 0);
    }
    CHECK(stage.has_fallen_behind == (read < 10));
}

TEST_CASE("old offsets give no lag") {
    Stage stage;
    stage.pass(2min, 10, 10);
    stage.now = stage.now + stopped_after;
    stage.ask();
    CHECK_FALSE(stage.lag.time(stage.now.mono));
}

TEST_CASE("Kinesis tells the lag itself") {
    Stream stream;
    StreamLag lag;
    auto now = Instant{} + 24h;
    for (int step = 0; step <= 80; ++step) {
        now = now + 15s;
        const SupervisorReport report{
            .offsets_age = 0ms,
            .partitions = {{"a", "1", 0, true}, {"b", std::to_string(step), step * 9000, true}},
            .may_lag_be_old = true};
        stream.take(report, now);
        lag.take(report, &stream, now);
    }
    CHECK(lag.time(now.mono) == 12min);
    CHECK_FALSE(lag.rows());
    CHECK(lag.falls_behind());
}

}  // namespace test_stream_lag
