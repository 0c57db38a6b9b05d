#pragma once

#include "probes/druid/samples/sample_sender.hpp"

namespace druidwatch::probes::druid {

/// Asks a Historical. Its answer to a sample query tells a sick Historical from a cut between a
/// Broker and the Historical. It also covers a replica that the Brokers don't choose.
class HistoricalProbe final : public HttpProbe {
  public:
    HistoricalProbe(ProbeContext context, std::shared_ptr<Dependencies> shared,
                    const cluster::Historical& node);

  private:
    net::Task<void> ask_what_is_due(Round& round);
    bool is_storage_due(const cluster::Historical& node) const;
    bool is_query_due(const cluster::Historical& node) const;
    /// This Historical in the view, if it is ready; else nullptr.
    const cluster::Historical* ready() const;

    Poller* poller_ = nullptr;
    Monotonic is_new_until_ = loop().in(SampleSender::tick);
    SampleSender sender_{dependencies(), gate(), special()};
    std::size_t queries_ = 0;
    std::optional<std::size_t> sampled_in_;  ///< the number of the last regular round
};

}  // namespace druidwatch::probes::druid
