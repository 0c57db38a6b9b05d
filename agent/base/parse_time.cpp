#include "base/parse_time.hpp"

#include <string>

#include <boost/algorithm/string/case_conv.hpp>
#include <cctz/time_zone.h>

namespace druidwatch {

std::optional<std::chrono::sys_time<std::chrono::milliseconds>> parse_time(std::string_view text) {
    // A space in a format also matches no space. Servers use the first format.
    static const std::string formats[] = {"%E4Y-%m-%dT%H:%M:%E*S %Ez", "%E4Y-%m-%d %H:%M:%E*S %Ez",
                                          "%E4Y-%m-%dT%H:%M %Ez", "%E4Y-%m-%d %H:%M %Ez"};
    // RFC 3339 also allows a small t.
    auto written = boost::to_upper_copy(std::string(text), std::locale::classic());
    if (written.ends_with("UTC")) written.replace(written.size() - 3, 3, "Z");
    std::chrono::sys_time<std::chrono::milliseconds> time;
    for (const auto& format : formats) {
        if (cctz::parse(format, written, cctz::utc_time_zone(), &time)) return time;
    }
    return {};
}

}  // namespace druidwatch
