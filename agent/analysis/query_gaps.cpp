#include "analysis/query_gaps.hpp"

namespace druidwatch::analysis {

Gap gap_of_storage(std::string what, const cluster::DruidView& druid) {
    const auto does_any_tell = [&](cluster::SegmentStorage storage) {
        return std::ranges::any_of(druid.historicals, [&](const cluster::Historical& node) {
            return node.storage.last_answer() && node.storage.last_answer()->answer == storage;
        });
    };
    if (does_any_tell(cluster::SegmentStorage::on_demand))
        return {std::move(what), Remedy::accept_virtual_storage, "virtual storage"};
    return {std::move(what),
            does_any_tell(cluster::SegmentStorage::unknown) ? Remedy::show_storage
                                                            : Remedy::list_historicals,
            "virtual storage is not ruled out"};
}

}  // namespace druidwatch::analysis
