#pragma once

#include <cstddef>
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

struct PostgresTarget {
    Endpoint endpoint;
    /// By libpq's names: dbname, user, sslmode, sslrootcert.
    std::map<std::string, std::string> parameters;
    std::string password;  ///< empty: no password
    std::string application_name;
    std::string address{};  ///< where to connect instead of the host; the certificate must still
                            ///< have the host

    /// Where the agent connects.
    Endpoint server() const { return {address.empty() ? endpoint.host : address, endpoint.port}; }
};

/// Removes libpq's PG* variables from the environment, because connection parameters can't overrule
/// PGOPTIONS and PGSERVICE. Call it at start-up, while there is only one thread.
void forget_postgres_environment();

/// One session with one PostgreSQL node. Besides the failures of a connection there are starting_up
/// (57P02, 57P03), exhausted (53xxx), authentication (28xxx), not_allowed (42501, 3D000), timed_out
/// (57014, or the deadline) and unavailable (any other error of the server). The text of a failure
/// begins with the SQLSTATE if there is one: "55000: recovery is not in progress".
class PostgresConnection {
  public:
    explicit PostgresConnection(Loop& loop);
    ~PostgresConnection();
    PostgresConnection(const PostgresConnection&) = delete;
    PostgresConnection& operator=(const PostgresConnection&) = delete;

    /// Closes the old session and opens a new one. If that takes longer than the deadline, the
    /// connection is closed, unless the server has accepted it. Then the next call goes on with
    /// this login. If a statement was given up, it first waits until the server has ended that.
    /// Otherwise a server that hangs would have one connection more after each call.
    Task<Result<void>> connect(PostgresTarget target, Monotonic deadline);

    /// Whether the server has accepted a connection and has not finished the login yet.
    bool awaits_login() const;

    /// Whether the server has not ended a statement that was given up.
    bool awaits_answer() const;

    /// Runs one statement at a time. At the deadline the statement is cancelled and its answer is
    /// lost. The session can't be used again. `sql` must live until the task ends.
    Task<Result<Rows>> query(const std::string& sql, std::vector<std::string> params,
                             Monotonic deadline);

    /// Takes the result of pg_backend_pid(). If the login has named the same process, the session
    /// belongs to the agent alone. Then `query` prepares each statement once, which saves the
    /// server more than half of its time. A pooler names another number, and may change the process
    /// at any time.
    void note_server_process(int process);

    bool connected() const;

    /// Sets a callback for the end of the session while no statement runs. It is called once. By
    /// then `connected()` is false.
    void on_lost(std::function<void()> callback);

    void close();

  private:
    class Impl;
    std::shared_ptr<Impl> impl_;
};

}  // namespace druidwatch::net
