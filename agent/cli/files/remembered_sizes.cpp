#include "cli/files/remembered_sizes.hpp"

#include <boost/json/serialize.hpp>

#include "base/json_fields.hpp"
#include "recording/json_codec.hpp"

namespace druidwatch::cli {

std::vector<watch::RememberedSizes> remembered_sizes(const history::Documents& documents) {
    std::vector<watch::RememberedSizes> all;
    for (const auto& document : documents) {
        const auto value = parse_json(document);
        if (string_at(value, "sizes_of").empty()) continue;
        try {
            all.push_back(recording::read_json<watch::RememberedSizes>(value));
        } catch (const std::exception&) {
            continue;  // the document is damaged, so the comparison begins anew
        }
    }
    return all;
}

history::Documents documents_of(const std::vector<watch::RememberedSizes>& sizes) {
    history::Documents documents;
    for (const auto& one : sizes)
        documents.push_back(boost::json::serialize(recording::json_of(one)));
    return documents;
}

}  // namespace druidwatch::cli
