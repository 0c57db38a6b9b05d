#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "cluster/druid_nodes.hpp"

namespace druidwatch::recording {

/// A process of Druid as the agent knew it, without answers. The fields mean the same as in
/// `cluster::Process`; the last three are those of `cluster::Master`, `Balancer` and `Alias`.
struct RecordedProcess {
    std::string tier;  ///< master, broker, balancer or router
    std::string node;
    std::string url;
    bool configured = true;
    std::vector<std::string> also;
    std::string service;
    std::string own_name;
    bool was_announced = false;
    bool may_be_another = false;
    bool on_trial = false;
    std::optional<std::int64_t> unannounced_since;  ///< microseconds after the agent's start
    std::vector<cluster::Role> roles;               ///< of a master
    std::optional<std::size_t> addresses;           ///< of a balancer
    std::vector<std::string> leads_to;              ///< of an alias

    bool operator==(const RecordedProcess&) const = default;
};
BOOST_DESCRIBE_STRUCT(RecordedProcess, (),
                      (tier, node, url, configured, also, service, own_name, was_announced,
                       may_be_another, on_trial, unannounced_since, roles, addresses, leads_to))

/// Which nodes the agent knew, and by which names. It found that out by announcements and name
/// look-ups, which nobody can repeat later. So the result is recorded. The fields are those of
/// `cluster::DruidView`.
struct NodeList {
    std::vector<RecordedProcess> processes;
    std::vector<RecordedProcess> aliases;
    std::vector<std::string> out_of_reach;
    bool names_compared = true;
    bool knows_all_masters = true;
    std::vector<cluster::UnresolvedName> unresolved{};

    bool operator==(const NodeList&) const = default;
};
BOOST_DESCRIBE_STRUCT(NodeList, (),
                      (processes, aliases, out_of_reach, names_compared, knows_all_masters,
                       unresolved))

/// `started` is when the agent started.
NodeList node_list(const cluster::DruidView& view, Monotonic started);

/// Makes the view have exactly these nodes. Nodes that stay keep their answers.
void apply(const NodeList& list, cluster::DruidView& view, const cluster::NodeMaker& make,
           Monotonic started, Monotonic now);

}  // namespace druidwatch::recording
