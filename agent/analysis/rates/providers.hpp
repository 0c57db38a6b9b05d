#pragma once

#include "analysis/facts.hpp"

namespace druidwatch::analysis {

/// Nodes that share the requests of users. If most of these requests fail, the service is broken.
/// A tier only names its nodes; `rate_of_service` measures them.
struct Providers {
    Tier tier;  ///< of the checks
    std::vector<std::string> nodes{};
    /// Another way to the service shows that users are served, or the nodes only pass on the
    /// failures of others.
    bool is_refuted = false;
};

/// One group is enough to break the service.
using ProviderGroups = std::vector<Providers>;

// For `Invariant::providers`. `node` is that of the verdict.
namespace providers {

ProviderGroups members(const Facts& facts, Tier tier, const std::string& node);
ProviderGroups primary(const Facts& facts, Tier tier, const std::string& node);
ProviderGroups leader(const Facts& facts, Tier tier, const std::string& node);
ProviderGroups brokers(const Facts& facts, Tier tier, const std::string& node);
/// All Routers, or one load balancer.
ProviderGroups proxies(const Facts& facts, Tier tier, const std::string& node);
/// For a service of which only the verdicts of its rule count.
ProviderGroups none(const Facts& facts, Tier tier, const std::string& node);

}  // namespace providers

}  // namespace druidwatch::analysis
