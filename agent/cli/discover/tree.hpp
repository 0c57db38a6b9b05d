#pragma once

#include <string>
#include <vector>

#include "cluster/zookeeper/zookeeper_answers.hpp"
#include "net/loop/loop.hpp"
#include "net/zookeeper/zookeeper_session.hpp"

namespace druidwatch::cli::discovering {

/// Finds the base paths below which Druid processes are announced, `/druid` first. `root` is "" or
/// a chroot. If there is none directly below `root`, looks one level deeper.
net::Task<Result<std::vector<std::string>>> find_base_paths(net::ZooKeeperSession& session,
                                                            std::string root, Monotonic deadline);

/// Reads every announcement below `base_path`, without peons.
net::Task<Result<std::vector<cluster::Announcement>>> read_announcements(
    net::ZooKeeperSession& session, std::string base_path, Monotonic deadline);

}  // namespace druidwatch::cli::discovering
