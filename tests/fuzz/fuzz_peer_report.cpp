#include "fuzz/target.hpp"
#include "watch/peers/peer_report.hpp"

namespace druidwatch::fuzz {

void examine(std::string_view bytes) {
    const auto report = watch::read_peer_report(bytes);
    if (!report) return require_one_line(report.error());
    // An answer from the future would never become too old.
    for (const auto& [cluster, reach] : report->clusters) {
        for (const auto& [node, ago] : reach) require(ago > 0s);
    }
}

}  // namespace druidwatch::fuzz
