#pragma once

#include <span>

#include "alerting/alert.hpp"

namespace druidwatch::alerting {

/// Sets `Alert::changed_before` and `Alert::differs` of each alert whose fault is not over.
///
/// An alert gets the last three changes of its own nodes and data sources, from the hour before its
/// fault. If there are none, it gets those of its part of the cluster, but none of another node or
/// data source. Nothing proves that a change is the cause, so no text says that.
void add_changes_before(std::span<Alert> alerts, const cluster::ClusterView& view);

}  // namespace druidwatch::alerting
