#pragma once

#include "probes/druid/http_probe.hpp"
#include "probes/druid/query_replies.hpp"
#include "probes/druid/samples/sample_plan.hpp"

namespace druidwatch::probes::druid {

/// For a Historical or a Router, whose last query was in the round `last`. The Brokers' queries
/// reach all data servers in each round. So each second round is enough, unless the node is slow.
bool is_round_due(std::size_t round, std::optional<std::size_t> last,
                  const CopyOnWrite<cluster::QueryTimes>& times);

/// Sends the requests about samples of one check to one node, through its gate.
class SampleSender {
  public:
    /// A probe looks so often whether a query is due. After a failure, it asks again so often.
    static constexpr milliseconds tick = 5s;

    SampleSender(const cluster::CheckInfo& check, Dependencies& dependencies, Gate& gate,
                 SpecialRequests& special)
        : check_(check), dependencies_(dependencies), gate_(gate), special_(special) {}

    /// The plan of the cluster, by the present view.
    SamplePlan& plan() const;

    /// The time until the next look, while the first samples or answers are missing.
    milliseconds first_tick() const { return dependencies_.caller.is_command ? 50ms : 500ms; }

    /// Sends the queries until one fails. A timeout or a lost connection is a failed query if the
    /// node still `answers` other checks, and else a failure of the check. nullopt if the gate
    /// refuses. A success counts for one of the `suspects` only if that server still has the
    /// sample.
    net::Task<std::optional<cluster::Observation<cluster::SampleRound>>> send(
        std::vector<SampleRequest> queries, std::function<bool()> answers,
        std::set<std::string> suspects = {});

    /// The last query of each data source that the node has refused, if its pause is over.
    std::vector<SampleRequest> refused_queries_to_repeat();

    /// Beside virtual storage, a segment may have moved there since the search. So this asks the
    /// Broker where the samples are now, and removes those that a query must not touch.
    net::Task<void> keep_samples_on_disk(std::vector<SampleRequest>& queries);

    /// Runs a search to its end. A command takes what it has found after two seconds.
    net::Task<SampleSearch> search(WantedSamples wanted);

    net::Task<Result<net::HttpResponse>> get(std::string path);
    /// The segments at the times of this query's samples, with the servers that have them now.
    net::Task<Result<std::vector<Sample>>> locate(const SampleRequest& query);

  private:
    net::Task<Passage> pass_gate(cluster::CheckRequest what, milliseconds timeout);
    std::string plain_body_of(const SampleRequest& query) const;
    net::Task<Passage> send_in(Form form, SampleRequest& query);
    net::Task<std::optional<SentQuery>> send_one(SampleRequest& query);
    cluster::SampleQuery take_response(const SampleRequest& query, const SentQuery& sent);
    void add_refusals(cluster::SampleRound& round);
    net::Task<void> leave_out_missed(const std::set<std::string>& suspects,
                                     const SampleRequest& query, cluster::SampleQuery& success);

    const cluster::CheckInfo& check_;
    Dependencies& dependencies_;
    Gate& gate_;
    SpecialRequests& special_;
    RefusedQueries refused_;
    std::map<std::string, SampleRequest> last_refused_;  ///< by data source
    std::optional<cluster::SampleQuery> unanswered_;     ///< the last query that got no answer
    Monotonic unanswered_since_{};
    bool may_have_lost_connections_ = false;  ///< a firewall drops all kept connections at once
    bool may_set_parallel_merge_ = true;      ///< until the node has refused that
};

}  // namespace druidwatch::probes::druid
