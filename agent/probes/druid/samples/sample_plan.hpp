#pragma once

#include "cluster/samples/virtual_storage.hpp"
#include "probes/druid/samples/sample_search.hpp"
#include "probes/druid/samples/segment_pass.hpp"

namespace druidwatch::probes::druid {

/// Has the samples of one cluster. Decides which of them each node gets, and when a Broker searches
/// for new ones. The probes share it, so that the number of queries grows with Brokers plus
/// Historicals, and not with their product. It does no I/O.
class SamplePlan {
  public:
    static constexpr std::size_t most_per_query = 8;

    /// Takes from the view what all probes need. Does nothing if that was done within `max_age`.
    void follow(const cluster::DruidView& druid, Instant now, milliseconds max_age);

    // Searches

    bool has_searched() const { return searched_at_.has_value(); }
    bool is_search_due_at(const cluster::Broker& broker) const;
    /// No other search is due while the result exists.
    std::shared_ptr<const WantedSamples> begin_search();
    cluster::SampleCoverage end_search(const cluster::Broker& broker, const WantedSamples& wanted,
                                       const SampleSearch& search, Monotonic began, Monotonic now);
    /// For a reload. While queries hang, the gate allows no search, so the old samples must serve.
    void take_samples_of(const SamplePlan& before) {
        samples_ = before.samples_;
        pass_ = before.pass_;
    }
    /// Lets the next search come early.
    void note_outdated() { is_outdated_ = true; }
    /// The sample was moved, compacted or dropped. Until the next search, queries prefer others.
    void note_missed(const Sample& missed);

    // Queries

    /// False until the first search has ended, and until `follow` has seen that the Broker serves.
    /// After the first search, the processes get a moment to tell their properties.
    bool has_share_for(const cluster::Broker& broker) const {
        return has_searched() && !awaits_properties_ &&
               std::ranges::count(brokers_, broker.node) > 0;
    }
    /// The Broker's share of the data servers in this round. In each round, all Brokers together
    /// reach all servers. Leaves out the suspects, so the answers show whether the Broker works.
    std::vector<SampleRequest> regular_queries(const cluster::Broker& broker,
                                               std::size_t round) const;
    /// For a command, which has only one round: each data source, and also the suspects.
    std::vector<SampleRequest> queries_of_command(const cluster::Broker& broker) const;
    /// A query for one server. Each `turn` takes another of its samples. nullopt if it has none.
    std::optional<SampleRequest> query_through_broker(const cluster::Broker& broker,
                                                      const std::string& server, std::size_t turn,
                                                      std::set<std::string> other_suspects) const;
    std::optional<SampleRequest> direct_query(const cluster::Historical& node,
                                              std::size_t turn) const;
    /// A query that any Broker may get. All Routers get the same one in a round.
    std::optional<SampleRequest> query_through_router(const cluster::DruidView& druid,
                                                      std::size_t round) const;
    /// The Broker's share in as few queries as possible, each with a large answer.
    std::vector<SampleRequest> large_queries(const cluster::Broker& broker,
                                             std::size_t round) const;

    // The pass over all segments

    SegmentPass& pass() { return pass_; }
    bool does_pass_use(const cluster::Broker& broker) const { return broker.node == searcher_; }
    /// False if a query of this segment would harm Druid, or if the Broker has refused one.
    bool may_query(const cluster::Broker& broker, const Sample& sample) const;
    /// Also false for the segments of tasks and of suspects.
    bool may_pass_query(const cluster::Broker& broker, const Sample& segment) const;
    /// A query of another segment of this server. It shows whether only `failed` is damaged.
    std::optional<SampleRequest> query_beside(const cluster::Broker& broker, const Sample& failed,
                                              const std::string& server) const;

    /// For `SampleRequest::plain_body`. It also differs from the numbers of an earlier run.
    int next_number(WallTime now);

    /// Whether a query of this sample can't reach virtual storage.
    bool is_on_disk(const Sample& sample) const;
    bool are_all_on_disk() const { return on_disk_.are_all; }

    /// For a failed query, or the storage of a Historical. The next `follow` takes effect, whatever
    /// its `max_age` is.
    void note_change() { now_.mono = {}; }

    /// The servers for which a query has failed, through any Broker or directly.
    const std::set<std::string>& suspects() const { return suspects_; }
    /// Whether the Coordinator lists this task, or this Historical with segments.
    bool has_data(const std::string& server) const {
        return wanted_.historicals.contains(server) || wanted_.tasks.contains(server);
    }
    /// Whether the Historical has a replica of the samples in a query that has failed.
    bool is_involved(const cluster::Historical& node) const;
    /// See `cluster::deciding_brokers`.
    bool decides(const cluster::Broker& broker) const { return deciding_.contains(broker.node); }

  private:
    void follow_failures(const cluster::DruidView& druid);
    std::vector<SampleRequest> queries_of_share(const cluster::Broker& broker, std::size_t round,
                                                bool tries_more,
                                                const std::set<std::string>& avoided) const;
    bool can_select(const cluster::Broker& broker, const Sample& sample) const;
    /// Leaves out the samples that must not be queried through this Broker.
    const Sample* sample_for(const cluster::Broker& broker, const std::string& server,
                             std::size_t turn, const std::set<std::string>& avoided) const;
    /// Takes the data sources in turn, but stays with one that has failed.
    /// nullptr if the server has no sample without a replica on `avoided`.
    const Sample* sample_of(const std::string& server, std::size_t turn,
                            const std::function<bool(const Sample&)>& is_usable,
                            const std::set<std::string>& avoided) const;
    std::string name_of_server(const cluster::Historical& node) const;

    Instant now_{};
    WantedSamples wanted_;
    CopyOnWrite<cluster::DataState> data_{cluster::DataState()};
    cluster::ServersOnDisk on_disk_;
    bool awaits_properties_ = false;
    std::vector<std::string> brokers_;  ///< that take sample queries
    std::string searcher_;              ///< the Broker for the next search
    std::set<std::string> suspects_;
    std::map<std::string, std::string> involved_;  ///< with the data source of the failed query
    std::set<std::string> deciding_;

    SegmentPass pass_;
    Samples samples_;
    std::vector<std::string> servers_;  ///< the keys of `samples_`
    WantedSamples searched_for_;
    std::weak_ptr<const WantedSamples> running_search_;
    std::optional<Monotonic> searched_at_;
    std::size_t searches_ = 0;
    Monotonic::duration last_duration_{};
    Monotonic::duration search_interval_{};
    bool is_outdated_ = false;
    std::int64_t last_number_ = 0;
};

}  // namespace druidwatch::probes::druid
