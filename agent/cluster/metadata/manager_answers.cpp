#include "cluster/metadata/manager_answers.hpp"

#include <algorithm>
#include <cstring>

#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"

namespace druidwatch::cluster {

namespace json = boost::json;

namespace {

/// Patroni passes on what a person wrote in YAML, so a number may be a text.
std::optional<std::int64_t> patroni_integer(const json::value& value) {
    if (value.is_string()) return to_integer<std::int64_t>(value.get_string());
    return value.is_int64() ? std::optional(value.get_int64()) : std::nullopt;
}

/// The tag goes before its priority. Every text but the empty one is true, also "false"
/// (patroni/tags.py).
bool has_tag(json::value tags, std::string_view name, std::string_view priority) {
    if (!tags.is_object()) return false;
    const auto& tag = tags.get_object()[name];
    if (!tag.is_null()) return tag != false && tag != 0 && tag != "";
    return patroni_integer(tags.get_object()[priority]).value_or(1) <= 0;
}

std::string patroni_word(const json::value& value) {
    return lower_case(value.is_string() ? std::string(value.get_string()) : json::serialize(value));
}

bool is_switched_on(const json::value& value) {
    const auto word = patroni_word(value);
    return word == "true" || word == "on" || word == "yes" || word == "1";
}

}  // namespace

Result<PatroniStatus> parse_patroni_status(int status, std::string_view body) {
    if (status != 200) return std::unexpected(failure_of_status(status, body));
    auto document = parse_json(body);
    if (!document.is_object()) return std::unexpected(unreadable(body));
    auto& fields = document.get_object();
    if (!fields["patroni"].is_object() || !fields["state"].is_string())
        return std::unexpected(unreadable(body));
    const auto role = text_of(fields, "role");
    const auto version = text_of(fields["patroni"].get_object(), "version");
    return PatroniStatus{
        .state = text_of(fields, "state"),
        .lineage = text_of(fields, "database_system_identifier"),
        .started = text_of(fields, "postmaster_start_time"),
        .is_primary = role == "primary" || role == "master",  // before Patroni 4
        .is_paused = fields["pause"] == true,
        .is_excluded = has_tag(fields["tags"], "nofailover", "failover_priority"),
        .is_synchronous = fields["sync_standby"] == true || fields["quorum_standby"] == true,
        .has_failed_watchdog = fields["watchdog_failed"] == true,
        .is_unlocked = fields["cluster_unlocked"] == true,
        .is_failsafe_active = fields["failsafe_mode_is_active"] == true,
        .store_seen = patroni_integer(fields["dcs_last_seen"]).value_or(0),
        .is_never_synchronous = has_tag(fields["tags"], "nosync", "sync_priority"),
        .tells_synchronous = strverscmp(version.c_str(), "3.0.2") >= 0};
}

Result<PatroniConfig> parse_patroni_config(int status, std::string_view body) {
    if (status != 200) return std::unexpected(failure_of_status(status, {}));
    auto document = parse_json(body);
    if (!document.is_object()) return std::unexpected(unreadable("no JSON object"));
    auto& fields = document.get_object();
    const auto seconds_of = [&](std::string_view key, seconds usual) {
        return std::clamp<seconds>(seconds(patroni_integer(fields[key]).value_or(usual.count())),
                                   1s, 24h);
    };
    const PatroniConfig defaults;
    const bool is_quorum = patroni_word(fields["synchronous_mode"]) == "quorum";
    return PatroniConfig{
        .max_lag = patroni_integer(fields["maximum_lag_on_failover"]).value_or(defaults.max_lag),
        .is_synchronous = is_quorum || is_switched_on(fields["synchronous_mode"]),
        .loop_wait = seconds_of("loop_wait", defaults.loop_wait),
        .ttl = seconds_of("ttl", defaults.ttl),
        .is_quorum = is_quorum,
        .is_strict = is_switched_on(fields["synchronous_mode_strict"])};
}

std::string describe(const PatroniStatus& status) {
    auto text =
        fmt::format("Patroni: {}, {}", status.is_primary ? "primary" : "replica", status.state);
    if (status.is_synchronous) text += ", synchronous";
    if (status.is_paused) text += ", paused";
    if (status.is_excluded) text += ", nofailover";
    if (status.has_failed_watchdog) text += ", watchdog failed";
    if (status.is_unlocked) text += ", sees no leader key";
    if (status.is_failsafe_active) text += ", failsafe mode is active";
    return text;
}

std::string describe(const PatroniConfig& config) {
    return fmt::format("maximum_lag_on_failover: {}, synchronous_mode: {}", config.max_lag,
                       config.is_synchronous);
}

std::string describe(const RepmgrStatus& status) {
    if (!status.is_running) return "repmgrd does not run";
    return fmt::format("repmgrd: node {}, {}, {}", status.id,
                       status.is_primary ? "primary" : "standby",
                       status.is_paused ? "paused" : "running");
}

}  // namespace druidwatch::cluster
