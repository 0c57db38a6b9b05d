#include "base/json_fields.hpp"

#include <algorithm>
#include <utility>

#include <boost/json.hpp>

#include "base/answer_text.hpp"

namespace druidwatch {

boost::json::value parse_json(std::string_view text, boost::json::storage_ptr memory) {
    if (text.empty() || has_too_many_values(text)) return nullptr;
    boost::json::error_code ignored;  // without it, `parse` throws
    return boost::json::parse(text, ignored, std::move(memory));
}

const boost::json::object* object_at(const boost::json::value& value, std::string_view key) {
    const auto* field = value.is_object() ? value.get_object().if_contains(key) : nullptr;
    return field ? field->if_object() : nullptr;
}

const boost::json::array* array_at(const boost::json::value& value, std::string_view key) {
    const auto* field = value.is_object() ? value.get_object().if_contains(key) : nullptr;
    return field ? field->if_array() : nullptr;
}

const std::int64_t* number_at(const boost::json::object& object, std::string_view key) {
    const auto* field = object.if_contains(key);
    return field ? field->if_int64() : nullptr;
}

std::string_view string_at(const boost::json::value& value, std::string_view key) {
    const auto* field = value.is_object() ? value.get_object().if_contains(key) : nullptr;
    return field && field->is_string() ? std::string_view(field->get_string()) : "";
}

std::string text_of(const boost::json::object& object, std::string_view key) {
    const auto* value = object.if_contains(key);
    return value && value->is_string() ? excerpt(value->get_string()) : std::string{};
}

std::string host_of_druid(const boost::json::object& process) {
    constexpr std::size_t longest_name = 253;  // of a host in DNS (RFC 1035)
    const auto* value = process.if_contains("host");
    auto host =
        value && value->is_string() ? excerpt(value->get_string(), longest_name) : std::string{};
    return host.empty() ? "localhost" : host;
}

int port_of(const boost::json::object& object, std::string_view key) {
    const auto* value = object.if_contains(key);
    if (!value || !value->is_int64()) return -1;
    const auto port = value->get_int64();
    return port > 0 && port <= 65'535 ? static_cast<int>(port) : -1;
}

bool has_too_many_values(std::string_view json, std::size_t limit) {
    const auto begins_value = [](char c) { return c == ',' || c == '[' || c == '{'; };
    return json.size() > limit &&
           std::cmp_greater(std::ranges::count_if(json, begins_value), limit);
}

}  // namespace druidwatch
