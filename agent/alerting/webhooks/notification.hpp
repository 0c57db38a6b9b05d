#pragma once

#include "alerting/alert.hpp"

namespace druidwatch::alerting {

/// An alert as a webhook gets it.
struct NotifiedAlert : Alert {
    /// The receiver identifies an alert by all its labels. So the alert must resolve with the
    /// labels that it fired with, whatever the configuration says by then.
    LabelSet labels{};
    /// The alert resolves because the configuration has changed. Its fault may still be there.
    bool is_withdrawn = false;
};

/// One message to a webhook, about one cluster.
struct Notification {
    std::string cluster;
    std::vector<NotifiedAlert> news{};          ///< alerts that have fired or resolved, worst first
    std::vector<NotifiedAlert> still_firing{};  ///< those of earlier messages
    std::size_t left_out = 0;                   ///< how many more alerts of the cluster fire
    bool is_brief = false;                      ///< without descriptions and evidence
    std::string filler{};  ///< a last line for a chat; only `test-alert` has one
};

}  // namespace druidwatch::alerting
