#include "alerting/webhooks/told_by_peers.hpp"

#include <boost/json/value_from.hpp>
#include <boost/json/value_to.hpp>

namespace druidwatch::alerting {

const Told* ToldByPeers::last_about(const LabelSet& alert) const {
    const Told* last = nullptr;
    for (const auto* list : lists) {
        const auto found = list->find(alert);
        if (found != list->end() && (!last || found->second.number > last->number))
            last = &found->second;
    }
    return last;
}

ToldByPeers PeersOfWebhooks::of(const std::string& receiver, const std::string& cluster,
                                Monotonic now) const {
    ToldByPeers peers;
    for (const auto& [name, report] : reports_) {
        const auto list = report.told.find(receiver);
        if (now - report.asked > counts_for || list == report.told.end() ||
            !report.clusters.contains(cluster))
            continue;
        peers.lists.push_back(&list->second);
        if (report.sends_first) ++peers.senders_before;
    }
    return peers;
}

///     {"5e1f09ac": [{"labels": {"alertname": "DruidHaIncident", ...}, "number": 3, "fires": true,
///                    "faults": ["critical role/NoLeader "], "step": "..."}]}
boost::json::object json_of(const ToldByReceiver& told) {
    boost::json::object written;
    for (const auto& [receiver, alerts] : told) {
        auto& list = written[receiver].emplace_array();
        for (const auto& [labels, one] : alerts)
            list.push_back(
                boost::json::object{{"labels", boost::json::value_from(labels)},
                                    {"number", one.number},
                                    {"fires", one.state == AlertState::firing},
                                    {"faults", boost::json::value_from(one.topics.faults)},
                                    {"step", one.topics.step}});
    }
    return written;
}

ToldByReceiver read_told(const boost::json::value& written) {
    using boost::json::value_to;
    ToldByReceiver told;
    for (const auto& [receiver, list] : written.as_object()) {
        auto& alerts = told[receiver];
        for (const auto& one : list.as_array())
            alerts[value_to<LabelSet>(one.at("labels"))] = {
                value_to<std::int32_t>(one.at("number")),
                one.at("fires").as_bool() ? AlertState::firing : AlertState::resolved,
                {value_to<std::set<std::string>>(one.at("faults")),
                 value_to<std::string>(one.at("step"))}};
    }
    return told;
}

}  // namespace druidwatch::alerting
