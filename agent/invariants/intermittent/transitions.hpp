#pragma once

#include "analysis/rates/rates.hpp"

// The tables by which the states of services and nodes change. They read only their arguments.
namespace druidwatch::invariants {

/// What one evaluation shows about a service.
struct ServiceSigns {
    bool is_violated = false;           ///< by its rule, which sees only the newest answers
    bool was_just_violated = false;     ///< within `next_failure_seen_within`
    bool is_proved = false;             ///< its verdict was violated for the whole hold
    bool is_proved_by_symptom = false;  ///< the same, of a row that pages instead
    /// It is a service of the masters, and one of those is confirmed to fail most of the time.
    bool does_a_role_page = false;
    bool is_symptom = false;  ///< of another service that is confirmed to fail most of the time
    analysis::ServiceRate rate{};
};

/// What one evaluation shows about a node.
struct NodeSigns {
    bool does_its_service_page = false;
    bool is_proved = false;  ///< the row about its failures was violated for the whole hold
    analysis::NodeRate rate{};
};

cluster::Outage next(cluster::Outage before, const ServiceSigns& signs);
cluster::Intermittence next(cluster::Intermittence before, const ServiceSigns& signs);
cluster::Intermittence next(cluster::Intermittence before, const NodeSigns& signs);

}  // namespace druidwatch::invariants
