#pragma once

#include <array>
#include <string_view>

#include <boost/describe/enum.hpp>

namespace druidwatch::simulation {

/// Every way in which an alert may differ from the truth. The judge accepts no other.
/// docs/health.md tells operators of these limits, under "Known delays and false alarms". The rare
/// ones are in tests/simulation/README.md.
BOOST_DEFINE_ENUM_CLASS(Allowance, agent_paused, out_of_sight, no_past, no_old_session, no_witness,
                        like_normal_end, second_fault, blocking_request, pod_starts, changing_cause,
                        old_answer, old_proof, early_beginning, own_network, long_silence, event,
                        kept, unseen_node, unwatched_node, half_fails, filled_breaks, with_series,
                        unwatched_cause, outlasts_cause, two_outages, single_failure, series_break,
                        between_samples, replay_timing)

struct AllowanceRow {
    double percent;  ///< of 20,000 seeds that use it. Lower it when fewer need it
    std::string_view reason;
};

/// In the order of `Allowance`.
inline constexpr auto allowances = std::to_array<AllowanceRow>({
    // An alert is late or missing.
    {3.7, "an agent that does not run asks nobody"},
    {0.4, "the agent can't ask a node that the proof needs"},
    {1.6, "the proof is a change, or discovery does not list the node"},
    {0.1, "the member may as well be down behind a proxy"},
    {1.3, "silence alone does not prove that a node is down"},
    {0.1, "its announcement ends as soon as in a scale-down"},
    {3.8, "a node that the proof needs has a fault of its own"},
    {1.1, "more requests would use up Druid's threads"},
    {0.1, "a rolling update is no fault"},
    {0.1, "each alert has its own hold"},
    {22.4, "\"healthy\" is as old as the last answers"},
    // An alert fires without its fault.
    {5.2, "the fault has ended, and the agent has not seen that yet"},
    {6.6, "the agent does not know when between two answers the fault began"},
    {1.3, "the agent gets the same answers as in an outage"},
    {0.1, "no other node tells whether it is down"},
    {5.5, "it tells of the last quarter of an hour"},
    {0.4, "a fault that returns must not page again and again"},
    {0.1, "discovery may still find the node"},
    {0.3, "the file leaves out the nodes that tell two faults apart"},
    {0.2, "with one of two Brokers broken, half of the queries fail, and half work"},
    {0.1, "a second fault fills the breaks of a series"},
    {0.1, "a warning about single failures ends with the alert about their series"},
    // One fault sends a second message.
    {0.2, "the file leaves out what shows the common cause"},
    {0.1, "Alertmanager holds back a warning only while its cause fires"},
    {0.1, "the lost host had the only Router, too"},
    // The report differs.
    {4.0, "a failed request, or a short election, breaks a part until the next answer"},
    {0.1, "a service that fails most requests counts as broken for the whole time"},
    {0.4, "queries of real data may miss a Historical that Druid drops soon"},
    // A replay differs.
    {0.1, "the recording does not have the exact time of each answer"},
});

std::string_view name_of(Allowance allowance);

}  // namespace druidwatch::simulation
