#include "cli/discover/conf_folder.hpp"
#include "cli/discover/java_properties.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_conf_folder {

using namespace druidwatch;
using namespace druidwatch::cli::discovering;
using Values = std::map<std::string, std::string>;

TEST_CASE("properties are read as Java reads them") {
    const std::pair<const char*, Values> cases[] = {
        {"a=1\r\nb:2\rc 3\n \t\fd \t= \t4 \ne",
         {{"a", "1"}, {"b", "2"}, {"c", "3"}, {"d", "4 "}, {"e", ""}}},
        {"# a\\\nb=1 # no comment\n ! c=2", {{"b", "1 # no comment"}}},
        {"a=1,\\\r\n   #2,\\\n\nb=\\\\\nc=\\", {{"a", "1,#2,"}, {"b", "\\"}, {"c", ""}}},
        {R"(a\ \:\==:\t\q\u00E9\ud83d\ude00)", {{"a :=", ":\tq\u00e9\U0001f600"}}},
        {"a=1\n# caf\xe9\na=caf\xe9", {{"a", "caf\ufffd"}}},
        {"a=caf\u00e9,\\\n druid.example:2181", {{"a", "caf\u00e9,druid.example:2181"}}}};
    for (const auto& [text, values] : cases) {
        INFO(text);
        CHECK(parse_java_properties(text).values == values);
        CHECK(parse_java_properties(text).problems.empty());
    }
}

TEST_CASE("what can't be understood is named by its line, and not repeated") {
    const test::TemporaryFolder folder;
    for (const auto* text : {"druid.zk.service.host=zk1\npassword=hunter2\\u12",
                             "\ndruid.zk.paths.base=/druid\\\ndruid.x.password=hunter2"}) {
        const auto read = read_conf(folder.write("a.properties", text));
        REQUIRE(!read);
        CHECK(read.error().message.contains("a.properties: line 2: "));
        CHECK(!read.error().message.contains("hunter2"));
    }
    const auto file =
        read_conf(folder.write("a.properties", "druid.zk.service.host=${env:ZK}")).value();
    CHECK(file.properties.zookeeper.empty());
    CHECK(file.obstacles.at(0).what.contains("druid.zk.service.host has a variable"));
    CHECK(!read_conf(folder.write("a.properties", "druid.service=druid/broker")));
}

TEST_CASE("of Druid's example set-ups, the one that was edited counts") {
    const test::TemporaryFolder folder;
    const auto add = [&](const std::string& name, const std::string& zookeeper) {
        std::filesystem::create_directories(folder / ("druid/" + name + "/_common"));
        folder.write("druid/" + name + "/_common/common.runtime.properties",
                     "druid.zk.service.host=" + zookeeper);
        return read_conf(folder.path());
    };
    CHECK(!read_conf(folder.path()));
    add("auto", "localhost");
    CHECK(add("single-server/small", "localhost").value().properties.zookeeper == "localhost");
    CHECK(add("cluster", "zk1").value().properties.zookeeper == "zk1");
    CHECK(!add("staging", "zk2"));
}

TEST_CASE("Druid's image moves keys into the file of its service") {
    const test::TemporaryFolder folder;
    for (const auto* name : {"_common", "query/router"})
        std::filesystem::create_directories(folder / name);
    folder.write("_common/common.runtime.properties", "druid.zk.paths.base=/druid");
    CHECK(has_default_zookeeper(read_conf(folder.path()).value()));
    folder.write("query/router/runtime.properties", "druid.zk.service.host=zk1");
    CHECK(read_conf(folder.path()).value().properties.zookeeper == "zk1");
}

}  // namespace test_conf_folder
