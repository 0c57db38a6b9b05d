#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace druidwatch::net {

/// The most bytes that a database may answer to one request. The agent's statements need about a
/// hundredth of it. libpq has no limit of its own: it takes rows as long as the server sends them.
constexpr std::size_t largest_rows = 256 * 1024;

/// What a statement returned, as text. Columns are found by name, because their order differs
/// between versions.
struct Rows {
    std::vector<std::string> columns;
    std::vector<std::vector<std::optional<std::string>>> cells;

    std::size_t size() const { return cells.size(); }
    bool empty() const { return cells.empty(); }

    /// Returns nothing if the value is NULL, or if there is no such column or row.
    std::optional<std::string_view> at(std::size_t row, std::string_view column) const;
    bool has(std::string_view column) const;
};

}  // namespace druidwatch::net
