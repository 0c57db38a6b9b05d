#include <cstdlib>

#include <unistd.h>

#include "cli/config_check/packaged_service.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_packaged_service {

using namespace druidwatch;

TEST_CASE("files that the service can't read are errors at the place that names them") {
    if (::geteuid() != 0) {
        WARN("only root can ask what another user may read");
        return;
    }
    const test::TemporaryFolder folder;
    const auto unseen = folder.write("ca.pem", "");
    const auto text = config::parse_yaml(
        "ca_file: /etc/passwd\n"
        "password_file: /etc/shadow\n"
        "key_file: /etc/no-such-file\n"
        "nodes: [host=pg1 sslrootcert=" +
        unseen + "]\n");
    REQUIRE(text);
    const auto lines_for = [&](const cli::ServiceUnit& unit) {
        std::vector<std::string> lines;
        for (const auto& error :
             cli::files_hidden_from_service("/etc/no-such-file.yml", *text, unit)) {
            lines.push_back(to_string(error));
        }
        return lines;
    };
    const std::string unreadable =
        "/etc/no-such-file.yml:2:16: /etc/shadow: the service's user nobody can't read it: "
        "run chgrp nobody /etc/shadow && chmod g+r /etc/shadow";
    const auto hidden = "/etc/no-such-file.yml:4:9: " + unseen +
                        ": the service does not see files in /tmp: move it to /etc/druidwatch";
    CHECK(lines_for({.user = "nobody", .hides_tmp = true}) ==
          std::vector<std::string>{unreadable, hidden});
    CHECK(::geteuid() == 0);
    // The rights of the temporary folder are those of its owner.
    CHECK(lines_for({.user = "", .hides_tmp = true}) == std::vector<std::string>{hidden});
    CHECK(lines_for({.user = "", .hides_home = true}).empty());
    CHECK(lines_for({.user = "", .hides_tmp = true, .mounted = {folder.path()}}).empty());
    CHECK(lines_for({.user = "nobody", .groups = {"shadow"}, .hides_tmp = true}) ==
          std::vector<std::string>{hidden});
}

TEST_CASE("a folder for the history that the service can't write to is a warning") {
    cli::ServiceUnit unit{.protects_system = true, .writable = {"/var/lib/druidwatch"}};
    const auto warning = [&](const std::string& storage) {
        const test::TemporaryFolder folder;
        const auto file = config::load_config_file(folder.write(
            "a.yml", "clusters: [{name: a, druid: {brokers: [http://b:1]}}]\nstorage: " + storage));
        REQUIRE(file);
        const auto error = cli::storage_outside_service(*file, unit);
        return error ? to_string(*error).substr(folder.path().size()) : "";
    };
    CHECK(warning("{path: /data/druidwatch}") ==
          "/a.yml:2:17: the packaged service can write to /data/druidwatch only if its unit has "
          "ReadWritePaths=/data/druidwatch: add that line, or write /var/lib/druidwatch");
    CHECK(!warning("{path: /var/lib/druidwatch2}").empty());
    CHECK(warning("{path: /var/lib/druidwatch/}").empty());
    CHECK(warning("{path: /var/lib/druidwatch/history}").empty());
    CHECK(warning("{}").empty());
    unit.writable.emplace_back("/data");
    CHECK(warning("{path: /data/druidwatch}").empty());
    CHECK(!warning("{path: /database}").empty());
    unit.protects_system = false;
    CHECK(warning("{path: /database}").empty());
}

TEST_CASE("a variable that only the shell has is an error, because the service can't start") {
    const test::TemporaryFolder folder;
    ::setenv("DRUIDWATCH_TEST_BOTH", "hunter2", 1);
    ::setenv("DRUIDWATCH_TEST_SHELL", "hunter2", 1);
    const auto file = config::load_config_file(
        folder.write("a.yml",
                     "clusters:\n"
                     "  - name: a\n"
                     "    druid:\n"
                     "      brokers: [http://b:1]\n"
                     "      basic_auth: {username: u, password_file: env:DRUIDWATCH_TEST_SHELL}\n"
                     "alerting:\n"
                     "  heartbeat: {url_file: env:DRUIDWATCH_TEST_NOBODY}\n"
                     "  peers_client:\n"
                     "    basic_auth: {username: u, password_file: env:DRUIDWATCH_TEST_BOTH}\n"));
    REQUIRE(file);
    const auto errors = cli::variables_only_in_shell(*file, {{"DRUIDWATCH_TEST_BOTH", "x"}});
    REQUIRE(errors.size() == 1);
    CHECK(to_string(errors[0]) ==
          file->name +
              ":5:48: DRUIDWATCH_TEST_SHELL is set in this shell, but not for the service: "
              "write it into /etc/default/druidwatch");
    ::unsetenv("DRUIDWATCH_TEST_BOTH");
    ::unsetenv("DRUIDWATCH_TEST_SHELL");
}

TEST_CASE("the flags of the service are checked, too") {
    const auto flags = cli::parse_flags_of_service(
        "a.yml", {{"ARGS", "--web.config.file=/etc/druidwatch/web.yml --log.level=warn"}});
    REQUIRE(flags);
    CHECK(flags->web_config_file == "/etc/druidwatch/web.yml");
    CHECK(cli::parse_flags_of_service("a.yml", {}).has_value());
    const auto wrong = cli::parse_flags_of_service("a.yml", {{"ARGS", "--web.config=web.yml"}});
    REQUIRE(!wrong);
    CHECK(wrong.error() ==
          "ARGS in /etc/default/druidwatch: unknown flag --web.config: "
          "did you mean --web.config.file?\n");
}

}  // namespace test_packaged_service
