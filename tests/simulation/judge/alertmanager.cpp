#include "simulation/judge/alertmanager.hpp"

#include <boost/json.hpp>

#include "config/values.hpp"

namespace druidwatch::simulation {

void Alertmanager::take(std::string_view body) {
    const auto posted = boost::json::parse(body);
    for (const auto& one : posted.as_array()) {
        const auto text = [&](std::string_view pointer) {
            boost::system::error_code missing;
            const auto* value = one.find_pointer(pointer, missing);
            return value ? std::string(value->as_string()) : "";
        };
        const alerting::AlertKey key{{},
                                     parse_tier(text("/labels/tier")).value(),
                                     text("/labels/alertname").substr(std::strlen("DruidHa")),
                                     text("/labels/node")};
        if (key.name == "Watchdog") continue;
        const auto server = std::ranges::find_if(
            world_.servers, [&](const Server* its) { return its->is_called(key.node); });
        const auto name = fmt::format("{} {}{}{}", key.tier, key.name, key.node.empty() ? "" : " ",
                                      server == world_.servers.end() ? key.node : (*server)->name);
        auto& alert = alerts_[name];
        alert.key = key;
        alert.severity = invariants::parse_severity(text("/labels/severity")).value();
        alert.violated_since = config::parse_wall_time(text("/annotations/violated_since")).value();
        alert.resolved_at = config::parse_wall_time(text("/endsAt")).value();
        alert.description = text("/annotations/description");
        alert.probable_cause = text("/annotations/probable_cause");
        alert.evidence_lines = text("/annotations/evidence");
        alert.starts[text("/annotations/agent")].insert(text("/startsAt"));
        update_state(name, alert);
    }
}

void Alertmanager::update_state(const std::string& name, Alert& alert) {
    const bool fires_now = alert.resolved_at > story_begins + world_.now + step_length;
    if (fires_now == alert.fires()) return;
    alert.state = fires_now ? alerting::AlertState::firing : alerting::AlertState::resolved;
    alert.changed_at = world_.now;
    changes_.emplace_back(name, alert);
}

std::vector<std::pair<std::string, Alertmanager::Alert>> Alertmanager::take_changes() {
    for (auto& [name, alert] : alerts_) update_state(name, alert);
    return std::exchange(changes_, {});
}

bool Alertmanager::pages() const {
    return any_of(alerts_,
                  [](const auto& one) { return one.second.fires() && one.second.is_critical(); });
}

}  // namespace druidwatch::simulation
