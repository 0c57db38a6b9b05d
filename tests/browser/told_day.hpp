#pragma once

#include <vector>

#include "history/event.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::test {

/// A day that ends at `now`, as the archive of an agent that watched through it would have it: two
/// failovers, an overlap, a quorum that was lost, and the agent restarted.
std::vector<history::Event> reported_day(const std::string& cluster, WallTime now);

/// The same day with changes, among them a rolling restart, and with an incident of two faults.
std::vector<history::Event> day_with_changes(const std::string& cluster, WallTime now);

/// Gives masters and ZooKeeper members their versions and settings, of which those of zk2 were
/// changed. The alerts tell that.
void add_processes(watch::Snapshot& snapshot);

}  // namespace druidwatch::test
