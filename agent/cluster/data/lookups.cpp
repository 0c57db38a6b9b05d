#include "cluster/data/lookups.hpp"

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cluster/druid/permission.hpp"
#include "cluster/druid/shown_properties.hpp"

namespace druidwatch::cluster {
namespace {

std::vector<std::string> names_of_lookups(const boost::json::object& specs) {
    std::vector<std::string> names;
    for (const auto& spec : specs) names.emplace_back(spec.key());
    sort_without_doubles(names);
    return names;
}

}  // namespace

std::string describe(const Lookups& lookups) {
    return fmt::format("lookups in the tier {}: {} loaded, {} loading", lookups.tier,
                       lookups.loaded.size(), lookups.loading.size());
}

Result<Lookups> parse_lookups(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::config_read));
    auto document = parse_json(body);
    auto* fields = document.if_object();
    // The error must not quote the answer, which may have rows of a lookup.
    if (!fields || !(*fields)["current"].is_object() || !(*fields)["toLoad"].is_object() ||
        !(*fields)["toDrop"].is_array())
        return std::unexpected(unreadable("it is no list of lookups"));
    auto& current = (*fields)["current"].get_object();
    for (const auto& name : (*fields)["toDrop"].get_array()) {
        if (name.is_string()) current.erase(name.get_string());
    }
    return Lookups{.loaded = names_of_lookups(current),
                   .loading = names_of_lookups((*fields)["toLoad"].get_object())};
}

std::optional<std::string> lookup_tier_in(std::string_view properties) {
    const auto document = parse_json(properties);
    if (!document.is_object()) return {};
    return ShownProperties(document.get_object()).value("druid.lookup.lookupTier", "__default");
}

}  // namespace druidwatch::cluster
