#pragma once

#include <concepts>
#include <string>
#include <string_view>

#include <boost/json/value.hpp>
#include <boost/mp11/algorithm.hpp>

#include "cluster/all_checks.hpp"
#include "recording/microseconds.hpp"

// Writes any answer as JSON, and reads it again. It goes over the fields that BOOST_DESCRIBE
// lists, so no type needs code of its own. Times count from `start`, the agent's start.

namespace druidwatch::recording {

namespace json = boost::json;

template <class T>
concept HasFields = boost::describe::has_describe_members<T>::value;
template <class T>
using FieldsOf = boost::describe::describe_members<T, boost::describe::mod_public |
                                                          boost::describe::mod_inherited>;

template <class T>
concept HasNames = boost::describe::has_describe_enumerators<T>::value;
template <class T>
concept IsText = std::convertible_to<T, std::string_view>;
template <class T>
concept IsList = !IsText<T> && requires(T& value) { value.emplace_back(); };
template <class T>
concept IsSharedList = requires(const T& value) { value.items(); };
template <class T>
concept IsMap = requires { typename T::mapped_type; };
template <class T>
concept IsOptional = requires(T& value) { value.has_value(); };
template <class T>
concept IsDuration = requires(const T& value) { value.count(); };
template <class T>
concept IsGtid = std::same_as<T, cluster::GtidSet> || std::same_as<T, cluster::GtidPosition>;

inline std::string_view text_of(const json::value& value) {
    const auto* text = value.if_string();
    return text ? std::string_view(text->data(), text->size()) : std::string_view();
}

template <class T>
json::value json_of(const T& value, Monotonic start = {}) {
    if constexpr (HasFields<T>) {
        json::object object;
        boost::mp11::mp_for_each<FieldsOf<T>>(
            [&](auto field) { object[field.name] = json_of(value.*field.pointer, start); });
        return object;
    } else if constexpr (IsOptional<T>) {
        return value ? json_of(*value, start) : json::value(nullptr);
    } else if constexpr (IsList<T> || IsSharedList<T>) {
        json::array array;
        array.reserve(value.size());
        for (const auto& item : value) array.push_back(json_of(item, start));
        return array;
    } else if constexpr (IsMap<T>) {
        json::array pairs;
        for (const auto& [key, item] : value)
            pairs.push_back(json::array{json_of(key), json_of(item, start)});
        return pairs;
    } else if constexpr (std::same_as<T, Monotonic>) {
        return microseconds_of(value - start);
    } else if constexpr (std::same_as<T, WallTime>) {
        return microseconds_of(value);
    } else if constexpr (HasNames<T>) {
        return boost::describe::enum_to_string(value, "");
    } else if constexpr (IsDuration<T>) {
        return value.count();
    } else if constexpr (IsGtid<T>) {
        return json::value(value.to_string());
    } else {
        return json::value(value);
    }
}

/// Reads what `json_of` wrote. What is missing, or has another type, stays as it is in `into`: the
/// text may be of another release.
template <class T>
void read_json(const json::value& value, T& into, Monotonic start = {}) {
    if constexpr (HasFields<T>) {
        if (!value.is_object()) return;
        boost::mp11::mp_for_each<FieldsOf<T>>([&](auto field) {
            const auto* written = value.get_object().if_contains(field.name);
            if (written) read_json(*written, into.*field.pointer, start);
        });
    } else if constexpr (IsOptional<T>) {
        into.reset();
        if (!value.is_null()) read_json(value, into.emplace(), start);
    } else if constexpr (IsList<T>) {
        if (!value.is_array()) return;
        into.clear();
        for (const auto& item : value.get_array()) read_json(item, into.emplace_back(), start);
    } else if constexpr (IsSharedList<T>) {
        std::vector<typename T::value_type> items;
        read_json(value, items, start);
        into = std::move(items);
    } else if constexpr (IsMap<T>) {
        for (const auto& pair : value.as_array()) {
            typename T::key_type key{};
            read_json(pair.at(0), key);
            read_json(pair.at(1), into[key], start);
        }
    } else if constexpr (std::same_as<T, Monotonic>) {
        into = start + duration_of(value);
    } else if constexpr (std::same_as<T, WallTime>) {
        into = wall_time_of(value);
    } else if constexpr (HasNames<T>) {
        boost::describe::enum_from_string(std::string(text_of(value)).c_str(), into);
    } else if constexpr (IsGtid<T>) {
        into = T::parse(text_of(value)).value_or(into);
    } else if constexpr (std::same_as<T, std::string_view>) {
        // `ServerState::reported_by` refers to a literal.
        for (const std::string_view known : {"mntr", "srvr", "AdminServer"}) {
            if (text_of(value) == known) into = known;
        }
    } else if constexpr (IsText<T>) {
        if (value.is_string()) into = text_of(value);
    } else if constexpr (IsDuration<T>) {
        auto count = into.count();
        read_json(value, count);
        into = T(count);
    } else if constexpr (std::same_as<T, bool>) {
        if (value.is_bool()) into = value.get_bool();
    } else {
        boost::system::error_code error;
        const auto number = value.to_number<T>(error);
        if (!error) into = number;
    }
}

template <class T>
T read_json(const json::value& value, Monotonic start = {}) {
    T into{};
    read_json(value, into, start);
    return into;
}

}  // namespace druidwatch::recording
