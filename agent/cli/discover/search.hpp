#pragma once

#include "cli/discover/address.hpp"
#include "cli/discover/found.hpp"
#include "cli/files/http_config_file.hpp"
#include "probes/gate/gates.hpp"

namespace druidwatch::cli::discovering {

/// Asks the address, then the servers that it names. If the task is cancelled, `found` has what was
/// found until then.
net::Task<void> search_into(Found& found, probes::Gates& gates, Address address,
                            HttpConfigFile login);

/// Runs that task on the loop of the gates, at most for `limit`, or else 30 s.
Found search(probes::Gates& gates, const Address& address, std::string begun_with,
             const HttpConfigFile& login, std::optional<milliseconds> limit = {});

}  // namespace druidwatch::cli::discovering
