#include "alerting/delivery/sent_by_peers.hpp"
#include "support/catch.hpp"

namespace test_sent_by_peers {

using namespace druidwatch;
using namespace druidwatch::alerting;

TEST_CASE("the alerts of a peer count until its next report, for 15 s at most") {
    const LabelSet quorum_lost{{"alertname", "DruidHaQuorumLost"}};
    const LabelSet node_down{{"alertname", "DruidHaNodeDown"}};
    SentByPeers sent;
    const Monotonic start{};
    sent.hear("watch2:19105", {quorum_lost}, start);
    sent.hear("watch3:19105", {node_down}, start + 5s);
    CHECK(sent.alerts(start + 15s) == PeerAlerts{{quorum_lost, node_down}, start});
    CHECK(sent.alerts(start + 16s) == PeerAlerts{{node_down}, start + 5s});
    sent.hear("watch3:19105", {}, start + 16s);
    CHECK(sent.alerts(start + 16s) == PeerAlerts{{}, start + 16s});
    CHECK(sent.alerts(start + 32s) == PeerAlerts{});
}

}  // namespace test_sent_by_peers
