#pragma once

#include <map>

#include "probes/druid/samples/sample_requests.hpp"
#include "probes/gate/gate.hpp"

namespace druidwatch::probes::druid {

/// Finds out whether a data source without a table has only tombstones at one Broker. That is what
/// remains when a user deletes all rows. Druid then drops the table, which is no fault.
class EmptiedSources {
  public:
    EmptiedSources(Gate& gate, Caller& caller) : gate_(gate), caller_(caller) {}

    /// Moves such data sources from `missing` to `without_rows`.
    net::Task<cluster::Tables> sort_out(cluster::Tables tables, Monotonic now);
    /// As far as the last call has found.
    bool has(const std::string& data_source) const;

  private:
    struct Finding {
        Monotonic at{};
        bool is_emptied = false;
    };

    net::Task<bool> is_emptied(std::string data_source);

    Gate& gate_;
    Caller& caller_;
    std::map<std::string, Finding> findings_;  ///< for each data source without a table
};

}  // namespace druidwatch::probes::druid
