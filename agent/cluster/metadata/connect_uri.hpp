#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.hpp"

namespace druidwatch::cluster {

/// Which of several hosts a JDBC driver connects to.
enum class HostChoice {
    in_order,              ///< the first that answers
    primary,               ///< the first that is writable
    only_first,            ///< always the first; the driver uses the others for reading
    writes_only_on_first,  ///< the first that answers; its sessions are read-only on any but the
                           ///< first in the list
    random,                ///< any of them; each connection may go to another
};

/// Where Druid's JDBC driver connects to: the parts of
/// `druid.metadata.storage.connector.connectURI`.
struct ConnectUri {
    enum class Driver { postgresql, mysql, mariadb };

    Driver driver = Driver::postgresql;
    std::vector<Endpoint> hosts;  ///< in the order in which the driver tries them; not empty
    std::string database;
    HostChoice choice = HostChoice::in_order;

    bool operator==(const ConnectUri&) const = default;
};

/// Reads a JDBC URI and skips the credentials in it. nullopt if it is no such URI, or if it is one
/// of another database (Derby).
std::optional<ConnectUri> parse_connect_uri(std::string_view uri);

/// The hosts and the database of the URI, without its other parameters: "h1:5432,h2:5432/druid". If
/// the URI cannot be read, the URI itself.
std::string database_of(std::string_view uri);

}  // namespace druidwatch::cluster
