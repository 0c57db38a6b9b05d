#include <cstdlib>
#include <filesystem>

#include <fmt/format.h>

#include "cli/config_check/config_mistakes.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_config_mistakes {

using namespace druidwatch;

namespace {

constexpr WallTime now{std::chrono::sys_days{std::chrono::year{2026} / 12 / 18}};

/// A configuration file and those that it names, all in one folder.
class Written {
  public:
    explicit Written(const std::string& text) {
        auto loaded = config::load_config_file(folder_.write("druidwatch.yml", text));
        if (!loaded) FAIL(to_string(loaded.error().front()));
        file_ = *std::move(loaded);
    }

    const test::TemporaryFolder& folder() const { return folder_; }

    /// Without the folder's name.
    std::vector<std::string> lines(const std::vector<config::ConfigError>& errors) const {
        std::vector<std::string> lines;
        for (const auto& error : errors) {
            auto line = to_string(error);
            for (auto at = line.find(folder_.path()); at != line.npos;
                 at = line.find(folder_.path())) {
                line.erase(at, folder_.path().size() + 1);
            }
            lines.push_back(line);
        }
        return lines;
    }
    std::vector<std::string> unusable(const watch::Secrets& secrets = {}, WallTime at = now) const {
        return lines(cli::unusable_parts(file_, secrets, at));
    }
    std::vector<std::string> mistakes() const {
        return lines(cli::probable_mistakes(file_, {}, now));
    }
    std::vector<std::string> secret_errors() const {
        const auto secrets = watch::read_secrets(file_.config);
        REQUIRE(!secrets);
        return lines(cli::errors_of(file_, secrets.error()));
    }
    std::vector<std::string> secret_warnings() const {
        const auto secrets = watch::read_secrets(file_.config);
        REQUIRE(secrets);
        return lines(cli::errors_of(file_, secrets->warnings));
    }

  private:
    test::TemporaryFolder folder_;
    config::ConfigFile file_;
};

using Lines = std::vector<std::string>;

std::string with_window(const std::string& match, const std::string& to = "2027-01-01T00:00:00Z") {
    return "clusters: [{name: production, druid: {brokers: [http://b1:8082]}}]\n"
           "alerting:\n"
           "  maintenance:\n"
           "    - match: {" +
           match + "}\n      from: 2026-01-01T00:00:00Z\n      to: " + to + "\n";
}

std::string with_tls(const std::string& tls) {
    return "clusters:\n  - name: a\n    druid:\n      brokers: [https://b:1]\n      tls: {" + tls +
           "}\n";
}

void copy(const Written& file, const std::string& fixture, const std::string& name) {
    std::filesystem::copy_file(DRUIDWATCH_FIXTURES "/tls/" + fixture, file.folder() / name);
}

}  // namespace

TEST_CASE("a maintenance window that can match no alert is an error") {
    CHECK(Written(with_window("druid_cluster: prodution")).unusable() ==
          Lines{"druidwatch.yml:4:30: no alert has druid_cluster=prodution: did you mean "
                "`production`?"});
    for (const auto* match : {"tier: brokers", "severity: Critical", "alertname: DruidHaNodDown",
                              "node: 127.0.0.1", "node: '::1'"}) {
        CAPTURE(match);
        CHECK(Written(with_window(match)).unusable().size() == 1);
    }
    CHECK(Written(with_window("tier: zookeeper, alertname: DruidHaNodeDown")).unusable().size() ==
          1);
    CHECK(
        Written(with_window("alertname: DruidHaUnreachable, node: 'b1:8082'")).unusable().size() ==
        1);
}

TEST_CASE("an override may name a query in the place of a node") {
    const auto mistakes_with = [](const std::string& node) {
        return Written(
                   "clusters: [{name: a, druid: {brokers: ['http://b:1'], queries: [{name: fresh, "
                   "sql: SELECT 1}]}}]\n"
                   "alerting: {overrides: [{alert: DruidHaNamedQueryFails, match: {node: " +
                   node + "}, hold: 5m}]}")
            .unusable()
            .size();
    };
    CHECK(mistakes_with("fresh") == 0);
    CHECK(mistakes_with("other") == 1);
}

TEST_CASE("a window that can match, or that is over, is usable") {
    for (const auto* match :
         {"", "druid_cluster: production, tier: broker, severity: warning, node: 'b1:8082'",
          "alertname: DruidHaNodeDown, tier: broker", "alertname: DruidHaPeerSilent",
          "alertname: DruidHaNotificationsFailing", "tier: agent, node: ensemble"}) {
        CAPTURE(match);
        CHECK(Written(with_window(match)).unusable().empty());
    }
    CHECK(Written(with_window("druid_cluster: gone", "2026-02-01T00:00:00Z")).unusable().empty());
}

TEST_CASE("an override that can match no alert is an error") {
    const auto with_override = [](const std::string& match) {
        return "clusters: [{name: a, druid: {brokers: [http://b:1]}}]\n"
               "alerting: {overrides: [{alert: DruidHaReplicationLag, hold: 1m, match: {" +
               match + "}}]}\n";
    };
    CHECK(Written(with_override("tier: broker")).unusable() ==
          Lines{"druidwatch.yml:2:72: no alert has all of these labels: the label `tier` of "
                "DruidHaReplicationLag is metadata"});
    CHECK(Written(with_override("druid_cluster: b")).unusable().size() == 1);
    const Written idle(with_override("druid_cluster: a, tier: metadata"));
    CHECK(idle.unusable().empty());
    CHECK(idle.mistakes() == Lines{"druidwatch.yml:2:72: this matches nothing yet: no such cluster "
                                   "has `tier: metadata`"});
}

TEST_CASE("an override before a more general one is a warning, because it has no effect") {
    const std::string special =
        "    - {alert: DruidHaNodeDown, match: {tier: broker}, hold: 17m, severity: info}\n";
    const std::string general = "    - {alert: DruidHaNodeDown, hold: 3m, severity: critical}\n";
    const std::string other = "    - {alert: DruidHaNodeDown, match: {tier: router}, hold: 9m}\n";
    const auto mistakes = [](const std::string& overrides) {
        return Written(
                   "clusters: [{name: a, druid: {brokers: [http://b:1], routers: [http://r:1]}}]\n"
                   "alerting:\n  overrides:\n" +
                   overrides)
            .mistakes();
    };
    CHECK(mistakes(special + general) ==
          Lines{"druidwatch.yml:4:15: line 5 replaces this: write it after line 5"});
    CHECK(mistakes(general + special).empty());
    CHECK(mistakes(special + other).empty());
    // One changes the hold, the other one the severity.
    CHECK(mistakes(other + "    - {alert: DruidHaNodeDown, severity: info}\n").empty());
}

TEST_CASE("a match with a severity that its alerts never have is an error") {
    const auto with_override = [](const std::string& more) {
        return "clusters: [{name: a, metadata_store: {kind: postgresql, nodes: [host=pg1]}}]\n"
               "alerting: {overrides: [{alert: DruidHaReplicationLag, " +
               more + "}";
    };
    const auto window =
        "], maintenance: [{from: 2026-01-01T00:00:00Z, to: 2027-01-01T00:00:00Z,\n"
        "  match: {alertname: DruidHaReplicationLag, severity: critical}}]}\n";
    const auto reported =
        "no alert has all of these labels: the severity of these alerts is warning";
    CHECK(Written(with_override("hold: 1m, match: {severity: critical}") + "]}\n").unusable() ==
          Lines{fmt::format("druidwatch.yml:2:72: {}", reported)});
    CHECK(Written(with_override("hold: 1m") + window).unusable() ==
          Lines{fmt::format("druidwatch.yml:3:10: {}", reported)});
    CHECK(Written(with_override("severity: critical") + window).unusable().empty());
}

TEST_CASE("a match with an unknown node is a warning if the file lists all nodes") {
    const std::string hint = "this matches nothing yet: no such cluster has `b1:8083`";
    CHECK(Written(with_window("node: 'b1:8083'")).mistakes() ==
          Lines{"druidwatch.yml:4:21: " + hint + ": did you mean `b1:8082`?"});
    CHECK(Written(with_window("node: 'b1:8082'")).mistakes().empty());
    CHECK(Written(with_window("node: 'watch1:19105', tier: agent")).mistakes().empty());
    auto discovered = with_window("node: 'b1:8083'");
    discovered.insert(discovered.find("druid: {"), "zookeeper: {ensemble: [zk1:2181]}, ");
    CHECK(Written(discovered).mistakes().empty());
}

TEST_CASE("an expired certificate is an error with the date") {
    const Written file(with_tls("ca_file: ca.pem, cert_file: a.pem, key_file: a.key"));
    copy(file, "ca.pem", "ca.pem");
    copy(file, "client.pem", "a.pem");
    copy(file, "client.key", "a.key");
    CHECK(file.unusable().empty());
    const auto later = now + 24h * 366 * 100;
    CHECK(file.unusable({}, later) ==
          Lines{"druidwatch.yml:5:41: a.pem: the certificate expired at 2126-10-31T09:02:09Z: "
                "renew it"});
    const Written with_ca(with_tls("ca_file: ca.pem"));
    copy(with_ca, "ca.pem", "ca.pem");
    CHECK(with_ca.unusable({}, later).size() == 1);
    CHECK(with_ca.unusable({}, now - 24h * 366).front().contains("is not valid before"));
}

TEST_CASE("PostgreSQL can't verify a server without a CA") {
    const test::TemporaryFolder home;
    const auto before = std::string(std::getenv("HOME") ? std::getenv("HOME") : "");
    ::setenv("HOME", home.path().c_str(), 1);
    const Written file(
        "clusters:\n  - name: a\n    metadata_store:\n      kind: postgresql\n"
        "      nodes: [host=pg1 sslmode=verify-full]\n");
    CHECK(file.unusable() ==
          Lines{"druidwatch.yml:5:15: sslmode=verify-full needs a CA: add sslrootcert=FILE, or "
                "sslrootcert=system for the CAs of the system"});
    std::filesystem::create_directory(home / ".postgresql");
    home.write(".postgresql/root.crt", "");
    CHECK(file.unusable().empty());
    ::setenv("HOME", before.c_str(), 1);
}

TEST_CASE("an unusable TLS file is an error at the place that names it") {
    const Written missing(with_tls("ca_file: ca.pem"));
    CHECK(missing.unusable() ==
          Lines{"druidwatch.yml:5:22: ca.pem: it can't be read: No such file or "
                "directory: write the path of a file that the agent's user may read"});
    copy(missing, "ca.pem", "ca.pem");
    CHECK(missing.unusable().empty());

    const Written swapped(with_tls("cert_file: a.pem, key_file: a.key"));
    copy(swapped, "client.key", "a.pem");
    copy(swapped, "client.pem", "a.key");
    REQUIRE(swapped.unusable().size() == 1);
    CHECK(swapped.unusable().front().contains(":5:24: a.pem: it has a key, but no certificate"));

    const Written others(with_tls("cert_file: a.pem, key_file: a.key"));
    copy(others, "client.pem", "a.pem");
    copy(others, "server.key", "a.key");
    REQUIRE(others.unusable().size() == 1);
    CHECK(others.unusable().front().contains("a.key: it is the key of another certificate"));
}

TEST_CASE("an unreadable CA file of a database node is an error at that node") {
    const Written file(
        "clusters:\n  - name: a\n    metadata_store:\n      kind: postgresql\n"
        "      nodes:\n        - host=pg1 sslmode=verify-full sslrootcert=ca.pem\n"
        "        - host=pg2 sslmode=verify-full sslrootcert=system\n");
    REQUIRE(file.unusable().size() == 1);
    CHECK(file.unusable().front().starts_with("druidwatch.yml:6:11: ca.pem: it can't be read"));
}

TEST_CASE("a value that libpq does not accept is an error with libpq's message") {
    const auto with_node = [](const std::string& words) {
        return "clusters:\n  - name: a\n    metadata_store:\n      kind: postgresql\n"
               "      nodes: [host=pg1 " +
               words + "]\n";
    };
    CHECK(Written(with_node("gssencmode=maybe")).unusable() ==
          Lines{"druidwatch.yml:5:15: invalid gssencmode value: \"maybe\""});
    CHECK(Written(with_node("ssl_min_protocol_version=TLSv9")).unusable().size() == 1);
    CHECK(Written(with_node("channel_binding=require sslmode=require")).unusable().empty());
}

TEST_CASE("sslmode=verify-ca for MySQL needs a CA file") {
    const Written file(
        "clusters:\n  - name: a\n    metadata_store:\n      kind: mysql\n"
        "      nodes: [host=db1 sslmode=verify-ca]\n");
    CHECK(file.unusable() == Lines{"druidwatch.yml:5:15: sslmode=verify-ca needs sslrootcert: add "
                                   "the file of the CA"});
}

TEST_CASE("a key file that other users can read is an error with the right chmod") {
    const Written file(
        "clusters: [{name: a, metadata_store: {kind: postgresql,\n"
        "  nodes: [host=pg1 sslmode=require sslcert=a.pem sslkey=a.key]}}]\n");
    copy(file, "client.pem", "a.pem");
    copy(file, "client.key", "a.key");
    using std::filesystem::perms;
    std::filesystem::permissions(file.folder() / "a.key", perms{0644});
    REQUIRE(file.unusable().size() == 1);
    CHECK(file.unusable().front().starts_with(
        "druidwatch.yml:2:11: a.key: libpq does not accept a key"));
    std::filesystem::permissions(file.folder() / "a.key", perms{0600});
    CHECK(file.unusable().empty());
}

TEST_CASE("a wrong heartbeat URL is an error that does not repeat it") {
    const Written file(
        "clusters: [{name: a, druid: {brokers: [http://b:1]}}]\n"
        "alerting: {heartbeat: {url_file: beat}}\n");
    const auto secret = file.folder().write("beat", "");
    CHECK(file.unusable({{secret, "hc-ping.com/hunter2"}}) ==
          Lines{"druidwatch.yml:2:34: the secret is not a URL: write https:// "
                "before the host"});
    CHECK(file.unusable({{secret, "\"HTTPS://hc-ping.com/hunter2?a=b\""}}).empty());
}

TEST_CASE("an unreadable secret is an error that does not repeat the value of its key") {
    const std::string text =
        "clusters:\n  - name: a\n    druid:\n      brokers: [http://b:1]\n"
        "      basic_auth: {username: ops, password_file: ";
    // Who writes the password itself where its file belongs shall not read it in the log.
    CHECK(Written(text + "hunter2}\n").secret_errors() ==
          Lines{"druidwatch.yml:5:50: the file for the secret does not exist: create it, or write "
                "the path of another file. A relative path starts at "});
    CHECK(
        Written(text + "/etc/no-password}\n").secret_errors().front().contains("/etc/no-password"));
}

TEST_CASE("a secret that everybody can read is a warning at the place that names it") {
    const Written file(
        "clusters:\n  - name: a\n    druid:\n      brokers: [http://b:1]\n"
        "      basic_auth: {username: ops, password_file: secret}\n");
    const auto path = file.folder().write("secret", "hunter2");
    std::filesystem::permissions(path, std::filesystem::perms{0644});
    CHECK(file.secret_warnings() == Lines{"druidwatch.yml:5:50: secret: every user of this machine "
                                          "has access to it: run chmod o= secret"});
    std::filesystem::permissions(path, std::filesystem::perms{0640});
    CHECK(file.secret_warnings().empty());
}

TEST_CASE("a folder for the history that can't be written is a warning") {
    const std::string watched = "clusters: [{name: a, druid: {}}]\nstorage:\n  path: ";
    const auto mistakes = Written(watched + "/dev/null/history\n").mistakes();
    REQUIRE(mistakes.size() == 1);
    CHECK(
        mistakes[0].starts_with("druidwatch.yml:3:9: no history in /dev/null/history: "
                                "/dev/null is not a folder"));
    const test::TemporaryFolder folder;
    CHECK(Written(watched + folder.path() + "/history/of/a\n").mistakes().empty());
}

TEST_CASE("a missing port, and a port between ZooKeeper members, are warnings") {
    const auto mistakes = [](const std::string& sections, const std::string& alerting = "{}") {
        return Written("clusters: [{name: a, " + sections + "}]\nalerting: " + alerting + "\n")
            .mistakes();
    };
    CHECK(mistakes("druid: {coordinators: [http://127.0.0.1]}") ==
          Lines{"druidwatch.yml:1:45: no port, so 80 is used: a Coordinator usually has 8081"});
    CHECK(mistakes("druid: {brokers: [http://b:80, https://b, http://gw/b], "
                   "load_balancers: [http://lb]}")
              .empty());
    CHECK(mistakes("druid: {brokers: [http://b:1]}",
                   "{alertmanagers: [http://am], peers: [http://w]}") ==
          Lines{"druidwatch.yml:2:28: no port, so 80 is used: an Alertmanager usually has 9093",
                "druidwatch.yml:2:48: no port, so 80 is used: an agent usually has 19105"});
    CHECK(mistakes("zookeeper: {ensemble: [zk1:2888, zk2:2888, zk3:2888]}") ==
          Lines{"druidwatch.yml:1:44: 2888 and 3888 are for the members themselves: write the "
                "client port, usually 2181"});
    CHECK(mistakes("zookeeper: {ensemble: [zk1:2181]}").empty());
}

TEST_CASE("one process under two names, or in two clusters, is a warning") {
    CHECK(Written("clusters:\n"
                  "  - {name: a, druid: {brokers: [http://localhost:1, http://LOCALHOST:1]}}\n"
                  "  - {name: b, druid: {brokers: [http://b:1]}}\n"
                  "  - {name: c, druid: {brokers: [http://b:1], routers: [http://b:1]}}\n")
              .mistakes() ==
          Lines{"druidwatch.yml:2:53: `http://LOCALHOST:1` and `http://localhost:1` are the "
                "same process: remove one",
                "druidwatch.yml:4:33: `http://b:1` is also in cluster `b`: write it only in the "
                "cluster that it belongs to"});
}

TEST_CASE("a copied cluster with the ZooKeeper or database of the first one is a warning") {
    const auto two_clusters = [](const std::string& of_one, const std::string& of_other) {
        return Written("clusters:\n  - {name: a, " + of_one + "}\n  - {name: b, " + of_other +
                       "}\n")
            .mistakes();
    };
    const auto on_zookeeper = [](const std::string& ensemble) {
        return "zookeeper: {ensemble: " + ensemble + "}";
    };
    CHECK(
        two_clusters(on_zookeeper("[zk1:2181, zk2:2181]"), on_zookeeper("'ZK1,zk2'")) ==
        Lines{"druidwatch.yml:3:37: `ZK1:2181` below /druid is also in cluster `a`: write it only "
              "in the cluster that it belongs to"});
    CHECK(two_clusters(on_zookeeper("zk1/one"), on_zookeeper("zk1/two")).empty());

    const auto on_database = [](const std::string& node) {
        return "metadata_store: {kind: mysql, nodes: [" + node + "]}";
    };
    CHECK(
        two_clusters(on_database("host=db dbname=druid"), on_database("host=db. dbname=druid")) ==
        Lines{"druidwatch.yml:3:53: `db.:3306` with dbname=druid is also in cluster `a`: write it "
              "only in the cluster that it belongs to"});
    CHECK(
        two_clusters(on_database("host=db dbname=one"), on_database("host=db dbname=two")).empty());
    CHECK(two_clusters(on_database("host=db"), on_database("host=db")).empty());
}

TEST_CASE("a certificate that is only in the working folder is used, with a warning") {
    const auto before = std::filesystem::current_path();
    std::filesystem::current_path(DRUIDWATCH_FIXTURES);
    const Written file(
        "clusters: [{name: a, metadata_store: {kind: postgresql, nodes: [host=pg1 "
        "sslrootcert=tls/ca.pem]}}]");
    std::filesystem::current_path(before);
    CHECK(file.unusable().empty());
    CHECK(file.mistakes().at(0).contains("`tls/ca.pem` is found only in the working folder"));
}

TEST_CASE("named queries and data sources are no processes") {
    const std::string lists =
        "data_sources: [clicks], queries: [{name: p, sql: SELECT 1}, {name: q, sql: SELECT 2}]}}\n";
    CHECK(Written("clusters:\n- {name: a, druid: {brokers: [http://b:1], " + lists +
                  "- {name: b, druid: {brokers: [http://b:2], " + lists)
              .mistakes() == Lines{});
}

TEST_CASE("a limit that can't work is a warning") {
    const auto mistakes = [](const std::string& entries, const std::string& discovery = "router") {
        return Written(
                   "clusters:\n- name: a\n  druid:\n    routers: [http://r:1]\n    discovery: " +
                   discovery + "\n    data_sources: [" + entries + "]")
            .mistakes();
    };
    using Catch::Contains;
    CHECK(mistakes("a, 'tmp_*', {name: '*', max_age: 1h}, {name: b, max_lag: 1m}") == Lines{});
    CHECK_THAT(mistakes("b, 'ads_*'").at(0), Catch::StartsWith("druidwatch.yml:6:23: a name with"));
    CHECK_THAT(mistakes("{name: 'a*', max_age: 1h}, {name: 'ab*c', max_age: 2h}").at(0),
               Contains("because `a*` matches first"));
    CHECK_THAT(mistakes("{name: a, max_lag: 20s}").at(0), Contains("write at least 1m"));
    CHECK_THAT(mistakes("{name: a, max_lag: 5m}", "static").at(0), Contains("needs the Overlord"));
}

TEST_CASE("a named query of a system table is a warning") {
    const auto mistakes = [](const std::string& sql) {
        return Written(
                   "clusters:\n- name: a\n  druid:\n    brokers: [http://b:1]\n    queries:\n"
                   "    - name: q\n      sql: " +
                   sql)
            .mistakes();
    };
    for (const auto* table : {"sys.segments", R"("sys" . "tasks")", "INFORMATION_SCHEMA.TABLES"})
        CHECK_THAT(mistakes(fmt::format("SELECT 1 FROM {}", table)).at(0),
                   Catch::StartsWith("druidwatch.yml:7:12: Druid does not cancel"));
    CHECK(mistakes(R"(SELECT sys, 'sys.a' FROM "sys.b" -- sys.c)").empty());
}

TEST_CASE("a window's node without a port is an error, and one that can't exist is a warning") {
    const auto with_node = [](const std::string& node, const std::string& discovery = "static") {
        return "clusters: [{name: a, druid: {discovery: " + discovery +
               ", coordinators: [http://m1:8081], brokers: [http://broker1:8082]}}]\n"
               "alerting: {maintenance: [{from: 2026-01-01T00:00Z, to: 2027-01-01T00:00Z,\n"
               "  nodes: [m1:8081, " +
               node + "]}]}";
    };
    CHECK(Written(with_node("broker1")).unusable() ==
          Lines{"druidwatch.yml:3:20: this is not the name of a node, so the window does not cover "
                "it: write host:port, as on the status page, or the node's URL"});
    CHECK(Written(with_node("broker1")).unusable({}, now + 24h * 30).empty());
    CHECK(Written(with_node("http://brokr1:8082")).mistakes() ==
          Lines{"druidwatch.yml:3:20: this matches nothing yet: no such cluster has `brokr1:8082`: "
                "did you mean `broker1:8082`?"});
    CHECK(Written(with_node("brokr1:8082", "coordinator")).mistakes().empty());
    const Written right(with_node("http://broker1:8082"));
    CHECK((right.unusable().empty() && right.mistakes().empty()));
}

}  // namespace test_config_mistakes
