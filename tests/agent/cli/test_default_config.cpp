#include "cli/default_config.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_default_config {

using namespace druidwatch;
using namespace druidwatch::cli;

TEST_CASE("without --config.file the packaged file is used and named, if it exists") {
    const test::TemporaryFolder folder;
    const auto packaged = folder.write("druidwatch.yml", "clusters: []\n");
    const auto options = with_default_config({}, packaged);
    CHECK(options.config_file == packaged);
    CHECK(describe_config(options) ==
          "configuration: " + packaged + ", because --config.file is not given");
}

TEST_CASE("--config.file has priority over the packaged file") {
    const test::TemporaryFolder folder;
    const auto packaged = folder.write("druidwatch.yml", "clusters: []\n");
    const auto options = with_default_config({.config_file = "a.yml"}, packaged);
    CHECK(options.config_file == "a.yml");
    CHECK(describe_config(options) == "configuration: a.yml");
}

TEST_CASE("without any file a quickstart on localhost is watched, and the output says so") {
    const test::TemporaryFolder folder;
    const auto options = with_default_config({}, folder / "druidwatch.yml");
    CHECK(options.config_file.empty());
    CHECK(describe_config(options).contains("quickstart on localhost"));
}

}  // namespace test_default_config
