#include <fmt/format.h>

#include "history/history_database.hpp"
#include "samples.hpp"
#include "support/catch.hpp"
#include "support/child.hpp"

namespace test_disk_full {

using namespace druidwatch;
using namespace druidwatch::history;
using namespace druidwatch::test;

namespace {

HistoryDatabase keeper_of(const std::string& path) {
    return {{.path = path, .retention = 24h * 90}, {"watch1:19105", "0.1.0", day(0)}, {}};
}

/// Runs `work` in a process whose folder is a small disk, and returns what it tells. Empty if this
/// machine does not allow such a disk.
std::string on_small_disk(const std::function<void(const std::string& folder, int output)>& work) {
    const TemporaryFolder folder;
    Child child([&](int output) {
        if (!mount_small_disk(folder.path(), "8m")) return tell(output, "no disk");
        work(folder.path(), output);
    });
    const auto reported = child.read_all();
    if (reported == "no disk") {
        WARN("no small disk can be mounted here");
        return {};
    }
    return reported;
}

/// Writes `count` events, one after the other, but stops if one fails. Returns how many it wrote.
int write_changes(HistoryDatabase& keeper, int from, int count) {
    for (int i = 0; i < count; ++i) {
        if (!keeper.write({{alert(day(1) + (from + i) * 1s)}, {}}, day(1))) return i;
    }
    return count;
}

}  // namespace

TEST_CASE("on a full disk, the oldest events are deleted to make room for new ones") {
    const auto reported = on_small_disk([](const std::string& folder, int output) {
        auto keeper = keeper_of(folder);
        const int before = write_changes(keeper, 0, 500);
        fill_disk(folder);
        const int after = write_changes(keeper, 500, 3000);
        auto query = everything();
        query.limit = 1;
        const auto newest = keeper.find(query, day(1));
        query.limit = 5000;
        const auto all = keeper.find(query, day(1));
        tell(output, fmt::format("{} {} {} {}", before, after,
                                 newest && newest->events.front() == alert(day(1) + 3499s),
                                 all && all->events.size() < 3000));
    });
    if (!reported.empty()) CHECK(reported == "500 3000 true true");
}

TEST_CASE(
    "if the disk is full at the start, the error says so, and events are written when there is "
    "room") {
    const auto reported = on_small_disk([](const std::string& folder, int output) {
        fill_disk(folder);
        auto keeper = keeper_of(folder);
        const auto recalled = keeper.read_documents(day(1));
        const bool written = keeper.write({{alert(day(1))}, {}}, day(1));
        const auto error = keeper.status().last_error;
        std::filesystem::remove(folder + "/filler");
        const bool then = keeper.write({{alert(day(1))}, {}}, day(1));
        tell(output, fmt::format("{} {} {} {} {}", recalled.has_value(), written, then,
                                 keeper.status().ok, error));
    });
    if (!reported.empty()) {
        CHECK(reported.starts_with("false false true true "));
        CHECK(reported.contains("full"));
    }
}

TEST_CASE("after a restart on a full disk, new events are still written") {
    const auto reported = on_small_disk([](const std::string& folder, int output) {
        {
            auto keeper = keeper_of(folder);
            write_changes(keeper, 0, 500);
        }
        fill_disk(folder);
        auto keeper = keeper_of(folder);
        tell(output, fmt::format("{} {}", keeper.read_documents(day(1)).has_value(),
                                 write_changes(keeper, 500, 100)));
    });
    if (!reported.empty()) CHECK(reported == "true 100");
}

}  // namespace test_disk_full
