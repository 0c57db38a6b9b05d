#pragma once

#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "net/tls/tls_client.hpp"

namespace druidwatch::net {

/// Keeps TLS contexts, because OpenSSL 3 needs longer to read a key and a CA file than for a
/// handshake with them. When one of its files changes, a context is made again. Without a ca_file,
/// a CA that the system stops trusting is trusted until the agent starts again.
class TlsContexts {
  public:
    /// Returns a context, or an error text with the name of the file.
    std::expected<TlsContext, std::string> of(const TlsFiles& files);

  private:
    struct Kept {
        TlsFiles files;
        std::string stamp;  // changes when one of the files changes
        TlsContext context;
    };

    std::vector<Kept> kept_;  // one for each `tls` section of the configuration
};

}  // namespace druidwatch::net
