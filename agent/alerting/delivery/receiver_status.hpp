#pragma once

#include <cstdint>
#include <string>

#include "base/time.hpp"

namespace druidwatch::alerting {

/// The state of one Alertmanager or webhook, as the client sees it.
struct ReceiverStatus {
    std::string url;           ///< of a webhook: its name
    std::uint64_t sent = 0;    ///< alerts that it took; an alert that is sent twice counts twice
    std::uint64_t failed = 0;  ///< alerts in requests that failed or were refused
    std::size_t waiting = 0;   ///< alerts whose newest state it has not taken
    /// Of the last request that failed; empty once it has taken all alerts.
    std::string last_error{};
    WallTime failed_at{};  ///< when that request failed
};

}  // namespace druidwatch::alerting
