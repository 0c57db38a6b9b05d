#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "base/time.hpp"

/// Read fields of an agent's answers. All but `error_in` throw if a field is missing or has another
/// type, as Boost.JSON does.
namespace druidwatch::cli {

boost::json::value parse_answer(std::string_view document);

/// Why an agent refuses a request: the field `error` of its answer. Returns an answer without that
/// field as it is, because it can be of a proxy.
std::string error_in(std::string_view answer);

std::string text_of(const boost::json::object& object, std::string_view key);
WallTime time_of(const boost::json::object& object, std::string_view key);
std::optional<WallTime> maybe_time_of(const boost::json::object& object, std::string_view key);
std::optional<double> maybe_number_of(const boost::json::object& object, std::string_view key);

}  // namespace druidwatch::cli
