#include "alerting/remembered_json.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_to.hpp>

namespace druidwatch::alerting {
namespace {

namespace json = boost::json;

WallTime time(const json::value& value) { return from_microseconds(value.as_int64()); }

std::string text(const json::value& value) { return json::value_to<std::string>(value); }

json::array evidence_of(const Alert& alert) {
    json::array evidence;
    for (const auto& [who, said, at] : alert.evidence) {
        evidence.push_back(json::object{{"who", who}, {"said", said}, {"at", to_microseconds(at)}});
    }
    return evidence;
}

AlertState state_of(std::string_view name) {
    for (const auto state : {AlertState::pending, AlertState::firing}) {
        if (name == name_of(state)) return state;
    }
    return AlertState::resolved;
}

Alert read_alert(const json::object& object) {
    Alert alert{.key = {.cluster = text(object.at("cluster")),
                        .tier = parse_tier(text(object.at("tier"))).value(),
                        .name = text(object.at("name")),
                        .node = text(object.at("node"))}};
    if (const auto* name = object.if_contains("data_source")) alert.key.data_source = text(*name);
    alert.severity =
        invariants::parse_severity(text(object.at("severity"))).value_or(alert.severity);
    alert.state = state_of(text(object.at("state")));
    alert.violated_since = time(object.at("violated_since"));
    // An older version did not write firing_since, and sent violated_since to Alertmanager.
    const auto* firing_since = object.if_contains("firing_since");
    alert.firing_since = firing_since ? time(*firing_since) : alert.violated_since;
    alert.resolved_at = time(object.at("resolved_at"));
    if (const auto* at = object.if_contains("happened_at")) alert.happened_at = time(*at);
    if (const auto* over = object.if_contains("over"))
        alert.over = {time(over->at("since")), time(over->at("alert_closes")),
                      over->at("may_return").as_bool()};
    if (const auto* nodes = object.if_contains("nodes"))
        alert.nodes = json::value_to<std::vector<std::string>>(*nodes);
    if (const auto* nodes = object.if_contains("absent_nodes"))
        alert.absent_nodes = json::value_to<std::vector<std::string>>(*nodes);
    alert.basis = object.at("violated_now").as_bool() ? Basis::violation : Basis::none;
    alert.is_intermittent = object.contains("is_intermittent");
    alert.summary = text(object.at("summary"));
    alert.description = text(object.at("description"));
    alert.probable_cause = text(object.at("probable_cause"));
    for (const auto& witness : object.at("evidence").as_array()) {
        alert.evidence.push_back(
            {text(witness.at("who")), text(witness.at("said")), time(witness.at("at"))});
    }
    return alert;
}

}  // namespace

std::string to_json(const RememberedAlert& remembered) {
    const auto& alert = remembered.alert;
    json::object object{{"cluster", alert.key.cluster},
                        {"tier", name_of(alert.key.tier)},
                        {"name", alert.key.name},
                        {"node", alert.key.node},
                        {"severity", invariants::name_of(alert.severity)},
                        {"state", name_of(alert.state)},
                        {"violated_since", to_microseconds(alert.violated_since)},
                        {"firing_since", to_microseconds(alert.firing_since)},
                        {"resolved_at", to_microseconds(alert.resolved_at)},
                        {"violated_now", alert.is_violated()},
                        {"summary", alert.summary},
                        {"description", alert.description},
                        {"probable_cause", alert.probable_cause},
                        {"evidence", evidence_of(alert)},
                        {"violated_for_ms", remembered.violated_for.count()}};
    if (!alert.key.data_source.empty()) object["data_source"] = alert.key.data_source;
    if (alert.happened_at) object["happened_at"] = to_microseconds(*alert.happened_at);
    if (const auto& over = alert.over)
        object["over"] = {{"since", to_microseconds(over->since)},
                          {"alert_closes", to_microseconds(over->alert_closes)},
                          {"may_return", over->may_return}};
    if (!alert.nodes.empty()) object["nodes"] = json::array(alert.nodes.begin(), alert.nodes.end());
    if (const auto& absent = alert.absent_nodes; !absent.empty())
        object["absent_nodes"] = json::array(absent.begin(), absent.end());
    if (remembered.keep_until) object["keep_until"] = to_microseconds(*remembered.keep_until);
    if (alert.is_intermittent) object["is_intermittent"] = true;
    if (remembered.needs_proof) object["needs_proof"] = true;
    json::array fired_at;
    for (const auto at : remembered.fired_at) fired_at.emplace_back(to_microseconds(at));
    object["fired_at"] = std::move(fired_at);
    return json::serialize(object);
}

std::optional<RememberedAlert> parse_remembered(std::string_view document) {
    // Evidence quotes what servers said, and that may be invalid UTF-8.
    const json::parse_options as_written{.allow_invalid_utf8 = true};
    // Boost.JSON throws if a field is missing or has another type.
    try {
        const auto value =
            json::parse(json::string_view(document.data(), document.size()), {}, as_written);
        const auto& object = value.as_object();
        RememberedAlert remembered{.alert = read_alert(object)};
        remembered.violated_for = milliseconds(object.at("violated_for_ms").as_int64());
        if (const auto* until = object.if_contains("keep_until")) {
            remembered.keep_until = time(*until);
        }
        remembered.needs_proof = object.contains("needs_proof");
        for (const auto& at : object.at("fired_at").as_array()) {
            remembered.fired_at.push_back(time(at));
        }
        return remembered;
    } catch (const std::exception&) {
        return {};
    }
}

}  // namespace druidwatch::alerting
