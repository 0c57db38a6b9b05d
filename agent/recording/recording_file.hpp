#pragma once

#include <cstddef>
#include <expected>
#include <functional>
#include <string>
#include <string_view>

namespace druidwatch::recording {

/// Bounds the memory that a recording can take while it is read.
struct ReadLimits {
    std::size_t line_bytes = 60 << 20;
    std::size_t values = 2'000'000;   ///< of JSON, in a line
    std::size_t answers = 1'000'000;  ///< in a line
    std::size_t checks = 200'000;     ///< checks of all nodes, in a file
};

/// Returns whether to go on.
using TakeLine = std::function<bool(std::string_view)>;

/// Reads a file of text or gzip line by line, without BOM and line ends. The error says why the
/// rest of the file can't be read.
std::expected<void, std::string> for_each_line(const std::string& path, const TakeLine& take,
                                               ReadLimits limits = {});

}  // namespace druidwatch::recording
