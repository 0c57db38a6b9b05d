#pragma once

#include <map>
#include <span>
#include <string>

#include <boost/json.hpp>

#include "alerting/alert.hpp"
#include "config/own_labels.hpp"

namespace druidwatch::alerting {

/// The name of the agent that sends the alerts, the URLs that they link to, and the operator's
/// labels.
struct AgentLinks {
    std::string agent;         ///< host:port of the external URL
    std::string external_url;  ///< of the agent's page, without a slash at the end
    std::string runbooks;      ///< see `link_to_runbook`; empty: the alert gets no runbook_url
    config::OwnLabels labels{};
};

/// The URL of a runbook, such as "zookeeper/QuorumLost". A `*` in `runbooks` stands for this name.
/// Without a `*`, the name is added at the end.
std::string link_to_runbook(std::string_view runbooks, std::string_view runbook);

/// How far in the future a firing alert ends unless it is sent again. If the agent is cut off, it
/// cannot resolve its alerts, so they must expire.
inline constexpr milliseconds ends_ahead = 4min;

/// summary, description, first_step, runbook_url, evidence, related, probable_cause,
/// probable_cause_text, nodes, violated_since, over_since, lasted and agent; without those that are
/// empty.
std::map<std::string, std::string> annotations_of(const Alert& alert, const AgentLinks& links);

/// The body of POST /api/v2/alerts, for alerts that fire or have resolved. `now` is the time by
/// Alertmanager's clock. generatorURL leads to the alert's cluster on the agent's page.
///
/// startsAt is `firing_since`, as Prometheus sends it, not the time when the violation began. If
/// startsAt is longer ago than `group_wait`, Alertmanager notifies at once. With the beginning of
/// the violation, it would notify of a consequence before its cause.
std::string alertmanager_payload(std::span<const Alert> alerts, const AgentLinks& links,
                                 WallTime now);

/// One alert of that body.
boost::json::object alert_object(const Alert& alert, const AgentLinks& links, WallTime now);

}  // namespace druidwatch::alerting
