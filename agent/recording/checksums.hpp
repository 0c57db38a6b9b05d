#pragma once

#include <string>
#include <string_view>

#include <boost/json.hpp>

namespace druidwatch::recording {

/// Writes or checks the field "crc" at the end of each line. It is the CRC-32 of all lines since
/// the first one of the file, each up to this field. So it also shows that a line is missing. The
/// checksum of gzip is not enough: it comes after many lines, and people unpack their files.
///
///     {"at":20000000,"wall":1766494166000000,"clusters":{},"crc":"1c291ca3"}
class Checksums {
  public:
    /// Returns the line with its checksum and its line end.
    std::string line_of(const boost::json::object& object);

    /// Earlier releases wrote no checksums. A file has one in each line, or in none.
    bool is_right(std::string_view line, bool begins_file);

  private:
    std::string ending_for(std::string_view text, bool begins_file);

    unsigned long sum_ = 0;
    bool is_expected_ = false;
};

/// A line that stands for a part that could not be read while a recording was copied.
std::string line_of_damage(std::string_view why);

}  // namespace druidwatch::recording
