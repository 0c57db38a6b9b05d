#pragma once

#include "cluster/queries/failed_tries.hpp"
#include "probes/druid/emptied_sources.hpp"
#include "probes/druid/query_probe.hpp"
#include "probes/druid/samples/sample_sender.hpp"

namespace druidwatch::probes::druid {

/// Asks a Broker. Compares its tables with the data sources of its segments, and sends sample
/// queries through it. broker_probe_further.cpp has the queries that no page needs.
class BrokerProbe final : public QueryProbe {
  public:
    BrokerProbe(ProbeContext context, std::shared_ptr<Dependencies> shared,
                const cluster::Broker& node);

  private:
    using SeenTables = cluster::Observation<cluster::Tables>;
    using SeenSamples = cluster::Observation<cluster::SampleRound>;

    net::Task<void> ask_tables(Round& round);
    /// `sources` are the data sources of which the Broker has segments.
    net::Task<std::optional<SeenTables>> compare_tables(std::vector<std::string> sources);
    /// Sets `doubted` to a table that is missing in the list.
    net::Task<std::optional<Reply<SeenTables>>> list_tables(const std::vector<std::string>& sources,
                                                            std::string& doubted);
    /// The plain form of `list_tables`.
    net::Task<std::optional<Reply<SeenTables>>> query_table(const std::vector<std::string>& sources,
                                                            const std::string& name);

    net::Task<void> ask_samples(Round& round);
    net::Task<void> search_samples_if_due(Round& round);
    net::Task<void> query_samples(std::vector<SampleRequest> queries, Round& round);
    /// Sends one query; after a first failure, as many as are needed to confirm or clear it.
    net::Task<void> query_suspects(Round& round);
    /// A query for the suspect that has waited longest; nullopt if none is due.
    std::optional<SampleRequest> next_suspect(const cluster::Broker& broker);
    /// This Broker in the view, if it takes sample queries now; else nullptr.
    const cluster::Broker* serving() const;
    /// Of its sample queries. Don't keep them across a request: they refer to the log.
    std::vector<cluster::FailedTries> failures() const;

    net::Task<void> ask_large_samples(Round& round);
    net::Task<void> take_step_of_pass(Round& round);
    /// nullopt if the query was not sent, or if the Broker did not answer.
    net::Task<std::optional<SeenSamples>> query_in_pass(SampleRequest query);
    /// Halves the segments of a query that has failed, until one is left.
    net::Task<Sample> find_failing(std::vector<Sample> segments);
    /// Reports whether the segment is damaged, unless its server fails other segments, too.
    net::Task<void> examine(Sample segment, Round& round);

    /// The queries for one suspect.
    struct Tries {
        Monotonic last{};
        std::size_t count = 0;
    };

    Poller* tables_ = nullptr;
    Poller* samples_ = nullptr;
    Poller* large_samples_ = nullptr;
    EmptiedSources emptied_{gate(), dependencies().caller};
    SampleSender sender_{checks::broker_samples, dependencies(), gate(), special()};
    SampleSender large_sender_{checks::large_samples, dependencies(), gate(), special()};
    SampleSender pass_sender_{checks::segment_queries, dependencies(), gate(), special()};
    std::size_t large_tries_ = 0;            ///< for suspects
    std::optional<std::size_t> sampled_in_;  ///< the number of the last regular round
    std::map<std::string, Tries> tries_;
};

}  // namespace druidwatch::probes::druid
