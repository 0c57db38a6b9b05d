#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace druidwatch::cluster {

/// One node's own answer to whether it leads, or whether it is the writable primary. A request
/// that got no answer is no claim. But if a master has led and now refuses connections, that counts
/// as a denial.
struct Claim {
    std::string node;
    bool made = false;  ///< false: the node denies it
    Instant asked;
    Instant answered;

    bool operator==(const Claim&) const = default;
};

/// Claims of all nodes in the order of their answers, oldest first.
using Claims = std::vector<Claim>;

inline constexpr std::size_t claims_kept = 64;

/// Adds an answer. While at most one node has made a claim, it keeps only the newest denial and the
/// newest three claims of each node.
void remember(Claims& claims, Claim claim);

/// Whether more than one node has made a claim.
bool has_several_claimants(const Claims& claims);

/// Proves that two nodes claimed at the same time: one node claims, then another, then the first
/// again. A normal change of leader can't look like this.
struct OverlappingClaims {
    Claim first;
    Claim other;
    Claim again;
};

/// The newest overlap of two nodes of which neither has denied since; nullopt if hand-overs explain
/// all answers.
std::optional<OverlappingClaims> proven_overlap(const Claims& claims);

}  // namespace druidwatch::cluster
