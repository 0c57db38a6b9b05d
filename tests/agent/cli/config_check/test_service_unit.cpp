#include <filesystem>

#include "cli/config_check/service_unit.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_service_unit {

using namespace druidwatch;
using Variables = std::map<std::string, std::string>;

TEST_CASE("/etc/default/druidwatch is read as systemd reads it") {
    const test::TemporaryFolder etc;
    std::filesystem::create_directory(etc / "default");
    etc.write("default/druidwatch",
              "# A=1\n"
              "; B=1\n"
              "\n"
              "ARGS=\"--log.level=warn  --web.config.file='a b.yml'\"\n"
              "  PLAIN = s3=cret  \n"
              "PLAIN_ESCAPED=p4\\\\ss #1 \"x\"\n"
              "SINGLE='p4\\ss #1'\n"
              "DOUBLE=\"p4\\ss \\\"#1\\\"\"\n"
              "EMPTY=\n");
    CHECK(cli::read_service_unit(etc.path()).variables ==
          Variables{{"ARGS", "--log.level=warn  --web.config.file='a b.yml'"},
                    {"PLAIN", "s3=cret"},
                    {"PLAIN_ESCAPED", "p4\\ss #1 \"x\""},
                    {"SINGLE", "p4\\ss #1"},
                    {"DOUBLE", "p4\\ss \"#1\""},
                    {"EMPTY", ""}});
}

TEST_CASE("what `systemctl edit` has written counts, too") {
    const test::TemporaryFolder etc;
    const std::string drop_ins = "systemd/system/druidwatch.service.d";
    std::filesystem::create_directories(etc / "default");
    std::filesystem::create_directories(etc / drop_ins);
    etc.write("default/druidwatch", "BOTH=of the file\n");
    etc.write("druid.env", "FILE=x\n");
    etc.write(drop_ins + "/override.conf",
              "[Service]\n"
              "Environment=DRUID_PASSWORD=100%%secure \"BLANK=a b\" INNER='a b' BOTH=of-the-unit\n"
              "EnvironmentFile=-" +
                  etc / "druid.env" + "\n");
    etc.write(drop_ins + "/override.conf~", "Environment=OLD=1\n");
    CHECK(cli::read_service_unit(etc.path()).variables ==
          Variables{{"DRUID_PASSWORD", "100%secure"},
                    {"BLANK", "a b"},
                    {"INNER", "a b"},
                    {"BOTH", "of the file"},
                    {"FILE", "x"}});
    etc.write(drop_ins + "/z.conf", "Environment=\nEnvironmentFile=\nEnvironment=LAST=1\n");
    CHECK(cli::read_service_unit(etc.path()).variables == Variables{{"LAST", "1"}});
}

TEST_CASE("an administrator can change what the service may see and write") {
    const test::TemporaryFolder etc;
    const std::string unit = "systemd/system/druidwatch.service";
    std::filesystem::create_directories(etc / unit + ".d");
    const auto read = [&](const std::string& lines) {
        etc.write(unit + ".d/override.conf", "[Service]\n" + lines);
        return cli::read_service_unit(etc.path());
    };
    const auto packaged = read("");
    CHECK(packaged.user == "druidwatch");
    CHECK(packaged.hides_home);
    CHECK(packaged.hides_tmp);
    CHECK(packaged.descriptors == 65'536U);
    CHECK(read("LimitNOFILE=1024:4096").descriptors == 4096U);
    CHECK_FALSE(read("LimitNOFILE=infinity").descriptors);
    CHECK(packaged.protects_system);
    CHECK(packaged.writable == std::vector<std::string>{"/var/lib/druidwatch"});

    CHECK(!read("ProtectHome=no\n").hides_home);
    CHECK(!read("ProtectHome=read-only\n").hides_home);
    CHECK(read("ProtectHome=tmpfs\n").hides_home);
    CHECK(!read("PrivateTmp=False\n").hides_tmp);
    CHECK(read("User=monitor\n").user == "monitor");
    CHECK(read("Group=druid\nSupplementaryGroups=ssl-cert ops\n").groups ==
          std::vector<std::string>{"druid", "ssl-cert", "ops"});
    CHECK(read("BindPaths=/srv/x\nBindReadOnlyPaths=-/run/user/1/keys /run/user/2:/keys:rbind\n")
              .mounted == std::vector<std::string>{"/srv/x", "/run/user/1/keys", "/keys"});
    CHECK(read("ReadWritePaths=/data\n").writable ==
          std::vector<std::string>{"/var/lib/druidwatch", "/data"});

    // `systemctl edit --full` writes a unit that replaces the packaged one.
    etc.write(unit, "[Service]\nUser=druidwatch\nStateDirectory=druidwatch\n");
    const auto replaced = read("");
    CHECK(!replaced.hides_home);
    CHECK(!replaced.hides_tmp);
    CHECK(!replaced.protects_system);
    CHECK(replaced.writable == std::vector<std::string>{"/var/lib/druidwatch"});
}

TEST_CASE("without files there are no variables") {
    CHECK(cli::read_service_unit("/no/such/folder").variables.empty());
}

TEST_CASE("the packaged unit is as the commands assume") {
    const test::TemporaryFolder etc;
    std::filesystem::create_directories(etc / "systemd/system");
    std::filesystem::copy_file(DRUIDWATCH_FIXTURES "/../../packaging/druidwatch.service",
                               etc / "systemd/system/druidwatch.service");
    const auto packaged = cli::read_service_unit("/no/such/folder");
    const auto shipped = cli::read_service_unit(etc.path());
    CHECK(shipped.user == packaged.user);
    CHECK(shipped.hides_home == packaged.hides_home);
    CHECK(shipped.hides_tmp == packaged.hides_tmp);
    CHECK(shipped.protects_system == packaged.protects_system);
    CHECK(shipped.writable == packaged.writable);
}

}  // namespace test_service_unit
