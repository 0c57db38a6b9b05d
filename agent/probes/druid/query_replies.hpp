#pragma once

// What the answer to a native query means for the next query: whether it must be plain, or wait.

#include "cluster/druid/data_queries.hpp"
#include "probes/druid/special_requests.hpp"
#include "probes/http_exchange.hpp"

namespace druidwatch::probes::druid {

/// A query's exchange, and what its response means.
struct SentQuery {
    HttpExchange went;
    Form form = Form::special;
    cluster::DataQuery result{};  ///< only if there is a response
};

Reply<SentQuery> reply_to_query(Form form, HttpExchange went);

/// Remembers the data sources whose queries one node has refused, and pauses these queries.
class RefusedQueries {
  public:
    struct Refusal {
        cluster::DataQuery result;
        Backoff backoff{};
    };

    void note(const std::string& data_source, const cluster::DataQuery& result, Monotonic now);
    /// The last result while the pause lasts; else nullptr.
    const cluster::DataQuery* pausing(const std::string& data_source, Monotonic now) const;
    const std::map<std::string, Refusal>& all(Monotonic now);

  private:
    std::map<std::string, Refusal> refusals_;
};

}  // namespace druidwatch::probes::druid
