#include <ranges>

#include "net/mariadb/mariadb.hpp"
#include "net/postgres/postgres.hpp"
#include "simulation/transports/network.hpp"

namespace druidwatch::net {

using simulation::Network;

/// What the sessions with PostgreSQL and with MySQL have in common.
class SimulatedSession {
  public:
    enum class State { closed, awaits_login, idle, busy, awaits_answer };

    explicit SimulatedSession(Loop& loop) : loop_(loop) {}

    /// Goes on with a login or a statement that has missed an earlier deadline.
    template <class Target>
    Task<Result<void>> connect(Target target, Monotonic deadline) {
        target_ = to_string(target.endpoint);
        if (state == State::awaits_login || state == State::awaits_answer) {
            auto answered = co_await wait("connect", deadline);
            if (state != State::closed) co_return answered;
        }
        state = State::closed;
        if (!target.address.empty()) target.endpoint.host = target.address;
        const auto connection = co_await network_.connect(loop_, target.endpoint, deadline);
        if (!connection)
            co_return simulation::failure(connection.error().reason, "connect", target_);
        if (!world().agent.has_database_login)
            co_return simulation::failure(Reason::authentication, "connect", target_);
        connection_ = *connection;
        state = State::awaits_login;
        co_return co_await wait("connect", deadline);
    }

    /// Returns when the server answers the statement.
    Task<Result<void>> query(Monotonic deadline, State after_timeout) {
        state = State::busy;
        auto answered = co_await wait("query", deadline);
        if (state == State::busy) state = after_timeout;
        co_return answered;
    }

    bool is_connected() const { return state == State::idle || state == State::busy; }
    const simulation::World& world() const { return network_.world; }
    const simulation::Server& server() const { return *connection_.server; }

    State state = State::closed;
    std::function<void()> on_lost;

  private:
    Task<Result<void>> wait(const char* attempted, Monotonic deadline) {
        const auto has_ended = [&] {
            const bool is_ignored =
                state == State::awaits_login && server().has(simulation::Defect::stuck_listener);
            return (network_.is_served(connection_) && !is_ignored) ||
                   network_.is_closed(connection_);
        };
        if (!co_await network_.wait(loop_, deadline, has_ended))
            co_return simulation::failure(Reason::timed_out, attempted, target_);
        state = network_.is_closed(connection_) ? State::closed : State::idle;
        if (state == State::closed)
            co_return simulation::failure(Reason::closed, attempted, target_);
        co_return Result<void>{};
    }

    void notice_close() {
        if (state != State::idle || !network_.is_closed(connection_)) return;
        state = State::closed;
        if (on_lost) on_lost();
    }

    Loop& loop_;
    Network& network_ = *Network::current;
    Network::Connection connection_{};
    std::string target_;
    Network::Watch watch_{network_, [this] { notice_close(); }};
};

class PostgresConnection::Impl : public SimulatedSession {
    using SimulatedSession::SimulatedSession;
};

PostgresConnection::PostgresConnection(Loop& loop) : impl_(std::make_shared<Impl>(loop)) {}
PostgresConnection::~PostgresConnection() = default;

Task<Result<void>> PostgresConnection::connect(PostgresTarget target, Monotonic deadline) {
    return impl_->connect(std::move(target), deadline);
}

Task<Result<Rows>> PostgresConnection::query(const std::string& sql, std::vector<std::string>,
                                             Monotonic deadline) {
    const auto answered = co_await impl_->query(deadline, Impl::State::awaits_answer);
    if (!answered) co_return std::unexpected(answered.error());
    co_return impl_->world().secrets.in_rows(
        answer_of_postgresql(impl_->world(), impl_->server(), sql));
}

void PostgresConnection::note_server_process(int) {}
bool PostgresConnection::awaits_login() const { return impl_->state == Impl::State::awaits_login; }
bool PostgresConnection::awaits_answer() const {
    return impl_->state == Impl::State::awaits_answer;
}
bool PostgresConnection::connected() const { return impl_->is_connected(); }
void PostgresConnection::on_lost(std::function<void()> callback) {
    impl_->on_lost = std::move(callback);
}
void PostgresConnection::close() { impl_->state = Impl::State::closed; }

class MariadbConnection::Impl : public SimulatedSession {
    using SimulatedSession::SimulatedSession;
};

MariadbConnection::MariadbConnection(Loop& loop) : impl_(std::make_shared<Impl>(loop)) {}
MariadbConnection::~MariadbConnection() = default;

Task<Result<void>> MariadbConnection::connect(MariadbTarget target, Monotonic deadline) {
    return impl_->connect(std::move(target), deadline);
}

Task<MariadbAnswers> MariadbConnection::query(std::string batch, Monotonic deadline) {
    const auto answered = co_await impl_->query(deadline, Impl::State::closed);
    if (!answered) co_return MariadbAnswers{.stopped = answered.error()};
    MariadbAnswers answers;
    for (const auto statement : std::views::split(batch, ';'))
        answers.results.push_back(impl_->world().secrets.in_rows(answer_of_mysql(
            impl_->world(), impl_->server(), {statement.begin(), statement.end()})));
    co_return answers;
}

bool MariadbConnection::awaits_greeting() const {
    return impl_->state == Impl::State::awaits_login;
}
bool MariadbConnection::gave_up_handshake() const { return false; }
bool MariadbConnection::was_password_refused() const { return false; }
bool MariadbConnection::connected() const { return impl_->is_connected(); }
std::string MariadbConnection::server_version() const { return "8.4.2"; }
void MariadbConnection::on_lost(std::function<void()> callback) {
    impl_->on_lost = std::move(callback);
}
void MariadbConnection::close() { impl_->state = Impl::State::closed; }

}  // namespace druidwatch::net
