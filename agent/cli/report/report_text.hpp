#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "cli/arguments/options.hpp"

// Writes the documents of /api/v1/availability and /api/v1/incidents for people, as text or as
// Markdown. These functions throw if a field is missing, as Boost.JSON does.

namespace druidwatch::cli {

/// The period, the verdicts, and a table of the parts for each cluster.
std::string availability_text(const boost::json::object& availability, OutputFormat format);

/// A table of the incidents, and a table of the failovers.
std::string incident_list_text(const boost::json::object& incidents, OutputFormat format);

/// One incident, with its timeline if the document has one.
std::string incident_text(const boost::json::object& incident, OutputFormat format);

/// Each incident as plain text, the oldest first.
std::string incidents_text(const boost::json::array& newest_first);

}  // namespace druidwatch::cli
