#pragma once

#include "cli/discover/address.hpp"
#include "cli/discover/found.hpp"
#include "cli/http_config_file.hpp"
#include "probes/gate/gates.hpp"

namespace druidwatch::cli::discovering {

/// Asks the address, then the servers that it names. It runs the loop of the gates, at most for
/// `limit`, or else 30 s. What could not be found out is in `gaps`.
Found search(probes::Gates& gates, const Address& address, std::string begun_with,
             const HttpConfigFile& login, std::optional<milliseconds> limit = {});

}  // namespace druidwatch::cli::discovering
