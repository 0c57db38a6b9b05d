#include "config/load.hpp"

#include <cerrno>
#include <system_error>

#include <fmt/format.h>

#include "config/read_file.hpp"
#include "config/sections/sections.hpp"
#include "config/yaml/document.hpp"

namespace druidwatch::config {

namespace {

std::expected<ConfigFile, std::vector<ConfigError>> parse_file(std::string_view text,
                                                               std::string file_name) {
    Problems problems(std::move(file_name));
    auto document = parse_yaml(text, problems);
    if (!document) return std::unexpected(problems.sorted());
    if (document->kind == Value::Kind::null) {
        problems.add({}, "the file is empty",
                     "add clusters. To watch a Druid quickstart on localhost, run druidwatch "
                     "without --config.file");
        return std::unexpected(problems.sorted());
    }
    auto config = config_codec().read(*document, problems);
    if (problems.count() > 0) return std::unexpected(problems.sorted());
    return ConfigFile{problems.file(), *std::move(config), *std::move(document)};
}

}  // namespace

std::expected<Config, std::vector<ConfigError>> parse_config(std::string_view text,
                                                             std::string file_name) {
    auto file = parse_file(text, std::move(file_name));
    if (!file) return std::unexpected(std::move(file.error()));
    return std::move(file->config);
}

std::optional<Config> parse_leniently(std::string_view text, Problems& problems) {
    const auto document = parse_yaml(text);
    if (!document) {
        const auto& [place, message, remedy] = document.error();
        problems.add(place, message, remedy);
        return {};
    }
    auto config = config_codec().read(*document, problems);
    if (config && config->clusters.empty()) config.reset();
    return config;
}

std::expected<ConfigFile, std::vector<ConfigError>> load_config_file(const std::string& path) {
    const auto text = read_file(path, max_text_bytes);
    if (text) return parse_file(*text, path);
    return std::unexpected(std::vector<ConfigError>{
        {path, 0, 0, "can't be read: " + std::generic_category().message(text.error()),
         text.error() == EACCES ? "use sudo, or allow this user to read it"
                                : "give another file in --config.file"}});
}

// Each codec leaves secrets out when it writes, so there is nothing to remove here.
std::string config_as_yaml(const Config& config) { return to_yaml(config_codec().write(config)); }

Config default_config() {
    ZooKeeper zookeeper;
    zookeeper.ensemble = {{"localhost", 2181}};
    Druid druid;
    druid.coordinators = {"http://localhost:8081"};
    druid.brokers = {"http://localhost:8082"};
    druid.routers = {"http://localhost:8888"};
    Config config;
    config.clusters.push_back({.name = "druid", .zookeeper = zookeeper, .druid = druid});
    return config;
}

}  // namespace druidwatch::config
