#include "config/load.hpp"
#include "recording/anonymizer.hpp"
#include "support/catch.hpp"

namespace test_anonymizer {

using namespace druidwatch;
using namespace druidwatch::recording;

namespace {

std::string anonymous(const std::string& text) {
    Anonymizer names;
    names.replaced(text);
    names.choose_names();
    return names.replaced(text);
}

}  // namespace

TEST_CASE("a host has the same new name everywhere, and two hosts never get one") {
    CHECK(anonymous("zk1.dc1:2181 ZK1.dc2:2181 zk1.") ==
          "name3.name1:2181 name3.name2:2181 name3.");
    CHECK(anonymous("host=pg-node-1 slot pg_node_1") == "host=name1 slot name1");
    CHECK(anonymous("10.9.8.7:1 /10.9.8.7.") == "10.100.100.101:1 /10.100.100.101.");
    CHECK(anonymous("[2001:db8::7]:1 2001:db8::7: refused") ==
          "[fd00::1000:1001]:1 fd00::1000:1001: refused");
}

TEST_CASE("an author and a comment are left out, even if they are harmless words") {
    boost::json::value change{{"author", "druid"}, {"comment", "no leader"}};
    Anonymizer().replace_in(change);
    CHECK(serialize(change) == R"({"author":"","comment":""})");
}

TEST_CASE("a sorted list of nodes stays sorted") {
    CHECK(anonymous("hist10:1 hist1:1 hist2:1") == "name1:1 name2:1 name3:1");
}

TEST_CASE("an unknown word is replaced wherever it stands") {
    const std::string name = GENERATE("hera", "acme-db", "ldap.acme.org", "192.0.2.7", "192-0-2-7",
                                      "2001:db8:0:0:0:0:0:9", "m\u00fcller");
    const std::string around = GENERATE("{}", "zeus,{}", "to {} (No route)", "/etc/{}.pem",
                                        "a=b:{}&c", "'u'@'{}'", "*.{}", "/{}:2181");
    CHECK_THAT(anonymous(fmt::format(fmt::runtime(around), name)), !Catch::Contains(name));
}

TEST_CASE("what the rules and people need stays") {
    const std::string text = GENERATE(
        "2026-12-23T12:51:02.123Z", "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5:11-18", "0-1-77",
        "http://localhost:8081", "[::1]:1 127.0.0.1:2", "3.8.0", "timed out after 2.5 s",
        "57P03: the database system is not yet accepting connections",
        "jdbc:postgresql://localhost/druid?targetServerType=preferPrimary");
    CHECK(anonymous(text) == text);
}

TEST_CASE("an anonymous configuration is still valid") {
    const auto config =
        config::load_config_file(DRUIDWATCH_FIXTURES "/config/full.yml").value().config;
    boost::json::value text(config_as_yaml(config));
    auto copy = text;
    Anonymizer names;
    names.replace_in(copy, "config");
    names.choose_names();
    names.replace_in(text, "config");
    const auto read = config::parse_config(text.get_string(), "");
    CHECK((read ? "" : to_string(read.error().front())) == "");
}

TEST_CASE("a named query stays valid, and loses its names") {
    const auto text = anonymous(
        "clusters: [{name: a, druid: {brokers: ['http://b:1'], queries: "
        "[{name: acme, sql: SELECT acme FROM acme, expect: rows, context: {acme: acme}}]}}]");
    CHECK_THAT(text, !Catch::Contains("acme"));
    CHECK(config::parse_config(text, ""));
}

TEST_CASE("a named query with comments stays valid, and is still the one that Druid has answered") {
    const std::string sql = "-- acme; x\n(WITH a AS (SELECT ';') SELECT 1) -- y";
    auto config = config::default_config();
    config.clusters[0].druid->queries = {{.name = "q", .sql = sql}};
    boost::json::value line{{"config", config_as_yaml(config)}, {"sql", sql}};
    auto copy = line;
    Anonymizer names;
    names.replace_in(copy, "");
    names.choose_names();
    names.replace_in(line, "");
    const auto read = config::parse_config(line.at("config").get_string(), "");
    REQUIRE(read);
    CHECK(read->clusters[0].druid->queries.at(0).sql == line.at("sql").get_string().c_str());
}

TEST_CASE("an anonymous data source keeps the limits of its pattern") {
    auto config = config::default_config();
    config.clusters[0].druid->limits = {{"acme_eu*", 1h}, {"acme_*", 2h}, {"zeta*", 3h}, {"*", 4h}};
    boost::json::value line{{"config", config_as_yaml(config)},
                            {"data_source", boost::json::array{"acme_eu1", "acme_us.x", "quux"}}};
    auto copy = line;
    Anonymizer names;
    names.replace_in(copy, "");
    names.choose_names();
    names.replace_in(line, "");
    CHECK_THAT(serialize(line), !Catch::Contains("acme") && !Catch::Contains("zeta"));
    const auto read = config::parse_config(line.at("config").get_string(), "");
    REQUIRE(read);
    const auto& druid = *read->clusters[0].druid;
    std::vector<std::optional<milliseconds>> ages;
    for (const auto& name : line.at("data_source").as_array())
        ages.push_back(limits_of(druid.limits, name.get_string())->max_age);
    CHECK(ages == std::vector<std::optional<milliseconds>>{1h, 2h, 4h});
    CHECK(druid.data_sources.empty());
}

TEST_CASE("an anonymous recording raises the same alerts") {
    const std::string name = GENERATE("druid-data", "druid-faults", "released-11430b2");
    const auto events_of = [](const Lines& lines) {
        std::multiset<std::string> events;
        const auto happened = what_happened(lines, {}, WallTime::max()).value();
        for (const auto& event : happened.events) {
            const auto* alert = std::get_if<history::AlertChange>(&event.what);
            events.insert(rfc3339(event.at) + event.tier + (alert ? alert->name : ""));
        }
        return events;
    };
    const auto original = lines_of(
        std::vector<RecordedFile>{{DRUIDWATCH_FIXTURES "/recordings/" + name + ".recording", {}}});
    std::string text;
    REQUIRE(anonymize(original.front(), [&](const std::string& line) { text += line; }));
    CHECK(events_of(lines_of(text)) == events_of(original));
}

}  // namespace test_anonymizer
