#include "exporters/process_usage.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

namespace druidwatch::exporters {
namespace {

/// The fields of /proc/self/stat from the third on. The second is the program's name, which may
/// have spaces. A field that is no number counts as 0.
///
///     4711 (druidwatch) S 1 4711 4711 0 -1 4194560 1923 0 0 0 52 31 0 0 20 0 5 0 81520 ...
std::vector<double> stat_fields() {
    std::array<char, 1024> bytes{};
    const int file = open("/proc/self/stat", O_RDONLY | O_CLOEXEC);
    if (file < 0) return {};
    const auto count = read(file, bytes.data(), bytes.size());
    close(file);
    const std::string_view line(bytes.data(),
                                static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    const auto name_end = line.rfind(") ");
    if (name_end == std::string_view::npos) return {};
    std::vector<double> fields;
    for (auto at = name_end + 1; at != std::string_view::npos; at = line.find(' ', at + 1)) {
        std::uint64_t number = 0;
        std::from_chars(line.data() + at + 1, line.data() + line.size(), number);
        fields.push_back(static_cast<double>(number));
    }
    return fields;
}

std::optional<double> boot_time() {
    std::ifstream file("/proc/stat");
    for (std::string line; std::getline(file, line);) {
        if (line.starts_with("btime ")) return std::stod(line.substr(6));
    }
    return {};
}

std::optional<double> count_descriptors() {
    // Since Linux 6.2, the size of this folder is their number. Before, it was always 0.
    struct stat folder{};
    if (stat("/proc/self/fd", &folder) == 0 && folder.st_size > 0) {
        return static_cast<double>(folder.st_size);
    }
    std::error_code error;
    double count = 0;
    for (std::filesystem::directory_iterator at("/proc/self/fd", error), end; !error && at != end;
         at.increment(error)) {
        ++count;
    }
    if (error) return {};
    return count - 1;  // without the descriptor that reads this folder
}

}  // namespace

ProcessUsage read_process_usage() {
    ProcessUsage usage;
    const auto ticks = static_cast<double>(sysconf(_SC_CLK_TCK));
    const auto fields = stat_fields();
    // proc(5) counts the fields from 1, and `fields` begins with the third.
    const auto field = [&](std::size_t number) { return fields[number - 3]; };
    constexpr std::size_t utime = 14, stime = 15, starttime = 22, vsize = 23, rss = 24;
    if (fields.size() > rss - 3) {
        usage.cpu_seconds = (field(utime) + field(stime)) / ticks;
        usage.virtual_bytes = field(vsize);
        usage.resident_bytes = field(rss) * static_cast<double>(sysconf(_SC_PAGESIZE));
        static const auto booted = boot_time();  // the kernel takes long to write /proc/stat
        if (booted) usage.started = *booted + field(starttime) / ticks;
    }
    usage.open_descriptors = count_descriptors();
    rlimit limit{};
    if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        usage.max_descriptors = static_cast<double>(limit.rlim_cur);
    }
    return usage;
}

}  // namespace druidwatch::exporters
