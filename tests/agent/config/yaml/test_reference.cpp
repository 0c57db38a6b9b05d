#include "config/load.hpp"
#include "config/sections/sections.hpp"
#include "config/yaml/reference.hpp"
#include "support/catch.hpp"

namespace test_reference {

using namespace druidwatch::config;
using Catch::Contains;

namespace {

void check_described(const std::vector<KeyDescription>& keys, const std::string& path) {
    for (const auto& key : keys) {
        CAPTURE(path + key.name);
        CHECK(!key.expected.empty());
        CHECK(key.help.ends_with('.'));
        check_described(key.keys.all(), path + key.name + ".");
    }
}

const KeyDescription& find(const std::vector<KeyDescription>& keys, const std::string& name) {
    for (const auto& key : keys) {
        if (key.name == name) return key;
    }
    FAIL("no key " << name);
    throw;
}

}  // namespace

TEST_CASE("every key says what it expects and what it is for") {
    check_described(config_codec().keys.all(), "");
}

TEST_CASE("the described defaults are those of the configuration") {
    const auto& global = find(config_codec().keys.all(), "global");
    CHECK(find(global.keys.all(), "poll_timeout").fallback == "2s");
    CHECK(find(find(global.keys.all(), "poll").keys.all(), "properties").fallback == "5m");
    const auto& cluster = find(config_codec().keys.all(), "clusters");
    const auto& store = find(cluster.keys.all(), "metadata_store");
    CHECK(find(store.keys.all(), "max_retained").fallback == "10GiB");
    CHECK(find(find(store.keys.all(), "max_lag").keys.all(), "bytes").fallback == "64MiB");
    CHECK(find(store.keys.all(), "kind").required);
}

TEST_CASE("the reference has the value and default of each key, and links to its own keys") {
    const auto text = configuration_reference();
    CHECK_THAT(text, Contains("| `clusters` | [a list of maps](#clusters) | **must be given** |"));
    CHECK_THAT(text, Contains("### `clusters[].metadata_store.max_lag`"));
    CHECK_THAT(text, Contains("| `bytes` | a size, such as 64MiB or 10GiB | `64MiB` |"));
    CHECK_THAT(text, Contains("| `poll` | [a map](#globalpoll) |"));
    CHECK_THAT(text, Contains("| `web` | the file of --web.config.file |"));
    CHECK_THAT(text, Contains("| `interval` | a duration | `1m` |"));
}

TEST_CASE("maps with the same keys have one table") {
    const auto text = configuration_reference();
    CHECK_THAT(text, Contains("### `clusters[].zookeeper.tls`"));
    CHECK_THAT(text, !Contains("### `clusters[].druid.tls`"));
    CHECK_THAT(text,
               Contains("| `tls` | [as `clusters[].zookeeper.tls`](#clusterszookeepertls) |"));
}

TEST_CASE("every example in the reference can be loaded") {
    const auto text = configuration_reference();
    const std::string_view fence = "```yaml\n";
    int examples = 0;
    for (auto at = text.find(fence); at != text.npos; at = text.find(fence, at + 1)) {
        const auto begin = at + fence.size();
        const auto example = text.substr(begin, text.find("```", begin) - begin);
        CAPTURE(example);
        CHECK(parse_config(example, "example").has_value());
        ++examples;
    }
    CHECK(examples == 5);
}

}  // namespace test_reference
