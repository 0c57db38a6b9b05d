#pragma once

#include <string>
#include <string_view>

namespace druidwatch::cluster {

/// Sorts the hosts of a ZooKeeper connect string that has no chroot, and names each once:
/// "h1:2181,h2:2181". So two strings can be compared, in whatever order they name the hosts.
std::string hosts_in_order(std::string_view connect_string);

}  // namespace druidwatch::cluster
