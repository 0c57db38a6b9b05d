#include <array>

#include "config/yaml/nearest.hpp"
#include "support/catch.hpp"

namespace test_nearest {

using namespace druidwatch::config;

TEST_CASE("the distance counts edits, and a swap of two neighbours is one edit") {
    CHECK(edit_distance("", "abc") == 3);
    CHECK(edit_distance("zookeper", "zookeeper") == 1);
    CHECK(edit_distance("kidn", "kind") == 1);
    CHECK(edit_distance("broker", "router") == 3);
}

TEST_CASE("a similar word gets a suggestion, another word gets the list") {
    const std::string_view known[] = {"zookeeper", "metadata_store", "druid", "name"};
    CHECK(did_you_mean("zookeper", known) == "did you mean `zookeeper`?");
    CHECK(did_you_mean("metadatastore", known) == "did you mean `metadata_store`?");
    CHECK(did_you_mean("kafka", known) == "write one of zookeeper, metadata_store, druid, name");
    CHECK(did_you_mean("password", std::array<std::string_view, 2>{"user", "password_file"}) ==
          "did you mean `password_file`?");
    CHECK(did_you_mean("NodeDown",
                       std::array<std::string_view, 2>{"DruidHaDown", "DruidHaNodeDown"}) ==
          "did you mean `DruidHaNodeDown`?");
    CHECK(!nearest("", known));
    CHECK(!nearest(std::string(10'000, 'z'), known));
}

}  // namespace test_nearest
