// The rows about a member that serves, although one of its parts has stopped working.

#include "invariants/zookeeper/zookeeper.hpp"
#include "invariants/zookeeper/zookeeper_evidence.hpp"

namespace druidwatch::invariants::zookeeper {

namespace {

/// Evaluates each member whose last `mntr` had the counter. `srvr` has none, and neither has a
/// member that does not serve, or one before ZooKeeper 3.6.
Verdicts evaluate_by_counter(const Ensemble& ensemble, Monotonic now, auto has_counter,
                             auto evaluate) {
    Verdicts all;
    for (const auto& member : ensemble.members) {
        const auto& asked = *member.asked;
        const auto* last = asked.state.last_answer();
        if (!member.ours || !last || !has_counter(*last->answer)) continue;
        if (member.status == Status::down) {
            all.push_back(holds());
        } else if (!asked.state.current(now)) {
            all.push_back(unknown(fmt::format("{} does not tell its counters.", asked.node)));
        } else {
            all.push_back(evaluate(asked));
        }
        all.back().node = asked.node;
    }
    return all;
}

}  // namespace

Verdicts log_stalled(const Ensemble& ensemble, Monotonic now) {
    const auto has_counter = [](const auto& state) { return state.log_queue.taken.has_value(); };
    return evaluate_by_counter(ensemble, now, has_counter, [&](const auto& member) {
        const auto& log = member.trends.log;
        if (!log.is_stalled() && !log.is_in_doubt()) return holds();
        // Without a quorum, QuorumLost names the member.
        if (!log.is_stalled() || !ensemble.proven)
            return unknown(fmt::format("It is not known whether {} writes its log.", member.node));
        return violated(
                   fmt::format("ZooKeeper member {} serves, but does not write its transaction "
                               "log. So it can't vote. Its disk may hang.",
                               member.node),
                   {said(member.node, *member.state.newest(),
                         fmt::format("sync_processor_request_queued grows, but no request has "
                                     "left that queue for {}",
                                     human(log.stalled_for())))})
            .proved_by(member.state);
    });
}

Verdicts data_differs(const Ensemble& ensemble, Monotonic now) {
    const auto has_counter = [](const auto& state) { return state.digest_mismatches.has_value(); };
    return evaluate_by_counter(ensemble, now, has_counter, [&](const auto& member) {
        if (!member.has_other_data(now)) return holds();
        return violated(fmt::format("ZooKeeper member {} has other data than its leader. Its "
                                    "clients may not see all of Druid's processes.",
                                    member.node),
                        {said(member.node, *member.state.newest(),
                              fmt::format("digest_mismatches_count has grown to {}",
                                          *member.state.current(now)->digest_mismatches))})
            .proved_at(*member.trends.digest_differed_at);
    });
}

Verdicts new_connections_fail(const Ensemble& ensemble, Monotonic now) {
    Verdicts all;
    for (const auto& assessed : ensemble.members) {
        const auto& member = *assessed.asked;
        auto verdict = holds();
        if (member.answers_only_old_connections(now)) {
            verdict = violated(fmt::format("ZooKeeper member {} answers on an open connection, but "
                                           "new connections time out.",
                                           member.node),
                               {{member.node, "ping: answered", member.log->reported.wall}})
                          .proved_at(member.log->reported.mono);
            add_member(verdict.evidence, member);
        } else if (assessed.status != Status::down && !member.new_session.current(now) &&
                   !member.state.current(now)) {
            verdict = unknown(
                fmt::format("It is not known whether {} accepts new connections.", member.node));
        }
        all.push_back(std::move(verdict).of(member.node));
    }
    return all;
}

}  // namespace druidwatch::invariants::zookeeper
