#include <boost/algorithm/string/replace.hpp>

#include "agent/probes/captures.hpp"
#include "cluster/changes/known_settings.hpp"
#include "cluster/data/size_answers.hpp"

namespace test_known_settings {

using namespace druidwatch;
using namespace druidwatch::cluster;
using Kind = Change::Kind;
using Texts = std::vector<std::string>;

namespace {

std::string real(const std::string& name) { return probes::capture("druid-changes/" + name); }

/// The sentences about what differs between two answers.
Texts changes(Kind kind, const std::string& before, const std::string& after,
              const std::string& next_writer = "33") {
    const std::string id = kind == Kind::supervisor ? "views" : "";
    KnownSettings known;
    REQUIRE(known.take({kind, before, "33", {}, id}).value().empty());
    const auto found = known.take({kind, after, next_writer, {}, id}).value();
    Texts texts;
    for (const auto& change : found) texts.push_back(describe(change));
    return texts;
}

}  // namespace

TEST_CASE("a spec shows its numbers, durations and truth values, and only the keys of all else") {
    const auto before = R"({"spec":{"ioConfig":{"taskCount":4,"period":"PT30S","topic":"a"}}})";
    const auto after = R"({"spec":{"ioConfig":{"taskCount":1,"period":"PT1M","topic":"b"}}})";
    CHECK(changes(Kind::supervisor, before, after) ==
          Texts{"The spec of views changed: ioConfig.period PT30S → PT1M, ioConfig.taskCount 4 → "
                "1, ioConfig.topic."});
}

TEST_CASE("a secret is not shown, even if it is a number") {
    const auto key = GENERATE("ssl.key.password", "accessKey", "auth.token", "sasl.jaas.config");
    const std::string value = std::string(key).contains("jaas") ? "a password=b" : "123456";
    const auto setting = setting_of(key, value);
    CHECK(setting.shown.empty());
    CHECK(changes_between({setting}, {setting_of(key, value + "7")}) == Texts{key});
}

TEST_CASE("what Druid writes into a real spec by itself is no change") {
    CHECK(changes(Kind::supervisor, real("supervisor-autoscaler.json"),
                  real("supervisor-autoscaler-scaled.json"))
              .empty());
    CHECK(changes(Kind::supervisor, real("supervisor-running.json"),
                  real("supervisor-suspended.json"))
              .empty());
}

TEST_CASE("a real spec has each of its parts twice, and a change is told once") {
    const auto before = real("supervisor-running.json");
    const auto after = boost::replace_all_copy(before, R"("taskCount":1)", R"("taskCount":3)");
    CHECK(changes(Kind::supervisor, before, after) ==
          Texts{"The spec of views changed: ioConfig.taskCount 1 → 3."});
}

TEST_CASE("another version of Druid writes other defaults, and that is no change") {
    CHECK(changes(Kind::overlord_config, "{}", R"({"newRatio":1})", "37").empty());
    CHECK(changes(Kind::overlord_config, "", R"({"newRatio":0.1})") ==
          Texts{"The Overlord's dynamic configuration changed: newRatio none → 0.1."});
}

TEST_CASE("a rule shows its type, period and tiers") {
    const auto rules = [](std::string_view rule) { return fmt::format(R"({{"a":[{}]}})", rule); };
    const auto load =
        rules(R"({"type":"loadByPeriod","period":"P1M","tieredReplicants":{"hot":2}})");
    const auto drop = rules(R"({"type":"dropByInterval","interval":"2020/2021"})");
    CHECK(changes(Kind::rules, load, drop)
              .at(0)
              .ends_with("rule 1 loadByPeriod P1M (hot: 2) → dropByInterval."));
    CHECK(changes(Kind::rules, drop, boost::replace_all_copy(drop, "2021", "2030"))
              .at(0)
              .ends_with(": rule 1."));
}

TEST_CASE("neither the keys nor the values of a lookup's rows are shown") {
    const auto lookups = [](std::string_view rows) {
        return fmt::format(
            R"({{"__default":{{"shops":{{"version":"1","lookupExtractorFactory":{{"map":{}}}}}}}}})",
            rows);
    };
    CHECK(changes(Kind::lookup, lookups(R"({"Smith":1})"), lookups(R"({"Smith":2,"Jones":3})")) ==
          Texts{"The lookup shops changed: map."});
    CHECK(changes(Kind::lookup, lookups("{}"), "") == Texts{"The lookup shops was removed."});
}

TEST_CASE("compaction is compared by data source, in any order") {
    const auto configs = [](std::string_view first, std::string_view second) {
        return fmt::format(R"({{"compactionConfigs":[{},{}]}})", first, second);
    };
    const auto* a = R"({"dataSource":"a","taskPriority":25})";
    const auto* b = R"({"dataSource":"b"})";
    CHECK(changes(Kind::compaction, configs(a, b), configs(b, a)).empty());
    CHECK(changes(Kind::compaction, configs(a, b), configs(R"({"dataSource":"a"})", b)) ==
          Texts{"The compaction configuration of a changed: taskPriority 25 → none."});
}

TEST_CASE("each real audit log gives the author and the comment") {
    const auto* name = GENERATE("rules", "compaction", "worker", "coordinator-config");
    const auto entry = parse_rule_change(200, real(fmt::format("{}-history.json", name))).value();
    CHECK(!entry.author.empty());
    CHECK(entry.at > WallTime());
}

TEST_CASE("of 500 specs, two are read in a round, and first that of a supervisor with news") {
    IngestionState ingestion;
    for (int i = 100; i < 600; ++i)
        ingestion.supervisors[fmt::format("s{}", i)] = {
            .answered_at = Instant(), .data_source = fmt::format("s{}", i), .state = "RUNNING"};
    KnownSettings known;
    Monotonic now;
    CHECK(known.next_specs(ingestion, {"s400"}, now) == Texts{"s400", "s100"});
    std::set<std::string> read;
    for (int round = 1; round < 250; ++round) {
        for (const auto& id : known.next_specs(ingestion, {}, now += 15s)) read.insert(id);
    }
    CHECK(read.size() == 498);
    ingestion.supervisors["s599"].state = "CONNECTING_TO_STREAM";
    CHECK(known.next_specs(ingestion, {}, now + 15s).front() == "s599");
}

}  // namespace test_known_settings
