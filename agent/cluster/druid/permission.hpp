#pragma once

#include <string_view>

#include "base/result.hpp"

namespace druidwatch::cluster {

/// The right that a request needs if Druid uses druid-basic-security. In Druid 37.0.0 `isLeader`
/// and `/status/health` need no login, `/status/properties` needs READ on CONFIG, and most other
/// requests need READ on STATE.
enum class Permission {
    none,         ///< everybody gets the answer
    user,         ///< any known user gets the answer
    state_read,   ///< READ on the resource STATE
    sys_servers,  ///< the same, and in some set-ups also READ on the table sys.servers
    config_read,  ///< READ on the resource CONFIG
};

/// Makes a failure of a status that does not answer the request. If Druid refused us, the failure
/// says what is missing: `authentication` (401, or a redirect of a proxy) or `not_allowed` (403).
/// The caller adds what it asked, and whom.
Failure failure_of_answer(int status, std::string_view body, Permission needed);

}  // namespace druidwatch::cluster
