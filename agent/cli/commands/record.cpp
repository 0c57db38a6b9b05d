#include <cstdio>
#include <sstream>

#include <fmt/format.h>
#include <zlib.h>

#include "cli/commands/commands.hpp"
#include "cli/saved_recording.hpp"
#include "cli/terminal.hpp"
#include "recording/anonymizer.hpp"
#include "recording/frame_reader.hpp"
#include "recording/recording_folder.hpp"

namespace druidwatch::cli {
namespace {

/// How many mistakes the recorded configuration has, if the line has one.
std::size_t mistakes_in(const std::variant<recording::Beginning, recording::Frame>& line) {
    const auto* beginning = std::get_if<recording::Beginning>(&line);
    return beginning ? beginning->refused : 0;
}

/// Whether all lines of `text` that a replay can read can still be read in `other`.
bool is_as_readable(const std::string& text, const std::string& other) {
    recording::FrameReader reader;
    recording::FrameReader other_reader;
    std::istringstream lines(text);
    std::istringstream other_lines(other);
    std::string line;
    std::string other_line;
    while (std::getline(lines, line) && std::getline(other_lines, other_line)) {
        const auto read = reader.read(line);
        const auto other_read = other_reader.read(other_line);
        if (!read) continue;
        if (!other_read || mistakes_in(*other_read) > mistakes_in(*read)) return false;
    }
    return true;
}

/// Replaces the names of all hosts in the file.
std::expected<void, std::string> make_anonymous(const std::string& file) {
    std::string text;
    const auto read = recording::for_each_line(file, [&](std::string_view line) {
        text.append(line).append("\n");
        return true;
    });
    if (!read) return read;
    const auto other = recording::Anonymizer(text).applied_to(text);
    if (!is_as_readable(text, other)) {
        return std::unexpected("a replay could not read the recording without the names of hosts");
    }
    const auto out = gzopen(file.c_str(), "wb");
    const bool is_written =
        out != nullptr && gzfwrite(other.data(), 1, other.size(), out) == other.size();
    if (gzclose(out) == Z_OK && is_written) return {};
    return std::unexpected(file + " can't be written");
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
