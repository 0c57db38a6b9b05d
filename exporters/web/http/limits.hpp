#pragma once

#include <cstddef>

#include "base/time.hpp"

namespace druidwatch::exporters {

/// How much of the server clients may use.
struct WebLimits {
    /// If there are more, the one that is idle for longest is closed.
    std::size_t connections = 2'048;
    /// TLS handshakes at the same time; if there are more, the oldest is closed.
    std::size_t handshakes = 256;
    std::uint32_t header_bytes = 8 << 10;
    /// Events of one stream that are not sent yet; with more, the stream is dropped.
    std::size_t backlog_bytes = 4 << 20;
    /// All answers that are not sent yet; with more, the oldest answer is dropped.
    std::size_t unsent_bytes = 64 << 20;
    milliseconds handshake{10s};  ///< from the connection to the end of the TLS handshake
    milliseconds idle{2min};      ///< until the next request begins
    milliseconds request{10s};    ///< from the first byte of a request to its last
    milliseconds write{30s};      ///< until the client takes more of an answer or an event
};

}  // namespace druidwatch::exporters
