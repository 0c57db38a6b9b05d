#pragma once

#include <string>
#include <string_view>

namespace druidwatch::net {

/// Paths of PEM files; empty if not configured. Without a ca_file the agent trusts the system's
/// CAs. It checks the server's certificate and name unless `verify` is false.
struct TlsFiles {
    std::string ca_file;
    std::string cert_file;
    std::string key_file;
    /// The name that the certificate must have; empty: the host of the URL.
    std::string server_name{};
    bool verify = true;
    bool verify_name = true;  ///< false: only the chain is checked
    int min_version = 0;      ///< as TLS numbers it: 0x304 is TLS 1.3; 0: that of the system

    // The PEM texts instead of files, as a kubeconfig has them.
    std::string ca_text{};
    std::string cert_text{};
    std::string key_text{};
    bool operator==(const TlsFiles&) const = default;
};

}  // namespace druidwatch::net
