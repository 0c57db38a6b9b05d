#include "cli/config_check/descriptor_need.hpp"

#include <algorithm>
#include <set>

#include "net/http/http.hpp"
#include "os/descriptors.hpp"

namespace druidwatch::cli {
namespace {

/// About how many connections the agent keeps to the nodes in the file.
std::size_t connections_of(const config::Config& config) {
    std::size_t count = 0;
    std::set<std::string_view> with_two;
    for (const auto& cluster : config.clusters) {
        if (cluster.zookeeper) count += 4 * cluster.zookeeper->ensemble.size();
        if (cluster.metadata_store) count += cluster.metadata_store->nodes.size();
        const auto& druid = cluster.druid;
        if (!druid) continue;
        count += druid->routers.size() + druid->historicals.size();
        for (const auto* urls : {&druid->coordinators, &druid->overlords, &druid->brokers})
            with_two.insert(urls->begin(), urls->end());
    }
    return count + with_two.size() + std::min(with_two.size(), net::HttpLimits{}.own_servers);
}

}  // namespace

DescriptorNeed::DescriptorNeed(const config::Config& config)
    : connections_(connections_of(config)) {}

std::size_t DescriptorNeed::enough() const { return os::limit_for(connections_); }

std::string_view DescriptorNeed::complaint(std::size_t limit) const {
    if (limit < least()) return "too few file descriptors to ask all nodes: raise LimitNOFILE";
    if (limit < enough())
        return "too few file descriptors to keep all connections open: raise LimitNOFILE";
    return {};
}

}  // namespace druidwatch::cli
