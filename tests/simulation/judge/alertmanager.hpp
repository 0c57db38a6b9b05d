#pragma once

#include <set>

#include "alerting/alert.hpp"
#include "simulation/model/world.hpp"

namespace druidwatch::simulation {

/// Keeps the alerts that the agents have posted. The judge sees only these, so an alert that stays
/// in an outbox counts as missed.
class Alertmanager {
  public:
    struct Alert : alerting::Alert {
        std::string evidence_lines{};
        Time changed_at{0};  ///< when it last fired or resolved
        /// Each `startsAt`, by agent. One agent may fire twice while the other one goes on firing.
        std::map<std::string, std::set<std::string>> starts{};

        bool fires() const { return state == alerting::AlertState::firing; }
        bool is_critical() const { return severity == invariants::Severity::critical; }
    };

    /// By tier, name and the name of the server: "master NodeDown m1".
    using Alerts = std::map<std::string, Alert>;

    explicit Alertmanager(const World& world) : world_(world) {}

    /// Takes the body of POST /api/v2/alerts:
    ///
    ///     [{"labels":{"alertname":"DruidHaNodeDown","tier":"master"},"annotations":{},"endsAt":"..."}]
    void take(std::string_view body);
    /// Ends the alerts that nobody has repeated. Returns those that have fired or resolved since
    /// the last call.
    std::vector<std::pair<std::string, Alert>> take_changes();

    const Alerts& alerts() const { return alerts_; }
    bool fires(const std::string& name) const {
        return alerts_.contains(name) && alerts_.at(name).fires();
    }
    bool pages() const;

  private:
    void update_state(const std::string& name, Alert& alert);

    const World& world_;
    Alerts alerts_;
    std::vector<std::pair<std::string, Alert>> changes_;
};

}  // namespace druidwatch::simulation
