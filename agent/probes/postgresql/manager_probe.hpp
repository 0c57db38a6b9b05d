#pragma once

#include "cluster/metadata/metadata_view.hpp"
#include "net/postgres/postgres.hpp"
#include "probes/http_exchange.hpp"
#include "probes/login_backoff.hpp"
#include "probes/probe.hpp"

namespace druidwatch::probes::postgresql {

/// Asks the failover manager of one node: Patroni by HTTP, or repmgr by SQL. It has connections of
/// its own, so a slow manager delays no answer of the database.
class ManagerProbe final : public Probe {
  public:
    struct Settings {
        HttpTarget patroni;
        net::PostgresTarget node;
        std::function<bool()> has_patroni;
        /// Empty unless repmgr is the manager and the node accepts the agent's login now.
        std::function<std::string()> repmgr_database;
        /// See `DatabaseProbe::close_sessions_while`.
        std::function<bool()> is_session_in_the_way;
    };

    ManagerProbe(ProbeContext context, Settings settings);

    void ask_now() { poller_.ask_now(); }

  private:
    net::Task<void> ask(Round& round);
    template <class T>
    net::Task<cluster::Observation<T>> get(const cluster::Check<cluster::DatabaseNode, T>& check);
    net::Task<void> ask_patroni(Round& round);
    net::Task<void> ask_repmgr(Round& round);
    net::Task<Result<cluster::RepmgrStatus>> query_repmgr();

    Settings settings_;
    Poller& poller_;
    Monotonic config_due_{};
    net::PostgresConnection session_;
    LoginBackoff
        backoff_;  ///< also for a refused statement, which is a line in the server's log, too
};

}  // namespace druidwatch::probes::postgresql
