#include "alerting/delivery/sent_by_peers.hpp"

#include <algorithm>
#include <utility>

namespace druidwatch::alerting {

void SentByPeers::hear(const std::string& peer, std::set<LabelSet> alerts, Monotonic asked) {
    reports_[peer] = {std::move(alerts), asked};
}

PeerAlerts SentByPeers::alerts(Monotonic now) const {
    PeerAlerts all;
    for (const auto& [peer, report] : reports_) {
        if (now - report.asked > cluster::PeerObservation::fresh_for) continue;
        all.labels.insert(report.alerts.begin(), report.alerts.end());
        all.asked = std::min(all.asked.value_or(report.asked), report.asked);
    }
    return all;
}

}  // namespace druidwatch::alerting
