#include "recording/recording_file.hpp"

#include <array>
#include <cerrno>
#include <cstdio>
#include <memory>
#include <system_error>

#include <fmt/format.h>
#include <zlib.h>

namespace druidwatch::recording {

namespace {

using namespace std::string_view_literals;
using Chunk = std::array<char, 1 << 16>;

constexpr auto gzip_magic = "\x1f\x8b"sv;

/// Turns the bytes of a file into lines. It does not use `gzread`, which ends without an error if
/// the header of a later gzip stream is damaged.
class LineReader {
  public:
    LineReader(const TakeLine& take, std::size_t limit) : take_(take), limit_(limit) {
        constexpr int only_gzip = 16;
        inflateInit2(&stream_, MAX_WBITS + only_gzip);
    }
    ~LineReader() { inflateEnd(&stream_); }
    LineReader(const LineReader&) = delete;
    LineReader& operator=(const LineReader&) = delete;

    std::expected<void, std::string> read(std::FILE* file) {
        Chunk chunk;
        const auto next = [&] {
            return std::string_view(chunk.data(), std::fread(chunk.data(), 1, chunk.size(), file));
        };
        auto bytes = next();
        const bool is_packed = bytes.starts_with(gzip_magic);
        for (; goes_on_ && !bytes.empty(); bytes = next()) is_packed ? unpack(bytes) : split(bytes);
        if (std::ferror(file) != 0) fail(std::generic_category().message(errno));
        if (stream_.total_in > 0) fail("the file is cut off");
        if (goes_on_ && !line_.empty()) end_line();
        return result_;
    }

  private:
    void unpack(std::string_view bytes) {
        stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
        stream_.avail_in = static_cast<uInt>(bytes.size());
        Chunk text;
        do {
            stream_.next_out = reinterpret_cast<Bytef*>(text.data());
            stream_.avail_out = text.size();
            const int code = inflate(&stream_, Z_NO_FLUSH);
            if (code < 0 && code != Z_BUF_ERROR)
                return fail(fmt::format("its gzip data is damaged ({})",
                                        stream_.msg ? stream_.msg : zError(code)));
            split({text.data(), text.size() - stream_.avail_out});
            if (code == Z_STREAM_END) inflateReset(&stream_);
        } while (goes_on_ && (stream_.avail_in > 0 || stream_.avail_out == 0));
    }

    void split(std::string_view text) {
        while (goes_on_ && !text.empty()) {
            const auto part = text.substr(0, text.find_first_of("\r\n"));
            if (line_.size() + part.size() > limit_)
                return fail(fmt::format("a line is longer than the limit of {} MiB", limit_ >> 20));
            line_ += part;
            if (part.size() == text.size()) return;
            text.remove_prefix(part.size());
            text.remove_prefix(text.starts_with("\r\n") ? 2 : 1);
            end_line();
        }
    }

    void end_line() {
        constexpr auto bom = "\xef\xbb\xbf"sv;
        goes_on_ = take_(std::string_view(line_).substr(line_.starts_with(bom) ? bom.size() : 0));
        line_.clear();
    }

    void fail(std::string why) {
        if (std::exchange(goes_on_, false)) result_ = std::unexpected(std::move(why));
    }

    const TakeLine& take_;
    std::size_t limit_;
    z_stream stream_{};
    std::string line_;
    bool goes_on_ = true;
    std::expected<void, std::string> result_;
};

}  // namespace

std::expected<void, std::string> for_each_line(const std::string& path, const TakeLine& take,
                                               ReadLimits limits) {
    const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "rbe"),
                                                               std::fclose);
    if (!file) return std::unexpected(std::generic_category().message(errno));
    return LineReader(take, limits.line_bytes).read(file.get());
}

}  // namespace druidwatch::recording
