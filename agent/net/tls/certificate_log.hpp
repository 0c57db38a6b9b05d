#pragma once

#include <map>
#include <optional>

#include "base/certificate.hpp"
#include "base/endpoint.hpp"

namespace druidwatch::net {

struct CertificateDates {
    std::string name;  ///< the common name
    WallTime from;
    WallTime to;
};

/// The certificates of one handshake. Each chain begins with its holder's certificate.
struct Handshake {
    std::vector<CertificateDates> server{};  ///< empty without TLS
    std::vector<CertificateDates> own{};
};

/// Remembers the newest TLS handshake with each server, and decides when the next one is due. Druid
/// does not reload its certificate, and a kept connection shows an old one. So only a new handshake
/// tells what clients get.
class CertificateLog {
  public:
    static constexpr milliseconds handshakes_apart = 1h;

    /// Call it after each handshake that has succeeded.
    void note(const Endpoint& server, const Handshake& handshake, Instant now);

    /// Whether the caller should replace its kept connection now. After a yes, all callers get a no
    /// for an hour. Always false for a server without TLS.
    bool take_turn(const Endpoint& server, Monotonic now);

    /// The certificates of a cluster's servers, which are given by their labels.
    Certificates of_cluster(const std::map<std::string, Endpoint>& servers);
    /// Those of the servers that no cluster has asked for, such as Alertmanagers.
    Certificates of_others() const;
    /// Drops the servers that the agent no longer reaches.
    void forget_old(Monotonic now);

    /// Grows when a server is new, is gone, or has other dates. 0 until the first handshake.
    std::uint64_t version() const { return version_; }

  private:
    struct Entry {
        std::vector<CertificateEnd> ends{};  ///< the server's, and perhaps the agent's
        Monotonic seen{};
        Monotonic next_turn{};
        bool is_of_cluster = false;
    };

    std::map<Endpoint, Entry> servers_;
    std::uint64_t version_ = 0;
};

}  // namespace druidwatch::net
