#include "exporters/web/runbooks/filled_runbook.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "alerting/runbooks.hpp"
#include "analysis/evidence_lines.hpp"
#include "analysis/ingestion/supervisors.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "exporters/web/runbooks/commands.hpp"

namespace druidwatch::exporters {
namespace {

constexpr seconds oldest_evidence{10};
constexpr std::size_t most_nodes_of_a_kind = 9;

bool has_fresh_evidence(const Occasion& occasion) {
    const auto* alert = occasion.alert;
    return alert && alert->state == alerting::AlertState::firing && alert->is_violated() &&
           !alert->over && occasion.now - occasion.snapshot.taken.mono <= oldest_evidence;
}

/// What a block of commands does to the nodes that it names.
enum class Effect { reads, asks_to_stop, changes, stops };

Effect effect_of(std::string_view fence, std::string_view commands) {
    if (fence.ends_with(" stops")) return Effect::stops;
    if (fence.ends_with(" changes")) return Effect::changes;
    return commands.contains("ok-to-stop") ? Effect::asks_to_stop : Effect::reads;
}

/// The role of the masters that these commands are for; nullopt: any master.
std::optional<cluster::Role> role_for(std::string_view commands, const alerting::Alert* alert) {
    using enum cluster::Role;
    if (commands.contains("/druid/indexer/")) return overlord;
    if (commands.contains("/druid/coordinator/")) return coordinator;
    if (!alert) return {};
    if (alert->key.tier == Tier::overlord || alert->key.tier == Tier::ingestion) return overlord;
    return alert->key.tier == Tier::coordinator ? std::optional(coordinator) : std::nullopt;
}

std::string failing_data_source(const analysis::Facts& facts) {
    for (const auto& broker : facts.druid().brokers) {
        const auto* queries = broker.data_queries.current(facts.now);
        if (!queries) continue;
        for (const auto& [name, query] : queries->by_data_source) {
            if (query.outcome != cluster::DataQuery::Outcome::answered) return name;
        }
    }
    return facts.druid().data_sources.size() == 1 ? facts.druid().data_sources.front() : "";
}

/// The values that are the same in all blocks.
CommandValues common_values(const Occasion& occasion, const analysis::Facts& facts) {
    const auto& view = occasion.view;
    CommandValues values{.base_path = view.zookeeper ? view.zookeeper->base_path : ""};
    values.web_user = occasion.web_user;
    if (occasion.snapshot.clusters.size() > 1) values.cluster = view.name;
    if (view.metadata) values.database_user = view.metadata->druid_user.name;
    if (!view.druid || !occasion.config.druid) return values;
    const auto& client = occasion.config.druid->client;
    if (client.authorization || client.oauth2 || client.kerberos) values.druid_user = "";
    if (client.basic_auth) values.druid_user = client.basic_auth->username;
    values.data_source = failing_data_source(facts);
    const auto supervisors = analysis::supervisors(view, facts.now);
    if (supervisors.size() == 1) values.supervisor = supervisors.front().id;
    if (!occasion.alert) return values;
    const auto& name = occasion.alert->key.node;
    if (occasion.alert->key.name == invariants::rows::data_late.name) {
        const auto is_its = [&](const auto& one) { return one.known.data_source == name; };
        values.data_source = name;
        values.supervisor = std::ranges::count_if(supervisors, is_its) == 1
                                ? std::ranges::find_if(supervisors, is_its)->id
                                : "";
        return values;
    }
    for (const auto& one : supervisors) {
        if (one.id != name && !(one.known.incident && one.known.incident->name == name)) continue;
        values.supervisor = one.id;
        values.data_source = one.known.data_source;
        if (one.id == name) break;
    }
    return values;
}

/// Decides which node each example stands for.
class BlockFiller {
  public:
    BlockFiller(std::string_view runbook, const Occasion& occasion)
        : runbook_(runbook),
          occasion_(occasion),
          facts_(occasion.view, occasion.snapshot.taken.mono),
          common_(common_values(occasion, facts_)) {}

    std::string fill_sql(std::string_view statements) const {
        return filled_statements(statements, common_);
    }

    /// Repeats the commands for each culprit. But nodes must stop one at a time.
    std::string fill(std::string_view commands, Effect effect) {
        const auto& book = book_for(role_for(commands, occasion_.alert));
        auto culprits = occasion_.alert ? occasion_.alert->nodes : std::vector<std::string>();
        const bool is_repeated = (effect == Effect::reads || effect == Effect::changes) &&
                                 !trimmed(commands).starts_with("for ");
        culprits.resize(
            std::clamp<std::size_t>(culprits.size(), 1, is_repeated ? most_nodes_of_a_kind : 1));
        std::string text;
        for (const auto& culprit : culprits) {
            auto values = common_;
            values.nodes["watch1"] = book.at("watch").front();
            if (effect <= Effect::asks_to_stop || has_fresh_evidence(occasion_)) {
                name_culprit(values, book, culprit);
                name_by_role(values, book);
            }
            const bool names_culprit = std::ranges::any_of(values.nodes, [&](const auto& one) {
                return one.second.node == culprit && commands.contains(one.first);
            });
            if (effect == Effect::reads) name_others(values, book);
            if (text.empty() || names_culprit) text += filled_commands(commands, values);
        }
        return text;
    }

  private:
    const AddressBook& book_for(std::optional<cluster::Role> role) {
        if (!books_.contains(role))
            books_[role] = address_book(occasion_.snapshot, facts_, occasion_.config, role);
        return books_[role];
    }

    void name_culprit(CommandValues& values, const AddressBook& book,
                      const std::string& culprit) const {
        for (const auto& [kind, addresses] : book) {
            const auto found = std::ranges::find(addresses, culprit, &NodeAddress::node);
            if (found == addresses.end()) continue;
            for (const auto& name : alerting::marks_of(runbook_, "culprit")) {
                if (kind_of_example(name) == kind) values.nodes[name] = *found;
            }
            for (const auto& name : alerting::marks_of(runbook_, "any-culprit"))
                values.nodes.try_emplace(name, *found);
            const auto* pod = occasion_.view.pod_of(culprit);
            for (const auto& name : alerting::marks_of(runbook_, "host"))
                values.nodes[name] = {.node = culprit,
                                      .endpoint = {pod ? pod->worker : found->endpoint.host}};
        }
    }

    void name_by_role(CommandValues& values, const AddressBook& book) const {
        const auto name_the_only = [&](std::string_view mark, auto fits) {
            for (const auto& name : alerting::marks_of(runbook_, mark)) {
                const auto all = book.find(kind_of_example(name));
                if (all != book.end() && std::ranges::count_if(all->second, fits) == 1)
                    values.nodes[name] = *std::ranges::find_if(all->second, fits);
            }
        };
        name_the_only("leader", [](const NodeAddress& one) { return one.leads; });
        name_the_only("standby", [](const NodeAddress& one) { return one.answers && !one.leads; });
    }

    /// Gives the free numbers to the remaining nodes.
    static void name_others(CommandValues& values, const AddressBook& book) {
        for (const auto& [kind, addresses] : book) {
            if (kind_of_example(kind) == kind) {
                values.nodes.try_emplace(kind, addresses.front());
                continue;
            }
            int number = 1;
            for (const auto& address : addresses | std::views::take(most_nodes_of_a_kind)) {
                const bool is_named = std::ranges::any_of(values.nodes, [&](const auto& one) {
                    return kind_of_example(one.first) == kind && one.second.node == address.node;
                });
                while (!is_named &&
                       !values.nodes.try_emplace(kind + std::to_string(number), address).second)
                    ++number;
            }
        }
    }

    std::string_view runbook_;
    const Occasion& occasion_;
    analysis::Facts facts_;
    CommandValues common_;
    std::map<std::optional<cluster::Role>, AddressBook> books_;
};

/// Fills in each block of SQL, and each block of this form:
///
///     ```sh stops
///     ssh master2 systemctl restart druid-coordinator
///     ```
std::string with_filled_blocks(std::string_view rest, BlockFiller filler) {
    std::string text;
    for (auto fence = rest.find("```s"); fence != rest.npos; fence = rest.find("```s")) {
        const auto begin = rest.find('\n', fence) + 1;
        const auto end = rest.rfind('\n', rest.find("```", begin)) + 1;
        const auto commands = rest.substr(begin, end - begin);
        const auto language = trimmed(rest.substr(fence, begin - fence));
        text += rest.substr(0, begin);
        text += language == "```sql" ? filler.fill_sql(commands)
                                     : filler.fill(commands, effect_of(language, commands));
        rest.remove_prefix(end);
    }
    return text.append(rest);
}

/// The step keeps its number, because other steps refer to it.
std::string with_repair_first(std::string_view runbook, const alerting::Alert& alert) {
    const auto step = alerting::repair_step(runbook, alert);
    if (step.empty() || step.starts_with("1. ")) return std::string(runbook);
    const auto steps_at = runbook.find("\n## ") + 1;
    const auto step_at = runbook.find(step);
    return fmt::format(
        "{}## Repair\n\nThe agent has the diagnosis, so begin with this step.\n\n{}\n{}{} See "
        "\"Repair\" above.\n{}",
        runbook.substr(0, steps_at), step, runbook.substr(steps_at, step_at - steps_at),
        step.substr(0, step.find(' ')), runbook.substr(step_at + step.size()));
}

/// Each line in the block begins with our own word, so that no text of a server can end the block.
std::string summary_of_occasion(const Occasion& occasion) {
    const auto line = [](std::string_view name, std::string_view value) {
        return fmt::format("{:9}{}\n", name, without_control_characters(value));
    };
    const auto* alert = occasion.alert;
    auto lines = line("Cluster:", occasion.view.name) +
                 line("Time:", rfc3339(occasion.snapshot.taken.wall)) +
                 line("Alert:", alert ? alert->description : "It does not fire now.");
    if (alert && !alert->nodes.empty())
        lines += line("Nodes:", analysis::enumerate_some(alert->nodes));
    return fmt::format(
        "```text\n{}```\n\nThe commands have this cluster's addresses. Fill in the words that "
        "begin with `THE_` yourself.\n{}\n\n",
        lines,
        has_fresh_evidence(occasion)
            ? "Load this runbook again before you stop a node, because the fault may have changed."
            : "The agent has no fresh proof of this fault, so commands that change something name "
              "no node.");
}

}  // namespace

std::string filled_runbook(std::string_view runbook, const Occasion& occasion) {
    const auto ordered = has_fresh_evidence(occasion) ? with_repair_first(runbook, *occasion.alert)
                                                      : std::string(runbook);
    auto text = with_filled_blocks(alerting::without_marks(ordered), {runbook, occasion});
    return text.insert(text.find("\n## ") + 1, summary_of_occasion(occasion));
}

}  // namespace druidwatch::exporters
