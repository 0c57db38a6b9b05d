#include "probes/postgresql/node_probe.hpp"

#include "probes/postgresql/node_state.hpp"

namespace druidwatch::probes::postgresql {

namespace {

/// Whether the server will refuse the whole statement again: it does not support a part of it, our
/// role may not use it (42501: somebody revoked EXECUTE on a function), or it lacks a function, a
/// view, a column or a role.
bool is_not_supported(const Failure& failure) {
    constexpr std::string_view states[] = {"0A000", "42501", "42883", "42P01", "42703", "42704"};
    return std::ranges::any_of(states,
                               [&](auto state) { return failure.answer.starts_with(state); });
}

/// After this time the whole statement is tried again, because a missing right may be granted. Each
/// try is a line in the server's log.
constexpr milliseconds whole_statement_again_after = 1h;

/// Whether the error is 55000. The server may have been promoted while the statement ran. Then the
/// next try succeeds. A writer of Aurora without logical `wal_level` answers this each time
/// (reports of pg_gather).
bool is_wrong_state(const Failure& failure) { return failure.answer.starts_with("55000"); }

/// Whether the server does not tell about its replication. Aurora has nothing else to tell: its
/// writer streams to nobody, and a reader tells how far it is behind.
bool hides_replication(Extent asked, const cluster::DatabaseState& state) {
    if (asked != Extent::aurora) return asked == Extent::least;
    return state.standby && (state.channels.empty() || !state.channels[0].behind);
}

}  // namespace

NodeProbe::NodeProbe(ProbeContext context, Settings settings)
    : DatabaseProbe(std::move(context), settings.target.endpoint, settings.kind),
      settings_(std::move(settings)),
      session_(loop()) {
    settings_.target.application_name = application_name;
    session_.on_lost([this] { session_lost(); });
}

net::Task<Result<cluster::DatabaseState>> NodeProbe::read_state(Instant& asked, Monotonic until) {
    close_session_for_handshake(settings_.target.server());
    const auto rows = co_await statement(asked, until);
    if (!rows) co_return std::unexpected(rows.error());
    auto state = parse_node_state(*rows);
    if (state && hides_replication(extent_, *state)) {
        state->hidden = "this server does not report it: " + why_less_;
    }
    co_return state;
}

net::Task<Result<net::Rows>> NodeProbe::statement(Instant& asked, Monotonic until) {
    if (loop().now().mono >= whole_again_at_) extent_ = Extent::whole;
    const bool held = session_.connected();
    auto rows = co_await statement_on_session(asked, until);
    if (rows) co_return rows;
    const bool had_wrong_state = is_wrong_state(rows.error());
    const bool session_was_old = held && is_disconnect(rows.error().reason);
    if (session_was_old || had_wrong_state) rows = co_await statement_on_session(asked, until);
    // A login can fail with 55000, too, if the database has ALLOW_CONNECTIONS false. That is no
    // reason to ask less later.
    while (!rows && extent_ != Extent::least && session_.connected() &&
           (is_not_supported(rows.error()) || (had_wrong_state && is_wrong_state(rows.error())))) {
        if (extent_ == Extent::whole) {
            why_less_ = rows.error().answer;
            whole_again_at_ = loop().in(whole_statement_again_after);
        }
        extent_ = extent_ == Extent::whole ? Extent::aurora : Extent::least;
        rows = co_await statement_on_session(asked, until);
    }
    co_return rows;
}

net::Task<Result<net::Rows>> NodeProbe::statement_on_session(Instant& asked, Monotonic until) {
    if (!session_.connected()) {
        auto connected = co_await session_.connect(settings_.target, until);
        if (!connected) co_return std::unexpected(std::move(connected.error()));
    }
    asked = loop().now();
    // GCC 14 crashes if this list is a part of the co_await.
    std::vector parameters{settings_.druid_user, std::string(application_name)};
    co_return co_await session_.query(statement_of(extent_), std::move(parameters), until);
}

}  // namespace druidwatch::probes::postgresql
