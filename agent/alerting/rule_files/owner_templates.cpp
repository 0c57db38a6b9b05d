#include "alerting/rule_files/owner_templates.hpp"

#include <set>

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>

#include "alerting/owners.hpp"
#include "alerting/rule_files/rule_text.hpp"

namespace druidwatch::alerting {
namespace {

/// The alerts for which `condition` is true have these labels.
struct Owner {
    std::string condition;
    config::Labels labels;
};

std::string as_plain_text(const std::string& text) {
    return text.contains("{{") ? fmt::format("{{{{ {} }}}}", promql_quoted(text)) : text;
}

std::string has_label(std::string_view name, std::string_view value) {
    return fmt::format("eq $labels.{} {}", name, promql_quoted(value));
}

std::string in_cluster(const config::Cluster& cluster, const std::string& condition) {
    return fmt::format("and ({}) ({})", has_label("druid_cluster", cluster.name), condition);
}

/// Between \Q and \E, a regular expression of Go has plain text.
std::string has_data_source(const config::DataLimits& entry) {
    if (!entry.is_pattern()) return has_label("datasource", entry.name);
    const auto pattern = boost::replace_all_copy(entry.name, "*", R"(\E.*\Q)");
    return fmt::format("and $labels.datasource (match {} $labels.datasource)",
                       promql_quoted(R"(^\Q)" + pattern + R"(\E$)"));
}

/// The first owner that matches counts.
std::vector<Owner> owners_in(const config::Cluster& cluster, const invariants::Invariant* row) {
    std::vector<Owner> owners;
    if (!row || !cluster.druid) return owners;
    if (row->of_a_data_source) {
        for (const auto& entry : cluster.druid->limits)
            owners.push_back({in_cluster(cluster, has_data_source(entry)), entry.labels});
    } else if (is_of_named_query(row->id.name)) {
        for (const auto& query : cluster.druid->queries)
            owners.push_back({in_cluster(cluster, has_label("node", query.name)), query.labels});
    }
    // An owner without labels is needed only to keep its alerts from a later one.
    while (!owners.empty() && owners.back().labels.empty()) owners.pop_back();
    return owners;
}

std::string one_case(const std::string& condition, const std::string& value) {
    return fmt::format("if {} }}}}{}{{{{ else ", condition, as_plain_text(value));
}

std::string choice(const std::string& cases, std::string_view otherwise) {
    if (cases.empty()) return std::string(otherwise);
    return fmt::format("{{{{ {}}}}}{}{{{{ end }}}}", cases, otherwise);
}

}  // namespace

config::Labels label_templates(const config::Config& config, const invariants::Invariant* row) {
    auto usual = config.alerting.external_labels;
    config::Labels cases;
    for (const auto& cluster : config.clusters) {
        const auto owners = owners_in(cluster, row);
        auto of_cluster = cluster.labels;
        of_cluster.insert(usual.begin(), usual.end());
        std::set<std::string> names;
        for (const auto& owner : owners) {
            for (const auto& [name, value] : owner.labels) names.insert(name);
        }
        for (const auto& name : names) {
            usual.try_emplace(name);
            for (const auto& [condition, labels] : owners)
                cases[name] +=
                    one_case(condition, labels.contains(name) ? labels.at(name) : of_cluster[name]);
        }
        for (const auto& [name, value] : cluster.labels) {
            if (value != usual[name])
                cases[name] += one_case(has_label("druid_cluster", cluster.name), value);
        }
    }
    for (auto& [name, value] : usual) value = choice(cases[name], as_plain_text(value));
    return usual;
}

std::string query_template(const config::Config& config, const invariants::Invariant& row,
                           std::string config::NamedQuery::* text, std::string_view usual) {
    std::string cases;
    for (const auto& cluster : config.clusters) {
        if (!cluster.druid || !takes_texts_of_query(row.id.name)) continue;
        for (const auto& query : cluster.druid->queries) {
            if (!(query.*text).empty())
                cases += one_case(in_cluster(cluster, has_label("node", query.name)), query.*text);
        }
    }
    return choice(cases, usual);
}

}  // namespace druidwatch::alerting
