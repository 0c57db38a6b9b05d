#include <fstream>
#include <random>

#include "config/read_file.hpp"
#include "recording/past.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_damage {

using namespace druidwatch;
using namespace druidwatch::recording;

namespace {

using Objects = std::vector<boost::json::object>;

/// A ZooKeeper member dies and comes back.
Objects outage() {
    Objects lines;
    REQUIRE(for_each_line(DRUIDWATCH_FIXTURES "/recordings/member-down.recording",
                          [&](std::string_view line) {
                              lines.push_back(boost::json::parse(line).as_object());
                              return true;
                          }));
    return lines;
}

/// The bytes of a file, as the agent writes it or unpacked.
std::string bytes_of(const Objects& lines, bool packed = false) {
    const test::TemporaryFolder place;
    RecordingFolder folder(place.path(), 1 << 20);
    Checksums checksums;
    std::string text;
    for (const auto& object : lines) {
        const auto line = checksums.line_of(object);
        REQUIRE((text.empty() ? folder.begin_file(line, system_now().wall) : folder.append(line)));
        text += line;
    }
    return packed ? config::read_file(recorded_files(place.path())->front().path, 1 << 20).value()
                  : text;
}

std::expected<Happened, std::string> replayed(const std::string& bytes,
                                              Stretch asked = {{}, WallTime::max()}) {
    const test::TemporaryFolder place;
    std::ofstream(place / "file") << bytes;
    return what_happened(lines_of(std::vector<RecordedFile>{{place / "file", {}}}), asked.from,
                         asked.to);
}

}  // namespace

TEST_CASE(
    "a recording that is cut or changed anywhere gives a true part with a warning, or an error") {
    const auto bytes = bytes_of(outage(), GENERATE(false, true));
    const auto whole = replayed(bytes).value();
    REQUIRE(whole.events.size() == 6);
    int parts = 0;
    for (unsigned seed = 0; seed < 200; ++seed) {
        CAPTURE(seed);
        std::mt19937 random(seed);
        auto changed = bytes;
        const auto at = random() % bytes.size();
        switch (seed % 4) {
            case 0:
                changed.resize(at);
                break;
            case 1:
                changed[at] ^= static_cast<char>(1 << random() % 8);
                break;
            case 2:
                changed.insert(at, 1, static_cast<char>(random()));
                break;
            default:
                changed.erase(at, random() % 2000);
        }
        const auto part = replayed(changed);
        if (!part) continue;
        const auto covered = part->coverage.recorded.back();
        auto expected = whole.events;
        std::erase_if(expected, [&](const auto& event) { return !covered.has(event); });
        CHECK(part->events == expected);
        if (part->coverage.recorded == whole.coverage.recorded) continue;
        ++parts;
        // A cut between two lines leaves a shorter recording without damage.
        const auto rest = bytes.starts_with(changed) ? bytes.substr(changed.size()) : "";
        const bool is_between_lines =
            rest.starts_with('\n') || rest.starts_with("{\"at\"") || rest.starts_with("\x1f\x8b");
        CHECK(part->coverage.damage.size() == (is_between_lines ? 0 : 1));
    }
    CHECK(parts > 50);
}

TEST_CASE("a missing line is damage") {
    auto text = bytes_of(outage());
    const auto third = text.find('\n', text.find('\n') + 1);
    text.erase(third, text.find('\n', third + 1) - third);
    CHECK_THAT(replayed(text).value().coverage.damage.at(0),
               Catch::StartsWith("file, line 3: its checksum is wrong"));
}

TEST_CASE("time that was not recorded is a gap, or an error") {
    const auto text = bytes_of(outage());
    const auto [from, to] = replayed(text).value().coverage.recorded.at(0);
    const Stretch more{from - 1h, to + 1h};
    CHECK(replayed(text, more).value().coverage.gaps(more) ==
          std::vector<Stretch>{{more.from, from}, {to, more.to}});
    CHECK(replayed(text, {to + 1s, to + 1h}).error().starts_with("nothing was recorded then"));
}

TEST_CASE("a line from the future hides no later outage") {
    auto lines = outage();
    const auto whole = replayed(bytes_of(lines)).value();
    auto future = lines.front();
    future["wall"].as_int64() += std::chrono::microseconds(3h).count();
    lines.front() = future;
    lines.insert(
        lines.begin() + 1,
        {{"at", future["at"]}, {"wall", future["wall"]}, {"clusters", boost::json::object()}});
    CHECK(replayed(bytes_of(lines), {{}, whole.end + 1min}).value().events.size() ==
          whole.events.size());
}

}  // namespace test_damage
