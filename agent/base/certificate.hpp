#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "base/time.hpp"

namespace druidwatch {

/// When the certificates of one server end, or those that the agent has shown as a client.
struct CertificateEnd {
    std::string holder;  ///< the node or host:port of a server; for the agent, its common name
    bool is_own = false;
    std::int64_t first_end = 0;  ///< Unix time; of any certificate in the chain
    /// Unix time: the end of the certificate that should have been renewed by now; else 0. That may
    /// be a CA that ends later than the server's own certificate.
    std::int64_t expiring_at = 0;
    std::string expiring_authority{};  ///< its common name, if that certificate is of a CA

    std::string_view side() const { return is_own ? "client" : "server"; }
    bool is_expiring() const { return expiring_at != 0; }
    bool operator==(const CertificateEnd&) const = default;
};
BOOST_DESCRIBE_STRUCT(CertificateEnd, (),
                      (holder, is_own, first_end, expiring_at, expiring_authority))

/// The certificates of several servers, with each holder once.
struct Certificates {
    std::vector<CertificateEnd> ends;

    bool operator==(const Certificates&) const = default;
};
BOOST_DESCRIBE_STRUCT(Certificates, (), (ends))

}  // namespace druidwatch
