#pragma once

#include <boost/json/object.hpp>

#include "config/config.hpp"
#include "config/values.hpp"

// How a maintenance window is named and written: for people, the API, peers and the history.

namespace druidwatch::config {

/// Accepts one line of at most 200 characters.
Parsed<std::string> parse_reason(std::string_view text);

/// What the window covers: "host data3", or "all alerts with tier=broker".
std::string title_of(const Maintenance& window);

/// Empty if the window is for all clusters.
std::string cluster_of(const Maintenance& window);

/// Eight hexadecimal digits. All agents give a window the same id, also after it has ended early.
std::string id_of(const Maintenance& window);

/// "host data3 until 2027-01-04 14:30:00 UTC, set by alice: new disks". For an accepted loss:
/// "alice has accepted what was missing in eu at 2027-01-04 14:30:00 UTC: old tables"
std::string describe(const Maintenance& window);

boost::json::object json_of(const Maintenance& window);

/// Reads what `json_of` has written. Throws if a field is missing or has another type. Agents up to
/// 0.4.0 write only the first three fields:
///
///     {"match": {"druid_cluster": "eu"}, "from": "2027-01-04T14:00:00.000Z",
///      "to": "2027-01-04T14:30:00.000Z", "nodes": ["b1:8082"], "reason": "upgrade",
///      "title": "b1:8082", "set_by": "alice", "peer": "", ...}
Maintenance read_window(const boost::json::value& written);

}  // namespace druidwatch::config
