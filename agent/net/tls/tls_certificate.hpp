#pragma once

#include <optional>
#include <string>

#include "config/pem.hpp"

namespace boost::asio::ssl {
class context;  // NOLINT(readability-identifier-naming): Asio's, whose header is for .cpp files
}

namespace druidwatch::net {

/// Gives the context its own certificate and its private key. Returns what is wrong with which
/// file.
std::optional<std::string> load_certificate(boost::asio::ssl::context& context,
                                            const config::Pem& chain, const config::Pem& key);

}  // namespace druidwatch::net
