#pragma once

#include <functional>
#include <map>

namespace druidwatch {

/// Sorts by a key, and keeps the order of items with the same key. With libstdc++ 12, Clang warns
/// of a deprecated function in std::stable_sort.
template <class Items, class Key>
void stable_sort_by(Items& items, Key key) {
    std::multimap<std::decay_t<decltype(std::invoke(key, items.front()))>,
                  typename Items::value_type>
        sorted;
    for (auto& item : items) {
        auto its_key = std::invoke(key, item);
        sorted.emplace_hint(sorted.end(), std::move(its_key), std::move(item));
    }
    auto place = items.begin();
    for (auto& [its_key, item] : sorted) *place++ = std::move(item);
}

}  // namespace druidwatch
