#pragma once

#include <optional>

#include <boost/json/object.hpp>

#include "history/found.hpp"
#include "history/status.hpp"

namespace druidwatch::exporters {

/// {"from": ..., "to": ..., "source": "disk", "more": false, "storage": {...}, "events": [...]},
/// newest event first. `storage` is null if no storage is configured.
boost::json::object history_json(const history::Query& query, const history::Found& found,
                                 const std::optional<history::HistoryStatus>& storage);

}  // namespace druidwatch::exporters
