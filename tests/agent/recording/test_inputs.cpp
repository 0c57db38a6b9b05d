#include "recording/anonymizer.hpp"
#include "recording/frame_writer.hpp"
#include "recording/past.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"
#include "watch/cluster_state.hpp"

namespace test_inputs {

using namespace druidwatch;
namespace checks = cluster::checks;

namespace {

/// An agent without probes that records its inputs.
struct Recorded {
    Recorded() {
        state.record_into(&inputs);
        scene.at(1s);
    }

    /// The recording, with a file that begins after the inputs if `is_later`.
    std::string text(bool is_later = false) {
        const watch::Snapshot snapshot{.taken = is_later ? scene.instant() : start,
                                       .started = start,
                                       .clusters = {state.snapshot(start)},
                                       .config = std::make_shared<config::Config>(
                                           config::Config{.clusters = {test::small_cluster()}})};
        recording::FrameWriter writer;
        auto first = writer.begin_file(snapshot);
        writer.add(inputs);
        if (is_later) first = writer.begin_file(snapshot);
        return first + writer.take_frame(scene.instant() + 1ms);
    }

    void broker_refuses(seconds at) {
        const auto seen = scene.at(at).failure<bool>("b1", Reason::refused);
        state.apply(cluster::Answer(checks::broker_readiness, "b1:8082", seen), seen.answered);
    }

    test::Scene scene;
    Instant start = scene.instant();
    watch::InputEvents inputs;
    watch::ClusterState state{test::small_cluster(), {}, {}, start};
};

watch::Snapshot replayed(const std::string& text) {
    recording::Replay replay({});
    REQUIRE(play(recording::lines_of(text), WallTime::max(), replay));
    return replay.snapshot();
}

}  // namespace

TEST_CASE("a replay knows the nodes, and which names are of one host, also from a later file") {
    Recorded live;
    auto nodes = node_list(*live.state.view().druid);
    nodes.processes.push_back({{.node = "10.9.9.9:8082", .url = "http://hera:8082"}, Tier::broker});
    live.state.apply(nodes, live.start);
    live.state.apply(watch::HostNames{{{"10.9.9.9", "hera"}}}, live.start);
    const auto text = live.text(GENERATE(false, true));
    const auto view = replayed(text).clusters.front().view;
    CHECK(view.host_of(view.druid->brokers.back().node) == "hera");
    CHECK(recording::anonymize(recording::lines_of(text).front(),
                               [](const auto& line) { CHECK(!line.contains("hera")); }));
}

TEST_CASE("a replica of MySQL is recorded as writable if it said so") {
    Recorded live;
    cluster::DatabaseState state{.product = cluster::Product::mysql, .writable = true};
    live.state.apply(cluster::Answer(checks::database_node, "pg1:5432", live.scene.answer(state)),
                     live.start);
    state.standby = true;
    state.channels = {{.receives = true}};
    live.state.apply(cluster::Answer(checks::database_node, "pg2:5432", live.scene.answer(state)),
                     live.start);
    const auto replica = replayed(live.text()).clusters.front().view.metadata->nodes.back();
    CHECK(replica.answers.newest()->answer == state);
    CHECK(!replica.state.newest()->answer->writable);
}

TEST_CASE("in a replay, an alert goes on while a peer proves it") {
    Recorded live;
    for (auto at = 1s; at <= 40s; ++at) live.broker_refuses(at);
    const alerting::AlertKey key{"production", Tier::broker, "NodeDown", "b1:8082"};
    const bool is_proved = GENERATE(false, true);
    if (is_proved)
        live.state.apply(watch::PeerUpdate{.peer = "watch2:19105",
                                           .proved = {{key, alerting::PeerState::violated}}},
                         live.scene.instant());
    live.state.apply(
        cluster::Answer(checks::broker_readiness, key.node, live.scene.at(41s).answer(true)),
        live.start);
    const auto alerts = replayed(live.text()).clusters.front().alerts;
    CHECK((std::ranges::find(alerts, key, &alerting::Alert::key)->state ==
           alerting::AlertState::firing) == is_proved);
}

TEST_CASE("in a replay, a pause of the agent counts toward no hold") {
    const auto fires_at = [](seconds pause) {
        Recorded live;
        live.broker_refuses(1s);
        live.state.apply(watch::Pause{pause}, live.start + 1500ms);
        for (auto at = 2s + pause; at <= 50s; ++at) live.broker_refuses(at);
        const auto alerts = replayed(live.text()).clusters.front().alerts;
        return std::ranges::find(alerts, "NodeDown", [](const auto& one) { return one.key.name; })
            ->firing_since;
    };
    CHECK(fires_at(3s) - fires_at(0s) == 3s);
}

}  // namespace test_inputs
