#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

/// Nodes that share the requests of users. If most of these requests fail, the service is broken.
/// A tier only names its nodes; `follow_intermittent_faults` decides.
struct Providers {
    Tier tier;  ///< of the checks
    std::vector<std::string> nodes{};
    /// Another way to the service shows that users are served, or the nodes only pass on the
    /// failures of others.
    bool is_refuted = false;
};

/// One group is enough to break the service.
using ProviderGroups = std::vector<Providers>;

/// Whether the last failures of one of these nodes were several HTTP errors, with answers between
/// them.
bool answer_with_errors(const ProviderGroups& groups, const Facts& facts);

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

}  // namespace druidwatch::invariants
