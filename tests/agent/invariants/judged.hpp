#pragma once

#include "invariants/evaluation.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace druidwatch::test {

/// A cluster in which everything has answered as in good health.
inline Scene healthy() {
    Scene scene;
    scene.at(0s).all_is_well();
    return scene;
}

inline invariants::Verdicts verdicts_of(const invariants::Invariant& row, const Scene& scene) {
    const auto rows = invariants::evaluate(scene.facts(), {&row, 1});
    if (rows.empty()) return {};
    return {rows.front().verdicts.begin(), rows.front().verdicts.end()};
}

/// What the catalog's row says of a scene now; for an invariant of a node, of that node.
inline invariants::Verdict judged(const Scene& scene, Tier tier, std::string_view name,
                                  const std::string& node = {}) {
    const auto* row = invariants::find({tier, name});
    REQUIRE(row);
    for (auto& verdict : verdicts_of(*row, scene)) {
        if (verdict.hold && *verdict.hold != row->hold) {
            // The rule of Prometheus learns of other holds only from the row.
            const bool is_known = row->shortest_hold || row->longest_hold ||
                                  row->waits_for_failover || tier == Tier::zookeeper;
            CHECK(is_known);
        }
        if (node.empty() || verdict.node == Scene::node(node)) return verdict;
    }
    FAIL("no verdict of " << name_of(tier) << " " << name << " on " << node);
    return {};
}

inline invariants::State state(const Scene& scene, Tier tier, std::string_view name,
                               const std::string& node = {}) {
    return judged(scene, tier, name, node).state;
}

}  // namespace druidwatch::test

template <>
struct Catch::StringMaker<druidwatch::invariants::State> {
    static std::string convert(druidwatch::invariants::State state) {
        return std::string(druidwatch::invariants::name_of(state));
    }
};
