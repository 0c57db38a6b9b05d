#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "cli/discover/conf_folder.hpp"
#include "config/ensemble.hpp"
#include "config/values.hpp"

namespace druidwatch::cli::discovering {

using config::Ensemble;
using config::parse_ensemble;

/// A Druid process: http://host:port, without a slash at the end.
struct Process {
    std::string url;

    bool operator==(const Process&) const = default;
};

using Address = std::variant<Ensemble, Process, ConfFile>;

/// Reads the address with which a search begins. A URL is a Druid process, and a path is Druid's
/// configuration. Everything else is ZooKeeper.
config::Parsed<Address> parse_address(std::string_view text);

}  // namespace druidwatch::cli::discovering
