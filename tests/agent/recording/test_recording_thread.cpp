#include "recording/past.hpp"
#include "recording/recording_queue.hpp"
#include "recording/recording_thread.hpp"
#include "support/catch.hpp"
#include "support/story.hpp"
#include "support/temporary_folder.hpp"

namespace test_recording_thread {

using namespace druidwatch;
using recording::RecordingQueue;

namespace {

/// A story as the board has it: all snapshots share the configuration in use.
class Told {
  public:
    explicit Told(std::string_view name) : story_(test::story(name)) {}

    watch::SnapshotPtr at(seconds time) {
        auto snapshot = story_.until(time).snapshot();
        snapshot.config = config_;
        return std::make_shared<const watch::Snapshot>(std::move(snapshot));
    }

  private:
    test::Story story_;
    std::shared_ptr<const config::Config> config_ =
        std::make_shared<const config::Config>(config::Config{.clusters = {test::small_cluster()}});
};

bool look(RecordingQueue& queue, const watch::SnapshotPtr& snapshot, bool is_last = false) {
    return queue.look(snapshot, test::answers_since(*snapshot, snapshot->taken.mono - 1s), is_last);
}

std::string all_texts(RecordingQueue& queue) {
    queue.close();
    std::string all;
    while (const auto next = queue.next()) all += next->text;
    return all;
}

}  // namespace

TEST_CASE("while the disk is slow, no answer is lost") {
    Told reported("quorum-lost");
    RecordingQueue slow;
    RecordingQueue quick;
    std::string at_once;
    for (seconds at{0}; at <= 90s; ++at) {
        const auto snapshot = reported.at(at);
        CHECK(look(slow, snapshot, at == 90s));
        CHECK(look(quick, snapshot, at == 90s));
        if (at % 10s == 0s) at_once += quick.next()->text;
    }
    const auto late = all_texts(slow);
    CHECK(std::ranges::count(late, '\n') == 10);
    CHECK(late == at_once + all_texts(quick));
}

TEST_CASE("if the disk is slow for too long, the recording goes on later in a new file") {
    Told reported("healthy");
    RecordingQueue queue(30'000);
    seconds at{0};
    while (look(queue, reported.at(at))) {
        REQUIRE(at < 1h);
        ++at;
    }
    for (auto waiting = at / 10s; waiting > 0; --waiting) CHECK(queue.next()->file == 1);
    const auto again = at + RecordingQueue::retry_after + 1s;
    for (++at; at <= again; ++at) CHECK(look(queue, reported.at(at)));
    const auto next = queue.next();
    CHECK(next->file == 2);
    CHECK(next->begins_file);
}

TEST_CASE("what was told last is on the disk when the agent ends") {
    const test::TemporaryFolder place;
    const auto folder = place / "recording";
    Told reported("quorum-lost");

    const auto last = reported.at(80s);
    {
        recording::RecordingThread thread({folder, 1 << 24}, {});
        thread.add(last, test::answers_since(*last, {}));
    }
    const auto found = recording::snapshot_at(folder, last->taken.wall);
    REQUIRE(found);
    CHECK((*found)->taken.wall - last->taken.wall < 1ms);
}

}  // namespace test_recording_thread
