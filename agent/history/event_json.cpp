#include "history/event_json.hpp"

#include <boost/json/monotonic_resource.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_to.hpp>

#include "config/maintenance.hpp"

namespace druidwatch::history {
namespace {

namespace json = boost::json;
using std::chrono::microseconds;

json::object json_of(const LeaderChange& change) {
    json::object object{{"from", change.from},
                        {"to", change.to},
                        {"last_proof_of_old", to_microseconds(change.last_proof_of_old)},
                        {"first_proof_of_new", to_microseconds(change.first_proof_of_new)},
                        {"gap", change.gap.count()}};
    if (change.lost_bytes) object["lost_bytes"] = *change.lost_bytes;
    if (change.lost_transactions) object["lost_transactions"] = *change.lost_transactions;
    return object;
}

json::object json_of(const Overlap& overlap) {
    return {{"one", overlap.one},
            {"other", overlap.other},
            {"from", to_microseconds(overlap.from)},
            {"until", to_microseconds(overlap.until)},
            {"alerted", overlap.alerted}};
}

json::object json_of(const AlertChange& alert) {
    json::array evidence;
    for (const auto& [who, said, at] : alert.evidence) {
        evidence.push_back(json::object{{"who", who}, {"said", said}, {"at", to_microseconds(at)}});
    }
    return {{"name", alert.name},
            {"node", alert.node},
            {"severity", alert.severity},
            {"since", to_microseconds(alert.since)},
            {"description", alert.description},
            {"cause", alert.cause},
            {"evidence", std::move(evidence)}};
}

json::object json_of(const AgentChange& change) {
    return {{"agent", change.agent}, {"version", change.version}, {"cut_off", change.cut_off}};
}

json::object json_of(const WindowChange& change) { return config::json_of(change.window); }

/// Its time and its tier are those of the event.
json::object json_of(const cluster::Change& change) {
    json::object object{
        {"kind", name_of(change.kind)},
        {"action", boost::describe::enum_to_string(change.action, "")},
        {"subject", change.subject},
        {"data_source", change.data_source},
        {"differences", json::array(change.differences.begin(), change.differences.end())},
        {"further_differences", change.further_differences},
        {"author", change.author},
        {"comment", change.comment}};
    if (change.not_before) object["not_before"] = to_microseconds(*change.not_before);
    return object;
}

/// Release 0.4.0 has written only that of ingestion.
std::string key_of_late_finding(std::size_t part) {
    return part == ingestion_part ? "found_late" : "found_late_" + std::string(part_names[part]);
}

json::object json_of(const PartsChange& change) {
    json::object object;
    auto& states = object["states"].emplace_array();
    for (const auto state : change.states) states.emplace_back(name_of(state));
    auto& faults = object["faults"].emplace_array();
    for (const auto& fault : change.faults)
        faults.push_back(
            json::object{{"tier", name_of(fault.tier)},
                         {"name", fault.name},
                         {"parts", fault.parts.to_ulong()},
                         {"critical", fault.is_critical},
                         {"fires", fault.fires},
                         {"consequence", fault.is_consequence},
                         {"intermittent", fault.is_intermittent},
                         {"nodes", json::array(fault.nodes.begin(), fault.nodes.end())}});
    object["description"] = change.description;
    if (change.incident) object["incident"] = to_microseconds(*change.incident);
    for (std::size_t part = 0; part < part_names.size(); ++part) {
        if (const auto time = change.found_late[part]; time != 0s)
            object[key_of_late_finding(part)] = time.count();
    }
    if (change.leaders_read_store) object["leaders_read_store"] = true;
    if (change.clock_jump != 0s) object["clock_jump"] = change.clock_jump.count();
    return object;
}

std::string text(const json::object& object, std::string_view key) {
    return json::value_to<std::string>(object.at(key));
}

WallTime time(const json::object& object, std::string_view key) {
    return from_microseconds(object.at(key).as_int64());
}

std::optional<std::int64_t> number(const json::object& object, std::string_view key) {
    const auto* found = object.if_contains(key);
    return found ? std::optional(found->as_int64()) : std::nullopt;
}

LeaderChange leader_change(const json::object& object) {
    return {.from = text(object, "from"),
            .to = text(object, "to"),
            .last_proof_of_old = time(object, "last_proof_of_old"),
            .first_proof_of_new = time(object, "first_proof_of_new"),
            .gap = microseconds(object.at("gap").as_int64()),
            .lost_bytes = number(object, "lost_bytes"),
            .lost_transactions = number(object, "lost_transactions")};
}

Overlap overlap(const json::object& object) {
    return {.one = text(object, "one"),
            .other = text(object, "other"),
            .from = time(object, "from"),
            .until = time(object, "until"),
            .alerted = object.at("alerted").as_bool()};
}

AlertChange alert_change(const json::object& object, bool resolved) {
    AlertChange alert{.resolved = resolved,
                      .name = text(object, "name"),
                      .node = text(object, "node"),
                      .severity = text(object, "severity"),
                      .since = time(object, "since"),
                      .description = text(object, "description"),
                      .cause = text(object, "cause"),
                      .evidence = {}};
    for (const auto& witness : object.at("evidence").as_array()) {
        const auto& words = witness.as_object();
        alert.evidence.push_back({text(words, "who"), text(words, "said"), time(words, "at")});
    }
    return alert;
}

AgentChange agent_change(const json::object& object, bool stopped) {
    return {.stopped = stopped,
            .cut_off = object.at("cut_off").as_bool(),
            .agent = text(object, "agent"),
            .version = text(object, "version")};
}

cluster::Change change_of(const json::object& object, const Event& event) {
    cluster::Change change{
        .at = event.at,
        .tier = parse_tier(event.tier).value_or(Tier::cluster),
        .subject = text(object, "subject"),
        .data_source = text(object, "data_source"),
        .differences = json::value_to<std::vector<std::string>>(object.at("differences")),
        .further_differences = object.at("further_differences").to_number<std::size_t>(),
        .author = text(object, "author"),
        .comment = text(object, "comment")};
    boost::describe::enum_from_string(object.at("kind").as_string().c_str(), change.kind);
    boost::describe::enum_from_string(object.at("action").as_string().c_str(), change.action);
    if (object.contains("not_before")) change.not_before = time(object, "not_before");
    return change;
}

///     {"states": ["broken", "proved", ...], "description": "...", "incident": 1798919530000000,
///      "faults": [{"tier": "zookeeper", "name": "QuorumLost", "parts": 1, "critical": true, ...}]}
PartsChange parts_change(const json::object& object) {
    PartsChange change{.description = text(object, "description"),
                       .leaders_read_store = object.contains("leaders_read_store")};
    const auto& states = object.at("states").as_array();
    for (std::size_t i = 0; i < std::min(states.size(), change.states.size()); ++i)
        boost::describe::enum_from_string(states[i].as_string().c_str(), change.states[i]);
    for (const auto& value : object.at("faults").as_array()) {
        const auto& fault = value.as_object();
        change.faults.push_back(
            {.tier = parse_tier(text(fault, "tier")).value_or(Tier::cluster),
             .name = text(fault, "name"),
             .parts = fault.at("parts").to_number<unsigned>(),
             .is_critical = fault.at("critical").as_bool(),
             .fires = fault.at("fires").as_bool(),
             .is_consequence = fault.at("consequence").as_bool(),
             .is_intermittent = fault.at("intermittent").as_bool(),
             .nodes = json::value_to<std::vector<std::string>>(fault.at("nodes"))});
    }
    if (object.contains("incident")) change.incident = time(object, "incident");
    constexpr microseconds longest = std::chrono::years(100);  // a damaged file may have any number
    change.clock_jump =
        std::clamp(microseconds(number(object, "clock_jump").value_or(0)), -longest, longest);
    for (std::size_t part = 0; part < part_names.size(); ++part)
        change.found_late[part] = std::clamp<microseconds>(
            microseconds(number(object, key_of_late_finding(part)).value_or(0)), 0s,
            PartsChange::latest_finding);
    return change;
}

}  // namespace

std::string detail_of(const Event& event) {
    return json::serialize(std::visit([](const auto& what) { return json_of(what); }, event.what));
}

std::optional<Event> parse_event(WallTime at, Kind kind, std::string_view cluster,
                                 std::string_view tier, std::string_view detail) {
    Event event{.at = at, .cluster = std::string(cluster), .tier = std::string(tier), .what = {}};
    // The evidence quotes what servers said, and that may not be UTF-8.
    const json::parse_options as_written{.allow_invalid_utf8 = true};
    // Boost.JSON throws an exception if a value is missing or has another type.
    try {
        json::monotonic_resource memory(4 * detail.size());
        const auto value =
            json::parse(json::string_view(detail.data(), detail.size()), &memory, as_written);
        const auto& object = value.as_object();
        switch (kind) {
            case Kind::leader_change:
                event.what = leader_change(object);
                break;
            case Kind::parts:
                event.what = parts_change(object);
                break;
            case Kind::change:
                event.what = change_of(object, event);
                break;
            case Kind::overlap:
                event.what = overlap(object);
                break;
            case Kind::alert_fired:
            case Kind::alert_resolved:
                event.what = alert_change(object, kind == Kind::alert_resolved);
                break;
            case Kind::agent_started:
            case Kind::agent_stopped:
                event.what = agent_change(object, kind == Kind::agent_stopped);
                break;
            case Kind::maintenance_began:
            case Kind::maintenance_ended:
            case Kind::loss_accepted:
                event.what =
                    WindowChange{kind == Kind::maintenance_ended, config::read_window(value)};
                break;
        }
        return event;
    } catch (const std::exception&) {
        return {};
    }
}

}  // namespace druidwatch::history
