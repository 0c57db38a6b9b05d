#pragma once

#include <optional>
#include <span>
#include <string_view>

namespace druidwatch::config {

/// What to write instead of a key of Prometheus or Alertmanager that druidwatch does not have.
/// `known` are the keys of the map in which it stands. The most similar key would often be wrong
/// advice.
std::optional<std::string_view> advice_for_foreign_key(std::string_view key,
                                                       std::span<const std::string_view> known);

}  // namespace druidwatch::config
