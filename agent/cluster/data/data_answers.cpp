#include "cluster/data/data_answers.hpp"

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/iso_duration.hpp"
#include "base/json_fields.hpp"
#include "cluster/druid/permission.hpp"

namespace druidwatch::cluster {

namespace json = boost::json;

namespace {

/// The fields of a JSON object, such as one for each data source.
template <class T>
struct Fields {
    std::map<std::string, T> values;
    std::vector<std::string> unreadable;  ///< the names of the fields that were not understood
};

/// `read` returns nullopt for a value that it does not understand. The result is nullopt only if
/// `object` is no object.
template <class Read, class T = std::invoke_result_t<Read, json::value>::value_type>
std::optional<Fields<T>> read_fields(const json::value& object, Read read) {
    if (!object.is_object()) return {};
    Fields<T> fields;
    for (const auto& [name, value] : object.get_object()) {
        // A data source may have any letters, and names that differ must stay different.
        std::string key(name);
        std::ranges::replace_if(key, [](unsigned char c) { return c < ' '; }, '?');
        if (auto item = read(value)) {
            fields.values.emplace(std::move(key), *std::move(item));
        } else {
            fields.unreadable.push_back(std::move(key));
        }
    }
    return fields;
}

template <class T>
Result<T> parse_with(int status, std::string_view body, std::optional<T> (*read)(json::value),
                     Permission needed = Permission::state_read) {
    if (status != 200) return std::unexpected(failure_of_answer(status, body, needed));
    auto value = read(parse_json(body));
    if (!value) return std::unexpected(unreadable(body));
    return *std::move(value);
}

/// The limits keep sums and products from overflowing.
template <class T, std::int64_t Most = 1'000'000'000>
std::optional<T> read_amount(const json::value& value) {
    boost::system::error_code error;
    const auto number = value.to_number<T>(error);
    return error || number < 0 || number > Most ? std::nullopt : std::optional(number);
}

std::optional<std::vector<Rule>> read_chain(const json::value& list) {
    if (!list.is_array()) return {};
    std::vector<Rule> chain;
    for (const auto& value : list.get_array()) {
        if (!value.is_object()) return {};
        const auto type = text_of(value.get_object(), "type");
        auto& rule = chain.emplace_back(Rule{.is_forever = type.ends_with("Forever")});
        // It may pass a segment on to the later rules (PartialLoadRule.java).
        if (type.starts_with("loadPartial")) rule.is_forever = false;
        if (type.starts_with("drop")) rule.action = Rule::Action::drop;
        if (type.starts_with("broadcast")) rule.action = Rule::Action::broadcast;
        rule.condition =
            text_of(value.get_object(), "period") + text_of(value.get_object(), "interval");
        // `dropByPeriod` drops the newest segments, so no segment expires by it.
        if (type != "dropByPeriod") rule.period = parse_iso_period(rule.condition);
        if (rule.action != Rule::Action::load) continue;
        const auto* tiers = value.get_object().if_contains("tieredReplicants");
        auto copies = tiers ? read_fields(*tiers, read_amount<int>) : std::nullopt;
        if (!copies || !copies->unreadable.empty()) return {};
        rule.copies = std::move(copies->values);
        std::erase_if(rule.copies, [](const auto& tier) { return tier.second == 0; });
    }
    return chain;
}

std::optional<Rules> read_rules(json::value answer) {
    auto chains = read_fields(answer, read_chain);
    if (!chains) return {};
    return Rules{std::move(chains->values), std::move(chains->unreadable)};
}

std::optional<LoadedShares> read_shares(json::value answer) {
    auto shares = read_fields(answer, read_amount<double, 100>);
    if (!shares) return {};
    // Druid 37 also lists a data source that has no used segment yet, and divides 0 by 0
    // (DruidCoordinator.java). Such a data source has nothing to lose.
    std::erase_if(shares->unreadable, [&](const std::string& name) {
        const auto* share = answer.get_object().if_contains(name);
        return share && *share == "NaN";
    });
    return LoadedShares{std::move(shares->values), std::move(shares->unreadable)};
}

std::optional<Fields<std::int64_t>> read_counts(const json::value& object) {
    return read_fields(object, read_amount<std::int64_t>);
}

std::optional<UnavailableSegments> read_unavailable(json::value answer) {
    auto counts = read_counts(answer);
    if (!counts) return {};
    return UnavailableSegments{std::move(counts->values)};
}

std::optional<MissingReplicaCounts> read_missing_replicas(json::value answer) {
    const auto tiers = read_fields(answer, read_counts);
    // Each data source may lack replicas in a tier that is not understood.
    if (!tiers || !tiers->unreadable.empty()) return {};
    MissingReplicaCounts missing;
    for (const auto& [tier, counts] : tiers->values) {
        missing.copies[tier] = counts.values;
        std::ranges::copy(counts.unreadable, std::back_inserter(missing.unreadable));
    }
    return missing;
}

std::optional<DynamicConfig> read_dynamic_config(json::value value) {
    if (!value.is_object()) return {};
    auto& fields = value.get_object();
    DynamicConfig config{.is_paused = fields["pauseCoordination"] == true};
    if (const auto* delay = fields["millisToWaitBeforeDeleting"].if_int64())
        config.keeps_overshadowed_for =
            std::clamp<milliseconds>(milliseconds(*delay), 0s, 24h * 365);
    if (const auto* nodes = fields["decommissioningNodes"].if_array()) {
        for (const auto& node : *nodes) {
            if (node.is_string()) config.decommissioning.push_back(excerpt(node.get_string()));
        }
    }
    if (const auto* clones = fields["cloneServers"].if_object()) {
        for (const auto& clone : *clones) config.clones.push_back(excerpt(clone.key()));
    }
    if (const auto& aliases = fields["historicalTierAliases"]; !aliases.is_null()) {
        const auto tiers = read_fields(aliases, [](const json::value& names) {
            return json::try_value_to<std::vector<std::string>>(names);
        });
        if (!tiers || !tiers->unreadable.empty()) return {};
        config.aliases = tiers->values;
    }
    return config;
}

/// If a rule also names a tier of an alias directly, that number counts
/// (StrategicSegmentAssigner.java).
Rule with_real_tiers(Rule rule, const TierAliases& aliases) {
    for (const auto& [name, copies] : std::exchange(rule.copies, {})) {
        if (!aliases.contains(name)) {
            rule.copies[name] = copies;
            continue;
        }
        for (const auto& tier : aliases.at(name)) rule.copies.try_emplace(tier, copies);
    }
    return rule;
}

std::int64_t sum_of(const ByDataSource<std::int64_t>& counts) {
    std::int64_t sum = 0;
    for (const auto& [name, count] : counts) sum += count;
    return sum;
}

}  // namespace

Result<LoadedShares> parse_loaded_shares(int status, std::string_view body) {
    return parse_with(status, body, read_shares);
}

Result<UnavailableSegments> parse_unavailable_segments(int status, std::string_view body) {
    return parse_with(status, body, read_unavailable);
}

Result<MissingReplicaCounts> parse_missing_replicas(int status, std::string_view body) {
    return parse_with(status, body, read_missing_replicas);
}

Result<Rules> parse_rules(int status, std::string_view body) {
    return parse_with(status, body, read_rules);
}

Result<DynamicConfig> parse_dynamic_config(int status, std::string_view body) {
    return parse_with(status, body, read_dynamic_config, Permission::config_read);
}

std::vector<Rule> Rules::of(const std::string& data_source, const std::string& default_rule,
                            const TierAliases& aliases) const {
    std::vector<Rule> used;
    for (const auto& name : {data_source, default_rule}) {
        if (std::ranges::count(unreadable, name) > 0) return {};
        const auto chain = chains.find(name);
        if (chain == chains.end()) continue;
        for (const auto& rule : chain->second) {
            used.push_back(with_real_tiers(rule, aliases));
            if (rule.is_forever) return used;
        }
    }
    return used;
}

std::string describe(const LoadedShares& shares) {
    const auto whole =
        std::ranges::count_if(shares.percent, [](const auto& one) { return one.second == 100; });
    return fmt::format("data sources that are fully loaded: {} of {}", whole,
                       shares.percent.size());
}

std::string describe(const UnavailableSegments& unavailable) {
    return fmt::format("unavailable segments: {}", sum_of(unavailable.segments));
}

std::string describe(const MissingReplicaCounts& missing) {
    std::int64_t sum = 0;
    for (const auto& [tier, counts] : missing.copies) sum += sum_of(counts);
    return fmt::format("missing replicas: {}", sum);
}

std::string describe(const Rules& rules) {
    return fmt::format("lists of rules: {}", rules.chains.size());
}

std::string describe(const DynamicConfig& config) {
    return fmt::format("{}paused; decommissioning: {}; clones: {}", config.is_paused ? "" : "not ",
                       config.decommissioning.size(), config.clones.size());
}

}  // namespace druidwatch::cluster
