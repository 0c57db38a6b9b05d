#include <filesystem>

#include "cli/arguments/options.hpp"
#include "support/catch.hpp"

namespace test_options {

using namespace druidwatch;
using namespace druidwatch::cli;

namespace {

Options options_of(const std::vector<std::string>& arguments) {
    const auto options = parse_options(arguments);
    if (!options) UNSCOPED_INFO(options.error().message);
    REQUIRE(options);
    return *options;
}

std::string error_of(const std::vector<std::string>& arguments) {
    const auto options = parse_options(arguments);
    return options ? "" : options.error().message;
}

}  // namespace

TEST_CASE("--from and --to take a month or a day, which counts in full") {
    const auto period_of = [](const std::string& text) {
        const auto options = options_of({"report", "--from=" + text, "--to=" + text});
        return rfc3339(*options.from) + " " + rfc3339(*options.to);
    };
    CHECK(period_of("2025-12") == "2025-12-01T00:00:00.000Z 2026-01-01T00:00:00.000Z");
    CHECK(period_of("2024-02-29") == "2024-02-29T00:00:00.000Z 2024-03-01T00:00:00.000Z");
    const auto end_of_future_month = *options_of({"report", "--to=2100-01"}).to;
    CHECK(end_of_future_month <= system_now().wall);
    for (const auto* wrong : {"2025-13", "2025-02-30", "2025"})
        CHECK(error_of({"report", std::string("--from=") + wrong})
                  .starts_with("--from: write a time"));
}

TEST_CASE("without a command the agent runs, and listens on port 19105 of every address") {
    const auto options = options_of({});
    CHECK(options.command == Command::run);
    CHECK(options.config_file.empty());
    CHECK(options.listen == std::vector<Endpoint>{{"", 19105}});
    CHECK(options.log_level == os::LogLevel::info);
    CHECK(options.log_format == os::LogFormat::logfmt);
}

TEST_CASE("a command may stand before or after the flags") {
    CHECK(options_of({"run"}).command == Command::run);
    CHECK(options_of({"check", "--config.file=a.yml"}).command == Command::check);
    CHECK(options_of({"--config.file", "a.yml", "check"}).command == Command::check);
    CHECK(options_of({"--config.file", "a.yml", "check"}).config_file == "a.yml");
    CHECK(options_of({"version"}).command == Command::version);
}

TEST_CASE("the value of a flag is not a command") {
    const auto options = options_of({"--config.file", "rules"});
    CHECK(options.command == Command::run);
    CHECK(options.config_file == "rules");
}

TEST_CASE("--help, --version and --config.check have priority over the command") {
    CHECK(options_of({"--version"}).command == Command::version);
    CHECK(options_of({"run", "--help"}).command == Command::help);
    CHECK(options_of({"-h"}).command == Command::help);
    CHECK(options_of({"--config.check"}).command == Command::config_check);
}

TEST_CASE("the error for an unknown command or flag names the nearest one, or all") {
    CHECK(error_of({"chekc"}) == "unknown command `chekc`: did you mean `check`?");
    CHECK(error_of({"install"}) ==
          "unknown command `install`: write one of run, check, status, audit, discover, drill, "
          "report, replay, record, ok-to-stop, roll, maintenance, test-alert, runbook, rules, "
          "version");
    CHECK(error_of({"--confg.file=a"}) == "unknown flag --confg.file: did you mean --config.file?");
    CHECK(error_of({"--kafka"}) == "unknown flag --kafka: see --help");
    CHECK(error_of({"--log=debug"}).find("unknown flag --log") == 0);
    CHECK(error_of({"run", "check"}) == "unexpected word `check` after the command: remove it");
}

TEST_CASE("an error names the command, because the exit status depends on it") {
    CHECK(parse_options({"check", "--kafka"}).error().command == Command::check);
    CHECK(parse_options({"--log.level=loud", "check"}).error().command == Command::check);
    CHECK(parse_options({"--kafka"}).error().command == Command::run);
}

TEST_CASE("a flag of one value can't be given twice, and needs its value") {
    CHECK(error_of({"--config.file=a", "--config.file=b"}) == "--config.file is there twice");
    CHECK(error_of({"--config.file"}) == "--config.file has no value");
}

TEST_CASE("a flag without effect gives a warning if the first release took it") {
    const auto warning_of = [](const std::vector<std::string>& arguments) {
        return parse_options(arguments).value().warnings.at(0);
    };
    CHECK(warning_of({"run", "--web.config.file", ""}) ==
          "--web.config.file has no value: the page has no TLS and no users");
    CHECK(warning_of({"--config.file=", "check"}).starts_with("--config.file has no value"));
    CHECK(warning_of({"check", "--web.route-prefix=/a"}) ==
          "`check` does not use --web.route-prefix");
    CHECK(error_of({"status", "--url="}) == "--url has no value");
    CHECK(error_of({"--config.file"}) == "--config.file has no value");
}

TEST_CASE("the error for a word without its flag names that flag") {
    const auto remedy = [](const std::string& command, const std::string& word) {
        const auto error = error_of({command, word});
        return error.substr(error.rfind(": ") + 2);
    };
    CHECK(remedy("status", "http://watch1:19105") == "write --url=http://watch1:19105");
    CHECK(remedy("drill", "watch1:19105") == "write --url=http://watch1:19105");
    CHECK(remedy("check", "my.yml") == "write --config.file=my.yml");
    CHECK(remedy("run", "my.yaml") == "write --config.file=my.yaml");
    CHECK(remedy("status", "my.yml") == "remove it");
}

TEST_CASE("the error for an unknown flag names a flag of the same command") {
    CHECK(error_of({"check", "-t", "10"}) == "unknown flag --t: did you mean --timeout?");
    CHECK(error_of({"check", "--ulr=http://a:1"}) == "unknown flag --ulr: see --help");
    CHECK(error_of({"status", "--ulr=http://a:1"}) == "unknown flag --ulr: did you mean --url?");
}

TEST_CASE("the error for an unknown flag with a YAML file names --config.file") {
    const std::string remedy = "write --config.file=a.yml";
    CHECK(error_of({"--config", "a.yml"}) == "unknown flag --config: " + remedy);
    CHECK(error_of({"check", "--config=a.yml"}) == "unknown flag --config: " + remedy);
    CHECK(error_of({"-c", "a.yml", "--config.check"}) == "unknown flag --c: " + remedy);
    CHECK(error_of({"--web.config", "a.yml"}).ends_with("did you mean --web.config.file?"));
    CHECK(error_of({"status", "-c", "a.yml"}).ends_with("see --help"));
}

TEST_CASE("a recording ends after it begins") {
    CHECK(error_of({"record", "--from=1m", "--to=10m"}).starts_with("--from is later than --to"));
    CHECK(options_of({"record", "--from=10m", "--to=1m"}).from);
    CHECK(options_of({"record", "--from=1h", "--to=1h"}).from);
}

TEST_CASE("listen addresses may be repeated, and a wildcard is every address, as in Go") {
    CHECK(options_of({"--web.listen-address=:80", "--web.listen-address=0.0.0.0:81",
                      "--web.listen-address=[::1]:82", "--web.listen-address=127.0.0.1:83"})
              .listen == std::vector<Endpoint>{{"", 80}, {"", 81}, {"::1", 82}, {"127.0.0.1", 83}});
    CHECK(error_of({"--web.listen-address=19105"}) ==
          "--web.listen-address 19105: write HOST:PORT, such as :19105 or [::1]:19105");
}

TEST_CASE("an IPv6 address to listen on needs its brackets") {
    CHECK(options_of({"--web.listen-address=[fe80::1%eth0]:19105"}).listen ==
          std::vector<Endpoint>{{"fe80::1%eth0", 19105}});
    CHECK(error_of({"--web.listen-address=fd00::5:19105"}).ends_with("or [::1]:19105"));
    CHECK(error_of({"--web.listen-address=::1"}).ends_with("or [::1]:19105"));
}

TEST_CASE("a webhook and a database login complete an address") {
    const auto given =
        options_of({"run", "http://router:8888", "--webhook.url-file=env:WEBHOOK",
                    "--webhook.format=Teams", "--metadata.password-file=db.password"})
            .given;
    CHECK(given.webhook->url_file == "env:WEBHOOK");
    CHECK(given.webhook->format == config::WebhookFormat::teams);
    CHECK(given.database_password_file == std::filesystem::current_path() / "db.password");

    CHECK(error_of({"run", "--webhook.url-file=env:WEBHOOK"}).contains("needs an ADDRESS"));
    CHECK(error_of({"run", "zk1:2181", "--webhook.format=slack"}).contains("needs --webhook.url"));
    CHECK(error_of({"discover", "zk1:2181", "--webhook.url-file=a", "--webhook.format=slak"})
              .contains("slack"));
    const auto pasted = error_of({"run", "zk1:2181", "--webhook.url-file=https://chat/hunter2"});
    CHECK(pasted.contains("env:NAME"));
    CHECK(!pasted.contains("hunter2"));
}

TEST_CASE("a variable stands for --url, unless the command has another source") {
    const auto with_variable = [](const std::vector<std::string>& arguments) {
        return parse_options(arguments, "http://watch1:19105").value();
    };
    CHECK(with_variable({"status"}).url == "http://watch1:19105");
    CHECK(with_variable({"status", "--url=http://watch2:19105"}).url == "http://watch2:19105");
    CHECK(with_variable({"ok-to-stop", "b1:8082"}).has_url);
    CHECK(!with_variable({"ok-to-stop", "b1:8082", "--config.file=a.yml"}).has_url);
    CHECK(with_variable({"replay"}).address == "http://watch1:19105");
    CHECK(with_variable({"replay", "saved"}).address == "saved");
    CHECK(!with_variable({"check"}).has_url);
    CHECK(
        parse_options({"status"}, "ftp://watch1").error().message.starts_with("DRUIDWATCH_URL: "));
}

TEST_CASE("pages are served below the external URL's path unless told otherwise") {
    const auto url = "--web.external-url=https://ops.example/druid/";
    CHECK(options_of({url}).external_url == "https://ops.example/druid");
    CHECK(options_of({url}).route_prefix == "/druid");
    CHECK(options_of({url, "--web.route-prefix=/"}).route_prefix.empty());
    CHECK(options_of({"--web.route-prefix=/a/"}).route_prefix == "/a");
    CHECK(!error_of({"--web.route-prefix=a"}).empty());
    CHECK(error_of({"--web.external-url=ops.example"}).find("--web.external-url: ") == 0);
}

TEST_CASE("log flags have the values of Prometheus") {
    const auto options = options_of({"--log.level=debug", "--log.format=json"});
    CHECK(options.log_level == os::LogLevel::debug);
    CHECK(options.log_format == os::LogFormat::json);
    CHECK(error_of({"--log.level=loud"}) == "--log.level: write debug, info, warn or error");
    CHECK(error_of({"--log.format=xml"}) == "--log.format: write logfmt or json");
}

TEST_CASE("rules are for Prometheus, unless --rules.format says otherwise") {
    CHECK(options_of({"rules"}).command == Command::rules);
    CHECK(options_of({"rules"}).rules_format == RulesFormat::prometheus);
    CHECK(options_of({"rules", "--rules.format=alertmanager"}).rules_format ==
          RulesFormat::alertmanager);
    CHECK(options_of({"rules", "--rules.format=kubernetes"}).rules_format ==
          RulesFormat::kubernetes);
    CHECK(error_of({"rules", "--rules.format=grafana"}) ==
          "--rules.format: write prometheus, alertmanager or kubernetes");
}

TEST_CASE("runbook asks an agent only with --url") {
    CHECK_FALSE(options_of({"runbook", "NoLeader"}).has_url);
    CHECK(options_of({"runbook", "NoLeader", "--url=http://w:1", "--cluster.name=a"}).has_url);
    CHECK(error_of({"runbook", "NoLeader", "--cluster.name=a"}).contains("need --url"));
}

TEST_CASE("--rules.runbooks sets the URL of the runbooks") {
    CHECK(options_of({"rules"}).runbooks.empty());
    CHECK(options_of({"run", "--rules.runbooks=https://wiki.example/druid/"}).runbooks ==
          "https://wiki.example/druid");
    CHECK(options_of({"rules", "--rules.runbooks=https://git.example/runbooks/*.md"}).runbooks ==
          "https://git.example/runbooks/*.md");
    CHECK(error_of({"rules", "--rules.runbooks=/runbooks"}).find("--rules.runbooks: ") == 0);
}

TEST_CASE("status asks the agent on localhost, unless --url says otherwise") {
    CHECK(options_of({"status"}).command == Command::status);
    CHECK(options_of({"status"}).url == "http://localhost:19105");
    const auto options = options_of({"status", "--url=https://ops.example/druid/", "--watch",
                                     "--format=json", "--http.config.file=client.yml"});
    CHECK(options.url == "https://ops.example/druid");
    CHECK(options.watch);
    CHECK(options.format == OutputFormat::json);
    CHECK(options.http_config_file == "client.yml");
    CHECK(error_of({"status", "--url=ops.example"}).find("--url: ") == 0);
    CHECK(error_of({"status", "--format=xml"}) == "--format: write text or json");
}

TEST_CASE("the URL of an agent may have the path of its metrics or its API") {
    for (const std::string page : {"/metrics", "/api/v1/clusters", "/"}) {
        const auto copied = "http://watch1:19105" + page;
        CHECK(options_of({"status", "--url=" + copied}).url == "http://watch1:19105");
        CHECK(options_of({"record", "--url=" + copied}).url == "http://watch1:19105");
        CHECK(options_of({"replay", copied}).address == "http://watch1:19105");
    }
    CHECK(options_of({"replay", "--url=http://watch1:19105"}).address == "http://watch1:19105");
    CHECK(options_of({"replay"}).address == options_of({"status"}).url);
    CHECK(!parse_options({"replay", "saved", "--url=http://watch1:19105"}));
    CHECK(options_of({"replay", "saved/metrics"}).address == "saved/metrics");
}

TEST_CASE("--timeout limits a drill and a check") {
    CHECK(options_of({"drill"}).command == Command::drill);
    CHECK(!options_of({"drill"}).timeout);
    CHECK(options_of({"check", "--timeout=8s"}).timeout == 8s);
    CHECK(options_of({"drill", "--timeout=90s"}).timeout == 90s);
    CHECK(error_of({"drill", "--timeout=soon"}).find("--timeout: ") == 0);
    CHECK(error_of({"check", "--timeout=0"}).find("--timeout: write a time of more than 0") == 0);
}

TEST_CASE("an audit reads a configuration") {
    const auto options = options_of({"audit", "--config.file=a.yml", "--format=json"});
    CHECK(options.command == Command::audit);
    CHECK(options.config_file == "a.yml");
    CHECK(options.format == OutputFormat::json);
}

TEST_CASE("discovery begins with one address") {
    const auto options = options_of({"discover", "zk1:2181", "--cluster.name=production"});
    CHECK(options.command == Command::discover);
    CHECK(options.address == "zk1:2181");
    CHECK(options.cluster_name == "production");
    CHECK(options_of({"discover", "zk1:2181"}).cluster_name == std::nullopt);
    CHECK(error_of({"discover"}) ==
          "discover needs an ADDRESS, such as zk1:2181 or http://master1:8081");
    CHECK(error_of({"discover", "zk1:2181", "--cluster.name=my cluster"})
              .starts_with("--cluster.name: `my cluster` can't be the name of a cluster: "));
    CHECK(error_of({"discover", "zk1:2181", "zk2:2181"}) ==
          "unexpected word `zk2:2181` after the command: remove it");
}

TEST_CASE("a flag of another command is refused") {
    CHECK(error_of({"check", "--watch"}) ==
          "--watch is not a flag of `check`: see `druidwatch check --help`");
    CHECK(error_of({"--url=http://a:1"}) ==
          "--url is not a flag of `run`: see `druidwatch run --help`");
}

TEST_CASE("--help after a command shows the help of that command") {
    CHECK(options_of({"drill", "--help"}).help_of == Command::drill);
    CHECK(options_of({"discover", "-h"}).help_of == Command::discover);
    CHECK(!options_of({"--help"}).help_of);
}

TEST_CASE("flags may have one dash, and `help` is a command") {
    const auto check = parse_options({"-config.check",
                                      "\xe2\x80\x93"
                                      "config.file=a.yml"});
    REQUIRE(check);
    CHECK(check->command == Command::config_check);
    CHECK(check->config_file == "a.yml");
    CHECK(parse_options({"help"})->command == Command::help);
    CHECK(parse_options({"help", "status"})->help_of == Command::status);
}

TEST_CASE("a cluster comes from an address or from a file") {
    for (const auto* command : {"run", "check", "audit"}) {
        CHECK(options_of({command, "conf", "--http.config.file=a.yml"}).address == "conf");
        CHECK(error_of({command, "conf", "--config.file=a.yml"}).starts_with("give either"));
        CHECK(error_of({command, "--http.config.file=a.yml"}).contains("needs an ADDRESS"));
    }
}

}  // namespace test_options
