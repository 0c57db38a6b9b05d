#include "cluster/changes/config_answers.hpp"

#include <boost/json/serialize.hpp>
#include <fmt/ranges.h>

#include "base/answer_text.hpp"
#include "base/iso_duration.hpp"
#include "base/json_fields.hpp"
#include "base/url.hpp"

namespace druidwatch::cluster {
namespace {

SettingList settings_in(const boost::json::value& value) {
    std::vector<Setting> settings;
    add_settings(value, {}, settings);
    return ordered(std::move(settings));
}

/// "loadByPeriod P30D (hot: 2, cold: 1)"
std::string shown_rule(const boost::json::value& rule) {
    auto text = excerpt(string_at(rule, "type"));
    if (const auto period = string_at(rule, "period"); parse_iso_period(period))
        text += fmt::format(" {}", period);
    std::vector<std::string> tiers;
    if (const auto* replicas = object_at(rule, "tieredReplicants")) {
        for (const auto& tier : *replicas) {
            if (const auto* count = tier.value().if_int64())
                tiers.push_back(fmt::format("{}: {}", std::string_view(tier.key()), *count));
        }
    }
    return tiers.empty() ? text : excerpt(fmt::format("{} ({})", text, fmt::join(tiers, ", ")));
}

SettingsBySubject settings_of_rules(const boost::json::object& chains) {
    SettingsBySubject all;
    for (const auto& chain : chains) {
        if (!chain.value().is_array()) continue;
        std::vector<Setting> rules;
        for (const auto& rule : chain.value().get_array())
            rules.push_back({fmt::format("rule {}", rules.size() + 1), shown_rule(rule),
                             fingerprint_of(serialize(rule))});
        if (!rules.empty()) all[chain.key()] = ordered(std::move(rules));
    }
    return all;
}

SettingsBySubject settings_of_compaction(boost::json::value whole) {
    SettingsBySubject all;
    if (const auto* configs = array_at(whole, "compactionConfigs")) {
        for (const auto& one : *configs)
            all[std::string(string_at(one, "dataSource"))] = settings_in(one);
    }
    whole.get_object().erase("compactionConfigs");
    all[""] = settings_in(whole);
    return all;
}

/// Names only the first level of each lookup: the keys of a `map` are users' rows, too.
SettingsBySubject settings_of_lookups(const boost::json::object& tiers) {
    SettingsBySubject all;
    for (const auto& tier : tiers) {
        if (!tier.value().is_object()) continue;
        for (const auto& lookup : tier.value().get_object()) {
            std::vector<Setting> settings{
                {"version", {}, fingerprint_of(string_at(lookup.value(), "version"))}};
            if (const auto* factory = object_at(lookup.value(), "lookupExtractorFactory")) {
                for (const auto& field : *factory)
                    settings.push_back(
                        {excerpt(field.key()), {}, fingerprint_of(serialize(field.value()))});
            }
            std::string name(lookup.key());
            if (tier.key() != "__default")
                name += fmt::format(" of the tier {}", std::string_view(tier.key()));
            all[name] = ordered(std::move(settings));
        }
    }
    return all;
}

/// Druid repeats the three parts of `spec` beside it. `suspended` is left out, because the status
/// tells it sooner.
SettingList settings_of_spec(boost::json::value whole) {
    auto& fields = whole.get_object();
    if (const auto* parts = object_at(whole, "spec")) {
        const auto spec = *parts;
        fields.erase("spec");
        for (const auto& part : spec) fields[part.key()] = part.value();
    }
    fields.erase("suspended");
    // The autoscaler writes its number of tasks into the spec (SeekableStreamSupervisor.java).
    boost::system::error_code missing;
    const auto* scales =
        whole.find_pointer("/ioConfig/autoScalerConfig/enableTaskAutoScaler", missing);
    if (auto* io = scales && *scales == true ? fields["ioConfig"].if_object() : nullptr)
        io->erase("taskCount");
    return settings_in(whole);
}

}  // namespace

std::optional<SettingsBySubject> read_settings(Change::Kind kind, std::string_view body) {
    using enum Change::Kind;
    auto whole = parse_json(body.empty() ? "{}" : body);
    if (!whole.is_object()) return {};
    if (kind == rules) return settings_of_rules(whole.get_object());
    if (kind == compaction) return settings_of_compaction(std::move(whole));
    if (kind == lookup) return settings_of_lookups(whole.get_object());
    return {{{"", kind == supervisor ? settings_of_spec(std::move(whole)) : settings_in(whole)}}};
}

std::string describe(const SeenChanges& seen) {
    if (seen.changes.empty()) return "no change";
    return seen.changes.size() == 1 ? describe(seen.changes.front())
                                    : fmt::format("{} changes", seen.changes.size());
}

/// With `count`, Druid's SQL has no LIMIT. With `interval`, it reads only a few rows, by an index
/// (SQLAuditManager.java).
std::string path_of_audit_log(const Change& change, WallTime from, WallTime to) {
    using enum Change::Kind;
    std::string path;
    const auto subject = url_encoded(change.subject);
    if (change.kind == rules) path = "/druid/coordinator/v1/rules/" + subject;
    if (change.kind == coordinator_config) path = "/druid/coordinator/v1/config";
    if (change.kind == overlord_config) path = "/druid/indexer/v1/worker";
    if (change.kind == compaction && !subject.empty() && change.action != Change::Action::went)
        path = "/druid/coordinator/v1/config/compaction/" + subject;
    if (path.empty()) return {};
    return fmt::format("{}/history?interval={}/{}", path, rfc3339(from), rfc3339(to));
}

}  // namespace druidwatch::cluster
