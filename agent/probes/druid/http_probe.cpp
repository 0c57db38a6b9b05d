#include "probes/druid/http_probe.hpp"

namespace druidwatch::probes::druid {

HttpProbe::HttpProbe(ProbeContext context, HttpTarget http,
                     std::shared_ptr<Dependencies> dependencies, const cluster::NodeKind& kind,
                     std::string node)
    : Probe(std::move(context), kind.tier, std::move(node)),
      http_(std::move(http)),
      dependencies_(std::move(dependencies)),
      is_proxy_(kind.is_proxy),
      scheme_(loop()) {}

void HttpProbe::add_limiter(const cluster::CheckInfo& check) {
    limiter_.emplace(
        loop(), dependencies_->blocking_client, interval_of(check).interval,
        [this] { return dependencies_->has_quorum(); }, [this] { run_blocking_checks_now(); });
}

QueryGate& HttpProbe::queries() {
    if (!queries_) queries_ = std::make_unique<QueryGate>(loop(), http_.client);
    return *queries_;
}

Poller& HttpProbe::poll(const cluster::CheckInfo& check, Poller::Ask ask) {
    auto& poller = ask_every(check, std::move(ask));
    if (check.is_liveness) liveness_pollers_.push_back(&poller);
    if (check.may_block) blocking_pollers_.push_back(&poller);
    return poller;
}

void HttpProbe::ask_now(cluster::Trigger trigger) {
    for (auto* poller : liveness_pollers_) poller->ask_now(trigger);
}

void HttpProbe::run_blocking_checks_now() {
    for (auto* poller : blocking_pollers_) poller->ask_now();
}

net::Task<std::optional<HttpExchange>> HttpProbe::send(const cluster::CheckInfo& check,
                                                       cluster::CheckRequest what,
                                                       milliseconds within) {
    auto& engine = dependencies_->engine;
    const bool is_sql = !what.sql.empty();
    if (is_sql && check.may_block)
        co_return co_await engine.ask_system_table(*limiter_, http_, what, within);
    auto request = is_sql ? engine.request(http_, what.sql, within) : http_.get(what.path, within);
    request.max_body = what.max_body;
    request.new_connection = is_proxy_;
    if (check.may_block) co_return co_await limiter_->ask(std::move(request));
    if (is_sql) co_return co_await queries().ask(std::move(request));

    auto went = co_await exchange(loop(), http_.client, std::move(request));
    if (check.is_liveness) {
        if (!http_.credentials || http_.credentials->proxies.for_url(http_.url).empty())
            co_await scheme_.explain(http_.url, went);
        if (limiter_ && went.response) limiter_->node_answered();
        // Behind a proxy, this answer and the open queries may be of different processes.
        if (queries_ && !is_proxy_) queries_->note_liveness(went.response.has_value());
    }
    co_return went;
}

void HttpProbe::on_start() {
    if (!is_proxy_)
        http_.watch_connection([this] { ask_now(cluster::Trigger::connection_closed); });
}

void HttpProbe::on_stop() {
    if (!is_proxy_) http_.unwatch_connection();
    if (limiter_) limiter_->close_connections(http_.url);
}

void HttpProbe::reconnect() {
    if (stopped()) return;  // the connection may belong to the next probe of this node
    http_.unwatch_connection();
    on_start();
}

}  // namespace druidwatch::probes::druid
