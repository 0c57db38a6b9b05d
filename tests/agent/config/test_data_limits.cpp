#include "config/load.hpp"
#include "support/catch.hpp"

namespace test_data_limits {

using namespace druidwatch;
using namespace druidwatch::config;

namespace {

auto read(const std::string& entries) {
    return parse_config(
        "clusters:\n- name: a\n  druid:\n    brokers: ['http://b:1']\n    data_sources: " + entries,
        "c.yml");
}

}  // namespace

TEST_CASE("a name with * only sets limits, and /config writes the same entries") {
    const auto file = read(
        "[{name: 'ads_*', max_lag: 5m, severity: critical}, clicks, {name: views}, "
        "{name: nightly, max_age: 26h}]");
    REQUIRE(file);
    const auto& druid = *file->clusters[0].druid;
    CHECK(druid.data_sources == std::vector<std::string>{"clicks", "views", "nightly"});
    CHECK(druid.limits == std::vector<DataLimits>{{"nightly", 26h}, {"ads_*", {}, 5min, true}});
    CHECK(parse_config(config_as_yaml(*file), "c.yml") == file);
}

TEST_CASE("labels or a limit give a data source alerts of its own") {
    const auto file =
        read("[{name: ads, labels: {team: a}}, {name: 'web_*', max_age: 1h}, clicks]").value();
    const auto& limits = file.clusters[0].druid->limits;
    CHECK(has_own_alerts(limits, "ads"));
    CHECK(has_own_alerts(limits, "web_eu"));
    CHECK(!has_own_alerts(limits, "clicks"));
    CHECK(parse_config(config_as_yaml(file), "c.yml") == file);
    CHECK(!read("[{name: ads, labels: {severity: none}}]"));
}

TEST_CASE("a data source has its own limits, or else those of the first pattern") {
    const auto file = read(
        "['ads_tmp*', {name: 'ads_*', max_age: 1h}, {name: '*_eu', max_age: 2h}, "
        "{name: ads_eu, max_age: 3h}, ads_us]");
    const auto& limits = file.value().clusters[0].druid->limits;
    CHECK(limits_of(limits, "ads_eu")->max_age == 3h);
    CHECK(limits_of(limits, "ads_x_eu")->max_age == 1h);
    CHECK(limits_of(limits, "ads_us")->max_age == 1h);
    CHECK(limits_of(limits, "web_eu")->max_age == 2h);
    CHECK(!limits_of(limits, "ads_tmp1")->has_limit());
    CHECK(limits_of(limits, "web") == nullptr);
}

TEST_CASE("* stands for any text, and all other characters for themselves") {
    for (const auto* pattern : {"*", "abab", "abab*", "*abab", "a*b", "*b*b", "a**b", "ab*ab"})
        CHECK(DataLimits{pattern}.matches("abab"));
    for (const auto* pattern : {"aba", "b*", "*a", "aba*bab", "*b*b*b", "a?ab", "ABAB*"})
        CHECK(!DataLimits{pattern}.matches("abab"));
}

TEST_CASE("a wrong entry of data_sources is an error with its place") {
    const auto [entries, error] = GENERATE(table<std::string, std::string>({
        {"[{name: a, severity: critical}]", "c.yml:5:40: `severity` is only for a limit"},
        {"[{max_age: 1h}]", "c.yml:5:20: `name` is missing"},
        {"[{name: a, max_age: 26}]", "c.yml:5:39: `26` "},
        {"[{name: a, max_lag: 0}]", "c.yml:5:39: `0` is too short"},
        {"[{name: a, maxage: 1h}]", "c.yml:5:30: unknown key `maxage`"},
        {"[a, {name: a, max_age: 1h}]", "c.yml:5:23: `a` is there twice"},
        {"[[a]]", "c.yml:5:20: a list does not belong here"},
    }));
    const auto wrong = read(entries);
    REQUIRE(!wrong);
    CHECK_THAT(to_string(wrong.error().front()), Catch::StartsWith(error));
}

}  // namespace test_data_limits
