#pragma once

#include <string>

namespace druidwatch::net {

/// What libcurl needs to sign a request as AWS expects it. AWS signs the sorted query, and a path
/// that is percent-encoded twice. Older versions of libcurl sign both as the URL has them.
struct SignableUrl {
    std::string to_sign;  ///< "https://host/my%2520alerts?a=1&b=2"
    std::string to_send;  ///< "https://host/my%20alerts?a=1&b=2"
};

SignableUrl signable_url(const std::string& url);

}  // namespace druidwatch::net
