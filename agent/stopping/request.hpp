#pragma once

#include <expected>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include <boost/describe/enum.hpp>

namespace druidwatch::stopping {

/// In the order of a rolling restart. That of Druid's processes is from its page "Rolling updates".
/// `task` is a pod. `unwatched` is a process of Druid that the agent does not ask. `dependency` is
/// a ZooKeeper or a database, if the file lacks that section.
BOOST_DEFINE_ENUM_CLASS(Kind, historical, worker, broker, router, overlord, master, zookeeper,
                        metadata, task, unwatched, balancer, endpoint, dependency)

/// Whether a plan has such nodes, and the agent sees when they are back.
inline bool is_restarted(Kind kind) { return kind <= Kind::metadata; }

/// A harm that the operator may accept, because some clusters could never restart without it.
enum class Risk {
    single_copy,
    single_node,
    failover,
    commit_wait,
    tasks,
    sticky_balancer,
    other_parts,
    election  ///< only `roll` asks for it
};

/// As in `--accept`: "single-copy".
std::string_view name_of(Risk risk);

/// Whether these nodes may stop together, or in which order all may restart.
struct Request {
    std::vector<std::string> nodes{};
    std::vector<std::string> hosts{};
    std::vector<std::string> zones{};
    std::string cluster{};  ///< empty: every cluster that has one of them
    bool remove = false;    ///< they will not come back
    bool plan = false;
    std::set<Risk> accepted{};
    bool is_failure = false;  ///< nobody can choose the order in which the nodes stop

    // Only for a plan.
    std::set<Kind> kinds{};  ///< empty: all
    bool by_host = false;    ///< each step is a whole host
    std::stop_token abandoned{};

    bool names_nodes() const { return !nodes.empty() || !hosts.empty() || !zones.empty(); }
};

/// Adds one decoded parameter, whose value may be a list. Returns what is wrong with it; else an
/// empty text.
std::string add_to_request(Request& request, const std::string& key, const std::string& list);

/// The cluster for a command that is about only one. `wanted` may be empty if there is no other.
std::expected<std::string, std::string> choose_cluster(const std::string& wanted,
                                                       const std::vector<std::string>& names);

/// Reads the query of the API. A parameter may be repeated, or have a list:
///
///     node=zk1:2181,b1:8082&host=h3&accept=single-copy&remove=true
std::expected<Request, std::string> parse_request(std::string_view query);

}  // namespace druidwatch::stopping
