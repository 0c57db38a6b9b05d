#pragma once

#include <expected>
#include <set>
#include <string>
#include <vector>

namespace druidwatch::stopping {

/// A harm that the operator may accept, because some clusters could never restart without it.
enum class Risk {
    single_copy,
    single_node,
    failover,
    commit_wait,
    tasks,
    sticky_balancer,
    other_parts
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
};

/// Adds one decoded parameter, whose value may be a list. Returns what is wrong with it; else an
/// empty text.
std::string add_to_request(Request& request, const std::string& key, const std::string& list);

/// Reads the query of the API. A parameter may be repeated, or have a list:
///
///     node=zk1:2181,b1:8082&host=h3&accept=single-copy&remove=true
std::expected<Request, std::string> parse_request(std::string_view query);

}  // namespace druidwatch::stopping
