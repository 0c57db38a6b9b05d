#include "cli/discover/conf_folder.hpp"

#include <set>

#include <boost/json.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/discover/java_properties.hpp"
#include "config/read_file.hpp"

namespace druidwatch::cli::discovering {

namespace {

/// The properties by which the cluster is found.
constexpr std::array needed_properties{"druid.zk.service.host", "druid.zk.paths.base",
                                       "druid.discovery.type",
                                       "druid.metadata.storage.connector.connectURI"};

std::set<std::string> files_below(const std::filesystem::path& folder, std::string_view name) {
    using enum std::filesystem::directory_options;
    constexpr int max_depth = 5;  // conf/druid/single-server/small/_common
    std::set<std::string> files;
    std::error_code error;
    for (std::filesystem::recursive_directory_iterator
             entry(folder, follow_directory_symlink | skip_permission_denied, error),
         end;
         entry != end; entry.increment(error)) {
        if (entry.depth() == max_depth) entry.disable_recursion_pending();
        if (entry->path().filename() == name) files.insert(entry->path());
    }
    return files;
}

/// The start script of Druid's image moves each key that the environment sets from the common file
/// into the runtime.properties of its service (setKey in druid.sh). Returns the files that can't be
/// read.
std::vector<std::string> add_moved_keys(auto& values, const std::filesystem::path& common) {
    std::vector<std::string> unread;
    if (common.parent_path().filename() != "_common") return unread;
    for (const auto& name : files_below(common.parent_path().parent_path(), "runtime.properties")) {
        const auto text = config::read_file(name, cluster::properties_limit);
        if (!text)
            unread.push_back(std::string(name) + ": " +
                             std::generic_category().message(text.error()));
        auto [own, problems] = parse_java_properties(text.value_or(""));
        for (const auto* key : needed_properties) {
            if (own.contains(key)) values.try_emplace(key, own.at(key));
        }
    }
    return unread;
}

config::Parsed<ConfFile> read_conf_file(const std::string& path) {
    const auto complaint = [&](std::string_view what, std::string remedy) {
        return std::unexpected(
            config::Complaint{fmt::format("{}: {}", path, what), std::move(remedy)});
    };
    const auto text = config::read_file(path, cluster::properties_limit);
    if (!text)
        return complaint(std::generic_category().message(text.error()),
                         "give a file that this user can read");
    auto [values, problems] = parse_java_properties(*text);
    if (!problems.empty())
        return complaint(fmt::format("{}", fmt::join(problems, "; ")),
                         "correct the file, or give the URL of a process");
    const auto unread = add_moved_keys(values, path);
    if (std::ranges::none_of(needed_properties,
                             [&](const char* key) { return values.contains(key); }))
        return complaint("it names neither ZooKeeper nor the metadata store",
                         "give Druid's common.runtime.properties. A configuration of druidwatch "
                         "belongs in --config.file");

    boost::json::object all;
    for (const auto& [key, value] : values) all[key] = value;
    ConfFile file{.path = path, .properties = cluster::properties_of(all)};
    for (const auto& error : unread) file.obstacles.push_back({error, "its keys are not used"});
    for (const auto* key : needed_properties) {
        if (values[key].contains("${"))
            file.obstacles.push_back(
                {fmt::format("{}: {} has a variable, and only Druid knows its value", path, key),
                 "start with the URL of a Router or a master"});
    }
    return file;
}

bool is_example(const ConfFile& file) {
    return has_default_zookeeper(file) && file.properties.storage_type == "derby";
}

}  // namespace

config::Parsed<ConfFile> read_conf(const std::filesystem::path& path) {
    std::error_code error;
    if (!std::filesystem::is_directory(path, error)) return read_conf_file(path);
    std::vector<ConfFile> files;
    std::set<std::string> clusters;
    for (const auto& name : files_below(path, "common.runtime.properties")) {
        auto file = read_conf_file(name);
        if (!file) return file;
        if (clusters.insert(describe(file->properties)).second) files.push_back(*std::move(file));
    }
    if (files.empty())
        return std::unexpected(
            config::Complaint{"there is no common.runtime.properties below " + path.string(),
                              "give Druid's folder conf"});
    if (!std::ranges::all_of(files, is_example)) std::erase_if(files, is_example);
    if (files.size() == 1) return files.front();
    return std::unexpected(config::Complaint{
        fmt::format("{} and {} describe different clusters", files[0].path, files[1].path),
        "give the file that Druid uses"});
}

}  // namespace druidwatch::cli::discovering
