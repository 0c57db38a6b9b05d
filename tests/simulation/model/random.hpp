#pragma once

#include <cstdint>
#include <random>

#include "base/time.hpp"

namespace druidwatch::simulation {

/// Draws everything that is left to chance from a seed. The same seed draws the same values on
/// every machine. The distributions of the standard library do not promise that.
class Random {
  public:
    explicit Random(std::uint64_t seed) : numbers_(seed) {}

    /// 0 to `count` - 1.
    std::size_t below(std::size_t count) { return numbers_() % count; }

    milliseconds between(milliseconds least, milliseconds most) {
        return least + milliseconds{below(static_cast<std::size_t>((most - least).count()) + 1)};
    }

    bool one_in(std::size_t count) { return below(count) == 0; }

    auto one_of(const auto& choices) { return choices[below(std::size(choices))]; }

  private:
    std::mt19937_64 numbers_;
};

}  // namespace druidwatch::simulation
