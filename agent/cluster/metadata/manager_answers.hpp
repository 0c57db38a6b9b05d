#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "base/result.hpp"
#include "base/time.hpp"

namespace druidwatch::cluster {

// What the failover managers of PostgreSQL answer.

/// What the Patroni of one node knows. It answers also while it can't reach its store (DCS).
struct PatroniStatus {
    std::string state = "running";  ///< of PostgreSQL
    std::string lineage{};          ///< the system identifier; empty without data
    std::string started{};          ///< when PostgreSQL started; empty unless it runs
    bool is_primary = false;
    bool is_paused = false;
    bool is_excluded = false;  ///< by the tag nofailover, or by a failover_priority below 1
    bool is_synchronous = false;
    bool has_failed_watchdog = false;
    bool is_unlocked = false;  ///< nobody has the leader key, or this Patroni can't read it
    bool is_failsafe_active = false;
    std::int64_t store_seen = 0;        ///< Unix time by its own clock; 0 if it does not tell
    bool is_never_synchronous = false;  ///< by the tag nosync, or by a sync_priority below 1
    bool tells_synchronous = false;     ///< before Patroni 3.0.2, `is_synchronous` is always false

    bool operator==(const PatroniStatus&) const = default;
};
BOOST_DESCRIBE_STRUCT(PatroniStatus, (),
                      (state, lineage, started, is_primary, is_paused, is_excluded, is_synchronous,
                       has_failed_watchdog, is_unlocked, is_failsafe_active, store_seen,
                       is_never_synchronous, tells_synchronous))
std::string describe(const PatroniStatus& status);

/// Ignores `store_seen`, which changes with each loop of Patroni.
inline bool same_meaning(PatroniStatus a, const PatroniStatus& b) {
    a.store_seen = b.store_seen;
    return a == b;
}

/// Reads `/patroni`. Keys that are false are left out:
///
///     {"state": "running", "role": "replica", "pause": true, "tags": {"nofailover": true},
///      "dcs_last_seen": 1798316197, "patroni": {"version": "4.1.5"}}
Result<PatroniStatus> parse_patroni_status(int status, std::string_view body);

/// Patroni's dynamic configuration, with its defaults.
struct PatroniConfig {
    std::int64_t max_lag = 1 << 20;  ///< bytes
    bool is_synchronous = false;
    seconds loop_wait{10};
    seconds ttl{30};
    bool is_quorum = false;  ///< synchronous_mode: quorum
    bool is_strict = false;  ///< synchronous_mode_strict: commits wait even without any standby

    bool operator==(const PatroniConfig&) const = default;
};
BOOST_DESCRIBE_STRUCT(PatroniConfig, (),
                      (max_lag, is_synchronous, loop_wait, ttl, is_quorum, is_strict))
std::string describe(const PatroniConfig& config);

/// Reads `/config`. It may have passwords, so no failure quotes it:
///
///     {"ttl": 30, "maximum_lag_on_failover": 1048576, "synchronous_mode": "quorum"}
Result<PatroniConfig> parse_patroni_config(int status, std::string_view body);

/// What the extension repmgr knows about its node. Without repmgrd, it may not know which node it
/// is.
struct RepmgrStatus {
    bool is_running = true;  ///< repmgrd
    bool is_paused = false;
    bool is_primary = false;
    bool is_active = true;  ///< it is registered, and not marked as failed
    bool has_priority = true;
    bool follows_primary = true;         ///< as it is registered
    bool sees_upstream = true;           ///< repmgrd has checked its upstream node lately
    bool has_voter_near_primary = true;  ///< one of `voters` has the primary's location
    int id = 0;
    std::vector<int> voters{};  ///< the active nodes with the same upstream node, itself included

    bool operator==(const RepmgrStatus&) const = default;
};
BOOST_DESCRIBE_STRUCT(RepmgrStatus, (),
                      (is_running, is_paused, is_primary, is_active, has_priority, follows_primary,
                       sees_upstream, has_voter_near_primary, id, voters))
std::string describe(const RepmgrStatus& status);

}  // namespace druidwatch::cluster
