#pragma once

#include "analysis/facts.hpp"

namespace druidwatch::analysis {

/// For a process that answers: whether it is fit for its work.
bool serves_again(const Facts& facts, const cluster::Master& master);
bool serves_again(const Facts& facts, const cluster::Broker& broker);
bool serves_again(const Facts& facts, const cluster::Router& router);
bool serves_again(const Facts& facts, const cluster::Historical& historical);

/// The next value of `ClusterView::restarts`: adds the Druid processes that have just ended
/// normally, and notes those that serve again. ZooKeeper members and databases are left out,
/// because nothing shows whether they have crashed.
cluster::Restarts follow_restarts(const Facts& facts);

/// When the process ended, if it is in a normal restart; else nullopt. The third restart in a row
/// is not normal: a supervisor may end a process again and again because its health check fails.
std::optional<Monotonic> restarting_since(const cluster::ClusterView& view, std::string_view node);

}  // namespace druidwatch::analysis
