#pragma once

#include "probes/druid/samples/sample_sender.hpp"

namespace druidwatch::probes::druid {

/// Asks a Historical. Its answer to a sample query tells a sick Historical from a cut between a
/// Broker and the Historical. It also covers a replica that the Brokers don't choose. It also reads
/// the names of its lookups.
class HistoricalProbe final : public HttpProbe {
  public:
    HistoricalProbe(ProbeContext context, std::shared_ptr<Dependencies> shared,
                    const cluster::Historical& node);

  private:
    net::Task<void> ask_what_is_due(Round& round);
    net::Task<void> ask_properties(Round& round);
    net::Task<void> ask_lookups(Round& round);
    bool are_lookups_due(const cluster::Historical& node) const;
    bool is_storage_due(const cluster::Historical& node) const;
    bool is_query_due(const cluster::Historical& node) const;
    /// This Historical in the view, if it is ready; else nullptr.
    const cluster::Historical* ready() const;

    Poller* poller_ = nullptr;
    Monotonic is_new_until_ = loop().in(SampleSender::tick);
    SampleSender sender_{checks::historical_samples, dependencies(), gate(), special()};
    std::size_t queries_ = 0;
    std::optional<std::size_t> sampled_in_;  ///< the number of the last regular round
    std::optional<std::string> lookup_tier_;
    Monotonic lookups_paused_until_{};
};

}  // namespace druidwatch::probes::druid
