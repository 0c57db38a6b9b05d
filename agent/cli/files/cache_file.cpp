#include "cli/files/cache_file.hpp"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iterator>

#include <unistd.h>

namespace druidwatch::cli {

namespace fs = std::filesystem;

std::optional<fs::path> path_in_cache(const std::string& folder, std::string name) {
    fs::path cache;
    if (const char* chosen = std::getenv("XDG_CACHE_HOME"); chosen && *chosen) {
        cache = chosen;
    } else if (const char* home = std::getenv("HOME"); home && *home) {
        cache = fs::path(home) / ".cache";
    }
    if (cache.empty() || name.empty()) return {};
    std::ranges::replace(name, '/', '+');
    return cache / "druidwatch" / folder / (name + ".json");
}

std::string text_of_file(const fs::path& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
}

std::string this_boot() { return text_of_file("/proc/sys/kernel/random/boot_id"); }

void replace_file(const fs::path& path, const std::string& text) {
    std::error_code error;
    if (text.empty()) {
        fs::remove(path, error);
        return;
    }
    fs::create_directories(path.parent_path(), error);
    // Two runs may end at the same time.
    auto partial = path;
    partial += "." + std::to_string(getpid());
    std::ofstream(partial, std::ios::binary) << text;
    fs::rename(partial, path, error);
    if (error) fs::remove(partial, error);
}

}  // namespace druidwatch::cli
