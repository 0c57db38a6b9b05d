#include "recording/frame_writer.hpp"
#include "recording/past.hpp"
#include "recording/replay.hpp"
#include "support/catch.hpp"
#include "support/story.hpp"

namespace test_replay {

using namespace druidwatch;
using alerting::AlertState;
using recording::FrameReader;
using recording::FrameWriter;
using recording::Replay;

namespace {

using Names = std::vector<std::string>;
using Lines = std::vector<std::string>;

/// What fires: "zookeeper QuorumLost: No member grants a new session."
Names firing(const watch::Snapshot& snapshot) {
    Names names;
    for (const alerting::Alert& alert : snapshot.alerts()) {
        if (alert.state != AlertState::firing) continue;
        names.push_back(fmt::to_string(alert.key.tier) + " " + alert.key.name + ": " +
                        alert.description);
    }
    std::ranges::sort(names);
    return names;
}

alerting::Alert quorum_lost(const watch::Snapshot& snapshot) {
    const auto found = std::ranges::find_if(
        snapshot.clusters.front().alerts,
        [](const alerting::Alert& alert) { return alert.key.name == "QuorumLost"; });
    REQUIRE(found != snapshot.clusters.front().alerts.end());
    return *found;
}

config::Config small_config() { return {.clusters = {test::small_cluster()}}; }

/// Records a story until `end`, looking at it each second, as the agent does. `started` is when the
/// agent started; by default with the story.
Lines record(test::Story& story, seconds end, seconds begin = 0s,
             std::optional<Instant> started = {}) {
    static const auto config = std::make_shared<const config::Config>(small_config());
    const auto look = [&](seconds at) {
        auto snapshot = story.until(at).snapshot();
        snapshot.config = config;
        if (started) snapshot.started = *started;
        return snapshot;
    };
    FrameWriter writer;
    Lines lines{writer.begin_file(look(begin))};
    Monotonic last{};
    for (auto at = begin; at <= end; ++at) {
        const auto snapshot = look(at);
        writer.add(test::answers_since(snapshot, std::exchange(last, snapshot.taken.mono)));
        if (at % 10s == 0s) lines.push_back(writer.take_frame(snapshot.taken));
    }
    return lines;
}

void play(const Lines& lines, Replay& replay, WallTime until = WallTime::max()) {
    FrameReader reader;
    for (const auto& line : lines) {
        const auto read = reader.read(line);
        REQUIRE(read.has_value());
        if (const auto* beginning = std::get_if<recording::Beginning>(&*read)) {
            replay.begin(*beginning);
        } else {
            replay.play(std::get<recording::Frame>(*read), until);
        }
    }
}

}  // namespace

TEST_CASE("a recording tells which alerts fired, and why") {
    const auto* name = GENERATE("healthy", "two-leaders", "quorum-lost", "silent-broker");
    CAPTURE(name);
    auto story = test::story(name);
    const auto lines = record(story, 120s);
    const auto live = story.snapshot();
    Replay replay({});
    play(lines, replay);
    const auto again = replay.snapshot();
    CHECK(firing(again) == firing(live));
    CHECK(again.taken.wall - live.taken.wall < 1ms);
    CHECK(again.clusters.front().alerts.size() == live.clusters.front().alerts.size());
}

TEST_CASE("a moment in the past shows what was known then") {
    auto story = test::story("two-leaders");
    const auto lines = record(story, 120s);
    const auto before = story.now().wall - 70s;  // ten seconds before there were two
    Replay replay({});
    play(lines, replay, before);
    CHECK(firing(replay.snapshot()).empty());
    CHECK(replay.snapshot().taken.wall == before);
}

TEST_CASE("a moment before the recording is told when it begins") {
    auto story = test::story("healthy");
    const auto began = story.until(0s).now().wall;
    const auto lines = record(story, 10s);
    Replay replay({});
    const auto played =
        recording::play(recording::lines_of(lines[0] + lines[1]), began - 1h, replay);
    CHECK(played.error() == "the recording begins at " + rfc3339(began));
}

TEST_CASE("another configuration shows what other holds would have raised") {
    auto story = test::story("quorum-lost");
    const auto lines = record(story, 120s);
    const auto fires = [](const watch::Snapshot& snapshot) {
        return std::ranges::any_of(firing(snapshot), [](const auto& name) {
            return name.starts_with("zookeeper QuorumLost");
        });
    };
    CHECK(fires(story.snapshot()));
    auto patient = small_config();
    patient.alerting.overrides = {{.alert = "DruidHaQuorumLost", .hold = 10min}};
    Replay replay({}, patient);
    play(lines, replay);
    CHECK(!fires(replay.snapshot()));
}

TEST_CASE("each file can be read alone, and goes on where the one before ended") {
    auto story = test::story("quorum-lost");
    const auto first = record(story, 80s);
    const auto second = record(story, 120s, 80s);
    Replay alone({});
    play(second, alone);
    Replay whole({});
    play(first, whole);
    play(second, whole);
    // It does not know who led before.
    CHECK(firing(alone.snapshot()).size() == firing(story.snapshot()).size());
    CHECK(firing(whole.snapshot()) == firing(story.snapshot()));
}

TEST_CASE(
    "alerts that fired before the recording began have the holds of the other configuration") {
    auto story = test::story("quorum-lost");
    record(story, 100s);
    const auto lines = record(story, 120s, 100s);
    const auto with_hold = [&](milliseconds hold) {
        auto other = small_config();
        other.alerting.overrides = {{.alert = "DruidHaQuorumLost", .hold = hold}};
        Replay replay({}, other);
        play(lines, replay);
        return quorum_lost(replay.snapshot());
    };
    const auto live = quorum_lost(story.snapshot());
    REQUIRE(live.state == AlertState::firing);
    CHECK(with_hold(10min).state == AlertState::pending);
    const auto later = with_hold(20s);
    CHECK(later.state == AlertState::firing);
    CHECK(later.firing_since > live.firing_since);
    CHECK(later.firing_since < live.violated_since + 25s);
}

TEST_CASE("after a time that was not recorded, the alerts are those that the agent had then") {
    auto story = test::story("quorum-lost");
    const auto first = record(story, test::story_breaks - 10s);
    const auto second = record(story, 250s, 240s);  // the disk was full
    Replay replay({});
    play(first, replay);
    play(second, replay);
    const auto live = quorum_lost(story.snapshot());
    const auto again = quorum_lost(replay.snapshot());
    REQUIRE(live.state == AlertState::firing);
    CHECK(again.state == AlertState::firing);
    CHECK(std::chrono::abs(again.firing_since - live.firing_since) < 1ms);
}

TEST_CASE("time that was not recorded does not count toward a hold") {
    // It is lost for some seconds before the disk is full, and for some when it works again.
    test::Story story([](test::Scene& scene, seconds at) {
        at == 0s ? scene.all_is_well() : scene.again();
        if ((at > 52s && at < 62s) || at > 238s) scene.fails_ruok("zk1", Reason::refused);
    });
    const auto first = record(story, 60s);
    auto second = record(story, 250s, 240s);
    auto patient = small_config();
    patient.alerting.overrides = {{.alert = "DruidHaMemberDown", .hold = 1min}};
    Replay replay({}, patient);
    play(first, replay);
    play(second, replay);
    CHECK(firing(replay.snapshot()).empty());
}

TEST_CASE("the time in which the agent did not run does not count toward a hold") {
    auto story = test::story("quorum-lost");
    const auto first = record(story, test::story_breaks + 20s);
    const auto started = story.until(300s).now();
    const auto second = record(story, 400s, 301s, started);
    auto patient = small_config();
    patient.alerting.overrides = {{.alert = "DruidHaQuorumLost", .hold = 1min}};
    Replay replay({}, patient);
    play(first, replay);
    play(second, replay, started.wall + 35s);
    CHECK(quorum_lost(replay.snapshot()).state == AlertState::pending);
    play(second, replay, started.wall + 45s);
    CHECK(quorum_lost(replay.snapshot()).state == AlertState::firing);
}

TEST_CASE("equal answers in a row take one entry") {
    auto story = test::story("healthy");
    const auto lines = record(story, 100s);
    CHECK(lines.back().size() < lines[1].size() / 3);
}

TEST_CASE("a damaged line says what is wrong with it") {
    FrameReader reader;
    CHECK(reader.read("{\"at\":").error().contains("not a line of a recording"));
    CHECK(reader.read("{\"format\":99}").error().contains("use a newer release"));
}

}  // namespace test_replay
