#include "recording/past.hpp"

#include <algorithm>
#include <filesystem>
#include <map>

#include <boost/json/parse.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "recording/json_codec.hpp"
#include "recording/microseconds.hpp"
#include "watch/event_detector.hpp"
#include "watch/part_recorder.hpp"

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
    // If the file can't be read, the time in its name counts.
    std::ignore = for_each_line(file.path, [&](std::string_view line) {
        const auto first = parse_json(line);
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

/// Reads the lines of a recording, gives those up to a moment to a replay, and notes what they
/// cover.
class Player {
  public:
    Player(Replay& replay, WallTime until, ReadLimits limits, std::stop_token stop)
        : replay_(replay), until_(until), limits_(limits), stop_(std::move(stop)) {}

    void play(const Source& source) {
        // A file has at most some hundred lines. This ends an endless input.
        constexpr std::size_t most_skipped = 10'000;
        if (is_over_) return;
        FrameReader reader(limits_);
        std::size_t number = 1;
        std::size_t last_read = 0;
        bool is_damaged = false;
        const auto note = [&](const std::string& why) {
            if (std::exchange(is_damaged, true)) return;
            coverage_.damage.push_back(fmt::format("{}{}line {}: {}", source.name,
                                                   source.name.empty() ? "" : ", ", number, why));
        };
        const auto take_line = [&](std::string_view line) {
            if (trimmed(line).empty()) {
                // Editors and mail programs add such lines.
            } else if (auto read = reader.read(line)) {
                std::visit([this](auto& one) { take(std::move(one)); }, *read);
                is_damaged = false;
                last_read = number;
            } else {
                note(read.error());
            }
            is_over_ = is_over_ || stop_.stop_requested();
            return ++number - last_read < most_skipped && !is_over_;
        };
        if (const auto read = source.read(take_line, limits_); !read) note(read.error());
        if (number - last_read >= most_skipped)
            note(fmt::format("{} empty lines are the limit", most_skipped));
    }

    std::expected<Coverage, std::string> result() const {
        if (has_begun_) return coverage_;
        if (!coverage_.damage.empty()) return std::unexpected(coverage_.damage.front());
        return std::unexpected(begins_ ? "the recording begins at " + rfc3339(*begins_)
                                       : "the recording is empty");
    }

  private:
    void take(Beginning beginning) {
        begins_ = begins_.value_or(beginning.at.wall);
        last_line_ = beginning.at.mono;
        beginning_ = std::move(beginning);
        if (beginning_->at.wall <= until_) begin();
    }

    void begin() {
        replay_.begin(*std::exchange(beginning_, {}));
        has_begun_ = true;
    }

    void take(const Frame& frame) {
        const auto length = frame.at.mono - std::exchange(last_line_, frame.at.mono);
        const auto from = frame.at + -length;
        // The clock may have been ahead. So later lines can be of an earlier time.
        if (from.wall > until_) return;
        if (beginning_) {
            beginning_->at = from;
            begin();
        }
        replay_.play(frame, until_);
        if (length >= 0s && length <= longest_gap) coverage_.add({from.wall, frame.at.wall});
        is_over_ = frame.at.wall > until_;
    }

    Replay& replay_;
    WallTime until_;
    ReadLimits limits_;
    std::stop_token stop_;
    Coverage coverage_;
    std::optional<Beginning> beginning_;  ///< until the replay has it
    std::optional<WallTime> begins_;
    Monotonic last_line_;
    bool has_begun_ = false;
    bool is_over_ = false;
};

std::string nothing_recorded(const Coverage& coverage) {
    if (!coverage.damage.empty())
        return "the recording of that time can't be read: " + coverage.damage.back();
    if (coverage.recorded.empty()) return "nothing was recorded then";
    return "nothing was recorded then; the last answers are of " +
           rfc3339(coverage.recorded.back().to);
}

}  // namespace

Lines lines_of(const std::vector<RecordedFile>& files) {
    Lines lines;
    for (const auto& file : files)
        lines.push_back({std::filesystem::path(file.path).filename(),
                         std::bind_front(for_each_line, file.path)});
    return lines;
}

Lines lines_of(std::string text) {
    auto read = [text = std::move(text)](const TakeLine& take, ReadLimits) {
        for (std::string_view rest = text; !rest.empty() && take(take_line(rest));) {
        }
        return std::expected<void, std::string>();
    };
    return {{.read = std::move(read)}};
}

std::vector<RecordedFile> files_between(std::vector<RecordedFile> files, WallTime from,
                                        WallTime to) {
    const auto needed = from - warm_up;
    keep_near(files, needed, to);
    sort_as_written(files);
    // A later file in between stays: the clock may have been corrected while it was written.
    while (files.size() > 1 && files.back().begins > to) files.pop_back();
    const auto is_over = [&](const RecordedFile& file, const RecordedFile& next) {
        // After a jump of the clock, the next file does not tell when this one ended.
        const bool has_jumped = next.begins < file.begins;
        return (has_jumped ? file.begins + RecordingFolder::max_file_time : next.begins) <= needed;
    };
    auto first = files.begin();
    while (first != files.end() && first + 1 != files.end() && is_over(*first, first[1])) ++first;
    return {first, files.end()};
}

std::expected<Coverage, std::string> play(const Lines& lines, WallTime until, Replay& replay,
                                          ReadLimits limits, const std::stop_token& stop) {
    Player player(replay, until, limits, stop);
    for (const auto& source : lines) player.play(source);
    return player.result();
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
    // The running agent does this, beside its work. With 10,000 data sources, a line has 4 MB.
    constexpr ReadLimits limits{
        .line_bytes = 16 << 20, .values = 1'000'000, .answers = 100'000, .checks = 12'000};
    Replay replay({});
    replay.show_only(at);
    const auto played = play(lines, at, replay, limits, stop);
    if (stop.stop_requested()) return std::unexpected("the look-up was stopped");
    if (!played) return std::unexpected(played.error());
    auto found = std::make_shared<const watch::Snapshot>(replay.snapshot());
    // The last seconds may not be written yet.
    const auto tolerated = played->damage.empty() ? longest_gap : 0s;
    if (at - found->taken.wall > tolerated) return std::unexpected(nothing_recorded(*played));
    return found;
}

std::expected<Happened, std::string> what_happened(const Lines& lines, WallTime from, WallTime to,
                                                   std::optional<config::Config> other) {
    Happened happened;
    watch::EventDetector detector;
    watch::PartRecorder parts;
    incidents::ReportBuilder report({from, to});
    std::shared_ptr<const config::Config> config;
    bool was_before = true;
    Replay replay(
        [&](const watch::Snapshot& snapshot) {
            for (auto& event : detector.new_events(snapshot)) {
                report.take(event);
                // Events of the same moment keep their order.
                const auto place =
                    std::ranges::upper_bound(happened.events, event.at, {}, &history::Event::at);
                happened.events.insert(place, std::move(event));
            }
            for (const auto& event : parts.new_events(snapshot)) report.take(event);
            if (std::exchange(was_before, snapshot.taken.wall < from) && !was_before) {
                happened.firing = firing_before(from, snapshot);
            }
            if (std::exchange(config, snapshot.config) == snapshot.config) return;
            for (const auto& cluster : config->clusters) happened.clusters.insert(cluster.name);
        },
        std::move(other));
    const auto played = play(lines, to, replay);
    if (!played) return std::unexpected(played.error());
    happened.coverage = played->within({from, to});
    if (happened.coverage.recorded.empty()) return std::unexpected(nothing_recorded(*played));
    const auto last = replay.snapshot();
    happened.end = last.taken.wall;
    happened.report = std::move(report).finish(happened.end);
    std::ranges::copy_if(
        last.alerts(), std::back_inserter(happened.pending),
        [](const alerting::Alert& alert) { return alert.state == alerting::AlertState::pending; });
    return happened;
}

}  // namespace druidwatch::recording
