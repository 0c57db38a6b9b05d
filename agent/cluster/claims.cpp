#include "cluster/claims.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <string_view>

namespace druidwatch::cluster {
namespace {

/// The claims that still stand: those of each node since it last denied.
Claims standing_claims(const Claims& claims) {
    std::set<std::string_view> denied;
    Claims standing;
    for (const auto& claim : claims | std::views::reverse) {
        if (!claim.made) {
            denied.insert(claim.node);
        } else if (!denied.contains(claim.node)) {
            standing.push_back(claim);
        }
    }
    std::ranges::reverse(standing);
    return standing;
}

bool before(const Claim& earlier, const Claim& later) {
    return earlier.answered.mono <= later.asked.mono;
}

/// Makes room for `next`, by removing the oldest of the same answers of its node.
void forget_repetition(Claims& claims, const Claim& next) {
    // Another node may have been asked before the newest claim, and answer after it. Then the proof
    // of an overlap needs an earlier claim.
    const auto needed = next.made ? 3 : 1;
    const auto is_same = [&](const Claim& one) {
        return one.made == next.made && one.node == next.node;
    };
    auto too_many = std::ranges::count_if(claims, is_same) + 1 - needed;
    for (; too_many > 0; --too_many) claims.erase(std::ranges::find_if(claims, is_same));
}

}  // namespace

void remember(Claims& claims, Claim claim) {
    if (!has_several_claimants(claims)) forget_repetition(claims, claim);
    if (claims.size() == claims_kept) claims.erase(claims.begin());
    claims.push_back(std::move(claim));
}

bool has_several_claimants(const Claims& claims) {
    const auto first = std::ranges::find(claims, true, &Claim::made);
    return std::any_of(first, claims.end(),
                       [&](const Claim& one) { return one.made && one.node != first->node; });
}

std::optional<OverlappingClaims> proven_overlap(const Claims& claims) {
    if (!has_several_claimants(claims)) return {};
    const auto standing = standing_claims(claims);
    for (auto again = standing.rbegin(); again != standing.rend(); ++again) {
        for (auto other = std::next(again); other != standing.rend(); ++other) {
            if (other->node == again->node || !before(*other, *again)) continue;
            const auto first = std::find_if(
                std::next(other), standing.rend(),
                [&](const Claim& one) { return one.node == again->node && before(one, *other); });
            if (first != standing.rend()) return OverlappingClaims{*first, *other, *again};
        }
    }
    return {};
}

}  // namespace druidwatch::cluster
