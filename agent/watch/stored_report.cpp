#include "watch/stored_report.hpp"

namespace druidwatch::watch {
namespace {

using incidents::ReportBuilder;
using incidents::ReportQuery;

incidents::Report read_from(WallTime from, const history::HistoryWriter& archive,
                            const ReportQuery& query, WallTime now) {
    // If the disk is too slow, its thread uses the builder after this function has returned.
    const auto of_disk = std::make_shared<ReportBuilder>(query);
    const history::Scan scan{from, query.cluster, query.content < ReportQuery::Content::incidents};
    if (archive.scan(scan, std::bind_front(&ReportBuilder::take, of_disk)))
        return std::move(*of_disk).finish(now);
    ReportBuilder of_memory(query);
    for (const auto& event : archive.recent_events()) of_memory.take(event);
    auto report = std::move(of_memory).finish(now);
    report.from_memory = true;
    return report;
}

}  // namespace

incidents::Report read_report(const history::HistoryWriter& archive, const ReportQuery& query,
                              WallTime now) {
    const auto from = query.from - ReportBuilder::longest_span;
    auto report = read_from(from, archive, query, now);
    // A long incident may have begun before the events that were read.
    auto earliest = from;
    for (const auto& [name, cluster] : report.clusters) {
        if (!cluster.incidents.empty())
            earliest = std::min(earliest, reach_of(cluster.incidents.front().incident()).first);
    }
    if (earliest == from || report.from_memory) return report;
    report.clusters.clear();
    return read_from(earliest, archive, query, now);
}

}  // namespace druidwatch::watch
