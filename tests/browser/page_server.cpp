// page_server STORY [SECONDS [DAYS]]: serves the page of a story that goes on in real time, from
// SECONDS on; prints the port. It ends when its standard input is closed. The recording of the time
// before is DAYS old. The history has the last day, and the day before the recording.
// The story "changes" is "quorum-lost" in a cluster in which people have changed things.
#include <iostream>
#include <memory>
#include <string>

#include <poll.h>
#include <unistd.h>

#include "browser/told_day.hpp"
#include "exporters/server.hpp"
#include "exporters/web/history_lookup.hpp"
#include "exporters/web/recording_lookup.hpp"
#include "history/history_writer.hpp"
#include "recording/frame_writer.hpp"
#include "recording/recording_folder.hpp"
#include "support/story.hpp"
#include "support/temporary_folder.hpp"
#include "watch/event_detector.hpp"
#include "watch/part_recorder.hpp"

using namespace druidwatch;

namespace {

/// Tells the story until `until`, and records what was known in each second of it, as if that was
/// `age` ago. `note` gets each snapshot with its true time.
void record(test::Story& story, seconds until, std::chrono::days age, const std::string& folder,
            const std::function<void(const watch::Snapshot&)>& note) {
    const auto config =
        std::make_shared<const config::Config>(config::Config{.clusters = {test::small_cluster()}});
    recording::FrameWriter writer;
    recording::RecordingFolder files(folder, 1 << 24);
    for (seconds at{0}; at <= until; ++at) {
        auto snapshot = story.until(at).snapshot();
        note(snapshot);
        snapshot.config = config;
        snapshot.taken.wall -= age;
        if (at == 0s) files.begin_file(writer.begin_file(snapshot), snapshot.taken.wall).value();
        writer.add(test::answers_since(snapshot, snapshot.taken.mono - 1s));
        if (at == until) files.append(writer.take_frame(snapshot.taken)).value();
    }
}

/// The story's time goes on with the real one.
Instant story_time(Instant begin) {
    static const auto started = std::chrono::steady_clock::now();
    return begin + (std::chrono::steady_clock::now() - started);
}

}  // namespace

int main(int argc, char** argv) {
    const std::string name = argc > 1 ? argv[1] : "healthy";
    const seconds from{argc > 2 ? std::stol(argv[2]) : 74};
    const std::chrono::days age{argc > 3 ? std::stol(argv[3]) : 0};
    const bool has_changes = name == "changes";
    auto story = test::story(has_changes ? "quorum-lost" : name);
    const auto snapshot_at = [&](seconds at) {
        auto snapshot = story.until(at).snapshot();
        if (has_changes) test::add_processes(snapshot);
        return std::make_shared<const watch::Snapshot>(std::move(snapshot));
    };
    if (name == "two-leaders") story.beside_a_healthy_one("staging");
    const test::TemporaryFolder recorded;
    watch::EventDetector chronicle;
    watch::PartRecorder parts;
    std::vector<history::Event> events;
    const auto note = [&](const watch::Snapshot& snapshot) {
        std::ranges::move(chronicle.new_events(snapshot), std::back_inserter(events));
        std::ranges::move(parts.new_events(snapshot), std::back_inserter(events));
    };
    record(story, from, age, recorded.path(), note);
    const auto begin = story.now();

    const Clock clock = [begin] { return story_time(begin); };
    const test::TemporaryFolder kept;
    const auto archive = std::make_shared<history::HistoryWriter>(
        history::HistorySettings{config::Storage{.path = kept.path()}, "watch1:19105", "0.1.0"},
        clock);
    if (age > 0s) archive->record(test::reported_day("production", begin.wall - age));
    archive->record(
        (has_changes ? test::day_with_changes : test::reported_day)("production", begin.wall));
    archive->record(std::exchange(events, {}));
    watch::SnapshotBoard board;
    exporters::WebServer server(
        {.listen_addresses = {{"127.0.0.1", 0}},
         .links = {.runbooks = "https://runbooks.example"},
         .history = std::make_shared<exporters::HistoryLookup>(archive),
         .recording = std::make_shared<exporters::RecordingLookup>(recorded.path())},
        board, clock);
    board.publish(snapshot_at(from));
    server.start();
    std::cout << server.listening().front().port << std::endl;

    pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
    constexpr int second = 1000;  // ms
    seconds at = from;
    do {
        const auto next = snapshot_at(at++);
        note(*next);
        archive->record(std::exchange(events, {}));
        board.publish(next);
    } while (poll(&input, 1, second) == 0);
    server.stop();
}
