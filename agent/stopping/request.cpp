#include "stopping/request.hpp"

#include <algorithm>
#include <ranges>

#include <boost/describe/enum_from_string.hpp>
#include <boost/url/parse_query.hpp>
#include <fmt/ranges.h>

#include "analysis/evidence_lines.hpp"

namespace druidwatch::stopping {

namespace {

constexpr auto risk_names =
    std::to_array<std::string_view>({"single-copy", "single-node", "failover", "commit-wait",
                                     "tasks", "sticky-balancer", "other-parts", "election"});

/// Returns what is wrong with the parameter; else an empty text.
std::string add_parameter(Request& request, const std::string& key, const std::string& value) {
    if (key == "node") {
        request.nodes.push_back(value);
    } else if (key == "host") {
        request.hosts.push_back(value);
    } else if (key == "zone") {
        request.zones.push_back(value);
    } else if (key == "cluster") {
        request.cluster = value;
    } else if (key == "remove" || key == "plan" || key == "by-host") {
        if (value != "true" && value != "false") return key + ": write true or false";
        (key == "plan"     ? request.plan
         : key == "remove" ? request.remove
                           : request.by_host) = value == "true";
    } else if (key == "kind") {
        Kind kind{};
        if (!boost::describe::enum_from_string(value.c_str(), kind) || !is_restarted(kind))
            return fmt::format(
                "`{}` is no kind of node: write historical, worker, broker, router, overlord, "
                "master, zookeeper or metadata",
                value);
        request.kinds.insert(kind);
    } else if (key == "accept") {
        const auto index = std::ranges::find(risk_names, value) - risk_names.begin();
        if (index == std::ssize(risk_names))
            return fmt::format("accept: write one of {}", fmt::join(risk_names, ", "));
        request.accepted.insert(static_cast<Risk>(index));
    } else {
        return fmt::format("unknown parameter `{}`", key);
    }
    return {};
}

}  // namespace

std::string_view name_of(Risk risk) { return risk_names.at(static_cast<std::size_t>(risk)); }

std::string add_to_request(Request& request, const std::string& key, const std::string& list) {
    if (list.empty() && !key.empty()) return key + " has no value";
    for (const auto item : std::views::split(list, ',')) {
        auto wrong = item.empty() ? key + " has an empty item"
                                  : add_parameter(request, key, {item.begin(), item.end()});
        if (!wrong.empty()) return wrong;
    }
    return {};
}

std::expected<std::string, std::string> choose_cluster(const std::string& wanted,
                                                       const std::vector<std::string>& names) {
    if (wanted.empty() && names.size() == 1) return names.front();
    if (std::ranges::count(names, wanted) > 0) return wanted;
    return std::unexpected(fmt::format("{} This agent watches {}.",
                                       wanted.empty()
                                           ? "Name the cluster with --cluster.name."
                                           : fmt::format("No cluster is called {}.", wanted),
                                       analysis::enumerate_some(names)));
}

std::expected<Request, std::string> parse_request(std::string_view query) {
    const auto parameters = boost::urls::parse_query(query);
    if (!parameters) return std::unexpected("the query can't be read");
    Request request;
    for (const auto& parameter : *parameters) {
        const auto wrong =
            add_to_request(request, parameter.key.decode(), parameter.value.decode());
        if (!wrong.empty()) return std::unexpected(wrong);
    }
    if (request.plan && request.remove)
        return std::unexpected("a plan restarts nodes, and removes none");
    if (!request.plan && (request.by_host || !request.kinds.empty()))
        return std::unexpected("`kind` and `by-host` are only for a plan");
    if (!request.plan && !request.names_nodes())
        return std::unexpected("name a node, a host or a zone, or ask for the plan");
    return request;
}

}  // namespace druidwatch::stopping
