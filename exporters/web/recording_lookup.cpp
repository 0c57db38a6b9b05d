#include "exporters/web/recording_lookup.hpp"

#include <filesystem>

#include "exporters/counted.hpp"
#include "exporters/gzip.hpp"
#include "exporters/web/http/awaited.hpp"
#include "recording/past.hpp"

namespace druidwatch::exporters {
namespace {

/// `druidwatch record` takes no longer answer.
constexpr std::size_t longest_answer = 60 << 20;  // bytes
/// How much text is packed at once.
constexpr std::size_t enough_text = 1 << 20;  // bytes

std::expected<std::string, std::string> packed(const std::string& folder, WallTime from,
                                               WallTime to, const std::stop_token& stop) {
    const auto files = recording::recorded_files(folder);
    if (!files) return std::unexpected(files.error());
    auto wanted = recording::files_between(*files, from, to);
    if (wanted.size() == 1 && wanted.front().begins > to) wanted.clear();
    std::string answer;
    // A text that grows would need twice the memory.
    answer.reserve(longest_answer + enough_text);
    std::string text;
    const auto pack = [&] {
        answer += gzip(text);
        text.clear();
        return answer.size() <= longest_answer && !stop.stop_requested();
    };
    for (const auto& file : wanted) {
        // Packed anew, because the end of a file may be damaged.
        bool is_packed = true;
        const auto read = recording::for_each_line(file.path, [&](std::string_view line) {
            text.append(line).append("\n");
            return is_packed = text.size() < enough_text || pack();
        });
        if (!read)
            text += recording::line_of_damage(std::filesystem::path(file.path).filename().string() +
                                              ": " + read.error());
        if (!is_packed)
            return std::unexpected("this is more than the limit of 60 MiB: ask for a shorter time");
    }
    if (!text.empty()) pack();
    if (answer.empty()) return std::unexpected("nothing was recorded then");
    return answer;
}

/// Ends when nobody waits for its answer any more.
struct Search {
    Search() = default;
    ~Search() { stop.request_stop(); }
    Search(const Search&) = delete;
    Search& operator=(const Search&) = delete;

    std::stop_source stop;
};

}  // namespace

template <class T, class Work>
RecordingLookup::Answer<T> RecordingLookup::on_thread(HasLeft has_left, Work work) {
    using Result = std::expected<T, std::string>;
    if (folder_.empty()) {
        co_return std::unexpected(
            "this agent records nothing, because its configuration has no `storage`, or because "
            "`recording_size` is 0B");
    }
    Search search;
    const auto begin = [&](std::function<void(Result)> done) {
        // A thread that hangs at the disk is left behind at the end.
        background_.run(net::Background::Ending::may_be_abandoned,
                        [work = std::move(work), stop = search.stop.get_token(), shared = shared_,
                         done = std::move(done)] {
                            const std::lock_guard turn(shared->one_at_a_time);
                            auto result = work(stop);
                            const std::lock_guard lock(shared->mutex);
                            if (!shared->is_stopped) done(std::move(result));
                        });
    };
    co_return co_await awaited<Result>(begin, [&] {
        if (has_left()) search.stop.request_stop();
    });
}

RecordingLookup::Answer<watch::SnapshotPtr> RecordingLookup::snapshot_at(WallTime at,
                                                                         HasLeft has_left) {
    if (last_ && last_->at == at) co_return last_->snapshot;
    last_.reset();
    const Counted counted(under_way_);
    auto found = co_await on_thread<watch::SnapshotPtr>(
        std::move(has_left), [folder = folder_, at](const std::stop_token& stop) {
            return recording::snapshot_at(folder, at, stop);
        });
    if (found) last_ = {at, *found};
    co_return found;
}

std::shared_ptr<const void> RecordingLookup::begin_download() {
    const auto download = std::make_shared<const int>();
    download_ = download;
    return download;
}

RecordingLookup::Answer<std::string> RecordingLookup::recorded(WallTime from, WallTime to,
                                                               HasLeft has_left) {
    last_.reset();
    download_bytes_ = longest_answer;
    auto pack = [folder = folder_, from, to](const std::stop_token& stop) {
        return packed(folder, from, to, stop);
    };
    auto answer = co_await on_thread<std::string>(std::move(has_left), std::move(pack));
    download_bytes_ = answer ? answer->size() : 0;
    co_return answer;
}

void RecordingLookup::stop() {
    const std::lock_guard lock(shared_->mutex);
    shared_->is_stopped = true;
}

}  // namespace druidwatch::exporters
