#pragma once

#include <map>
#include <string>

#include "base/time.hpp"

namespace druidwatch::config {

/// An SQL query of the operator that the agent sends regularly.
struct NamedQuery {
    enum class Expect { no_error, rows, truth };

    static constexpr std::size_t most_in_a_cluster = 20;
    static constexpr std::size_t most_bytes = 4000;

    std::string name;
    std::string sql;
    Expect expect = Expect::no_error;
    milliseconds interval = 1min;
    milliseconds timeout = 5s;
    bool is_critical = false;
    std::map<std::string, std::string> context{};

    // For its alerts.
    std::map<std::string, std::string> labels{};
    std::string summary{};
    std::string runbook_url{};

    bool operator==(const NamedQuery&) const = default;
};

}  // namespace druidwatch::config
