#pragma once

#include <map>
#include <set>

#include <boost/json/object.hpp>

#include "alerting/webhooks/notification.hpp"

namespace druidwatch::alerting {

/// What one receiver was last told about one alert or incident, by this agent or by a peer.
struct Told {
    /// Grows with each message about the alert, whichever agent sends it. So the agents need no
    /// common clock to know which message was the last one.
    std::int64_t number = 0;
    AlertState state = AlertState::resolved;
    Topics topics{};  ///< of an open incident
};

using ToldByAlert = std::map<LabelSet, Told>;
/// By `WebhookTarget::id`. It has each webhook of an agent, also if nothing was told.
using ToldByReceiver = std::map<std::string, ToldByAlert>;

/// What the peers that watch one cluster say about one receiver.
struct ToldByPeers {
    std::vector<const ToldByAlert*> lists{};
    int senders_before = 0;  ///< the peers that send first

    /// nullptr if none of them knows of a message about the alert.
    const Told* last_about(const LabelSet& alert) const;
};

/// Remembers what the peers have sent to their webhooks. As in a cluster of Alertmanagers, the
/// agents are ordered by their names. Each one waits for those before it, and sends only what
/// nobody has sent by then.
class PeersOfWebhooks {
  public:
    /// Nobody waits for a peer that has not answered for this time. It is asked every 5 s.
    static constexpr milliseconds counts_for = 10s;

    struct Report {
        bool sends_first = false;
        std::set<std::string> clusters{};
        ToldByReceiver told{};
        Monotonic asked{};
    };

    void hear(const std::string& peer, Report report) { reports_[peer] = std::move(report); }

    /// The result is valid until the next `hear`.
    ToldByPeers of(const std::string& receiver, const std::string& cluster, Monotonic now) const;

  private:
    std::map<std::string, Report> reports_;  ///< the last of each peer
};

boost::json::object json_of(const ToldByReceiver& told);
/// Reads what `json_of` has written. Throws if a field is missing or has another type.
ToldByReceiver read_told(const boost::json::value& written);

}  // namespace druidwatch::alerting
