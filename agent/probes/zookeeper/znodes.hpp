#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "cluster/zookeeper/zookeeper_answers.hpp"

// What Druid writes into ZooKeeper: latches and announcements.

namespace druidwatch::probes::zookeeper {

/// A child of a leader latch, as ZooKeeper has it.
struct LatchChild {
    std::string name;    ///< _c_<uuid>-latch-0000000005
    std::string data;    ///< http://host:port
    std::int64_t owner;  ///< session id
};

/// Returns the contenders, sorted by the number after the last `latch-` in their names. Leaves out
/// nodes with other names.
std::vector<cluster::Contender> contenders_of(std::vector<LatchChild> children);

/// The most bytes of an announcement's JSON after it was unpacked. Real ones have about 200.
inline constexpr std::size_t announcement_limit = 1 << 20;

/// Reads the data of the node <base>/internal-discovery/<role>/<host:port>. It is JSON, packed with
/// gzip or not:
///
///     {"druidNode":{"service":"druid/broker","host":"127.0.0.1","plaintextPort":8082}}
Result<cluster::Announcement> parse_announcement(std::string role, std::string_view data);

}  // namespace druidwatch::probes::zookeeper
