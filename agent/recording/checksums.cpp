#include "recording/checksums.hpp"

#include <fmt/format.h>
#include <zlib.h>

#include "base/utf8.hpp"

namespace druidwatch::recording {

std::string Checksums::ending_for(std::string_view text, bool begins_file) {
    sum_ =
        crc32_z(begins_file ? 0 : sum_, reinterpret_cast<const Bytef*>(text.data()), text.size());
    return fmt::format(R"(,"crc":"{:08x}"}})", sum_);
}

std::string Checksums::line_of(const boost::json::object& object) {
    // Errors of servers are quoted, and these may be no UTF-8.
    auto text = as_utf8(boost::json::serialize(object));
    text.pop_back();
    return text + ending_for(text, object.contains("format")) + '\n';
}

bool Checksums::is_right(std::string_view line, bool begins_file) {
    const auto field = line.rfind(R"(,"crc":")");
    if (begins_file) is_expected_ = field != line.npos;
    if (field == line.npos) return !is_expected_;
    return line.substr(field) == ending_for(line.substr(0, field), begins_file);
}

std::string line_of_damage(std::string_view why) {
    return boost::json::serialize(boost::json::object{{"damaged", why}}) + '\n';
}

}  // namespace druidwatch::recording
