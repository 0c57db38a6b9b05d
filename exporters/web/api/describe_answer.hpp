#pragma once

#include <string>

#include "cluster/cluster_view.hpp"

/// Put an answer into words, as one line for a person.
namespace druidwatch::exporters {

/// "yes" or "no", for checks such as whether a master leads or a Broker is ready.
std::string describe(bool answer);
std::string describe(std::uint64_t zxid);
std::string describe(const cluster::NodeCreation& creation);
std::string describe(const cluster::NewSession& session);
std::string describe(const cluster::ServerState& state);
std::string describe(const cluster::Membership& membership);
std::string describe(const cluster::Latch& latch);
std::string describe(const cluster::Announcements& announcements);
std::string describe(const cluster::DatabaseState& state);

}  // namespace druidwatch::exporters
