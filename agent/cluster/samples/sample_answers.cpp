#include "cluster/samples/sample_answers.hpp"

#include <boost/json.hpp>
#include <fmt/ranges.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cluster/druid/shown_properties.hpp"

namespace druidwatch::cluster {

std::string describe(SegmentStorage storage) {
    if (storage == SegmentStorage::unknown) return "virtual storage is possible";
    return storage == SegmentStorage::on_demand ? "virtual storage" : "no virtual storage";
}

Result<SegmentStorage> parse_storage_of_properties(int status, std::string_view body) {
    if (status >= 500) return std::unexpected(failure_of_status(status, body));
    const auto document = parse_json(body);
    if (status != 200 || !document.is_object()) return SegmentStorage::unknown;
    const auto value =
        ShownProperties(document.get_object()).value("druid.segmentCache.virtualStorage", "false");
    if (!value) return SegmentStorage::unknown;
    return lower_case(trimmed(*value)) == "false" ? SegmentStorage::on_disk
                                                  : SegmentStorage::on_demand;
}

Result<SegmentStorage> parse_storage_of_version(int status, std::string_view body) {
    constexpr int first_with_virtual_storage = 35;
    const auto version = parse_version(status, body);
    if (status == 401 || status >= 500) return std::unexpected(version.error());
    const auto major =
        version ? to_integer<int>(version->substr(0, version->find('.'))) : std::nullopt;
    return major && *major < first_with_virtual_storage ? SegmentStorage::on_disk
                                                        : SegmentStorage::unknown;
}

std::string describe(const SampleCoverage& coverage) {
    return fmt::format("data servers with a sample: {} of {}{}", coverage.servers.size(),
                       coverage.servers.size() + coverage.left_out.size(),
                       coverage.error.empty() ? "" : "; " + coverage.error);
}

std::string describe(const SampleQuery& query) {
    if (query.outcome == DataQuery::Outcome::no_segments) return "a sample is gone";
    return describe(DataQuery{query.outcome, query.error});
}

std::string describe(const SampleRound& round) {
    if (round.queries.empty()) return "no sample to query";
    const auto& last = round.queries.back();
    return fmt::format("{}: {}", last.data_source, describe(last));
}

}  // namespace druidwatch::cluster
