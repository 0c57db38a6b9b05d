#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "history/event.hpp"
#include "incidents/report.hpp"

namespace druidwatch::exporters {

inline constexpr std::size_t history_limit = 500;
inline constexpr std::size_t history_limit_at_most = 5000;

/// Reads the query of /api/v1/history (percent-encoded): cluster, kind, from, to (RFC 3339) and
/// limit. Without times, it asks for the day before `now`. The error says what is wrong, and what
/// may be asked for.
std::expected<history::Query, std::string> read_history_query(std::string_view query, WallTime now);

struct ReportRequest {
    incidents::ReportQuery query;
    std::size_t limit = SIZE_MAX;
    bool has_details = false;
    std::optional<double> objective{};  ///< in the place of those in the configuration
};

/// The same for /api/v1/availability and /api/v1/incidents. Without times, it asks for the 30 days
/// before `now`. A period that reaches into the future ends now.
std::expected<ReportRequest, std::string> read_report_query(std::string_view query, WallTime now);

}  // namespace druidwatch::exporters
