#pragma once

#include <map>

#include "cluster/druid/broker.hpp"
#include "cluster/samples/virtual_storage.hpp"
#include "probes/druid/http_probe.hpp"
#include "probes/druid/query_replies.hpp"

namespace druidwatch::probes::druid {

/// Asks a node that takes queries: a Broker, a Router or a load balancer. It queries each data
/// source that the file names, one after the other.
class QueryProbe : public HttpProbe {
  public:
    template <class Node>
    QueryProbe(ProbeContext context, std::shared_ptr<Dependencies> shared, const Node& node,
               const cluster::Check<Node, cluster::DataQueries>& check,
               const cluster::Check<Node, cluster::SegmentStorage>& version)
        : HttpProbe(std::move(context), std::move(shared), node) {
        if (dependencies().data_sources.empty() && !dependencies().has_named_queries) return;
        is_entry_point_ = !std::same_as<Node, cluster::Broker>;
        queries_ = &ask_every(check, [this, &check, &version](Round& round) -> net::Task<void> {
            if (!is_version_told(dependencies().view(), round.began)) co_await run(version, round);
            if (dependencies().data_sources.empty())
                co_return;  // named queries need only the version
            if (auto seen = co_await query_data_sources(check))
                report(check, round, *std::move(seen));
        });
    }

  protected:
    /// After a failure, the next answer comes within this time. It confirms or ends the alert.
    static constexpr milliseconds after_failure = 10s;

    /// Returns nullopt while an earlier query is slow. Then `poller` soon begins another round.
    net::Task<std::optional<HttpExchange>> send_query(cluster::CheckRequest what, Poller& poller);

    /// Sends `SELECT 1` through a Router or a load balancer, and returns the last answer. Both take
    /// their Brokers in turn, so with a second client, each query of this agent may reach the same
    /// broken Broker. That is why the first error of a series is followed by a second query at
    /// once.
    template <class Node>
    net::Task<cluster::Observation<cluster::QueryResult>> query_through(
        const cluster::Check<Node, cluster::QueryResult>& check, Round& round) {
        for (;;) {
            auto seen = observe(*co_await send(check), check.parse);
            report(check, round, seen);
            const bool is_error = !seen.answer && seen.answer.error().http_status >= 500;
            if (std::exchange(was_error_, is_error) || !is_error) co_return seen;
        }
    }

  private:
    /// At a Router or load balancer, repeats the first query that fails, as `query_through` does.
    net::Task<std::optional<SentQuery>> query_data_source(const cluster::CheckInfo& check,
                                                          std::string name);
    net::Task<std::optional<cluster::Observation<cluster::DataQueries>>> query_data_sources(
        const cluster::CheckInfo& check);

    Poller* queries_ = nullptr;
    Monotonic waits_for_properties_until_ = loop().in(3s);
    RefusedQueries refused_;
    bool is_entry_point_ = false;
    bool was_error_ = false;                    ///< the last answer in `query_through`
    std::map<std::string, bool> was_error_of_;  ///< the last answer about each data source
};

}  // namespace druidwatch::probes::druid
