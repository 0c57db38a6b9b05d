#include "simulation/model/secrets.hpp"

#include <ranges>

#include <boost/json.hpp>

#include "base/json_fields.hpp"
#include "support/secret_forms.hpp"

namespace druidwatch::simulation {
namespace {

boost::json::value with_texts(const boost::json::value& value, const auto& change) {
    if (value.is_string()) return boost::json::value(change(value.get_string()));
    if (const auto* items = value.if_array()) {
        boost::json::array changed;
        for (const auto& item : *items) changed.push_back(with_texts(item, change));
        return changed;
    }
    if (!value.is_object()) return value;
    boost::json::object changed;
    for (const auto& [key, item] : value.get_object())
        changed[change(key)] = with_texts(item, change);
    return changed;
}

}  // namespace

std::string PlantedSecrets::in_text(std::string_view text) const {
    const auto drawn = std::hash<std::string>()(std::string(text) + std::to_string(seed_));
    const auto one_in = 4U << (seed_ % 4);
    if (drawn % one_in != 0) return std::string(text);
    const auto form = test::secret_forms[drawn / one_in % test::secret_forms.size()];
    return std::string(text) + ' ' + test::in_form(form, secret);
}

std::string PlantedSecrets::in_body(std::string body) const {
    if (seed_ == 0) return body;
    if (const auto document = parse_json(body); document.is_structured())
        return serialize(
            with_texts(document, [&](std::string_view text) { return in_text(text); }));
    std::string changed;
    for (const auto line : std::views::split(body, '\n'))
        changed += in_text({line.begin(), line.end()}) + '\n';
    return changed.substr(0, changed.size() - 1);
}

net::Rows PlantedSecrets::in_rows(net::Rows rows) const {
    for (auto& cell : rows.cells | std::views::join) {
        if (cell) cell = in_body(*std::move(cell));
    }
    return rows;
}

}  // namespace druidwatch::simulation
