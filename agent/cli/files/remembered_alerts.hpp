#pragma once

#include <vector>

#include "alerting/remembered.hpp"
#include "history/history_writer.hpp"

namespace druidwatch::cli {

/// The alerts from before this run. If the agent did not run for longer than Alertmanager keeps an
/// alert, each needs new proof. Blocks like `HistoryWriter::find`.
std::vector<alerting::RememberedAlert> remembered_alerts(const history::HistoryWriter& archive,
                                                         WallTime now);

/// What the archive must remember so that `remembered_alerts` finds these alerts in the next run.
history::Documents documents_of(const std::vector<alerting::RememberedAlert>& alerts);

}  // namespace druidwatch::cli
