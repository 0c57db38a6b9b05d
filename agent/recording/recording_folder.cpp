#include "recording/recording_folder.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <memory>
#include <system_error>

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>
#include <zlib.h>

#include "config/values.hpp"

namespace druidwatch::recording {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view ending = ".jsonl.gz";
/// The recording stops if less is free on the disk: others need it, for example the history.
constexpr std::uintmax_t least_free_space = 64 << 20;

std::unexpected<std::string> failed(const std::string& path, int error) {
    return std::unexpected(fmt::format("{}: {}", path, std::system_category().message(error)));
}

}  // namespace

std::expected<std::vector<RecordedFile>, std::string> recorded_files(const std::string& folder) {
    std::vector<RecordedFile> files;
    std::error_code error;
    for (fs::directory_iterator place(folder, error), end; !error && place != end;
         place.increment(error)) {
        const auto& entry = *place;
        const auto name = entry.path().filename().string();
        if (!name.ends_with(ending)) continue;
        const auto begins = config::parse_wall_time(name.substr(0, name.size() - ending.size()));
        std::error_code gone;
        const auto bytes = entry.file_size(gone);
        if (begins && !gone) files.push_back({entry.path().string(), *begins, bytes});
    }
    if (error) return failed(folder, error.value());
    std::ranges::sort(files, {}, &RecordedFile::begins);
    return files;
}

RecordingFolder::RecordingFolder(std::string folder, std::uint64_t limit)
    : folder_(std::move(folder)), limit_(limit) {}

bool RecordingFolder::needs_new_file(WallTime now) const {
    return file_.empty() || bytes_ > std::min(limit_ / least_files, max_file_bytes) ||
           now - began_ > max_file_time || now < began_;
}

std::expected<void, std::string> RecordingFolder::begin_file(std::string_view text, WallTime now) {
    std::error_code error;
    fs::create_directories(folder_, error);
    if (error) return failed(folder_, error.value());
    fs::permissions(folder_, fs::perms::owner_all, error);
    if (!lock_) {
        auto lock = history::FolderLock::take(folder_);
        if (!lock) return std::unexpected(lock.error().what);
        lock_.emplace(*std::move(lock));
        // On a small disk, the oldest files must go before the disk is full.
        const auto disk = fs::space(folder_, error);
        if (!error && disk.capacity > 0) {
            limit_ = std::min<std::uint64_t>(limit_, disk.capacity / 2);
        }
    }
    delete_oldest(now);
    file_ = (fs::path(folder_) / (rfc3339(now) + std::string(ending))).string();
    began_ = now;
    return append(text);
}

std::expected<void, std::string> RecordingFolder::append(std::string_view text) {
    // If this fails, the end of the file may be damaged. So the next text begins a new file.
    const auto path = std::exchange(file_, {});
    std::error_code error;
    const auto space = fs::space(folder_, error);
    if (!error && space.available < least_free_space) return failed(folder_, ENOSPC);
    const int descriptor =
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, S_IRUSR | S_IWUSR);
    if (descriptor < 0) return failed(path, errno);
    const auto file = gzdopen(descriptor, "ab");
    if (file == nullptr) {
        ::close(descriptor);
        return failed(path, ENOMEM);
    }
    errno = 0;
    const bool is_written =
        gzwrite(file, text.data(), static_cast<unsigned>(text.size())) > 0 || text.empty();
    const bool is_closed = gzclose(file) == Z_OK;
    if (!is_written || !is_closed) return failed(path, errno != 0 ? errno : EIO);
    file_ = path;
    bytes_ = fs::file_size(path, error);
    return {};
}

void RecordingFolder::delete_oldest(WallTime now) const {
    auto files = recorded_files(folder_).value_or(std::vector<RecordedFile>());
    // A file from the future was written while the clock was wrong.
    std::ranges::sort(files, {},
                      [&](const auto& file) { return std::pair(file.begins <= now, file.begins); });
    std::uint64_t total = 0;
    for (const auto& file : files) total += file.bytes;
    // The new file grows up to its part of the limit.
    const auto allowed = limit_ - limit_ / least_files;
    for (const auto& file : files) {
        if (total <= allowed) break;
        std::error_code error;
        fs::remove(file.path, error);
        total -= file.bytes;
    }
}

}  // namespace druidwatch::recording
