#pragma once

#include <chrono>
#include <string>

#include <boost/system/error_code.hpp>

#include "base/result.hpp"

namespace druidwatch::net {

/// The reason for an errno of connect, read or write.
Reason reason_of_errno(int error);

/// The same for an error of Asio or of its TLS.
Reason reason_of(const boost::system::error_code& error);

/// Returns "timed out after 2 s". `allowed` is the time from the beginning of the request to its
/// deadline.
std::string timeout_text(std::chrono::nanoseconds allowed);

}  // namespace druidwatch::net
