#include "cluster/druid/shown_properties.hpp"

#include <boost/json/value_to.hpp>

#include "base/json_fields.hpp"
#include "base/text.hpp"

namespace druidwatch::cluster {

ShownProperties::ShownProperties(const boost::json::object& properties) : properties_(properties) {
    const auto list = parse_json(value("druid.server.hiddenProperties", "[]").value_or(""));
    const auto words = boost::json::try_value_to<std::vector<std::string>>(list);
    // If the list can't be read, any property may be hidden. Each name has the empty word.
    hidden_words_ = words ? *words : std::vector<std::string>{""};
    for (auto& word : hidden_words_) word = lower_case(word);
}

std::optional<std::string> ShownProperties::value(std::string_view key,
                                                  std::string_view if_not_set) const {
    if (const auto* shown = properties_.if_contains(key)) {
        if (!shown->is_string() || std::string_view(shown->get_string()).contains("${")) return {};
        return std::string(shown->get_string());
    }
    const auto name = lower_case(key);
    if (std::ranges::any_of(hidden_words_, [&](const auto& word) { return name.contains(word); }))
        return {};
    return std::string(if_not_set);
}

}  // namespace druidwatch::cluster
