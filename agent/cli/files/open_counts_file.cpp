#include "cli/files/open_counts_file.hpp"

#include <boost/json/serialize.hpp>

#include "base/json_fields.hpp"
#include "cli/files/cache_file.hpp"
#include "recording/json_codec.hpp"

namespace druidwatch::cli {
namespace {

struct OpenCount {
    std::string url;
    Monotonic since;
    Monotonic until;
};
BOOST_DESCRIBE_STRUCT(OpenCount, (), (url, since, until))

struct OpenCountsFile {
    std::string boot;
    std::vector<OpenCount> counts;
};
BOOST_DESCRIBE_STRUCT(OpenCountsFile, (), (boot, counts))

std::optional<std::filesystem::path> path_of_open_counts(const Options& options) {
    std::error_code error;
    const auto file = std::filesystem::absolute(options.config_file, error).string();
    return path_in_cache("open-counts", options.address.empty() ? file : options.address);
}

}  // namespace

probes::OpenCounts read_open_counts(const Options& options) {
    const auto path = path_of_open_counts(options);
    if (!path) return {};
    const auto file = recording::read_json<OpenCountsFile>(parse_json(text_of_file(*path)));
    if (file.boot != this_boot()) return {};
    probes::OpenCounts::ByUrl pauses;
    for (const auto& [url, since, until] : file.counts) pauses[url] = {since, until};
    return probes::OpenCounts(std::move(pauses));
}

void save_open_counts(const Options& options, const probes::OpenCounts& counts) {
    const auto path = path_of_open_counts(options);
    if (!path) return;
    OpenCountsFile file{.boot = this_boot(), .counts = {}};
    for (const auto& [url, pause] : counts.pauses())
        file.counts.push_back({url, pause.since, pause.until});
    replace_file(*path, file.counts.empty() ? "" : serialize(recording::json_of(file)));
}

}  // namespace druidwatch::cli
