#pragma once

#include <string>
#include <string_view>

#include <boost/json/value.hpp>

namespace druidwatch {

/// A value takes 2 bytes or more as text, and about 50 while it is parsed.
inline constexpr std::size_t max_json_values = 1'000'000;

/// Estimates this by commas and brackets, without parsing.
bool has_too_many_values(std::string_view json, std::size_t limit = max_json_values);

/// Returns null if the text is not JSON, or has too many values.
boost::json::value parse_json(std::string_view text, boost::json::storage_ptr memory = {});

/// These return nullptr, or an empty text, if the field is missing or has another type.
const boost::json::object* object_at(const boost::json::value& value, std::string_view key);
const boost::json::array* array_at(const boost::json::value& value, std::string_view key);
const std::int64_t* number_at(const boost::json::object& object, std::string_view key);
std::string_view string_at(const boost::json::value& value, std::string_view key);

/// Returns a text field for people to read, changed by `excerpt`: one line of at most 120 bytes.
/// Empty if the field is missing or is not a text.
std::string text_of(const boost::json::object& object, std::string_view key);

/// Returns the field `host` of a Druid process. If it is empty, the process is at localhost, as
/// Java reads it (InetAddress.getByName).
std::string host_of_druid(const boost::json::object& process);

/// Returns a port field, 1 to 65535. Returns -1 if the field is missing or is not a port. Druid
/// writes -1, too, for a port that it does not open.
int port_of(const boost::json::object& object, std::string_view key);

}  // namespace druidwatch
