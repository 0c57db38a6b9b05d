#include <fstream>

#include "history/history_database.hpp"
#include "samples.hpp"
#include "support/catch.hpp"

namespace test_history_database {

using namespace druidwatch;
using namespace druidwatch::history;
using namespace druidwatch::test;

namespace {

HistoryDatabase keeper_of(const std::string& path, seconds retention = 24h * 90) {
    return {{.path = path, .retention = retention}, {"watch1:19105", "0.1.0", day(0)}, {}};
}

std::vector<Event> found(HistoryDatabase& keeper) {
    const auto answer = keeper.find(everything(), day(1));
    return answer ? answer->events : std::vector<Event>{};
}

}  // namespace

TEST_CASE("without a folder, nothing is written, and the status says why until there is one") {
    const TemporaryFolder folder;
    std::ofstream(folder / "in the way") << "x";
    auto keeper = keeper_of(folder / "in the way/history");
    CHECK_FALSE(keeper.read_documents(day(1)));
    CHECK_FALSE(keeper.write({{leader_changed(day(1))}, {}}, day(1)));
    CHECK_FALSE(keeper.status().ok);
    CHECK(keeper.status().last_error.contains("in the way/history: Not a directory"));
    CHECK(keeper.status().since == day(1));

    std::filesystem::remove(folder / "in the way");
    CHECK(keeper.write({{leader_changed(day(1))}, {}}, day(2)));
    CHECK(keeper.status() == HistoryStatus{.ok = true, .since = day(2), .written = 1});
    CHECK(found(keeper).size() == 1);
}

TEST_CASE("after a killed run, the next run records when it was last seen") {
    const TemporaryFolder folder;
    {
        auto keeper = keeper_of(folder.path());
        CHECK(keeper.read_documents(day(1)) == Documents{});
        REQUIRE(keeper.write({{agent_started(day(1))}, {}}, day(1)));
        REQUIRE_FALSE(keeper.tidy(day(2)));
    }
    auto keeper = keeper_of(folder.path());
    keeper.read_documents(day(3));
    REQUIRE(keeper.write({{agent_started(day(3))}, {}}, day(3)));
    const auto events = found(keeper);
    REQUIRE(events.size() == 3);
    CHECK(kind_of(events[1]) == Kind::agent_stopped);
    CHECK(events[1].at == day(2));
    CHECK(std::get<AgentChange>(events[1].what).cut_off);
    REQUIRE(keeper.write({{leader_changed(day(3))}, {}}, day(3)));
    CHECK(found(keeper).size() == 4);
}

TEST_CASE("after a run that stopped normally, the next run records no end") {
    const TemporaryFolder folder;
    {
        auto keeper = keeper_of(folder.path());
        REQUIRE(keeper.write_last({{agent_started(day(1))}, Documents{"a"}}, day(1)));
    }
    auto keeper = keeper_of(folder.path());
    CHECK(keeper.read_documents(day(3)) == Documents{"a"});
    REQUIRE(keeper.write({{agent_started(day(3))}, {}}, day(3)));
    CHECK(found(keeper).size() == 2);
}

TEST_CASE(
    "a database that becomes corrupt is replaced at once, and the new one has the documents") {
    const TemporaryFolder folder;
    auto keeper = keeper_of(folder.path());
    std::vector<Event> many;
    for (int i = 0; i < 2000; ++i) many.push_back(alert(day(1) + i * 1s));
    REQUIRE(keeper.write({many, Documents{"a", "b"}}, day(1)));
    {
        auto other = Sqlite::open(folder / "druidwatch.db");
        REQUIRE(other->run_all("PRAGMA wal_checkpoint(TRUNCATE)"));
        std::fstream file(folder / "druidwatch.db",
                          std::ios::in | std::ios::out | std::ios::binary);
        file.seekp(0);
        file << std::string(200'000, '\x7f');
    }
    // The first write finds the damage and fails. The next one begins a new database.
    bool written = false;
    for (int attempt = 0; attempt < 3 && !written; ++attempt) {
        written = keeper.write({{leader_changed(day(2))}, {}}, day(2));
    }
    CHECK(written);
    CHECK(keeper.status().ok);
    CHECK(found(keeper) == std::vector{leader_changed(day(2))});
    CHECK(keeper.read_documents(day(2)) == Documents{"a", "b"});
}

TEST_CASE("a removed folder is created again, with the documents") {
    const TemporaryFolder folder;
    auto keeper = keeper_of(folder / "history");
    REQUIRE(keeper.write({{leader_changed(day(1))}, Documents{"a"}}, day(1)));
    std::filesystem::remove_all(folder / "history");
    REQUIRE(keeper.write({{leader_changed(day(2))}, {}}, day(2)));
    CHECK(found(keeper) == std::vector{leader_changed(day(2))});
    CHECK(keeper.read_documents(day(2)) == Documents{"a"});
}

TEST_CASE("the second of two agents in one folder writes nothing until the first ends") {
    const TemporaryFolder folder;
    std::optional<HistoryDatabase> first(keeper_of(folder.path()));
    REQUIRE(first->write({}, day(1)));
    auto second = keeper_of(folder.path());
    CHECK_FALSE(second.read_documents(day(1)));
    CHECK(second.status().last_error.contains("another druidwatch"));
    REQUIRE(first->write_last({{}, Documents{"a"}}, day(2)));
    first.reset();
    CHECK(second.write({{leader_changed(day(2))}, {}}, day(2)));
    CHECK(second.status().ok);
}

TEST_CASE("events older than the retention are deleted in steps") {
    const TemporaryFolder folder;
    auto keeper = keeper_of(folder.path(), 24h);
    std::vector<Event> many(HistoryDatabase::forgotten_at_once + 1, leader_changed(day(1)));
    many.push_back(leader_changed(day(3)));
    REQUIRE(keeper.write({many, {}}, day(3)));
    CHECK(keeper.tidy(day(3)));
    CHECK(found(keeper).size() == 2);
    CHECK_FALSE(keeper.tidy(day(3)));
    CHECK(found(keeper) == std::vector{leader_changed(day(3))});
}

TEST_CASE("a damaged page costs only its own rows") {
    const TemporaryFolder folder;
    constexpr std::streamoff page = 4096;
    const std::vector<Event> events(400, leader_changed(day(1)));
    REQUIRE(keeper_of(folder.path()).write_last({events, {}}, day(1)));
    std::filesystem::remove(folder / "druidwatch.db-wal");
    std::fstream file(folder / "druidwatch.db");
    const std::string bytes(std::istreambuf_iterator<char>(file), {});
    // The header of a leaf page of a table begins with 13, and has the number of its rows.
    std::vector<std::size_t> leaves;
    for (std::size_t at = 0; at < bytes.size(); at += page) {
        if (bytes[at] == 13 && bytes[at + 4] > 1) leaves.push_back(at);
    }
    const auto damaged = leaves.at(GENERATE(0U, 1U, 2U) * (leaves.size() - 1) / 2);
    file.seekp(static_cast<std::streamoff>(damaged)) << std::string(page, '\0') << std::flush;

    auto keeper = keeper_of(folder.path());
    CHECK(std::ssize(found(keeper)) == std::ssize(events) - bytes[damaged + 4]);
    CHECK(keeper.status().ok);
}

}  // namespace test_history_database
