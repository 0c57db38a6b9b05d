#pragma once

#include "cluster/druid/data_queries.hpp"

namespace druidwatch::probes {

/// The timeout of the agent's queries of data in one cluster.
///
/// A process refuses a query whose timeout is above its `druid.server.http.maxQueryTimeout`, and
/// logs an error. A Broker passes the timeout on, so the lowest limit of all processes counts.
class QueryTimeout {
  public:
    milliseconds at(Monotonic now) const { return limited(cluster::data_query_timeout, now); }
    /// For a query with a timeout of its own.
    milliseconds limited(milliseconds wanted, Monotonic now) const {
        return now < limited_until_ ? std::min(wanted, limit_) : wanted;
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
