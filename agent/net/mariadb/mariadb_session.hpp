#pragma once

#include <boost/asio/posix/stream_descriptor.hpp>
#include <mysql.h>
#include <openssl/err.h>

#include "net/loop/loop.hpp"
#include "net/loop/waiter.hpp"
#include "net/mariadb/mariadb.hpp"
#include "net/mariadb/mariadb_errors.hpp"
#include "net/mariadb/mariadb_options.hpp"

namespace druidwatch::net {
namespace asio = boost::asio;

/// One session of Connector/C, and the socket on which the loop waits for it. Only mariadb.cpp and
/// mariadb_handshake.cpp include this file. The library runs each call on a stack of its own. If
/// the call must wait, it returns what it waits for.
class MariadbConnection::Impl : public std::enable_shared_from_this<Impl> {
  public:
    explicit Impl(Loop& loop) : loop_(loop), socket_(loop.context()) {}
    ~Impl() { close(); }

    Task<Result<void>> connect(MariadbTarget target, Monotonic deadline);
    Task<MariadbAnswers> query(std::string batch, Monotonic deadline);
    bool connected() const { return established_; }
    bool awaits_greeting() const { return awaited_ != nullptr; }
    bool gave_up_handshake() const { return in_handshake_ && !awaited_; }
    bool was_password_refused() const { return was_password_refused_; }
    std::string server_version() const;
    void close();

    std::function<void()> on_lost;

  private:
    // Calls the library. OpenSSL keeps the errors of a thread until somebody reads them. The
    // library reads the last one and does not clear older ones first, so it would take an error of
    // other code for its own.
    template <class Call>
    static int step(Call call) {
        ERR_clear_error();
        return call();
    }

    /// The login of a session. A helper thread may still use it when we have given up.
    struct Login {
        MariadbTarget target;
        std::shared_ptr<MYSQL> session;
        std::string host;  ///< first the address to connect to, then the name to check
        MYSQL* done = nullptr;
        int pending = 0;
        Waiter back;  ///< woken by the helper thread
        bool over = false;

        int start();
        int resume(int events);
    };

    // Frees a result that was not read to its end. The library itself would wait for the rest, and
    // block.
    struct Abandon {
        void operator()(MYSQL_RES* result) const {
            result->handle = nullptr;
            mysql_free_result(result);
        }
    };
    using Rest = std::unique_ptr<MYSQL_RES, Abandon>;

    Failure failure(Reason reason, std::string answer) const {
        return {reason, attempted_, target_, std::move(answer)};
    }
    MariadbError error() const {
        return read_mariadb_error(mysql_errno(session_.get()), mysql_sqlstate(session_.get()),
                                  mysql_error(session_.get()));
    }
    Failure failure_of_session() const {
        auto reported = error();
        return failure(reported.reason, std::move(reported.answer));
    }
    Failure timed_out() const;
    Failure too_large() const;
    void begin(std::string attempted, Monotonic deadline);

    Task<Result<void>> connect_to(const MariadbTarget& target, asio::ip::address address);
    Task<Result<void>> log_in(std::shared_ptr<Login> login);
    Task<Result<void>> shake_hands(std::shared_ptr<Login> login);
    Task<Result<Greeting>> wait_for_greeting();
    Task<Result<int>> begin_tls(std::shared_ptr<Login> login);
    Task<MariadbAnswers> exchange(const std::string& batch);
    Task<Result<Rows>> read_result();
    MariadbAnswers stopped(MariadbAnswers answers);

    /// Continues a call of the library until it is finished. `resume` gets the events that
    /// happened, and returns the events for which the library waits next.
    template <class GoOn>
    Task<Result<void>> finish(int pending, GoOn resume) {
        while (pending != 0) {
            if (auto ready = co_await until_ready(pending); !ready) co_return std::move(ready);
            pending = step([&] { return resume(pending & (MYSQL_WAIT_READ | MYSQL_WAIT_WRITE)); });
        }
        co_return Result<void>{};
    }
    enum class AtDeadline { close, keep };
    Task<Result<void>> until_ready(int what, AtDeadline end = AtDeadline::close);
    bool borrow_socket();  // makes a duplicate of it
    bool is_too_much();
    void watch_idle();
    void look_at_idle();

    Loop& loop_;
    std::shared_ptr<MYSQL> session_;
    std::shared_ptr<Login> awaited_;  // the login that waits for the greeting, between two calls
    bool was_password_refused_ = false;
    bool in_handshake_ = false;              // the server has greeted and has not decided yet
    asio::posix::stream_descriptor socket_;  // a duplicate of the session's socket
    std::string target_;
    std::string attempted_;
    Monotonic begun_;
    Monotonic deadline_;
    std::size_t received_ = 0;  // bytes that could be read since the last request
    std::size_t read_ = 0;      // bytes of rows since the last request
    bool established_ = false;
    bool busy_ = false;
    bool used_by_helper_thread_ = false;  // a helper thread uses the session
};

/// Makes the socket non-blocking. During the login the library makes it blocking more than once,
/// but reads from it through TLS as if it were non-blocking.
void make_non_blocking(asio::posix::stream_descriptor& socket);

}  // namespace druidwatch::net
