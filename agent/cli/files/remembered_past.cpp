#include "cli/files/remembered_past.hpp"

#include <boost/json/serialize.hpp>

#include "base/json_fields.hpp"
#include "recording/json_codec.hpp"

namespace druidwatch::cli {

std::vector<watch::RememberedPast> remembered_past(const history::Documents& documents) {
    std::vector<watch::RememberedPast> all;
    for (const auto& document : documents) {
        const auto value = parse_json(document);
        if (string_at(value, "past_of").empty()) continue;
        try {
            all.push_back(recording::read_json<watch::RememberedPast>(value));
        } catch (const std::exception&) {
            continue;  // the document is damaged, so the comparison begins anew
        }
    }
    return all;
}

history::Documents documents_of(const std::vector<watch::RememberedPast>& all) {
    history::Documents documents;
    for (const auto& one : all)
        documents.push_back(boost::json::serialize(recording::json_of(one)));
    return documents;
}

}  // namespace druidwatch::cli
