#pragma once

#include <memory>

#include "net/http/http_credentials.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::net {

/// Makes tokens for SPNEGO (RFC 4559) from a keytab, on threads of its own. libcurl has SPNEGO,
/// too, but would wait for the KDC on the loop.
class KerberosTokens {
  public:
    KerberosTokens(Loop& loop, KerberosLogin login);

    /// The value for the header Authorization, or why there is none. A server takes each token only
    /// once.
    Task<std::expected<std::string, std::string>> authorization(std::string host,
                                                                milliseconds max_wait);

  private:
    class Tickets;

    Loop& loop_;
    std::shared_ptr<Tickets> tickets_;
    std::weak_ptr<void> late_;  ///< a call that still runs, although nobody waits for it
    Background background_;
};

}  // namespace druidwatch::net
