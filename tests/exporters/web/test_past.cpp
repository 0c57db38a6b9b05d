#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>

#include "exporters/routes.hpp"
#include "exporters/web/past_routes.hpp"
#include "exporters/web/recording_lookup.hpp"
#include "exporters/web/served.hpp"
#include "recording/frame_writer.hpp"
#include "recording/recording_folder.hpp"

namespace test_past {

using namespace druidwatch;
using namespace druidwatch::test;

namespace {

/// A server whose agent has recorded what the folder has.
struct WithPast {
    exporters::WebServer& started() {
        server.start();
        return server;
    }

    TemporaryFolder folder;
    watch::SnapshotBoard board;
    exporters::WebServer server{
        {.listen_addresses = {{"127.0.0.1", 0}},
         .recording = std::make_shared<exporters::RecordingLookup>(folder.path())},
        board};
};

std::string get(const std::string& target) {
    return "GET " + target + " HTTP/1.1\r\nHost: x\r\n\r\n";
}

/// Records a story, and returns when it began.
WallTime record(Story story, seconds until, const std::string& folder) {
    const auto config =
        std::make_shared<const config::Config>(config::Config{.clusters = {small_cluster()}});
    recording::FrameWriter writer;
    recording::RecordingFolder files(folder, 1 << 24);
    const auto began = story.until(0s).now().wall;
    for (seconds at{0}; at <= until; ++at) {
        auto snapshot = story.until(at).snapshot();
        snapshot.config = config;
        if (at == 0s) files.begin_file(writer.begin_file(snapshot), began).value();
        writer.add(test::answers_since(snapshot, snapshot.taken.mono - 1s));
        if (at == until) files.append(writer.take_frame(snapshot.taken)).value();
    }
    return began;
}

}  // namespace

TEST_CASE("alerts can be read as of a past moment") {
    WithPast past;
    const auto began = record(story("quorum-lost"), 90s, past.folder.path());
    Client client(past.started());
    const auto at = [&](seconds time) {
        return client.send(get("/api/v1/alerts?at=" + rfc3339(began + time))).answer();
    };
    CHECK(!at(50s).contains("DruidHaQuorumLost"));
    CHECK(at(85s).contains("DruidHaQuorumLost"));
    CHECK(at(-1h).contains("404"));
}

TEST_CASE("the recording is sent to one client at a time") {
    exporters::RecordingLookup desk("");
    const exporters::Request request{
        .method = "GET", .target = "/api/v1/recording", .is_from_loopback = true};
    const exporters::Context context{.now = system_now(), .recording = &desk};
    auto download = desk.begin_download();
    CHECK(exporters::respond(request, context).status == 503);
    download.reset();
    CHECK(exporters::respond(request, context).later);
}

TEST_CASE("two moments can be looked up at the same time") {
    const TemporaryFolder folder;
    boost::asio::io_context io;
    exporters::RecordingLookup lookup(folder.path());
    const auto now = system_now();
    for (const auto ago : {1s, 2s})
        boost::asio::co_spawn(io, lookup.snapshot_at(now.wall - ago, [] { return false; }),
                              boost::asio::detached);
    // Both begin before the loop gets an answer, however fast their threads are.
    while (lookup.has_room() && io.poll_one() > 0) continue;
    const auto target = "/api/v1/alerts?at=" + rfc3339(now.wall);
    const exporters::Request request{.method = "GET", .target = target};
    const auto refusal =
        exporters::answer_as_of(nullptr, request, {.now = now, .recording = &lookup}, "");
    CHECK(refusal.status == 503);
    CHECK(refusal.headers.back().first == "Retry-After");
    io.run();
    CHECK(lookup.has_room());
}

}  // namespace test_past
