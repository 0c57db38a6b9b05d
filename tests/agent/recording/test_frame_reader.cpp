#include <fstream>
#include <sstream>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "config/load.hpp"
#include "config/sections/sections.hpp"
#include "recording/frame_reader.hpp"
#include "recording/past.hpp"
#include "support/catch.hpp"

namespace test_frame_reader {

using namespace druidwatch;
using namespace druidwatch::recording;

namespace {

namespace json = boost::json;

/// Adds a key that this release does not know to each section.
void add_unknown_key(config::Value& value) {
    for (auto& item : value.items) add_unknown_key(item);
    if (value.kind != config::Value::Kind::map) return;
    for (auto& entry : value.entries) {
        const bool is_section = entry.key != "match";  // it has labels
        if (is_section) add_unknown_key(entry.value);
    }
    value.entries.push_back({"retired_limit", {}, config::scalar("5")});
}

std::string with_unknown_keys(const config::Config& config) {
    auto document = config::config_codec().write(config);
    add_unknown_key(document);
    return config::to_yaml(document);
}

std::string recording_of_member_down() {
    std::ifstream file(DRUIDWATCH_FIXTURES "/recordings/member-down.recording");
    return (std::ostringstream() << file.rdbuf()).str();
}

/// The recording with another text of its configuration.
std::string with_config(const std::string& recording, const std::string& config) {
    const auto end = recording.find('\n');
    auto first = json::parse(recording.substr(0, end)).as_object();
    first["config"] = config;
    return json::serialize(first) + recording.substr(end);
}

config::Config config_of(const std::string& recording) {
    const auto first = FrameReader().read(recording.substr(0, recording.find('\n')));
    return std::get<Beginning>(first.value()).config;
}

std::vector<history::Event> events_of(const std::string& recording) {
    const auto happened = what_happened(lines_of(recording), {}, WallTime::max());
    INFO((happened ? "" : happened.error()));
    REQUIRE(happened);
    return happened->events;
}

}  // namespace

TEST_CASE("what only another release knows is left out of the recorded configuration") {
    const auto file = config::load_config_file(DRUIDWATCH_FIXTURES "/config/full.yml").value();
    config::Problems problems("the recorded configuration");
    const auto read = config::parse_leniently(with_unknown_keys(file.config), problems);
    CHECK(read == file.config);
    CHECK(problems.count() > 10);
}

TEST_CASE("a recording can be replayed though this release refuses a part of its configuration") {
    const auto recording = recording_of_member_down();
    auto config = with_unknown_keys(config_of(recording));
    const std::string limit = "max_latency: 100ms";
    REQUIRE(config.contains(limit));
    config.replace(config.find(limit), limit.size(), "max_latency: -1");
    const auto of_other_release = with_config(recording, config);
    CHECK(events_of(of_other_release) == events_of(recording));
    CHECK(events_of(recording).size() == 6);
    CHECK(config_of(of_other_release) == config_of(recording));
}

TEST_CASE("a recording without a cluster in its configuration says what is wrong") {
    const auto recording = with_config(recording_of_member_down(), "clusters: []");
    const auto first = FrameReader().read(recording.substr(0, recording.find('\n')));
    CHECK(first.error().contains("the list is empty"));
}

}  // namespace test_frame_reader
