#pragma once

#include <set>

#include "probes/druid/samples/sample_requests.hpp"

namespace druidwatch::probes::druid {

/// The samples of each data server, by its name.
using Samples = std::map<std::string, std::vector<Sample>>;

/// Samples come from so many data sources. A Historical may read its new files, and fail at older
/// files on another disk.
inline constexpr std::size_t sources_wanted = 3;

/// What a search looks for.
struct WantedSamples {
    std::set<std::string> historicals{};  ///< empty if they are not known
    std::set<std::string> tasks{};        ///< they may serve no segment
};

/// Asks a Broker which servers have the segments at some moments, until each data server has
/// samples. It does no I/O: the caller sends `next_path`, and passes the answer to `take`.
///
/// The full lists of segments would cost Druid seconds, and have hundreds of megabytes. The search
/// begins with the newest data, which users query most and which tasks serve. It goes to older
/// data only for Historicals without a sample, such as those of a cold tier, or until three data
/// sources have samples.
class SampleSearch {
  public:
    static constexpr std::size_t most_requests = 2000;

    SampleSearch(WantedSamples wanted, std::vector<std::string> data_sources, WallTime now);

    /// nullopt if the search is over.
    std::optional<std::string> next_path() const;
    void take(int status, std::string_view body);
    /// Goes on with the next data source.
    void take(const Failure& failure);

    const std::vector<std::string>& data_sources() const { return data_sources_; }
    const Samples& samples() const { return samples_; }
    const std::string& error() const { return error_; }  ///< the first one

  private:
    /// One data source in one period.
    struct Step {
        std::vector<Interval> served{};  ///< empty until the Broker has told them
        std::size_t moments_asked = 0;
        std::size_t moments_next = 2;
        std::size_t segments_without_gain = 0;
    };

    const std::string& data_source() const {
        return data_sources_[steps_done_ % data_sources_.size()];
    }
    void take_candidates(std::vector<Sample> candidates);
    /// Returns whether a server had too few samples.
    bool add(const Sample& sample);
    /// Whether each Historical has enough samples of this data source, or of others.
    bool is_step_done() const;
    bool is_step_needed() const;
    void end_step();

    WantedSamples wanted_;
    std::vector<std::string> data_sources_;
    std::vector<Interval> periods_;  ///< newest first
    std::size_t steps_done_ = 0;
    std::size_t requests_ = 0;
    Step step_;
    Samples samples_;
    std::set<std::string> sampled_sources_;
    std::string error_;
};

}  // namespace druidwatch::probes::druid
