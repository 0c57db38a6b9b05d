#pragma once

#include <boost/json/object.hpp>

#include "exporters/rows/ingestion_rows.hpp"

namespace druidwatch::exporters {

/// Adds `data_sources`, `workers` and `free_slots` to the document of a cluster. Data sources in
/// trouble come first, so the page and `status` need no list of the states that mean trouble.
void add_ingestion(boost::json::object& cluster, const IngestionRows& rows, WallTime now);

}  // namespace druidwatch::exporters
