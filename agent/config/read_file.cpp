#include "config/read_file.hpp"

#include <array>
#include <cerrno>
#include <fstream>

namespace druidwatch::config {

std::expected<std::string, int> read_file(const std::string& path, std::size_t most_bytes) {
    std::ifstream file(path, std::ios::binary);
    std::string text;
    std::array<char, 16 << 10> part{};
    while (file) {
        file.read(part.data(), part.size());
        text.append(part.data(), static_cast<std::size_t>(file.gcount()));
        if (text.size() > most_bytes) return std::unexpected(EFBIG);
    }
    if (!file.eof()) return std::unexpected(errno);  // a folder can be opened, but not read
    return text;
}

}  // namespace druidwatch::config
