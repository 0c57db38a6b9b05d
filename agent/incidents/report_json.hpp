#pragma once

#include <limits>

#include <boost/json/object.hpp>

#include "incidents/report.hpp"

// The documents of /api/v1/availability and /api/v1/incidents.

namespace druidwatch::incidents {

boost::json::object availability_json(const Report& report);

/// Has the newest `limit` incidents and failovers. It is a text, because thousands of incidents
/// would need several times the memory as JSON values.
std::string incidents_document(const Report& report,
                               std::size_t limit = std::numeric_limits<std::size_t>::max());

/// One incident with its timeline; nullopt if the report does not have it.
std::optional<boost::json::object> incident_json(const Report& report, std::string_view id);

}  // namespace druidwatch::incidents
