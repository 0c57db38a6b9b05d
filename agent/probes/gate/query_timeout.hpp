#pragma once

#include "cluster/druid/data_queries.hpp"

namespace druidwatch::probes {

/// The timeout of the agent's native queries in one cluster.
///
/// A process refuses a query whose timeout is above its `druid.server.http.maxQueryTimeout`, and
/// logs an error. A Broker passes the timeout on, so the lowest limit of all processes counts.
class QueryTimeout {
  public:
    milliseconds at(Monotonic now) const {
        return now < limited_until_ ? limit_ : cluster::data_query_timeout;
    }

    /// Returns whether the timeout has become shorter.
    bool note_limit(std::optional<milliseconds> limit, Monotonic now) {
        // The properties are read again within this time. So the timeout rises when the limit goes.
        constexpr milliseconds counts_for = 2h;
        const auto before = at(now);
        if (!limit || *limit > before) return false;
        limit_ = *limit;
        limited_until_ = now + counts_for;
        return limit_ < before;
    }

  private:
    milliseconds limit_{};
    Monotonic limited_until_{};
};

}  // namespace druidwatch::probes
