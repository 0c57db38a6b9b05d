#pragma once

#include <cstdint>
#include <string>

#include "net/rows.hpp"

namespace druidwatch::simulation {

/// Appends a secret to the texts that the servers of the model answer, to test the masking.
///
/// A secret in each name would leave the agent no cluster to watch. So a seed chooses some of the
/// texts, and a form for each. Other seeds choose other texts.
class PlantedSecrets {
  public:
    static constexpr std::string_view secret = "hunter2hunter2hunter2";

    /// With the seed 0, it changes nothing.
    explicit PlantedSecrets(std::uint64_t seed = 0) : seed_(seed) {}

    /// In JSON, the keys and the strings are the texts. Otherwise, the lines are.
    std::string in_body(std::string body) const;
    net::Rows in_rows(net::Rows rows) const;

  private:
    std::string in_text(std::string_view text) const;

    std::uint64_t seed_;
};

}  // namespace druidwatch::simulation
