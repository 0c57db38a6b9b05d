#include "analysis/ingestion/figures.hpp"

namespace druidwatch::analysis {

std::string describe(const Lag&) { return {}; }
ByDataSource<StreamFigures> stream_figures(const cluster::ClusterView&, Monotonic) { return {}; }

}  // namespace druidwatch::analysis
