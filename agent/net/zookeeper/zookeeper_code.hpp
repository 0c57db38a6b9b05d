#pragma once

#include <string>

#include "base/result.hpp"
#include "net/zookeeper/digest.hpp"

namespace druidwatch::net {

/// ZooKeeper's error codes, as its protocol and the C client number them.
namespace zookeeper_code {
inline constexpr int no_auth = -102;      ///< the ACL of the node does not let us read it
inline constexpr int auth_failed = -115;  ///< the server does not have this authentication scheme
/// The server demands authentication, and the first request of the session had none. Even a ping
/// counts. The session is over. The code is named after SASL, but since 3.7 it is used for any
/// scheme.
inline constexpr int session_closed_require_auth = -124;
}  // namespace zookeeper_code

Reason reason_of_zookeeper(int code);

/// Says what the code means and, if a person can correct it, what to do. `digest` is null if we
/// have none. `path` is empty if the request was not about a node.
std::string describe_zookeeper(int code, const Digest* digest, const std::string& path);

}  // namespace druidwatch::net
