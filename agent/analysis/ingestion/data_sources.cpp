#include "analysis/ingestion/data_sources.hpp"

namespace druidwatch::analysis {

std::vector<DataSourceStatus> data_source_statuses(const cluster::ClusterView&, Monotonic) {
    return {};
}
std::string describe(const DataSourceStatus&, WallTime) { return {}; }

}  // namespace druidwatch::analysis
