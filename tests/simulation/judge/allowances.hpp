#pragma once

#include <array>
#include <ostream>
#include <string_view>

#include <boost/describe/enum.hpp>

namespace druidwatch::simulation {

/// Every way in which an alert may differ from the truth. The judge accepts no other.
BOOST_DEFINE_ENUM_CLASS(Allowance, agent_paused, out_of_sight, no_past, no_old_session, no_witness,
                        like_normal_end, second_fault, blocking_request, pod_starts, changing_cause,
                        old_answer, old_proof, early_beginning, own_network, long_silence, event,
                        kept, unseen_node, unwatched_cause, outlasts_cause, replay_timing)

struct AllowanceRow {
    double percent;  ///< of seeds 1 to 20,000 that use it. Lower it when fewer need it
    std::string_view reason;
    std::string_view page;      ///< of the docs
    std::string_view sentence;  ///< there, which tells users of it
};

/// In the order of `Allowance`.
inline constexpr auto allowances = std::to_array<AllowanceRow>({
    // An alert is late or missing.
    {4.9, "an agent that does not run asks nobody", "health.md",
     "The times start again when the agent restarts or gets no CPU time."},
    {0.4, "the agent can't ask a node that the proof needs", "health.md",
     "They also start again while the agent can't reach a node that it needs for the proof."},
    {1.7, "the proof is a change, or discovery does not list the node", "health.md",
     "An agent that starts during a fault may not know which nodes are missing."},
    {0.1, "the member may as well be down behind a proxy", "health.md",
     "If a ZooKeeper member rejects new sessions, the agent can find the reason only through a "
     "session that it already has there."},
    {1.8, "silence alone does not prove that a node is down", "health.md",
     "If a single node times out and there is no witness, NodeDown does not fire"},
    {0.1, "its announcement ends as soon as in a scale-down", "druid.md",
     "If a process crashes after it has lost contact with ZooKeeper, that may look like a normal "
     "end."},
    {3.9, "a node that the proof needs has a fault of its own", "health.md",
     "A second fault can hide the first fault until the second has ended"},
    {1.3, "more requests would use up Druid's threads", "safety.md",
     "After each timeout, the gate waits longer before the next request, up to one minute."},
    {0.1, "a rolling update is no fault", "kubernetes.md",
     "While a pod starts or ends, warnings about it and about the spares of its tier are "
     "*unknown*."},
    {0.1, "each alert has its own hold", "health.md",
     "If the cause of an outage changes, the critical alert may take twice as long."},
    {24.9, "\"healthy\" is as old as the last answers", "health.md",
     "When an outage begins, the cluster still counts as healthy until the next checks finish."},
    // An alert fires without its fault.
    {2.0, "the fault has ended, and the agent has not seen that yet", "health.md",
     "An alert may fire just after its fault has ended, because the last answer still shows the "
     "fault."},
    {7.8, "the agent does not know when between two answers the fault began", "health.md",
     "An alert may date the start of its fault up to 5 s too early."},
    {1.1, "the agent gets the same answers as in an outage", "health.md",
     "If a firewall or a network fault hides all nodes of a component or its leader from the "
     "agent, and there is no witness, a critical alert fires."},
    {0.1, "no other node tells whether it is down", "health.md",
     "A MySQL replica that times out counts as down after three minutes, and a ZooKeeper member "
     "that allows only `srvr` after one minute."},
    {5.8, "it tells of the last quarter of an hour", "health.md",
     "Alerts about failovers and uneven load balancing report recent events, so they can fire "
     "while everything works."},
    {0.4, "a fault that returns must not page again and again", "health.md",
     "An alert about two leaders, or an alert that has fired repeatedly, resolves five minutes "
     "after its fault."},
    {0.1, "discovery may still find the node", "health.md",
     "After a restart of the agent, an alert keeps firing for one minute, or for ten minutes if "
     "its node is not found."},
    // One fault sends a second message.
    {0.1, "the file leaves out what shows the common cause", "health.md",
     "If the configuration leaves out ZooKeeper or the pods, one fault may send several "
     "notifications."},
    {0.1, "Alertmanager holds back a warning only while its cause fires", "health.md",
     "A warning that outlasts its cause, or that is about the agent, may arrive as a separate "
     "notification."},
    // A replay differs.
    {0.1, "the recording does not have the exact time of each answer", "recording.md",
     "So a replay may raise or end an alert a moment earlier or later than the agent did."},
});

/// Returns whether the docs have each sentence, and name each allowance. Prints what they lack.
bool are_allowances_documented(std::ostream& out);

std::string_view name_of(Allowance allowance);

}  // namespace druidwatch::simulation
