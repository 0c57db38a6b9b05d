#include <filesystem>
#include <fstream>

#include <fmt/format.h>

#include "recording/past.hpp"
#include "support/catch.hpp"
#include "support/child.hpp"
#include "support/temporary_folder.hpp"

namespace test_recording_folder {

using namespace druidwatch;
using namespace druidwatch::recording;

namespace {

constexpr WallTime start{std::chrono::sys_days{std::chrono::year{2026} / 12 / 23}};

std::string text_of(const std::string& path) {
    std::string text;
    const auto read = for_each_line(path, [&](std::string_view line) {
        text.append(line).append(";");
        return true;
    });
    return read ? text : text + read.error();
}

}  // namespace

TEST_CASE("a file has all lines that were appended, also after a cut") {
    const test::TemporaryFolder place;
    const auto folder = place / "recording";
    {
        RecordingFolder files(folder, 1 << 20);
        CHECK(files.needs_new_file(start));
        REQUIRE(files.begin_file("one\n", start));
        REQUIRE(files.append("two\n"));
        REQUIRE(files.append("three\n"));
        CHECK(!files.needs_new_file(start + 1min));
        CHECK(files.needs_new_file(start + 1h));
    }
    const auto files = recorded_files(folder).value();
    REQUIRE(files.size() == 1);
    CHECK(files.front().begins == start);
    CHECK(text_of(files.front().path) == "one;two;three;");
    // The agent was killed while it wrote.
    std::filesystem::resize_file(files.front().path, files.front().bytes - 12);
    CHECK(text_of(files.front().path) == "one;two;the file is cut off");
}

TEST_CASE("the oldest files go when all are too large") {
    const test::TemporaryFolder place;
    RecordingFolder files(place.path(), 32'000);
    std::string noise;
    for (unsigned i = 0, x = 1; i < 3'000; ++i) noise += std::to_string(x = x * 1'664'525 + 1'013);
    for (int i = 0; i < 10; ++i) REQUIRE(files.begin_file(noise + "\n", start + i * 1min));
    const auto left = recorded_files(place.path()).value();
    CHECK(left.size() < 5);
    REQUIRE(!left.empty());
    CHECK(left.back().begins == start + 9min);
}

TEST_CASE("on a small disk the oldest files go before it is full") {
    const test::TemporaryFolder place;
    test::Child child([&](int output) {
        if (!test::mount_small_disk(place.path(), "200m")) return test::tell(output, "no disk");
        for (const auto* day : {"2026-11-21", "2026-11-22", "2026-11-23"}) {
            const auto path = fmt::format("{}/{}T00:00:00Z.jsonl.gz", place.path(), day);
            std::ofstream(path).close();
            std::filesystem::resize_file(path, 40 << 20);  // takes no room
        }
        RecordingFolder folder(place.path(), 256 << 20);
        const bool is_written = folder.begin_file("one\n", start).has_value();
        const auto left = recorded_files(place.path()).value();
        test::tell(output, fmt::format("{} {}", is_written, left.size()));
    });
    const auto reported = child.read_all();
    if (reported == "no disk") {
        WARN("no small disk can be mounted here");
    } else {
        CHECK(reported == "true 3");
    }
}

TEST_CASE("a folder belongs to one agent") {
    const test::TemporaryFolder place;
    RecordingFolder first(place.path(), 1 << 20);
    RecordingFolder second(place.path(), 1 << 20);
    REQUIRE(first.begin_file("one\n", start));
    CHECK(second.begin_file("two\n", start).error().contains("another druidwatch"));
}

TEST_CASE("a replay begins some time before the moment that is asked for") {
    const std::vector<RecordedFile> files{
        {"a", start, 1}, {"b", start + 30min, 1}, {"c", start + 60min, 1}};
    CHECK(files_between(files, start + 50min).front().path == "b");
    CHECK(files_between(files, start + 40min).front().path == "a");
    CHECK(files_between(files, start + 3h).size() == 1);
    CHECK(files_between(files, start).size() == 3);
    CHECK(files_between({}, start).empty());
}

TEST_CASE("a moment needs few files, however long the recording is") {
    std::vector<RecordedFile> files;
    for (int i = 0; i < 365 * 48; ++i) files.push_back({std::to_string(i), start + i * 30min, 1});
    const auto at = start + std::chrono::days(200);
    const auto found = files_between(files, at, at);
    CHECK(found.front().begins == at - 30min);
    CHECK(found.size() <= 50);
    // After a gap, the last file before it tells when the recording ended.
    CHECK(files_between(files, start + std::chrono::days(900)).size() == 1);
    // Before the recording, the first file tells when it begins.
    const auto before = start - std::chrono::days(9);
    CHECK(files_between(files, before, before).size() == 1);
}

TEST_CASE("a file with a name from the future does not hide those after it") {
    const std::vector<RecordedFile> files{
        {"a", start, 1}, {"c", start + 30min, 1}, {"b", start + std::chrono::years(4), 1}};
    CHECK(files_between(files, start, start + 1h).size() == 2);
}

TEST_CASE("if the clock jumps back, the files of one run keep their order") {
    const test::TemporaryFolder place;
    RecordingFolder folder(place.path(), 1 << 20);
    const auto write = [&](WallTime name, const std::string& run, int hours) {
        REQUIRE(folder.begin_file(
            R"({"format":1,"started":)" + run + R"(,"at":)" + std::to_string(hours) + "}\n", name));
    };
    write(start + 1h, "10", 1);
    write(start + 2h, "10", 2);
    write(start + 90min, "10", 3);  // the clock jumped back
    write(start + 150min, "10", 4);
    write(start + 3h, "20", 0);
    const auto begins = [&](WallTime from) {
        std::vector<int> all;
        for (const auto& file : files_between(recorded_files(place.path()).value(), from)) {
            all.push_back(static_cast<int>((file.begins - start) / 1min));
        }
        return all;
    };
    CHECK(begins(start) == std::vector{60, 120, 90, 150, 180});
    // The second file is needed: nobody knows when it ended.
    CHECK(begins(start + 140min) == std::vector{120, 90, 150, 180});
    CHECK(begins(start + 4h) == std::vector{180});
}

TEST_CASE("a folder that is not there says so") {
    CHECK(recorded_files("/nowhere").error().contains("No such file"));
}

}  // namespace test_recording_folder
