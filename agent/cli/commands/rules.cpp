#include <cstdio>
#include <sstream>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "alerting/rule_files/alertmanager_config.hpp"
#include "alerting/rule_files/prometheus_rules.hpp"
#include "cli/commands/commands.hpp"
#include "cli/config_check/config_check.hpp"
#include "cli/default_config.hpp"
#include "config/load.hpp"

namespace druidwatch::cli {
namespace {

/// Wraps the rules in an object of the kind PrometheusRule, for Prometheus Operator.
std::string kubernetes_object(const std::string& rules) {
    std::string text =
        "apiVersion: monitoring.coreos.com/v1\n"
        "kind: PrometheusRule\n"
        "metadata:\n"
        "  name: druidwatch\n"
        "  labels: {app.kubernetes.io/name: druidwatch}\n"
        "spec:\n";
    std::istringstream lines(rules);
    for (std::string line; std::getline(lines, line);) text += "  " + line + "\n";
    return text;
}

/// On Kubernetes, Druid usually elects its leaders by leases. Such a lease ends after 60 s, and
/// another master tries to take it every 5 to 11 s. So a failover takes up to 84 s. The agent reads
/// the times from Druid's properties, but a rule can't.
config::Config with_time_for_leases(config::Config config) {
    auto& budget = config.global.failover_budget;
    if (!budget) budget = 90s;
    return config;
}

std::string printed(const config::Config& config, const Options& options) {
    switch (options.rules_format) {
        case RulesFormat::prometheus:
            return alerting::prometheus_rules(config, options.runbooks);
        case RulesFormat::alertmanager:
            return alerting::alertmanager_config(config);
        case RulesFormat::kubernetes:
            return kubernetes_object(
                alerting::prometheus_rules(with_time_for_leases(config), options.runbooks));
    }
    std::unreachable();
}

}  // namespace

int rules(const Options& options) {
    report_default_config(options);
    auto config = config::default_config();
    if (!options.config_file.empty()) {
        auto loaded = load_checked(options.config_file);
        if (!loaded) {
            for (const auto& error : loaded.error()) fmt::print(stderr, "{}\n", to_string(error));
            return 1;
        }
        config = std::move(loaded->config);
    }
    fmt::print("{}", printed(config, options));
    return 0;
}

}  // namespace druidwatch::cli
