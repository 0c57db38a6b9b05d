#include "alerting/alert.hpp"

#include <tuple>
#include <utility>

namespace druidwatch::alerting {

std::string_view name_of(AlertState state) {
    switch (state) {
        case AlertState::pending:
            return "pending";
        case AlertState::firing:
            return "firing";
        case AlertState::resolved:
            return "resolved";
    }
    std::unreachable();
}

bool is_present(const Alert& alert) {
    return alert.state != AlertState::resolved && !alert.over && alert.basis != Basis::remembered;
}

bool is_worse(const Alert& one, const Alert& other) {
    const auto rank = [](const Alert& alert) {
        return std::tuple(alert.state == AlertState::resolved, alert.over.has_value(),
                          alert.severity != invariants::Severity::critical,
                          alert.state != AlertState::firing, alert.severity, alert.violated_since);
    };
    return rank(one) < rank(other);
}

bool is_watchdog(const Alert& alert) {
    return alert.key.tier == Tier::agent && alert.key.name == "Watchdog";
}

bool fires_without_proof(const Alert& alert) {
    return alert.state == AlertState::firing && !alert.is_violated();
}

LabelSet labels_of(const Alert& alert, const LabelSet& own) {
    LabelSet labels{
        {"alertname", invariants::alert_name(alert.key.name)},
        {"severity", std::string(invariants::name_of(alert.severity))},
        {"tier", std::string(name_of(alert.key.tier))},
    };
    if (!alert.key.cluster.empty()) labels.emplace("druid_cluster", alert.key.cluster);
    if (!alert.key.node.empty()) labels.emplace("node", alert.key.node);
    labels.insert(alert.labels_of_owner.begin(), alert.labels_of_owner.end());
    labels.insert(own.begin(), own.end());
    if (!alert.key.data_source.empty()) labels.emplace("datasource", alert.key.data_source);
    return labels;
}

bool is_sent_as_firing(const Alert& alert) {
    return alert.state == AlertState::firing && !alert.in_maintenance &&
           alert.basis != Basis::remembered;
}

}  // namespace druidwatch::alerting
