#include "probes/druid/query_replies.hpp"

#include "base/json_fields.hpp"

namespace druidwatch::probes::druid {

using cluster::DataQuery;

Reply<SentQuery> reply_to_query(Form form, HttpExchange went) {
    using enum DataQuery::Outcome;
    Reply<SentQuery> reply{{std::move(went), form}};
    const auto& response = reply.result.went.response;
    if (!response) {
        // If a query fails after its status was sent, Druid breaks off the answer.
        reply.kind = is_disconnect(response.error().reason) ? ReplyKind::unexplained
                                                            : kind_of(response.error());
        reply.error = response.error().answer;
        return reply;
    }
    auto& result = reply.result.result =
        cluster::parse_data_query(response->status, response->body);
    // A user gets this answer, too, whatever its form is.
    if (form == Form::plain && response->status == 200 && parse_json(response->body).is_object())
        result = {answered};
    const bool is_of_proxy = response->status == 502 || response->status == 503;
    const bool is_unknown =
        (result.outcome == fails && !is_of_proxy) ||
        (result.outcome == not_allowed && result.obstacle == DataQuery::Obstacle::unknown);
    if (result.outcome != answered && result.outcome != no_segments)
        reply.kind = is_unknown ? ReplyKind::unexplained : ReplyKind::explained;
    reply.error = result.error;
    return reply;
}

void RefusedQueries::note(const std::string& data_source, const DataQuery& result, Monotonic now) {
    // The gate pauses after a refused login, until the password has changed.
    if (!result.is_refused() || result.obstacle == DataQuery::Obstacle::login) {
        refusals_.erase(data_source);
        return;
    }
    auto& refusal = refusals_[data_source];
    refusal.result = result;
    // A peak of load ends by itself, and a right may be granted soon. A block is meant to stay.
    const bool is_busy = result.outcome == DataQuery::Outcome::busy;
    const bool is_blocked = result.obstacle == DataQuery::Obstacle::blocklist;
    refusal.backoff.begin_pause(now, is_blocked ? 5min : 2min, is_busy ? 2min : 5min);
}

const DataQuery* RefusedQueries::pausing(const std::string& data_source, Monotonic now) const {
    const auto found = refusals_.find(data_source);
    return found != refusals_.end() && found->second.backoff.pauses(now) ? &found->second.result
                                                                         : nullptr;
}

const std::map<std::string, RefusedQueries::Refusal>& RefusedQueries::all(Monotonic now) {
    std::erase_if(refusals_,
                  [now](const auto& one) { return one.second.backoff.is_abandoned(now); });
    return refusals_;
}

}  // namespace druidwatch::probes::druid
