#pragma once

#include <string>
#include <string_view>

#include "cluster/druid/process.hpp"

namespace druidwatch::cluster {

/// What a leader answers when it is asked for the changes of its configuration in one second of
/// 1970. For that, it takes a connection from its pool and runs one indexed SELECT, without retries
/// (SQLAuditManager.java).
struct StoreRead {
    enum class Status {
        succeeded,
        failed,       ///< with an error of the database or its driver
        forbidden,    ///< the agent's user lacks READ on CONFIG
        not_offered,  ///< a proxy answers in Druid's place
    };

    /// The agent waits so long for the answer. By default, PostgreSQL's driver gives up a
    /// connection after 10 s, and its error tells more than a timeout.
    static constexpr seconds patience{12};

    Status status = Status::succeeded;
    std::string error{};

    bool operator==(const StoreRead&) const = default;
};
BOOST_DESCRIBE_STRUCT(StoreRead, (), (status, error))
BOOST_DESCRIBE_ENUM(StoreRead::Status, succeeded, failed, forbidden, not_offered)
std::string describe(const StoreRead& read);

/// A read that has succeeded, but late.
struct SlowRead {
    static constexpr milliseconds shortest = 5s;
    /// The agent does not wait longer for a late answer. Such a read has hung in an outage.
    static constexpr milliseconds longest = 2min;
    static constexpr milliseconds kept_for = 5min;

    Instant asked;
    Instant answered;

    Monotonic::duration took() const { return answered.mono - asked.mono; }
};

constexpr std::string_view store_read_path(Role role) {
    return by_role(role, "/druid/coordinator/v1/config/history?interval=1970-01-01/PT1S",
                   "/druid/indexer/v1/worker/history?interval=1970-01-01/PT1S");
}

/// The same read, as Druid's console asks for it.
constexpr std::string_view plain_store_read_path(Role role) {
    return by_role(role, "/druid/coordinator/v1/config/history?count=1",
                   "/druid/indexer/v1/worker/history?count=1");
}

/// Reads 200 with `[]`, or an error page of Jetty:
///
///     <title>Error 500 org.skife.jdbi.v2.exceptions.UnableToObtainConnectionException:
///     org.postgresql.util.PSQLException: FATAL: too many connections for role
///     &quot;druid&quot;</title>
///
/// An error that does not name the database is a `Failure`.
Result<StoreRead> parse_store_read(int status, std::string_view body);

}  // namespace druidwatch::cluster
