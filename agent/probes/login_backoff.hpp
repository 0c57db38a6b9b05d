#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "base/result.hpp"
#include "base/time.hpp"

namespace druidwatch::probes {

/// What a failed login has left at the server.
enum class LoginTrace {
    nothing,  ///< at most a line in its log: it refused us, or there was no connection
    waiting,  ///< a connection that the server accepted and has not answered yet
    /// A session whose last statement the server does not end, although the agent cancelled it. It
    /// takes one of the server's connections as long as the statement waits.
    hanging,
    /// The same, but the agent has hung up. Or a handshake that the agent gave up: MySQL and
    /// MariaDB count it.
    unfinished,
    /// MySQL and MariaDB count wrong passwords, and may lock the account after a few
    /// (FAILED_LOGIN_ATTEMPTS, max_password_errors). No pause sets that count back.
    wrong_password,
    /// An HTTP server has answered 401. It may have asked a directory, which counts failed logins.
    /// Druid does so for each request (LDAPCredentialsValidator.java).
    unauthorized,
};

/// Decides when to log in to a server again after a failed login.
///
/// MySQL and MariaDB count the handshakes of a client's host that were not finished. Only a
/// successful login sets the count back. After `max_connect_errors` (100) they block the host, and
/// Druid too, if it runs there. So after each unfinished handshake the agent waits for twice the
/// time that logins have failed already. That makes fewer than 30 in a hundred years.
///
/// A login that the server refuses does not count there, but it is a line in the server's log.
class LoginBackoff {
  public:
    static constexpr milliseconds longest_after_silence = 5min;
    static constexpr milliseconds longest_after_refusal = 1h;
    /// After a failed login to PostgreSQL, PgBouncer refuses the user for this time without another
    /// try (server_login_retry).
    static constexpr milliseconds retry_of_pgbouncer = 15s;

    struct Failed {
        Failure last;
        Monotonic since{};
        Monotonic next{};  ///< the next login is due then
        /// Whether the server counts unfinished handshakes since then.
        bool counted = false;
        bool at_once = false;  ///< something has changed, so a login is worth a try before `next`
        int early = 0;         ///< how many unfinished handshakes came before `next`

        bool operator==(const Failed&) const = default;
    };

    /// So many unfinished handshakes may come early, because something had changed.
    static constexpr int most_early = 8;

    LoginBackoff() = default;
    explicit LoginBackoff(Failed failed) : failed_(std::move(failed)) {}

    /// The failed logins since the last successful one.
    const std::optional<Failed>& failed_logins() const { return failed_; }

    void failed(const Failure& failure, Monotonic now, LoginTrace trace) {
        if (trace == LoginTrace::unfinished || trace == LoginTrace::hanging) {
            return count(failure, now);
        }
        if (trace == LoginTrace::wrong_password) {
            pause(failure, now, {});
            failed_->next = Monotonic::max();
            return;
        }
        if (trace == LoginTrace::unauthorized) return double_pause(failure, now);
        if (trace == LoginTrace::waiting) return pause(failure, now, longest_after_silence);
        if (failure.answer.contains("server_login_retry")) {
            return pause(failure, now, retry_of_pgbouncer);
        }
        switch (failure.reason) {
            case Reason::tls:
            case Reason::expired:
            case Reason::authentication:
            case Reason::not_allowed:
            case Reason::unavailable:
            case Reason::protocol:
            case Reason::too_large:
                return pause(failure, now, longest_after_refusal);
            default:  // it is off, starts or is full, which may end at any time
                return something_changed();
        }
    }

    void succeeded() { failed_.reset(); }

    /// After a wrong password, only a change leads to another login.
    bool waits_for_change() const { return failed_ && failed_->next == Monotonic::max(); }

    /// Lets the next login come at once. The server may still count the earlier ones.
    void something_changed() {
        if (failed_ && failed_->counted) {
            failed_->at_once = true;
            if (waits_for_change()) failed_->next = {};
        } else {
            failed_.reset();
        }
    }

    /// Returns the last failure if it is too early for another login, or else nullptr.
    const Failure* holds_back(Monotonic now) const {
        if (!failed_ || now >= failed_->next) return nullptr;
        return failed_->at_once && failed_->early < most_early ? nullptr : &failed_->last;
    }

    bool operator==(const LoginBackoff&) const = default;

  private:
    void count(const Failure& failure, Monotonic now) {
        const bool counted = failed_ && failed_->counted;
        const auto since = counted ? failed_->since : now;
        const int early = counted ? failed_->early + (now < failed_->next ? 1 : 0) : 0;
        const auto longer = std::max<Monotonic::duration>(1s, 2 * (now - since));
        failed_ = Failed{failure, since, now + longer, true, false, early};
    }

    void pause(const Failure& failure, Monotonic now, Monotonic::duration longest) {
        if (!failed_) failed_ = Failed{.since = now};
        failed_->last = failure;
        failed_->next = now + std::min((now - failed_->since) / 8, longest);
        failed_->at_once = false;
    }

    /// The logins come after 5, 10, 20, 40 s, and so on.
    void double_pause(const Failure& failure, Monotonic now) {
        pause(failure, now, {});
        failed_->next =
            now + std::clamp<Monotonic::duration>(now - failed_->since, 5s, longest_after_refusal);
    }

    std::optional<Failed> failed_;
};

/// The failed logins by place and user. Several threads may share it.
class LoginMemory {
  public:
    using Logins = std::map<std::string, LoginBackoff>;

    /// `on_change` may be called on any thread that uses this object.
    explicit LoginMemory(Logins logins = {}, std::function<void()> on_change = {})
        : logins_(std::move(logins)), on_change_(std::move(on_change)) {}

    std::optional<Failure> holds_back(const std::string& login, Monotonic now) const {
        const std::lock_guard lock(guard_);
        const auto found = logins_.find(login);
        const auto* failure = found == logins_.end() ? nullptr : found->second.holds_back(now);
        return failure ? std::optional(*failure) : std::nullopt;
    }

    void failed(const std::string& login, const Failure& failure, Monotonic now, LoginTrace trace) {
        change(login, [&](LoginBackoff& backoff) { backoff.failed(failure, now, trace); });
    }

    void succeeded(const std::string& login) {
        if (is_failing(login)) change(login, &LoginBackoff::succeeded);
    }

    /// Lets the next login come at once, unless the password was wrong.
    void retry_connection(const std::string& login) {
        change(login, [](LoginBackoff& backoff) {
            if (!backoff.waits_for_change()) backoff.something_changed();
        });
    }

    /// Lets a password that was wrong be tried once more.
    void retry_password(const std::string& login) {
        change(login, [](LoginBackoff& backoff) {
            if (backoff.waits_for_change()) backoff.something_changed();
        });
    }

    /// Call it after a change of the configuration.
    void something_changed() {
        const std::lock_guard lock(guard_);
        for (auto& [login, backoff] : logins_) backoff.something_changed();
    }

    /// The same, but a refused password stays refused. Its next try could lock the account.
    void retry_connections() {
        const std::lock_guard lock(guard_);
        for (auto& [login, backoff] : logins_) {
            const auto& failed = backoff.failed_logins();
            if (failed && failed->last.reason != Reason::authentication &&
                !backoff.waits_for_change())
                backoff.something_changed();
        }
    }

    bool is_any_failing() const {
        const std::lock_guard lock(guard_);
        return !logins_.empty();
    }

    /// The logins that fail.
    Logins failing() const {
        const std::lock_guard lock(guard_);
        return logins_;
    }

  private:
    bool is_failing(const std::string& login) const {
        const std::lock_guard lock(guard_);
        return logins_.contains(login);
    }

    template <class Change>
    void change(const std::string& login, Change make) {
        {
            const std::lock_guard lock(guard_);
            auto& backoff = logins_[login];
            const auto before = backoff;
            std::invoke(make, backoff);
            const bool same = backoff == before;
            if (!backoff.failed_logins()) logins_.erase(login);
            if (same) return;
        }
        if (on_change_) on_change_();
    }

    mutable std::mutex guard_;
    Logins logins_;
    const std::function<void()> on_change_;
};

}  // namespace druidwatch::probes
