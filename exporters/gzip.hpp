#pragma once

#include <memory>
#include <string>
#include <string_view>

namespace druidwatch::exporters {

/// Whether an Accept-Encoding header allows gzip: by its name or by *, and without q=0.
bool accepts_gzip(std::string_view accept_encoding);

/// Compresses a text piece by piece, so that the whole text need not be in memory. It uses ISA-L if
/// the build has it, because zlib takes as long to compress metrics as the agent takes to write
/// them.
class Gzip {
  public:
    /// If the result has at most `expected_bytes`, it is never moved to a larger place in memory.
    explicit Gzip(std::size_t expected_bytes = 0);
    ~Gzip();

    void add(std::string_view text);
    /// Returns all that was added, in the format of gzip.
    std::string finish() &&;

  private:
    struct State;

    std::unique_ptr<State> state_;
    std::string packed_;
};

std::string gzip(std::string_view text);
/// The result is a tenth smaller, and takes many times as long.
std::string gzip_tightly(std::string_view text);
/// Unpacks a result of `gzip`. `size` is the length of its text.
std::string gunzip(std::string_view packed, std::size_t size);

}  // namespace druidwatch::exporters
