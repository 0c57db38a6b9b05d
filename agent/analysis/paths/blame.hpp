#pragma once

#include <string>
#include <vector>

#include "cluster/evidence.hpp"

namespace druidwatch::analysis {

/// A node to which another node may have passed a request. Its state comes from the agent's direct
/// requests to that node.
struct Target {
    enum class State {
        works,
        unknown,
        busy,           ///< it answers, but its queries wait
        has_returned,   ///< so lately that the source may not use it yet
        being_dropped,  ///< it hangs, and the checks of the source will soon find that
        named,          ///< it answers the agent, but Druid's errors name it
        pauses,         ///< it answers, but has stood still since the request
        fails,          ///< now, or at the time of the request
        hangs_in_use,   ///< it hangs, and the source has had the time to drop it
    };

    std::string node;
    State state = State::works;
    cluster::EvidenceList evidence{};
};

/// The way of a request that has failed: from a load balancer or a Router to a Broker, or from a
/// Broker to a data server. A path has only what the agent has seen. `blame` concludes from it.
struct Path {
    std::vector<Target> to_one_of{};
    bool source_has_no_target = false;     ///< by its own answer
    bool source_was_in_outage = false;     ///< it had no target just before the request
    bool source_reaches_others = false;    ///< nodes that are not in `to_one_of`
    bool fails_only_at_source = false;     ///< other sources answer the same request
    bool is_wrong_at_all_sources = false;  ///< they all answer, but not with the expected data
    /// The request before has ended with an error, too. Proxies take their targets in turn, so one
    /// broken target does not explain that.
    bool is_second_error = false;
    /// One request hangs, and no second one has followed it. Both places of `QueryLimiter` may wait
    /// for one lost target for minutes.
    bool is_single_hang = false;
};

enum class Culprit {
    source,
    link,  ///< both ends work with other nodes
    target,
    kept_target,     ///< the target hangs, and the source goes on using it
    busy_target,     ///< the request has only waited too long
    leaving_target,  ///< the target for some seconds; after that, the source
    late_checks,     ///< the targets are back, and the source needs some seconds to find that
    data,            ///< no node
    unclear,         ///< no target is known to work
};

struct Blame {
    Culprit culprit = Culprit::unclear;
    Target target{};  ///< the one that explains the failure; without a name if none does
    /// Whether all requests through the source fail, and not only those to one target.
    bool stops_source = false;

    /// Whether the targets are the cause, or were until a moment ago.
    bool excuses_source() const { return !target.node.empty() || culprit == Culprit::late_checks; }
};

/// Decides whose fault a failed request is. Each rule about a path asks here, so that no two
/// alerts blame different nodes for one failure.
Blame blame(const Path& path);

}  // namespace druidwatch::analysis
