#pragma once

#include <functional>

#include "simulation/judge/past.hpp"

namespace druidwatch::simulation {

/// What the state of the model means for one alert. An alert has several of these. They know
/// neither the answers of the servers nor any limit of the product.
struct Expectation {
    std::string alert;  ///< "master NodeDown m1"; a last word `*` stands for any node
    std::function<bool()> is_true;
    std::optional<milliseconds> within{};  ///< it must fire after this time; nullopt: it may fire
    Proof proof{};
    std::optional<Allowance> allowance{};  ///< the alert is wrong, but this accepts it
    milliseconds lasts{0};  ///< how long the alert may stay after `is_true` has ended
};

/// Collects the expectations of all tiers.
struct Expectations {
    using Condition = std::function<bool()>;

    /// For an alert that is true. `is_wrong` must not depend on what the agent watches, reaches or
    /// has seen: such a condition is an allowance.
    void may(std::string alert, Condition is_wrong, milliseconds ends_within = 0s) {
        all.push_back(
            {.alert = std::move(alert), .is_true = std::move(is_wrong), .lasts = ends_within});
    }

    /// Demands nothing about a server that the file leaves out.
    void must(std::string alert, milliseconds within, Proof proof, Condition is_wrong) {
        if (!all_of(proof.about, [&](const Server* its) { return world.setup.watches(its->kind); }))
            return may(std::move(alert), std::move(is_wrong));
        all.push_back({std::move(alert), std::move(is_wrong), world.setup.alerted_within(within),
                       std::move(proof)});
    }

    void allow(std::string alert, Allowance allowance, Condition applies, milliseconds lasts = 0s) {
        all.push_back({std::move(alert), std::move(applies), {}, {}, allowance, lasts});
    }

    const World& world;
    const Past& past;
    std::vector<Expectation> all{};
};

/// "master NodeDown m1".
std::string alert_about(const Server& server, std::string_view alert);

/// Whether no watched node answers or refuses. Then Unreachable is the only page.
bool is_all_silent(const World& world);

void expect_of_zookeeper(Expectations& alerts);
void expect_of_databases(Expectations& alerts);
void expect_of_masters(Expectations& alerts);
void expect_of_ingestion(Expectations& alerts);
void expect_of_queries(Expectations& alerts);
void expect_of_intermittent_faults(Expectations& alerts);
/// Single processes, hosts, the data, and the agent's own sight.
void expect_of_nodes(Expectations& alerts);
void expect_failovers(Expectations& alerts, const std::string& tier,
                      const Past::Succession& succession, const Servers& servers);

}  // namespace druidwatch::simulation
