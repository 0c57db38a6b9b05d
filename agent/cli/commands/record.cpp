#include <cstdio>

#include <fmt/format.h>
#include <zlib.h>

#include "cli/commands/commands.hpp"
#include "cli/files/saved_recording.hpp"
#include "cli/terminal.hpp"
#include "recording/anonymizer.hpp"
#include "recording/recording_folder.hpp"

namespace druidwatch::cli {
namespace {

/// Replaces the file with its anonymous form.
std::expected<void, std::string> make_anonymous(const std::string& file) {
    const auto other = file + ".part";
    const auto out = gzopen(other.c_str(), "wb");
    if (out == nullptr) return std::unexpected(other + " can't be written");
    bool is_written = true;
    auto done = recording::anonymize(
        {.read = std::bind_front(recording::for_each_line, file)}, [&](const std::string& line) {
            is_written = is_written && gzfwrite(line.data(), line.size(), 1, out) == 1;
        });
    if (gzclose(out) != Z_OK || !is_written || std::rename(other.c_str(), file.c_str()) != 0)
        done = std::unexpected(file + " can't be written");
    std::remove(other.c_str());
    return done;
}

}  // namespace

int record(const Options& options) {
    auto saved = save_recording(options, stretch_of(options, system_now().wall), options.out);
    if (saved && options.anonymous) {
        saved = make_anonymous(options.out);
        if (!saved) std::remove(options.out.c_str());  // it has the names
    }
    if (!saved) {
        print_message(saved.error());
        return 1;
    }
    fmt::print("Saved in {}. To see what happened: druidwatch replay {}\n", options.out,
               options.out);
    return 0;
}

}  // namespace druidwatch::cli
