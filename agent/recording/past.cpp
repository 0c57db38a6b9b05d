#include "recording/past.hpp"

#include <algorithm>
#include <map>

#include <boost/json/parse.hpp>
#include <fmt/format.h>

#include "recording/json_codec.hpp"
#include "recording/microseconds.hpp"
#include "watch/event_detector.hpp"

namespace druidwatch::recording {
namespace {

/// The alerts that fire in this snapshot and fired before `at`.
std::vector<history::Event> firing_before(WallTime at, const watch::Snapshot& snapshot) {
    // For a new detector, everything is news.
    auto events = watch::EventDetector().new_events(snapshot);
    std::erase_if(events, [&](const history::Event& event) {
        return kind_of(event) != history::Kind::alert_fired || event.at >= at;
    });
    return events;
}

/// When a file was written: in which run of the agent, and how long after its start.
struct Written {
    WallTime last_of_run;  ///< when the newest file of this run begins
    std::int64_t started = 0;
    std::int64_t at = 0;

    auto operator<=>(const Written&) const = default;
};

Written written(const RecordedFile& file) {
    Written when{.started = microseconds_of(file.begins)};
    for_each_line(file.path, [&](std::string_view line) {
        boost::system::error_code error;
        const auto first = json::parse(json::string_view(line.data(), line.size()), error);
        const auto* fields = first.if_object();
        if (!fields) return false;
        if (const auto* started = fields->if_contains("started")) read_json(*started, when.started);
        if (const auto* at = fields->if_contains("at")) read_json(*at, when.at);
        return false;
    });
    return when;
}

/// Removes the files that begin long before or after a time. A recording of a year has 17,000
/// files, and a slow disk would need minutes to read the first line of each.
void keep_near(std::vector<RecordedFile>& files, WallTime from, WallTime to) {
    // If the clock jumped by less than this, the files that belong together stay together.
    constexpr std::chrono::hours margin{24};
    auto last =
        std::ranges::find_if(files, [&](const auto& file) { return file.begins - margin > to; });
    if (last == files.begin() && last != files.end()) ++last;  // tells when the recording begins
    files.erase(last, files.end());
    auto first = std::ranges::upper_bound(files, from - margin, {}, &RecordedFile::begins);
    if (first != files.begin()) --first;  // this one has begun before, and may go on
    files.erase(files.begin(), first);
}

/// The names of the files have the wall clock's time, which may jump back while the agent runs.
void sort_as_written(std::vector<RecordedFile>& files) {
    std::map<std::int64_t, WallTime> last_of_run;
    std::vector<std::pair<Written, RecordedFile>> all;
    for (auto& file : files) {
        all.emplace_back(written(file), std::move(file));
        auto& last = last_of_run[all.back().first.started];
        last = std::max(last, all.back().second.begins);
    }
    for (auto& [when, file] : all) when.last_of_run = last_of_run[when.started];
    std::ranges::sort(all, {}, [](const auto& one) { return one.first; });
    files.clear();
    for (auto& [when, file] : all) files.push_back(std::move(file));
}

}  // namespace

Lines lines_of(std::vector<RecordedFile> files) {
    return [files = std::move(files)](const auto& take) -> std::expected<void, std::string> {
        for (const auto& file : files) {
            bool goes_on = true;
            const auto read = for_each_line(
                file.path, [&](std::string_view line) { return goes_on = take(line); });
            if (!read) return read;
            if (!goes_on) break;
        }
        return {};
    };
}

Lines lines_of(std::string text) {
    return [text = std::move(text)](const auto& take) -> std::expected<void, std::string> {
        std::string_view rest = text;
        while (!rest.empty()) {
            const auto end = std::min(rest.find('\n'), rest.size());
            if (!take(rest.substr(0, end))) break;
            rest.remove_prefix(std::min(end + 1, rest.size()));
        }
        return {};
    };
}

std::vector<RecordedFile> files_between(std::vector<RecordedFile> files, WallTime from,
                                        WallTime to) {
    const auto needed = from - warm_up;
    keep_near(files, needed, to);
    sort_as_written(files);
    const auto is_over = [&](const RecordedFile& file, const RecordedFile& next) {
        // After a jump of the clock, the next file does not tell when this one ended.
        const bool has_jumped = next.begins < file.begins;
        return (has_jumped ? file.begins + RecordingFolder::max_file_time : next.begins) <= needed;
    };
    auto first = files.begin();
    while (first != files.end() && first + 1 != files.end() && is_over(*first, first[1])) ++first;
    return {first, files.end()};
}

std::expected<void, std::string> play(const Lines& lines, WallTime until, Replay& replay) {
    FrameReader reader;
    std::string trouble = "the recording is empty";
    bool has_begun = false;
    bool was_played = false;
    const auto read = lines([&](std::string_view line) {
        const auto recorded = reader.read(line);
        if (!recorded) {
            trouble = recorded.error();
            has_begun = false;  // without this line, those that follow in the file can't be read
            return true;
        }
        if (const auto* beginning = std::get_if<Beginning>(&*recorded)) {
            if (beginning->at.wall > until) {
                trouble = fmt::format("the recording begins at {}", rfc3339(beginning->at.wall));
                return false;
            }
            replay.begin(*beginning);
            has_begun = was_played = true;
            return true;
        }
        const auto& frame = std::get<Frame>(*recorded);
        if (has_begun) replay.play(frame, until);
        return frame.at.wall <= until;
    });
    if (was_played) return {};
    return std::unexpected(read ? trouble : read.error());
}

std::expected<watch::SnapshotPtr, std::string> snapshot_at(const std::string& folder, WallTime at,
                                                           const std::stop_token& stop) {
    const auto files = recorded_files(folder);
    if (!files) return std::unexpected(files.error());
    if (files->empty()) return std::unexpected("there is no recording yet");
    if (at < files->front().begins) {
        return std::unexpected(
            fmt::format("the recording begins at {}", rfc3339(files->front().begins)));
    }
    const auto lines = lines_of(files_between(*files, at, at));
    const Lines lines_until_stop = [&](const auto& take) {
        return lines([&](std::string_view line) { return !stop.stop_requested() && take(line); });
    };
    Replay replay({});
    replay.show_only(at);
    const auto played = play(lines_until_stop, at, replay);
    if (stop.stop_requested()) return std::unexpected("the look-up was stopped");
    if (!played) return std::unexpected(played.error());
    auto found = std::make_shared<const watch::Snapshot>(replay.snapshot());
    if (at - found->taken.wall > longest_gap) {
        return std::unexpected(fmt::format("nothing was recorded then; the last answers are of {}",
                                           rfc3339(found->taken.wall)));
    }
    return found;
}

std::expected<Happened, std::string> what_happened(const Lines& lines, WallTime from, WallTime to,
                                                   std::optional<config::Config> other) {
    Happened happened;
    watch::EventDetector detector;
    std::shared_ptr<const config::Config> config;
    bool was_before = true;
    Replay replay(
        [&](const watch::Snapshot& snapshot) {
            std::ranges::move(detector.new_events(snapshot), std::back_inserter(happened.events));
            if (std::exchange(was_before, snapshot.taken.wall < from) && !was_before) {
                happened.firing = firing_before(from, snapshot);
            }
            if (std::exchange(config, snapshot.config) == snapshot.config) return;
            for (const auto& cluster : config->clusters) happened.clusters.insert(cluster.name);
        },
        std::move(other));
    if (const auto played = play(lines, to, replay); !played) {
        return std::unexpected(played.error());
    }
    std::ranges::sort(happened.events, {}, &history::Event::at);
    const auto last = replay.snapshot();
    happened.end = last.taken.wall;
    std::ranges::copy_if(last.alerts, std::back_inserter(happened.pending), [](const auto& alert) {
        return alert.state == alerting::AlertState::pending;
    });
    return happened;
}

}  // namespace druidwatch::recording
