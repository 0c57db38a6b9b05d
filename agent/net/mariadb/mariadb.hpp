#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "net/loop/task.hpp"
#include "net/rows.hpp"

namespace druidwatch::net {

class Loop;

struct MariadbTarget {
    Endpoint endpoint;
    /// By libpq's names: user, dbname, sslmode (disable, prefer, require, verify-ca, verify-full;
    /// the default is prefer), sslrootcert, sslcert, sslkey.
    std::map<std::string, std::string> parameters;
    std::string password;  ///< empty: no password
    std::string application_name;
    std::string address{};  ///< where to connect instead of the host; the certificate must still
                            ///< have the host

    /// Where the agent connects.
    Endpoint server() const { return {address.empty() ? endpoint.host : address, endpoint.port}; }
};

/// The results of the statements of a batch, in their order. A statement that fails ends the batch:
/// the server does not run the statements after it.
struct MariadbAnswers {
    std::vector<Rows> results;
    std::optional<Failure> stopped;
    unsigned error = 0;  ///< the server's error number; 0: the error is not from the server
};

/// Removes the variables that Connector/C reads from the environment. Options can't overrule some
/// of them, and LIBMYSQL_PLUGINS loads code. Call it at start-up, while there is only one thread.
void forget_mariadb_environment();

/// One session with one MySQL or MariaDB server. Besides the failures of a connection there are
/// starting_up (shutting down, offline mode), exhausted, authentication, not_allowed (a missing
/// grant, no such database), timed_out (the server's limit, or the deadline), too_large and
/// unavailable (any other error of the server). The text of a failure begins with the server's
/// error number and SQLSTATE if there are any: "1227/42000: Access denied; you need ...".
class MariadbConnection {
  public:
    explicit MariadbConnection(Loop& loop);
    ~MariadbConnection();
    MariadbConnection(const MariadbConnection&) = delete;
    MariadbConnection& operator=(const MariadbConnection&) = delete;

    /// Closes the old session and opens a new one. If that takes longer than the deadline, the
    /// connection is closed, unless the server has not greeted yet. Then the next call goes on
    /// waiting for it: the server counts each connection that we give up.
    Task<Result<void>> connect(MariadbTarget target, Monotonic deadline);

    /// Whether the server has accepted a connection and has not greeted yet.
    bool awaits_greeting() const;

    /// Whether the last `connect` hung up after the greeting and before the server had decided.
    /// MySQL and MariaDB count that for max_connect_errors.
    bool gave_up_handshake() const;

    /// Whether the server has refused the user or the password of the last `connect`.
    bool was_password_refused() const;

    /// Runs one batch at a time: statements with semicolons between them. At the deadline the
    /// session is closed, and the answer is lost.
    Task<MariadbAnswers> query(std::string batch, Monotonic deadline);

    bool connected() const;

    /// Returns the version text of the server's greeting: "8.0.36",
    /// "10.11.19-MariaDB-0+deb12u1-log".
    std::string server_version() const;

    /// Sets a callback for the end of the session while no statement runs. It is called once. By
    /// then `connected()` is false.
    void on_lost(std::function<void()> callback);

    void close();

  private:
    class Impl;
    std::shared_ptr<Impl> impl_;
};

/// Reads the files that the first login would read on the loop: login plugins and authorities.
void load_mariadb_library();

}  // namespace druidwatch::net
