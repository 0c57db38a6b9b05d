#include "cli/config_check/unusable_matches.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "config/node_names.hpp"
#include "config/values.hpp"
#include "config/yaml/nearest.hpp"
#include "invariants/catalog.hpp"

namespace druidwatch::cli {
namespace {

using Known = std::set<std::string, std::less<>>;
using Labels = std::map<std::string, std::string>;

Known known_values(const config::Config& config, std::string_view label) {
    Known known;
    if (label == "severity") known = {"critical", "warning", "info", "none"};
    const auto add = [&](const Labels& labels) {
        if (const auto own = labels.find(std::string(label)); own != labels.end())
            known.insert(own->second);
    };
    add(config.alerting.external_labels);
    for (const auto& cluster : config.clusters) {
        add(cluster.labels);
        if (!cluster.druid) continue;
        for (const auto& entry : cluster.druid->limits) add(entry.labels);
        for (const auto& query : cluster.druid->queries) add(query.labels);
    }
    if (label == "druid_cluster") {
        for (const auto& cluster : config.clusters) known.insert(cluster.name);
    }
    for (const auto& alert : all_alerts()) {
        if (label == "tier") known.insert(alert.tier);
        if (label == "alertname") known.insert(alert.name);
    }
    return known;
}

/// The alerts of a named query have its name in the label `node`.
bool is_named_query(const config::Config& config, const std::string& name) {
    return std::ranges::any_of(config.clusters, [&](const config::Cluster& one) {
        return one.druid &&
               std::ranges::count(one.druid->queries, name, &config::NamedQuery::name) > 0;
    });
}

/// Behind a gateway, a node also has a path: gw:443/broker1.
bool is_address_of_node(std::string_view name) {
    return config::parse_host_port(name.substr(0, name.find('/'))).has_value();
}

/// Says why no alert has this label with this value; nullopt if one may have it.
std::optional<config::Complaint> why_no_alert_has(const config::Config& config,
                                                  const std::string& label,
                                                  const std::string& value) {
    const auto message = fmt::format("no alert has {}={}", label, value);
    if (label == "node") {
        // `ensemble` stands for all members of ZooKeeper together.
        if (value == "ensemble" || is_named_query(config, value) || is_address_of_node(value))
            return {};
        return config::Complaint{message, "write host:port, as on the status page"};
    }
    const auto known = known_values(config, label);
    if (known.contains(value)) return {};
    if (label == "datasource") {
        const auto has_it = [&](const config::Cluster& one) {
            return one.druid && config::has_own_alerts(one.druid->limits, value);
        };
        if (std::ranges::any_of(config.clusters, has_it)) return {};
        return config::Complaint{message,
                                 "give this data source `labels` or a limit in `data_sources`"};
    }
    if (known.empty())
        return config::Complaint{message, "add this label to a cluster, a data source or a query"};
    const std::vector<std::string_view> names(known.begin(), known.end());
    return config::Complaint{message, config::did_you_mean(value, names)};
}

/// Whether the configuration has anything of the tier to watch.
bool has_tier(const config::Cluster& cluster, std::string_view tier) {
    if (tier == "zookeeper") return cluster.zookeeper.has_value();
    if (tier == "metadata") return cluster.metadata_store.has_value();
    if (tier == "balancer") return cluster.druid && !cluster.druid->load_balancers.empty();
    return tier == "cluster" || tier == "agent" || cluster.druid;
}

/// The severities that the alert may have: the shipped one, or one of an override.
Known severities_of(const NamedAlert& alert, const std::vector<config::Override>& overrides) {
    Known severities{alert.severity};
    for (const auto& over : overrides) {
        if (over.alert == alert.name && over.severity) severities.insert(*over.severity);
    }
    return severities;
}

/// Says why no alert has all of these labels, although each of them is right by itself: ZooKeeper
/// has no NodeDown, for example. `overrides` are those that may have changed the severity.
std::optional<config::Complaint> why_no_alert_has_all(
    const Labels& match, const std::vector<config::Override>& overrides) {
    const auto may_be = [&](const std::string& label, const Known& values) {
        const auto found = match.find(label);
        return found == match.end() || values.contains(found->second);
    };
    Known tiers;
    Known severities;
    for (const auto& alert : all_alerts()) {
        if (!may_be("alertname", {alert.name})) continue;
        tiers.insert(alert.tier);
        if (!may_be("tier", {alert.tier})) continue;
        const auto possible = severities_of(alert, overrides);
        severities.insert(possible.begin(), possible.end());
        if (may_be("severity", possible) && (alert.of_a_node || !match.contains("node"))) return {};
    }
    std::string remedy = "remove `node`: these alerts are not about one node";
    if (!may_be("tier", tiers)) {
        remedy = fmt::format("the label `tier` of {} is {}", match.at("alertname"),
                             fmt::join(tiers, " or "));
    } else if (!may_be("severity", severities)) {
        remedy = fmt::format("the severity of these alerts is {}", fmt::join(severities, " or "));
    }
    return config::Complaint{"no alert has all of these labels", std::move(remedy)};
}

/// The tiers of the alerts that have these labels.
Known tiers_of(const Labels& match) {
    const auto tier = match.find("tier");
    const auto name = match.find("alertname");
    Known tiers;
    for (const auto& alert : all_alerts()) {
        if ((tier == match.end() || tier->second == alert.tier) &&
            (name == match.end() || name->second == alert.name)) {
            tiers.insert(alert.tier);
        }
    }
    return tiers;
}

/// Says that none of the clusters has this node. nullopt if one has it, or if the agent looks for
/// more nodes than the file names.
std::optional<config::Complaint> why_unknown(const std::string& node,
                                             const std::vector<const config::Cluster*>& clusters) {
    Known known{"ensemble"};
    for (const auto* cluster : clusters) {
        const auto discovers = [](const auto& section) {
            return section && section->discovery != config::Discovery::fixed;
        };
        if (discovers(cluster->druid) || discovers(cluster->zookeeper) ||
            discovers(cluster->metadata_store))
            return {};
        for (const auto& name : config::listed_nodes(*cluster)) known.insert(name);
    }
    if (known.contains(node)) return {};
    const std::vector<std::string_view> names(known.begin(), known.end());
    return config::Complaint{
        fmt::format("this matches nothing yet: no such cluster has `{}`", node),
        config::did_you_mean(node, names)};
}

/// Calls `visit(labels, written, overrides)` for the `match` of each override, and of each
/// maintenance window that is not over. `written` is its place in the file. `overrides` are those
/// that are applied before the alert's labels are compared.
template <class Visit>
void for_each_match(const config::ConfigFile& file, WallTime now, const Visit& visit) {
    const auto* alerting = file.document.find("alerting");
    if (alerting == nullptr) return;
    const auto& windows = file.config.alerting.maintenance;
    for (std::size_t i = 0; i < windows.size(); ++i) {
        const auto* match = alerting->find("maintenance")->items[i].find("match");
        if (match != nullptr && now < windows[i].to) {
            visit(windows[i].match, *match, file.config.alerting.overrides);
        }
    }
    const auto& overrides = file.config.alerting.overrides;
    const auto& webhooks = file.config.alerting.webhooks;
    for (std::size_t i = 0; i < webhooks.size(); ++i) {
        if (const auto* match = alerting->find("webhooks")->items[i].find("match"))
            visit(webhooks[i].match, *match, overrides);
    }
    for (std::size_t i = 0; i < overrides.size(); ++i) {
        const auto* match = alerting->find("overrides")->items[i].find("match");
        if (match == nullptr) continue;
        auto labels = overrides[i].match;
        labels.emplace("alertname", overrides[i].alert);
        visit(labels, *match, std::vector<config::Override>{});
    }
}

/// Calls `visit(window, node, place)` for each node of a maintenance window that is not over.
template <class Visit>
void for_each_node_of_windows(const config::ConfigFile& file, WallTime now, const Visit& visit) {
    const auto& windows = file.config.alerting.maintenance;
    for (std::size_t i = 0; i < windows.size(); ++i) {
        if (windows[i].nodes.empty() || windows[i].to <= now) continue;
        const auto& written = file.document.find("alerting")->find("maintenance")->items[i];
        for (const auto& node : written.find("nodes")->items)
            visit(windows[i], config::name_of_node(node.text, file.config.clusters), node.place);
    }
}

/// Whether `later` is for every alert that `earlier` is for, and changes the same.
bool replaces(const config::Override& later, const config::Override& earlier) {
    return later.alert == earlier.alert && std::ranges::includes(earlier.match, later.match) &&
           ((later.hold && earlier.hold) || (later.severity && earlier.severity));
}

/// Looks at one `match` after the other, and collects an error for each that fits no alert.
class MatchChecker {
  public:
    explicit MatchChecker(const config::ConfigFile& file) : file_(file) {}

    /// `written` is the part of the file that `match` was read from.
    void look_at(const Labels& match, const config::Value& written,
                 const std::vector<config::Override>& overrides) {
        const auto before = errors_.size();
        for (const auto& [label, value] : match) {
            const auto* place = written.find(label);
            // An override has the name of its alert in the key `alert`, not in `match`.
            if (place == nullptr) continue;
            if (auto wrong = why_no_alert_has(file_.config, label, value))
                add(place->place, *wrong);
        }
        if (errors_.size() > before) return;
        if (auto wrong = why_no_alert_has_all(match, overrides)) add(written.place, *wrong);
    }

    std::vector<config::ConfigError> take() { return std::move(errors_); }

  private:
    void add(config::Place place, const config::Complaint& wrong) {
        errors_.push_back({file_.name, place.line, place.column, wrong.message, wrong.remedy});
    }

    const config::ConfigFile& file_;
    std::vector<config::ConfigError> errors_;
};

}  // namespace

std::vector<NamedAlert> all_alerts() {
    std::vector<NamedAlert> alerts;
    for (const auto& alert : invariants::agent_alerts()) {
        if (!alert.sent_by_agent) continue;
        alerts.push_back({invariants::alert_name(alert.name), "agent",
                          std::string(name_of(alert.severity)), alert.name != "Watchdog"});
    }
    for (const auto& row : invariants::catalog()) {
        alerts.push_back({invariants::alert_name(row.id.name), std::string(name_of(row.id.tier)),
                          std::string(name_of(row.severity)), row.of_a_node});
    }
    return alerts;
}

std::vector<config::ConfigError> unusable_matches(const config::ConfigFile& file, WallTime now) {
    MatchChecker checker(file);
    for_each_match(file, now,
                   [&](const Labels& match, const config::Value& written,
                       const std::vector<config::Override>& overrides) {
                       checker.look_at(match, written, overrides);
                   });
    auto errors = checker.take();
    for_each_node_of_windows(file, now, [&](const auto&, const auto& node, config::Place place) {
        if (is_address_of_node(node)) return;
        errors.push_back({file.name, place.line, place.column,
                          "this is not the name of a node, so the window does not cover it",
                          "write host:port, as on the status page, or the node's URL"});
    });
    return errors;
}

std::vector<config::ConfigError> replaced_overrides(const config::ConfigFile& file) {
    std::vector<config::ConfigError> errors;
    const auto& overrides = file.config.alerting.overrides;
    for (auto one = overrides.begin(); one != overrides.end(); ++one) {
        int line = 0;
        for (auto later = std::next(one); later != overrides.end(); ++later) {
            if (replaces(*later, *one)) line = later->line;
        }
        if (line == 0) continue;
        errors.push_back({file.name, one->line, one->column,
                          fmt::format("line {} replaces this", line),
                          fmt::format("write it after line {}", line)});
    }
    return errors;
}

std::vector<config::ConfigError> idle_matches(const config::ConfigFile& file, WallTime now) {
    std::vector<config::ConfigError> errors;
    for_each_match(file, now, [&](const Labels& match, const config::Value& written, const auto&) {
        const auto tiers = tiers_of(match);
        if (tiers.empty()) return;
        std::vector<const config::Cluster*> clusters;
        for (const auto& one : file.config.clusters) {
            const auto wanted = match.find("druid_cluster");
            if ((wanted == match.end() || wanted->second == one.name) &&
                std::ranges::any_of(tiers, [&](const auto& tier) { return has_tier(one, tier); })) {
                clusters.push_back(&one);
            }
        }
        if (clusters.empty()) {
            errors.push_back(
                {file.name,
                 written.place.line,
                 written.place.column,
                 fmt::format("this matches nothing yet: no such cluster has `tier: {}`",
                             fmt::join(tiers, " or ")),
                 {}});
        } else if (const auto* node = written.find("node");
                   node && tiers != Known{"agent"} && !is_named_query(file.config, node->text)) {
            if (auto wrong = why_unknown(node->text, clusters)) {
                errors.push_back({file.name, node->place.line, node->place.column,
                                  std::move(wrong->message), std::move(wrong->remedy)});
            }
        }
    });
    for_each_node_of_windows(file, now, [&](const auto& window, const auto& node, auto place) {
        std::vector<const config::Cluster*> clusters;
        for (const auto& one : file.config.clusters) {
            if (window.may_concern(one.name)) clusters.push_back(&one);
        }
        if (clusters.empty() || !is_address_of_node(node)) return;  // see `unusable_matches`
        if (const auto wrong = why_unknown(node, clusters))
            errors.push_back({file.name, place.line, place.column, wrong->message, wrong->remedy});
    });
    return errors;
}

}  // namespace druidwatch::cli
