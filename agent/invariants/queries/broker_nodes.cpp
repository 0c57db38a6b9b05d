// The rows about one Broker. Those about all Brokers together are in broker.cpp.
#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/paths/to_data_servers.hpp"
#include "analysis/queries/entry_points.hpp"
#include "analysis/reported_processes.hpp"
#include "invariants/queries/broker.hpp"

namespace druidwatch::invariants::broker {
namespace {

using cluster::Broker;
using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::ProbeStatus;

/// "Broker b1:8082 does not see h1:8083 and sees h2:8083 too, unlike the Coordinator."
std::string differences(const std::string& broker, const cluster::ServersSeen& seen,
                        const cluster::ServersSeen& known) {
    std::vector<std::string> missing;
    std::vector<std::string> extra;
    std::ranges::set_difference(known.historicals, seen.historicals, std::back_inserter(missing));
    std::ranges::set_difference(seen.historicals, known.historicals, std::back_inserter(extra));
    std::vector<std::string> parts;
    if (!missing.empty()) parts.push_back("does not see " + enumerate_some(missing));
    if (!extra.empty()) parts.push_back("sees " + enumerate_some(extra) + " too");
    return fmt::format("Broker {} {}, unlike the Coordinator.", broker, fmt::join(parts, " and "));
}

/// The Historicals of which the Broker knows fewer segments than the Coordinator. They are asked at
/// different times, so each must have repeated its size since the Broker's previous answer.
/// Call it only if both list the same servers.
std::vector<std::string> without_segments(const Broker& broker, const cluster::ServersSeen& known,
                                          const cluster::DataState& data) {
    const auto& seen = *broker.servers.newest()->answer;
    const auto& before = broker.servers.observations().back();
    std::vector<std::string> servers;
    std::ranges::set_difference(seen.empty, known.empty, std::back_inserter(servers));
    if (seen.bytes == known.bytes || &before == broker.servers.newest() || !before.answer ||
        before.answer->historicals != seen.historicals || data.listed_at < before.asked.mono)
        return servers;
    for (std::size_t i = 0; i < seen.historicals.size(); ++i) {
        const auto bytes = seen.bytes_at(i);
        if (bytes <= 0 || bytes >= known.bytes_at(i) || bytes != before.answer->bytes_at(i))
            continue;
        const auto server = data.servers.find(seen.historicals[i]);
        if (server != data.servers.end() && server->second.resized_at <= before.asked.mono)
            servers.push_back(server->first);
    }
    return servers;
}

/// Evaluates a Broker that lacks segments of some Historicals, unlike the Coordinator.
Verdict lacks_segments(const Broker& broker, const std::vector<std::string>& historicals,
                       Monotonic now) {
    const auto* settings = broker.settings.current(now);
    if (!settings) {
        return unknown(
            fmt::format("{} does not tell its properties. It may ignore the segments of "
                        "{} on purpose.",
                        broker.node, enumerate_some(historicals)));
    }
    if (!settings->watches_all) return holds();
    // The Coordinator is the first to know when a Historical loads its first segments. So the
    // Broker gets time.
    return violated(fmt::format("Broker {} does not know the segments of {}, so its answers lack "
                                "their data.",
                                broker.node, enumerate_some(historicals)),
                    {said(broker.node, *broker.servers.newest(),
                          "lacks segments of " + enumerate_some(historicals))})
        .after(lacks_segments_hold);
}

/// Evaluates the Brokers that have SQL. The others can't answer the checks of the rule.
template <class Evaluate>
Verdicts evaluate_those_with_sql(const ClusterView& view, Evaluate evaluate) {
    Verdicts all;
    for (const auto& broker : view.druid->brokers) {
        if (!is_sql_off(broker)) all.push_back(evaluate(broker).of(broker.node));
    }
    return all;
}

/// Whether the last two answers agree about this server.
bool is_steady(const cluster::ObservationHistory<cluster::ServersSeen>& history,
               const std::string& server, bool listed) {
    return std::ranges::all_of(history.observations(), [&](const auto& seen) {
        return seen.answer &&
               std::ranges::binary_search(seen.answer->historicals, server) == listed;
    });
}

/// Since the Historical last came, left or restarted. The Coordinator's lists may miss a restart.
cluster::Epoch since_change_of(const std::string& server, const cluster::DruidView& druid) {
    const auto listed = druid.data->servers.find(server);
    if (listed == druid.data->servers.end()) return {};
    const cluster::Epoch epoch(listed->second.listing_changed_at);
    const auto* node = historical_called(druid, server);
    const bool runs = node && !node->ready.failing_since();
    return runs ? epoch & node->ready.timeline().since_restart() : epoch;
}

/// Since when Broker and Coordinator differ about the same server, by their last two answers; else
/// nullopt. They are asked at different times. So while Historicals restart one after the other,
/// each lacks another one.
std::optional<Instant> differ_since(const cluster::Broker& broker, const cluster::Master& leader,
                                    const cluster::DruidView& druid) {
    const auto& known = leader.servers.newest()->answer->historicals;
    std::vector<std::string> differing;
    std::ranges::set_symmetric_difference(known, broker.servers.newest()->answer->historicals,
                                          std::back_inserter(differing));
    for (const auto& server : differing) {
        const bool listed = std::ranges::binary_search(known, server);
        const auto since_change = since_change_of(server, druid);
        if (since_change.contains(*broker.servers.newest()) &&
            is_steady(leader.servers, server, listed) && is_steady(broker.servers, server, !listed))
            return since_change.proved_since(broker.servers.observations().back().asked);
    }
    return {};
}

}  // namespace

Verdicts query_fails(const ClusterView& view, Monotonic now) {
    return evaluate_those_with_sql(view, [&](const Broker& broker) {
        const auto* ready = broker.ready.current(now);
        if (!ready || !broker.query.evidence(now)) {
            return unknown(
                fmt::format("{} has not yet said whether it is ready and answers SELECT 1.",
                            broker.node),
                evidence_of(broker));
        }
        if (*ready && cluster::probe_status(broker.query, now) == ProbeStatus::not_allowed) {
            return unknown(
                "The agent may not send queries." + last_error(broker.node, broker.query, now),
                evidence_of(broker));
        }
        if (!*ready || !fails_query(broker, now)) return holds();
        if (is_starting(broker, now))
            return unknown(fmt::format("Broker {} is still starting.", broker.node),
                           evidence_of(broker));
        const bool is_full = broker.query.failure(now)->reason == Reason::exhausted;
        return violated(fmt::format("Broker {} says that it is ready, but fails SELECT 1{}.",
                                    broker.node,
                                    is_full ? " with 429: it runs as many queries as it may" : ""),
                        evidence_of(broker))
            .proved_by(broker.query);
    });
}

Verdicts not_ready(const ClusterView& view, Monotonic now) {
    return evaluate_each(view.druid->brokers, [&](const Broker& broker) {
        const auto* ready = broker.ready.current(now);
        if (!ready) {
            return unknown(fmt::format("{} did not say whether it is ready.", broker.node),
                           evidence_of(broker));
        }
        if (*ready) return holds();
        return violated(fmt::format("Broker {} runs but is not ready.", broker.node),
                        evidence_of(broker));
    });
}

Verdicts view_diverges(const ClusterView& view, Monotonic now) {
    // The configuration may leave out the Coordinators. Then there is nothing to compare with.
    if (!view.druid->has(cluster::Role::coordinator)) return {};
    const auto* leader = view.druid->sole_leader(cluster::Role::coordinator, now);
    const auto* known = leader ? leader->servers.current(now) : nullptr;
    return evaluate_those_with_sql(view, [&](const Broker& broker) {
        const auto* seen = broker.servers.current(now);
        if (!known || !seen) {
            return unknown(
                "The leading Coordinator or the Broker did not say which servers it sees." +
                (leader ? last_error(leader->node, leader->servers, now) : "") +
                last_error(broker.node, broker.servers, now));
        }
        if (known->historicals == seen->historicals) {
            const auto unseen = without_segments(broker, *known, *view.druid->data);
            return unseen.empty() ? holds() : lacks_segments(broker, unseen, now);
        }
        const auto since = differ_since(broker, *leader, *view.druid);
        if (!since) return holds();  // for one round, a difference is normal
        return violated(differences(broker.node, *seen, *known),
                        {said(broker.node, *broker.servers.newest(), "sees " + describe(*seen)),
                         said(leader->node, *leader->servers.newest(), "sees " + describe(*known))})
            .from(*since)
            .proved_by(broker.servers);
    });
}

}  // namespace druidwatch::invariants::broker
