#include "probes/postgresql/manager_probe.hpp"

#include <ranges>

#include "base/answer_text.hpp"
#include "probes/http_login_pause.hpp"
#include "probes/postgresql/node_statement.hpp"

namespace druidwatch::probes::postgresql {

namespace {

// The functions read the shared memory of repmgrd, and give NULL if its library is not loaded.
// repmgrd checks its upstream node every 2 s by default.
const std::string repmgr_statement = R"sql(
SELECT repmgr.repmgrd_is_running() AS is_running, repmgr.repmgrd_is_paused() AS is_paused,
  repmgr.get_upstream_last_seen() BETWEEN 0 AND 30 AS sees_upstream,
  own.node_id, own.type, own.active, own.priority > 0 AS has_priority,
  upstream.type AS upstream_type, voters.*
FROM (SELECT repmgr.get_local_node_id() AS id) AS here
  LEFT JOIN repmgr.nodes AS own ON own.node_id = here.id
  LEFT JOIN repmgr.nodes AS upstream ON upstream.node_id = own.upstream_node_id,
  LATERAL (SELECT string_agg(node_id::text, ',' ORDER BY node_id) AS voters,
                  bool_or(location = upstream.location) AS has_voter_near_primary
           FROM repmgr.nodes WHERE active AND upstream_node_id = own.upstream_node_id) AS voters
)sql";

/// Reads its row: is_running=t  node_id=2  type=standby  upstream_type=primary  voters=2,3
Result<cluster::RepmgrStatus> parse_repmgr_status(const net::Rows& rows) {
    if (rows.size() != 1 || !rows.has("is_running"))
        return std::unexpected(unreadable("no row about repmgrd"));
    const auto text = [&](std::string_view column) { return rows.at(0, column).value_or(""); };
    cluster::RepmgrStatus status{.is_running = text("is_running") == "t",
                                 .is_paused = text("is_paused") == "t",
                                 .is_primary = text("type") == "primary",
                                 .is_active = text("active") == "t",
                                 .has_priority = text("has_priority") == "t",
                                 .follows_primary = text("upstream_type") == "primary",
                                 .sees_upstream = text("sees_upstream") == "t",
                                 .has_voter_near_primary = text("has_voter_near_primary") == "t",
                                 .id = to_integer<int>(text("node_id")).value_or(0)};
    for (const auto id : std::views::split(text("voters"), ','))
        status.voters.push_back(to_integer<int>({id.begin(), id.end()}).value_or(0));
    return status;
}

}  // namespace

ManagerProbe::ManagerProbe(ProbeContext context, Settings settings)
    : Probe(std::move(context), Tier::metadata, to_string(settings.node.endpoint)),
      settings_(std::move(settings)),
      poller_(ask_every(checks::patroni_status, [this](Round& round) { return ask(round); })),
      session_(loop()) {
    settings_.node.application_name = application_name;
}

net::Task<void> ManagerProbe::ask(Round& round) {
    return settings_.has_patroni() ? ask_patroni(round) : ask_repmgr(round);
}

template <class T>
net::Task<cluster::Observation<T>> ManagerProbe::get(
    const cluster::Check<cluster::DatabaseNode, T>& check) {
    const auto& patroni = settings_.patroni;
    auto went = co_await exchange_unless_paused(loop(), patroni.client,
                                                patroni.get(check.request.path, timeout()),
                                                logins(), "Patroni at " + patroni.url);
    auto seen = observe(std::move(went), check.parse);
    if (!seen.answer && seen.answer.error().target.empty())
        seen.answer.error().target = address_of_url(patroni.url);
    co_return seen;
}

net::Task<void> ManagerProbe::ask_patroni(Round& round) {
    auto status = co_await get(checks::patroni_status);
    // Without its store, `/config` would hold one of Patroni's few threads for many seconds.
    const bool has_store = status.answer && !status.answer->is_unlocked;
    report(checks::patroni_status, round, std::move(status));
    if (!has_store || loop().now().mono < config_due_) co_return;
    auto config = co_await get(checks::patroni_config);
    if (config.answer) config_due_ = loop().in(interval_of(checks::patroni_config).interval - 1s);
    report(checks::patroni_config, round, std::move(config));
}

net::Task<void> ManagerProbe::ask_repmgr(Round& round) {
    const auto database = settings_.repmgr_database();
    const bool is_in_the_way = settings_.is_session_in_the_way();
    if (is_in_the_way) session_.close();
    if (database.empty() || is_in_the_way) co_return;
    if (std::exchange(settings_.node.parameters["dbname"], database) != database) session_.close();
    const auto now = loop().now();
    if (const auto* failure = backoff_.holds_back(now.mono))
        co_return report(checks::repmgr_status, round,
                         {.asked = now, .answered = now, .answer = std::unexpected(*failure)});
    auto status = co_await query_repmgr();
    if (status) {
        backoff_.succeeded();
    } else {
        backoff_.failed(status.error(), now.mono, LoginTrace::nothing);
    }
    report(checks::repmgr_status, round,
           {.asked = now, .answered = loop().now(), .answer = std::move(status)});
}

net::Task<Result<cluster::RepmgrStatus>> ManagerProbe::query_repmgr() {
    const auto until = deadline();
    if (!session_.connected()) {
        auto connected = co_await session_.connect(settings_.node, until);
        if (!connected) co_return std::unexpected(std::move(connected.error()));
    }
    const auto rows = co_await session_.query(repmgr_statement, {}, until);
    co_return rows ? parse_repmgr_status(*rows) : std::unexpected(rows.error());
}

}  // namespace druidwatch::probes::postgresql
