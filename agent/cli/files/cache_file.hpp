#pragma once

#include <filesystem>
#include <optional>
#include <string>

// Small files in which a command keeps something for its next run. If they can't be read or
// written, the command works without them.

namespace druidwatch::cli {

/// druidwatch/FOLDER/NAME.json in the user's cache: $XDG_CACHE_HOME or ~/.cache. nullopt if there
/// is no cache, or if the name is empty.
std::optional<std::filesystem::path> path_in_cache(const std::string& folder, std::string name);

/// Empty if there is no such file.
std::string text_of_file(const std::filesystem::path& path);

/// Removes the file if the text is empty.
void replace_file(const std::filesystem::path& path, const std::string& text);

/// Times of the monotonic clock count only as long as this is the same.
std::string this_boot();

}  // namespace druidwatch::cli
