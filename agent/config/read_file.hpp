#pragma once

#include <expected>
#include <string>

namespace druidwatch::config {

/// Reads the whole file. Returns `errno` if it can't be read, and EFBIG if it has more than
/// `most_bytes`.
std::expected<std::string, int> read_file(const std::string& path, std::size_t most_bytes);

}  // namespace druidwatch::config
