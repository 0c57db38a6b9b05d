#pragma once

#include "history/history_writer.hpp"
#include "incidents/report.hpp"

namespace druidwatch::watch {

/// Makes a report from the history on disk, or from memory if the disk fails. `now`: until when the
/// last recorded states are known. Blocks as `HistoryWriter::scan` does.
incidents::Report read_report(const history::HistoryWriter& archive,
                              const incidents::ReportQuery& query, WallTime now);

}  // namespace druidwatch::watch
