#include "invariants/intermittent/transitions.hpp"

namespace druidwatch::invariants {

// In each function, the first line that applies decides.

cluster::Outage next(cluster::Outage before, const ServiceSigns& signs) {
    using enum cluster::Outage;
    if (signs.is_proved || signs.is_proved_by_symptom) return proved;
    if (before >= proved && signs.was_just_violated) return recovering;
    if (signs.is_violated) return pending;
    return none;
}

cluster::Intermittence next(cluster::Intermittence before, const ServiceSigns& signs) {
    using enum cluster::Intermittence;
    // While the rule is violated, it keeps its page by itself. Alertmanager joins the alerts about
    // the masters into one notification only if they fire together.
    const bool has_page =
        signs.is_proved ? !signs.is_violated : signs.is_proved_by_symptom || signs.does_a_role_page;
    if (signs.is_symptom && !signs.is_proved && !signs.is_proved_by_symptom) return none;
    if (before == confirmed && signs.rate.stays_high) return confirmed;
    // To keep a page, or to add to it, needs less proof than to send it.
    if (has_page && signs.rate.seems_high) return confirmed;
    return signs.rate.found;
}

cluster::Intermittence next(cluster::Intermittence before, const NodeSigns& signs) {
    using enum cluster::Intermittence;
    if (signs.does_its_service_page) return std::max(before, suspected);
    if (before == confirmed && signs.rate.stays_high) return confirmed;
    // RoutesToDead has a rule of its own, and a proof may be from before a restart.
    if (signs.is_proved && signs.rate.found != none) return confirmed;
    return signs.rate.found;
}

}  // namespace druidwatch::invariants
