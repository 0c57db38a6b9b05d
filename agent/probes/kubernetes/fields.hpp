#pragma once

#include <algorithm>
#include <span>

#include "base/json_fields.hpp"

// Reads fields of the objects of Kubernetes by JSON pointers, such as "/metadata/name". A field
// that is missing or has another type gives null, 0, or an empty text or list.

namespace druidwatch::probes::kubernetes {

using Json = boost::json::value;
using Words = std::initializer_list<std::string_view>;

inline const Json& value_at(const Json& object, std::string_view pointer) {
    static const Json null;
    boost::system::error_code error;
    const auto* found = object.find_pointer(pointer, error);
    return found ? *found : null;
}

inline std::int64_t number_at(const Json& object, std::string_view pointer) {
    const auto* number = value_at(object, pointer).if_int64();
    return number ? *number : 0;
}

inline std::string_view text_at(const Json& object, std::string_view pointer) {
    const auto* text = value_at(object, pointer).if_string();
    return text ? std::string_view(*text) : "";
}

inline std::span<const Json> items_at(const Json& object, std::string_view pointer) {
    const auto* items = value_at(object, pointer).if_array();
    return items ? std::span(items->data(), items->size()) : std::span<const Json>();
}

inline bool is_one_of(std::string_view word, Words words) {
    return std::ranges::count(words, word) > 0;
}

/// The first of these labels that the pod has.
inline std::string label(const Json& pod, Words keys) {
    const auto* labels = value_at(pod, "/metadata/labels").if_object();
    for (const auto key : keys) {
        if (labels && labels->contains(key)) return text_of(*labels, key);
    }
    return {};
}

/// The server's own container. A service mesh may put its proxy first.
inline const Json& main_container(const Json& pod) {
    const bool has_proxy_first = text_at(pod, "/spec/containers/0/name").ends_with("-proxy");
    return value_at(pod, has_proxy_first ? "/spec/containers/1" : "/spec/containers/0");
}

}  // namespace druidwatch::probes::kubernetes
