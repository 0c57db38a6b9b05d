#include "analysis/ingestion/figures.hpp"

namespace druidwatch::analysis {

ByDataSource<BatchFigures> batch_figures(const cluster::ClusterView&, Monotonic) { return {}; }

}  // namespace druidwatch::analysis
