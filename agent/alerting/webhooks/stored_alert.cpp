#include "alerting/webhooks/stored_alert.hpp"

#include "alerting/remembered_json.hpp"
#include "base/json_fields.hpp"
#include "base/utf8.hpp"

namespace druidwatch::alerting {

std::string to_document(const StoredAlert& stored) {
    const auto& [alert, is_confirmed] = stored.open;
    const Alert& without_labels = alert;
    boost::json::array fields{stored.url_file, to_json({.alert = without_labels}),
                              boost::json::value_from(alert.labels), is_confirmed};
    if (alert.news)
        fields.push_back(
            boost::json::object{{"faults", boost::json::value_from(alert.news->topics.faults)},
                                {"step", alert.news->topics.step}});
    return as_utf8(boost::json::serialize(fields));
}

///     ["slack.url", "{\"cluster\":\"eu\",...}", {"alertname": "DruidHaNoLeader", ...}, true]
///
/// An incident has one more element: {"faults": ["critical role/NoLeader "], "step": "..."}
std::optional<StoredAlert> parse_stored_alert(std::string_view document,
                                              const config::OwnLabels& current) {
    // Boost.JSON throws if an element is missing or has another type.
    try {
        const auto parsed = parse_json(document);
        const auto alert = parse_remembered(parsed.at(1).as_string()).value().alert;
        StoredAlert stored{std::string(parsed.at(0).as_string()),
                           {{alert, labels_of(alert, current.of(alert.key.cluster))}}};
        if (parsed.as_array().size() > 2) {
            stored.open.alert.labels = boost::json::value_to<LabelSet>(parsed.at(2));
            stored.open.is_confirmed = parsed.at(3).as_bool();
        }
        if (const auto* told = parsed.as_array().if_contains(4))
            stored.open.alert.news = IncidentNews{
                .topics = {boost::json::value_to<std::set<std::string>>(told->at("faults")),
                           std::string(told->at("step").as_string())}};
        return stored;
    } catch (const std::exception&) {
        return {};
    }
}

}  // namespace druidwatch::alerting
