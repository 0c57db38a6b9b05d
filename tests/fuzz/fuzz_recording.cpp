#include <sys/mman.h>
#include <unistd.h>

#include "fuzz/target.hpp"
#include "recording/frame_reader.hpp"

namespace druidwatch::fuzz {

void examine(std::string_view bytes) {
    static const int file = memfd_create("recording", 0);
    require(ftruncate(file, 0) == 0 &&
            pwrite(file, bytes.data(), bytes.size(), 0) == std::ssize(bytes));
    constexpr recording::ReadLimits limits{.line_bytes = 1 << 20, .answers = 10'000};
    recording::FrameReader reader(limits);
    const auto take = [&](std::string_view line) {
        require(line.size() <= limits.line_bytes);
        const auto read = reader.read(line);
        std::size_t repetitions = 0;
        if (const auto* frame = read ? std::get_if<recording::Frame>(&*read) : nullptr) {
            for (const auto& event : frame->recorded) repetitions += event.times - 1;
        }
        require(repetitions <= limits.answers);
        return read.has_value();
    };
    const auto read =
        recording::for_each_line("/proc/self/fd/" + std::to_string(file), take, limits);
    if (!read) require_one_line(read.error());
}

}  // namespace druidwatch::fuzz
