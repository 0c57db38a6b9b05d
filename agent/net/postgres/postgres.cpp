#include "net/postgres/postgres.hpp"

#include <array>
#include <utility>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/system/system_error.hpp>
#include <fmt/format.h>
#include <libpq-fe.h>
#include <linux/sockios.h>
#include <openssl/ssl.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "base/secrets.hpp"
#include "net/first_address.hpp"
#include "net/loop/awaited_error.hpp"
#include "net/loop/background.hpp"
#include "net/loop/loop.hpp"
#include "net/loop/off_loop.hpp"
#include "net/postgres/postgres_errors.hpp"
#include "net/postgres/postgres_parameters.hpp"
#include "net/reason_of.hpp"
#include "net/session_use.hpp"

namespace druidwatch::net {
namespace asio = boost::asio;

struct ClearPgResult {
    void operator()(PGresult* result) const { PQclear(result); }
};
using PgResult = std::unique_ptr<PGresult, ClearPgResult>;

/// One session of libpq, and the socket on which the loop waits for it.
class PostgresConnection::Impl : public std::enable_shared_from_this<Impl> {
  public:
    explicit Impl(Loop& loop) : loop_(loop), socket_(loop.context()) {}
    ~Impl() { close(); }

    Task<Result<void>> connect(PostgresTarget target, Monotonic deadline);
    Task<Result<Rows>> query(const std::string& sql, std::vector<std::string> params,
                             Monotonic deadline);
    bool awaits_login() const { return awaits_login_; }
    bool awaits_answer() const { return awaits_answer_; }
    bool connected() const {
        return session_ && !awaits_answer_ && PQstatus(session_.get()) == CONNECTION_OK;
    }
    void close();
    void note_server_process(int process) {
        is_direct_ = connected() && process != 0 && process == PQbackendPID(session_.get());
    }
    void note_handshake(const Endpoint& server) {
        auto* tls = static_cast<SSL*>(PQsslStruct(session_.get(), "OpenSSL"));
        loop_.certificates().note(server, handshake_of(tls), loop_.now());
    }

    std::function<void()> on_lost;

  private:
    using Wait = asio::posix::descriptor_base::wait_type;

    struct Finish {
        void operator()(PGconn* session) const { PQfinish(session); }
    };

    using Session = std::unique_ptr<PGconn, Finish>;
    /// A call of libpq during the login.
    using LoginStep = std::function<PostgresPollingStatusType(Session&)>;

    Failure failure(Reason reason, std::string answer) const {
        return {reason, attempted_, target_, std::move(answer)};
    }
    Failure failure_of_session() const {
        auto error = read_libpq_error(PQerrorMessage(session_.get()));
        return failure(error.reason, std::move(error.answer));
    }
    void begin(std::string attempted, Monotonic deadline) {
        attempted_ = std::move(attempted);
        begun_ = loop_.now().mono;
        deadline_ = deadline;
        received_ = 0;
    }

    Task<Result<void>> connect_to(const PostgresTarget& target, asio::ip::address address);
    Task<Result<void>> run_login_step(LoginStep step);
    Task<Result<void>> log_in();
    Task<Result<void>> shake_hands();
    enum class AtDeadline { give_up_statement, keep_waiting };
    Task<Result<void>> until_ready(Wait what, AtDeadline end = AtDeadline::give_up_statement);
    void give_up_statement();
    void cancel_statement();
    bool has_received_all() const;
    Task<Result<PgResult>> exchange(const std::string& sql, std::vector<std::string> params);
    Task<Result<PgResult>> answer_to(bool was_sent);
    Task<Result<void>> flush();
    Task<Result<PgResult>> next_result();
    bool borrow_socket();
    bool is_too_much();
    void watch_idle();
    void look_at_idle();

    Loop& loop_;
    Session session_;
    std::weak_ptr<const LoginStep> running_step_;
    /// The session's own socket. Always release it, never close it: libpq does that.
    asio::posix::stream_descriptor socket_;
    std::string target_;
    std::string attempted_;
    Monotonic begun_;
    Monotonic deadline_;
    std::size_t received_ = 0;  // bytes that could be read since the last request
    bool busy_ = false;
    bool is_direct_ = false;
    std::vector<std::size_t> prepared_;  // the hashes of the statements, which are their names
    bool may_send_clear_text_ = false;
    PostgresPollingStatusType login_step_ = PGRES_POLLING_FAILED;
    bool awaits_login_ = false;   // between two calls of `connect`
    bool awaits_answer_ = false;  // to a statement that was given up
};

namespace {

PostgresError error_of(const PGresult* result) {
    const char* state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
    if (!state) return read_libpq_error(PQresultErrorMessage(result));
    const char* primary = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
    const std::string text = primary ? primary : "";
    return {reason_of_server_error(state, text), std::string(state) + ": " + text};
}

/// Whether the server's next bytes have AuthenticationCleartextPassword. libpq can refuse that only
/// since version 16.
bool asks_for_clear_text(PGconn* session) {
    if (PQstatus(session) != CONNECTION_AWAITING_RESPONSE) return false;
    constexpr std::string_view request("R\0\0\0\x08\0\0\0\x03", 9);
    std::array<char, 4096> bytes{};
    auto* tls = static_cast<SSL*>(PQsslStruct(session, "OpenSSL"));
    const auto count =
        tls ? SSL_peek(tls, bytes.data(), bytes.size())
            : recv(PQsocket(session), bytes.data(), bytes.size(), MSG_PEEK | MSG_DONTWAIT);
    return count > 0 &&
           std::string_view(bytes.data(), static_cast<std::size_t>(count)).contains(request);
}

Rows read_rows(const PGresult* result) {
    Rows rows;
    const int columns = PQnfields(result);
    rows.columns.reserve(static_cast<std::size_t>(columns));
    for (int column = 0; column < columns; ++column) {
        rows.columns.emplace_back(PQfname(result, column));
    }
    for (int row = 0; row < PQntuples(result); ++row) {
        auto& cells = rows.cells.emplace_back();
        cells.reserve(rows.columns.size());
        for (int column = 0; column < columns; ++column) {
            auto& cell = cells.emplace_back();
            if (PQgetisnull(result, row, column)) continue;
            cell.emplace(PQgetvalue(result, row, column),
                         static_cast<std::size_t>(PQgetlength(result, row, column)));
        }
    }
    return rows;
}

}  // namespace

void PostgresConnection::Impl::close() {
    awaits_login_ = awaits_answer_ = is_direct_ = false;
    prepared_.clear();
    if (socket_.is_open()) socket_.release();
    session_.reset();
}

/// Cancels the statement, and keeps the session until the server has ended it. While the disk
/// hangs, the server can't cancel it: pg_control_system() waits for the lock of the control file
/// (ControlFileLock). If we closed the session and logged in again, each try would leave one more
/// session there, until Druid gets none. If the server's host is gone, there is nothing to keep.
void PostgresConnection::Impl::give_up_statement() {
    cancel_statement();
    if (has_received_all()) {
        awaits_answer_ = true;
    } else {
        close();
    }
}

/// Whether the server's host has acknowledged all that we sent.
bool PostgresConnection::Impl::has_received_all() const {
    int unacknowledged = 0;
    return session_ && ioctl(PQsocket(session_.get()), SIOCOUTQ, &unacknowledged) == 0 &&
           unacknowledged == 0;
}

/// We do not set statement_timeout instead: behind a pooler such as PgBouncer, it would stay on a
/// session that Druid gets next.
void PostgresConnection::Impl::cancel_statement() {
    if (!session_ || PQstatus(session_.get()) != CONNECTION_OK) return;
    const std::shared_ptr<PGcancel> statement(PQgetCancel(session_.get()), PQfreeCancel);
    if (!statement) return;
    loop_.background().run(Background::Ending::may_be_abandoned, [statement] {
        std::array<char, 256> error{};
        PQcancel(statement.get(), error.data(), error.size());
    });
}

Task<Result<void>> PostgresConnection::Impl::connect(PostgresTarget target, Monotonic deadline) {
    const bool is_same = target_ == to_string(target.endpoint);
    if (std::exchange(awaits_login_, false) && is_same) {
        begin("connect", deadline);
        co_return co_await log_in();
    }
    if (awaits_answer_ && is_same) {
        begin("query", deadline);
        auto ended = co_await until_ready(Wait::wait_read, AtDeadline::keep_waiting);
        if (!ended) co_return std::move(ended);
    }
    close();
    target_ = to_string(target.endpoint);
    begin("connect", deadline);
    co_return co_await connect_to_first(
        loop_, target.server().host, deadline,
        [&](const auto& address) { return connect_to(target, address); },
        [this](Reason reason, std::string why) { return failure(reason, std::move(why)); });
}

Task<Result<void>> PostgresConnection::Impl::connect_to(const PostgresTarget& target,
                                                        asio::ip::address address) {
    may_send_clear_text_ = requires_encryption(target.parameters);
    close();
    LoginStep start = [target, address](Session& session) {
        const auto parameters = connection_parameters(target, address);
        const PqParameters arrays(parameters);
        session.reset(PQconnectStartParams(arrays.keys.data(), arrays.values.data(), 0));
        // libpq gives the SQLSTATE of a failed connect only in the text of a verbose error.
        PQsetErrorVerbosity(session.get(), PQERRORS_VERBOSE);
        PQsetNoticeProcessor(session.get(), [](void*, const char*) {}, nullptr);
        return PQstatus(session.get()) == CONNECTION_BAD ? PGRES_POLLING_FAILED
                                                         : PGRES_POLLING_WRITING;
    };
    if (auto started = co_await run_login_step(std::move(start)); !started) co_return started;
    co_return co_await log_in();
}

/// Lends the session to a helper thread. During a login, libpq reads files, looks up the user, asks
/// the KDC, and hashes the password as often as the server demands.
Task<Result<void>> PostgresConnection::Impl::run_login_step(LoginStep step) {
    const auto hangs =
        std::unexpected(failure(Reason::local, "libpq waits for a file or for the KDC"));
    if (!running_step_.expired()) co_return hangs;
    if (socket_.is_open()) socket_.release();
    auto shared = std::make_shared<const LoginStep>(std::move(step));
    running_step_ = shared;
    auto work = [shared = std::move(shared), session = std::move(session_)]() mutable {
        const auto next = (*shared)(session);
        shared.reset();
        return std::pair(std::move(session), next);
    };
    auto done = co_await run_off_loop(loop_, std::max(deadline_, loop_.in(1s)), std::move(work));
    if (!done) co_return hangs;
    std::tie(session_, login_step_) = *std::move(done);
    if (!session_) co_return std::unexpected(failure(Reason::local, "out of memory"));
    co_return Result<void>{};
}

Task<Result<void>> PostgresConnection::Impl::log_in() {
    SessionUse use(*this, busy_);
    if (auto shaken = co_await shake_hands(); !shaken) {
        if (awaits_login_) use.answer_complete();  // the next call goes on with this login
        co_return std::move(shaken);
    }
    PQsetnonblocking(session_.get(), 1);
    use.answer_complete();
    watch_idle();
    co_return Result<void>{};
}

Task<Result<void>> PostgresConnection::Impl::shake_hands() {
    for (;;) {
        if (login_step_ == PGRES_POLLING_FAILED) {
            auto error = read_login_error(PQerrorMessage(session_.get()));
            co_return std::unexpected(failure(error.reason, std::move(error.answer)));
        }
        // At each step, because libpq may have opened another socket with the same number.
        if (!borrow_socket()) co_return std::unexpected(failure(Reason::local, "no socket"));
        if (login_step_ == PGRES_POLLING_OK) co_return Result<void>{};
        const auto what = login_step_ == PGRES_POLLING_READING ? Wait::wait_read : Wait::wait_write;
        if (auto ready = co_await until_ready(what, AtDeadline::keep_waiting); !ready) {
            // In the state CONNECTION_STARTED the server's host has not answered at all.
            awaits_login_ = session_ && PQstatus(session_.get()) != CONNECTION_STARTED;
            co_return std::move(ready);
        }
        if (!may_send_clear_text_ && asks_for_clear_text(session_.get())) {
            co_return std::unexpected(
                failure(Reason::authentication,
                        "the server asks for the password in clear text. The agent sends it so "
                        "only with sslmode=require or stricter"));
        }
        auto polled =
            co_await run_login_step([](Session& session) { return PQconnectPoll(session.get()); });
        if (!polled) co_return polled;
    }
}

bool PostgresConnection::Impl::borrow_socket() {
    if (socket_.is_open()) socket_.release();
    boost::system::error_code error;
    socket_.assign(PQsocket(session_.get()), error);
    return !error;
}

Task<Result<void>> PostgresConnection::Impl::until_ready(Wait what, AtDeadline end) {
    bool passed = false;
    const Timer timer(loop_.wheel(), deadline_, [this, &passed, end] {
        passed = true;
        if (end == AtDeadline::give_up_statement) give_up_statement();
        boost::system::error_code ignored;
        socket_.cancel(ignored);
    });
    boost::system::error_code error;
    co_await socket_.async_wait(what, to_error(error));
    if (passed) {
        co_return std::unexpected(failure(Reason::timed_out, timeout_text(deadline_ - begun_)));
    }
    if (!session_)
        co_return std::unexpected(failure(Reason::closed, "the agent closed the connection"));
    if (error) throw boost::system::system_error(error);
    if (what == Wait::wait_read && is_too_much()) {
        close();
        co_return std::unexpected(
            failure(Reason::too_large, fmt::format("more than {} bytes", largest_rows)));
    }
    co_return Result<void>{};
}

// Counts the bytes that can be read. libpq may read a little more at once, at most its buffer.
bool PostgresConnection::Impl::is_too_much() {
    boost::system::error_code ignored;
    asio::posix::descriptor_base::bytes_readable waiting;
    socket_.io_control(waiting, ignored);
    received_ += waiting.get();
    return received_ > largest_rows;
}

Task<Result<Rows>> PostgresConnection::Impl::query(const std::string& sql,
                                                   std::vector<std::string> params,
                                                   Monotonic deadline) {
    begin("query", deadline);
    if (!connected()) co_return std::unexpected(failure(Reason::closed, "not connected"));
    SessionUse use(*this, busy_);
    auto result = co_await exchange(sql, std::move(params));
    if (connected() || awaits_answer_) use.answer_complete();
    if (connected()) watch_idle();
    if (!result) co_return std::unexpected(std::move(result.error()));
    co_return read_rows(result->get());
}

Task<Result<PgResult>> PostgresConnection::Impl::exchange(const std::string& sql,
                                                          std::vector<std::string> params) {
    std::vector<const char*> values;
    for (const auto& param : params) values.push_back(param.c_str());
    const auto count = static_cast<int>(values.size());
    if (!is_direct_)
        co_return co_await answer_to(PQsendQueryParams(session_.get(), sql.c_str(), count, nullptr,
                                                       values.data(), nullptr, nullptr, 0) != 0);
    const auto hash = std::hash<std::string>()(sql);
    const auto name = std::to_string(hash);
    if (std::ranges::count(prepared_, hash) == 0) {
        auto prepared = co_await answer_to(
            PQsendPrepare(session_.get(), name.c_str(), sql.c_str(), count, nullptr) != 0);
        if (!prepared) co_return std::move(prepared);
        prepared_.push_back(hash);
    }
    co_return co_await answer_to(PQsendQueryPrepared(session_.get(), name.c_str(), count,
                                                     values.data(), nullptr, nullptr, 0) != 0);
}

Task<Result<PgResult>> PostgresConnection::Impl::answer_to(bool was_sent) {
    if (!was_sent) co_return std::unexpected(failure_of_session());
    if (PQflush(session_.get()) != 0) {
        if (auto sent = co_await flush(); !sent) co_return std::unexpected(std::move(sent.error()));
    }
    PgResult answer;
    for (;;) {
        auto next = co_await next_result();
        if (!next) co_return std::move(next);
        if (!*next) break;
        // Keeps the first error. The errors after it are about the end of the connection.
        if (!answer || PQresultStatus(answer.get()) != PGRES_FATAL_ERROR) answer = std::move(*next);
    }
    const auto status = answer ? PQresultStatus(answer.get()) : PGRES_BAD_RESPONSE;
    if (status == PGRES_TUPLES_OK || status == PGRES_COMMAND_OK) co_return std::move(answer);
    auto error = error_of(answer.get());
    co_return std::unexpected(failure(error.reason, std::move(error.answer)));
}

Task<Result<void>> PostgresConnection::Impl::flush() {
    for (;;) {
        const int left = PQflush(session_.get());
        if (left == 0) co_return Result<void>{};
        if (left < 0) co_return std::unexpected(failure_of_session());
        if (auto ready = co_await until_ready(Wait::wait_write); !ready) co_return std::move(ready);
    }
}

// Returns a null result when the statement has ended.
Task<Result<PgResult>> PostgresConnection::Impl::next_result() {
    while (PQisBusy(session_.get())) {
        if (auto ready = co_await until_ready(Wait::wait_read); !ready) {
            co_return std::unexpected(std::move(ready.error()));
        }
        if (!PQconsumeInput(session_.get())) co_return std::unexpected(failure_of_session());
    }
    PgResult result(PQgetResult(session_.get()));
    const auto status = result ? PQresultStatus(result.get()) : PGRES_COMMAND_OK;
    if (status == PGRES_COPY_IN || status == PGRES_COPY_OUT || status == PGRES_COPY_BOTH) {
        close();  // libpq returns such a result again and again
        co_return std::unexpected(failure(Reason::protocol, "the query must not be COPY"));
    }
    co_return std::move(result);
}

/// Waits once for bytes. If they are the answer to a statement, `look_at_idle` ignores them.
void PostgresConnection::Impl::watch_idle() {
    socket_.async_wait(Wait::wait_read, [weak = weak_from_this()](const auto& released) {
        const auto alive = weak.lock();
        if (alive && !released) alive->look_at_idle();
    });
}

void PostgresConnection::Impl::look_at_idle() {
    if (!session_ || busy_) return;
    if (!is_too_much() && PQconsumeInput(session_.get()) && connected()) {
        PQisBusy(session_.get());  // reads notices and parameters
        watch_idle();
        return;
    }
    close();
    if (const auto callback = on_lost) callback();
}

PostgresConnection::PostgresConnection(Loop& loop) : impl_(std::make_shared<Impl>(loop)) {}

PostgresConnection::~PostgresConnection() {
    impl_->on_lost = nullptr;
    impl_->close();
}

// `impl` keeps the session alive until the coroutine has ended, even if the owner is destroyed
// before.
Task<Result<void>> PostgresConnection::connect(PostgresTarget target, Monotonic deadline) {
    const auto impl = impl_;
    auto connected = co_await impl->connect(target, deadline);
    if (!connected) remove_secret(connected.error().answer, target.password);
    if (connected) impl->note_handshake(target.server());
    co_return connected;
}

Task<Result<Rows>> PostgresConnection::query(const std::string& sql,
                                             std::vector<std::string> params, Monotonic deadline) {
    const auto impl = impl_;
    co_return co_await impl->query(sql, std::move(params), deadline);
}

void PostgresConnection::note_server_process(int process) { impl_->note_server_process(process); }

bool PostgresConnection::connected() const { return impl_->connected(); }

bool PostgresConnection::awaits_login() const { return impl_->awaits_login(); }

bool PostgresConnection::awaits_answer() const { return impl_->awaits_answer(); }

void PostgresConnection::on_lost(std::function<void()> callback) {
    impl_->on_lost = std::move(callback);
}

void PostgresConnection::close() { impl_->close(); }

}  // namespace druidwatch::net
