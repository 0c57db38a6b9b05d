#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <memory>

#include <boost/json/serialize.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include "cli/api_client/reading.hpp"
#include "cli/commands/commands.hpp"
#include "cli/config_check/config_check.hpp"
#include "cli/files/saved_recording.hpp"
#include "cli/replay/replay_report.hpp"
#include "cli/report/report_text.hpp"
#include "cli/terminal.hpp"
#include "config/values.hpp"
#include "exporters/web/api/history_json.hpp"
#include "incidents/report_json.hpp"
#include "recording/past.hpp"

namespace druidwatch::cli {
namespace {

/// A file for what a running agent sends. The destructor deletes it.
class TemporaryFile {
  public:
    TemporaryFile()
        : path_((std::filesystem::temp_directory_path() / "druidwatch-XXXXXX").string()) {
        if (const int descriptor = mkstemp(path_.data()); descriptor >= 0) close(descriptor);
    }
    ~TemporaryFile() { unlink(path_.c_str()); }
    TemporaryFile(const TemporaryFile&) = delete;
    TemporaryFile& operator=(const TemporaryFile&) = delete;

    const std::string& path() const { return path_; }

  private:
    std::string path_;
};

/// Asks the running agent at `options.address` for its recording until `until`.
std::expected<recording::Lines, std::string> fetch_lines(Options options, WallTime until) {
    options.url = options.address;
    const auto file = std::make_shared<const TemporaryFile>();
    const auto saved = save_recording(options, {*options.from, until}, file->path());
    if (!saved) return std::unexpected(saved.error());
    // A replay can read the lines twice, so the file must exist as long as they do.
    return recording::Lines{{.read = [file](const auto& take, auto limits) {
        return recording::for_each_line(file->path(), take, limits);
    }}};
}

bool is_running_agent(const std::string& source) {
    return source.starts_with("http://") || source.starts_with("https://");
}

/// Tells the user if a replay of all files will take long. With 256 MiB it takes minutes.
void announce_long_replay(const std::vector<recording::RecordedFile>& files) {
    constexpr std::uint64_t much = 16 << 20;  // bytes
    std::uint64_t bytes = 0;
    for (const auto& file : files) bytes += file.bytes;
    if (bytes < much) return;
    print_message(
        fmt::format("this plays the whole recording since {}; --from=1h plays only the last hour",
                    rfc3339(files.front().begins)));
}

/// The recording that the command line names: a file, a folder, or a running agent.
std::expected<recording::Lines, std::string> find_lines(const Options& options, WallTime until) {
    const auto& source = options.address;
    if (is_running_agent(source)) return fetch_lines(options, until);
    std::error_code error;
    if (!std::filesystem::exists(source, error) && config::parse_host_port(source)) {
        return std::unexpected(
            fmt::format("{0} is not a file: for a running agent, write http://{0}", source));
    }
    if (access(source.c_str(), R_OK) != 0)
        return std::unexpected(std::generic_category().message(errno));
    if (!std::filesystem::is_directory(source, error))
        return recording::Lines{{.read = std::bind_front(recording::for_each_line, source)}};
    const auto files = recording::recorded_files(source);
    if (!files) return std::unexpected(files.error());
    if (files->empty()) {
        return std::unexpected(fmt::format(
            "{} has no recording: name the folder `recording` in storage.path", source));
    }
    if (!options.from) announce_long_replay(*files);
    return recording::lines_of(
        recording::files_between(*files, options.from.value_or(WallTime()), until));
}

boost::json::object json_of_events(const Options& options, const recording::Stretch& stretch,
                                   std::vector<history::Event> events) {
    std::erase_if(events, [&](const auto& event) { return !stretch.has(event); });
    std::ranges::reverse(events);
    const history::Query asked{.from = options.from.value_or(WallTime()),
                               .to = options.to.value_or(system_now().wall)};
    return exporters::history_json(asked, {.events = std::move(events)}, {});
}

/// Prints the result with the time that it is true for. Returns the exit status.
int print_result(const Options& options, const recording::Stretch& stretch,
                 const recording::Coverage& coverage, const std::string& text,
                 boost::json::object document) {
    if (options.format == OutputFormat::json) {
        document["coverage"] = coverage_json(coverage, stretch);
        fmt::print("{}\n", without_control_characters(boost::json::serialize(document)));
    } else {
        fmt::print("{}{}", text, coverage_text(coverage, stretch, look_of_output()));
    }
    return coverage.damage.empty() ? 0 : 1;
}

int fail_with(const std::string& source, const std::string& error) {
    print_message(error.contains(source) ? error : fmt::format("{}: {}", source, error));
    return 1;
}

/// Until when a recording is played to compare two configurations. With another hold, an alert may
/// fire later than `to`.
WallTime end_of_comparison(WallTime to) {
    constexpr std::chrono::hours enough{1};
    return to > WallTime::max() - enough ? to : to + enough;
}

/// Why `other` can't be compared; empty if it can. The recording may be older than a cluster of
/// `other`. But if one of its clusters is missing there, the name is probably wrong.
std::string trouble_with_names(const config::Config& other, const std::set<std::string>& recorded) {
    auto missing = recorded;
    std::string unknown;
    for (const auto& cluster : other.clusters) {
        if (missing.erase(cluster.name) == 0) unknown = cluster.name;
    }
    if (unknown.empty() || missing.empty()) return {};
    return fmt::format("the recording has no cluster `{}`; it has: {}", unknown,
                       fmt::join(recorded, ", "));
}

}  // namespace

int replay(const Options& asked) {
    auto options = asked;
    const bool compares = !options.config_file.empty() && !options.config_file_is_default;
    std::optional<config::Config> other;
    if (compares) {
        auto loaded = load_checked(options.config_file);
        if (!loaded) {
            for (const auto& error : loaded.error()) fmt::print(stderr, "{}\n", to_string(error));
            return 1;
        }
        other = std::move(loaded->config);
    }
    if (is_running_agent(options.address)) {
        const auto stretch = stretch_of(asked, system_now().wall);
        options.from = stretch.from;
        options.to = stretch.to;
    }
    const recording::Stretch stretch{.from = options.from.value_or(WallTime()),
                                     .to = options.to.value_or(WallTime::max())};
    const auto until = compares ? end_of_comparison(stretch.to) : stretch.to;
    const auto lines = find_lines(options, until);
    if (!lines) return fail_with(options.address, lines.error());
    const auto was = recording::what_happened(*lines, stretch.from, until);
    if (!was) return fail_with(options.address, was.error());
    const auto coverage = was->coverage.within(stretch);
    if (!other) {
        const auto incidents =
            parse_answer(incidents_document(was->report)).at("incidents").as_array();
        auto document = json_of_events(options, stretch, was->events);
        document["incidents"] = incidents;
        return print_result(
            options, stretch, coverage,
            replay_text(*was, stretch, look_of_output()) + incidents_text(incidents),
            std::move(document));
    }
    const auto trouble = trouble_with_names(*other, was->clusters);
    if (!trouble.empty()) return fail_with(options.address, trouble);
    const auto would = recording::what_happened(*lines, stretch.from, until, std::move(other));
    if (!would) return fail_with(options.address, would.error());
    const auto found = differences(*was, *would, stretch);
    auto document = json_of_events(options, stretch, would->events);
    document["differences"] = difference_json(found);
    return print_result(options, stretch, coverage, difference_text(found, look_of_output()),
                        std::move(document));
}

}  // namespace druidwatch::cli
