#include "analysis/queries/query_gaps.hpp"

#include <utility>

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

Gap gap_of_refusal(std::string what, const cluster::DataQuery& refusal, Remedy for_rights,
                   const cluster::DruidView& druid) {
    using enum cluster::DataQuery::Obstacle;
    if (refusal.outcome == cluster::DataQuery::Outcome::busy)
        return {std::move(what), Remedy::free_lane, describe(refusal)};
    switch (refusal.obstacle) {
        case rights:
            return {std::move(what), for_rights, refusal.error};
        case login:  // the other checks have the remedy
            return {std::move(what), Remedy::none, refusal.error};
        case blocklist:
            return {std::move(what), Remedy::unblock_queries, refusal.error};
        case unknown:
            return {std::move(what), Remedy::accept_queries, refusal.error};
        case virtual_storage:
            return gap_of_storage(std::move(what), druid);
    }
    std::unreachable();
}

}  // namespace druidwatch::analysis
