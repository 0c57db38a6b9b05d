#include "alerting/rule_files/rule_text.hpp"

#include <fmt/format.h>

#include "alerting/delivery/alertmanager_payload.hpp"
#include "alerting/rule_files/owner_templates.hpp"
#include "config/values.hpp"
#include "invariants/catalog.hpp"

namespace druidwatch::alerting {
namespace {

std::string indented(std::string_view text, std::string_view by) {
    std::string all(by);
    for (const char letter : text) {
        all += letter;
        if (letter == '\n') all += by;
    }
    return all;
}

// Every agent tells its external URL, and serves the runbooks there. Any agent that answers now
// will do, or one that has missed a scrape. If no agent has answered for three minutes, perhaps
// none runs, and the link leads to Prometheus's list of targets: it shows the error of each agent.
constexpr std::string_view runbooks_of_an_agent =
    R"re({{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }})re"
    R"re({{ . | first | label "external_url" }}/runbooks/*{{ else }}{{ $externalURL }}/targets{{ end }})re";

std::string duration_line(std::string_view key, milliseconds duration) {
    if (duration == milliseconds{0}) return {};
    return fmt::format("        {}: {}\n", key, config::print_duration(duration));
}

}  // namespace

std::string yaml_quoted(std::string_view text) {
    std::string quoted = "'";
    for (const char letter : text) {
        quoted += letter;
        if (letter == '\'') quoted += letter;
    }
    return quoted + "'";
}

std::string promql_quoted(std::string_view text) {
    std::string quoted = "\"";
    for (const char letter : text) {
        if (letter == '"' || letter == '\\') quoted += '\\';
        if (letter == '\n') {
            quoted += "\\n";
        } else {
            quoted += letter;
        }
    }
    return quoted + "\"";
}

std::string group_head(std::string_view name, milliseconds interval) {
    auto head = fmt::format("  - name: {}\n", name);
    if (interval != milliseconds{0}) {
        head += fmt::format("    interval: {}\n", config::print_duration(interval));
    }
    return head + "    rules:\n";
}

std::string text_of(const AlertingRule& rule, std::string_view runbooks,
                    const config::Config& config) {
    const auto* row = invariants::find({rule.tier, rule.alert});
    auto text = fmt::format("      - alert: {}\n        expr: |-\n{}\n",
                            invariants::alert_name(rule.alert), indented(rule.expr, "          "));
    text += duration_line("for", rule.hold);
    text += fmt::format("        labels:\n          severity: {}\n          tier: {}\n",
                        rule.severity, rule.tier);
    for (const auto& [name, value] : label_templates(config, row))
        text += fmt::format("          {}: {}\n", name, yaml_quoted(value));
    const auto own_or = [&](std::string config::NamedQuery::* own, std::string_view usual) {
        return yaml_quoted(row ? query_template(config, *row, own, usual) : usual);
    };
    text += fmt::format(
        "        annotations:\n"
        "          summary: {0}\n"
        "          description: {1}\n"
        "          message: {1}\n"
        "          runbook_url: {2}\n",
        own_or(&config::NamedQuery::summary, rule.summary), yaml_quoted(rule.description),
        own_or(&config::NamedQuery::runbook_url,
               link_to_runbook(runbooks.empty() ? runbooks_of_an_agent : runbooks, rule.runbook)));
    return text;
}

std::string text_of(const RecordingRule& rule) {
    return fmt::format("      - record: {}\n        expr: |-\n{}\n", rule.record,
                       indented(rule.expr, "          "));
}

}  // namespace druidwatch::alerting
