#include <fstream>

#include "cli/files/login_memory_file.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_login_memory_file {

using namespace druidwatch;
using cli::LoginMemoryFile;
using probes::LoginMemory;
using probes::LoginTrace;

namespace {

const Failure no_tls{Reason::tls, "connect", "db1:3306", "the server does not support TLS"};

}  // namespace

TEST_CASE("failed logins are remembered until a login succeeds") {
    const test::TemporaryFolder folder;
    const auto path = std::filesystem::path(folder / "cache/failed-logins.json");
    const auto config = std::filesystem::path(folder / "druidwatch.yml");
    std::ofstream(config) << "clusters: []";
    const LoginMemoryFile file(path);
    const auto now = system_now().mono;
    {
        LoginMemory logins;
        logins.failed("db1", no_tls, now - 80s, LoginTrace::unfinished);
        logins.failed("db1", no_tls, now, LoginTrace::unfinished);
        logins.failed("db2", no_tls, now, LoginTrace::unfinished);
        logins.succeeded("db2");
        file.save(logins);
    }
    LoginMemory next(file.read({config}));
    CHECK(next.holds_back("db1", now + 150s) == no_tls);
    CHECK(!next.holds_back("db1", now + 161s));
    CHECK(!next.failing().contains("db2"));

    SECTION("after a change of the configuration, one login may come at once") {
        std::filesystem::last_write_time(config, std::filesystem::last_write_time(path) + 1s);
        LoginMemory changed(file.read({config}));
        CHECK(!changed.holds_back("db1", now + 5s));
        changed.failed("db1", no_tls, now + 5s, LoginTrace::unfinished);
        CHECK(changed.holds_back("db1", now + 170s));
    }
    SECTION("an environment variable may have changed, so one login may come at once") {
        CHECK(!LoginMemory(file.read({config, "env:DB_PASSWORD"})).holds_back("db1", now + 5s));
    }
    SECTION("the login succeeds") {
        next.succeeded("db1");
        file.save(next);
        CHECK(!std::filesystem::exists(path));
        CHECK(file.read({config}).empty());
    }
    SECTION("the file is damaged") {
        std::ofstream(path) << "{";
        CHECK(file.read({config}).empty());
    }
}

TEST_CASE("without a place for the file, nothing is remembered") {
    const LoginMemoryFile file({});
    LoginMemory logins;
    logins.failed("db1", no_tls, system_now().mono, LoginTrace::unfinished);
    file.save(logins);
    CHECK(file.read({}).empty());
}

}  // namespace test_login_memory_file
