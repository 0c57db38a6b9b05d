#include "cli/discover/trial.hpp"

#include <ranges>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/reported_processes.hpp"
#include "analysis/standbys.hpp"
#include "cli/discover/database_nodes.hpp"
#include "cli/discover/suggested_queries.hpp"
#include "cli/discover/yaml.hpp"
#include "cli/first_view.hpp"
#include "cluster/data/count_schedule.hpp"
#include "cluster/named_queries/recent_rounds.hpp"
#include "watch/druid_caller.hpp"
#include "watch/gaps/remedies.hpp"
#include "watch/local_agent.hpp"

namespace druidwatch::cli::discovering {
namespace {

using analysis::Facts;
using analysis::Remedy;

/// Three timeouts in a row: a node, the list of processes, and a node of that list.
constexpr milliseconds longest_trial = 7s;

bool was_all_asked(const watch::Snapshot& snapshot) { return snapshot.clusters.front().complete; }

bool were_queries_sent(const watch::Snapshot& snapshot) {
    return std::ranges::all_of(snapshot.clusters.front().view.druid->named_queries,
                               [](const auto& query) { return query.rounds.newest() != nullptr; });
}

/// The text of the first verdict that will become a critical alert; else empty.
std::string coming_page(const watch::ClusterSnapshot& cluster) {
    for (const auto& [row, verdicts] : cluster.evaluated) {
        if (row->severity != invariants::Severity::critical) continue;
        for (const auto& verdict : verdicts) {
            if (verdict.state == invariants::State::violated || verdict.lacks_witness)
                return verdict.text;
        }
    }
    return {};
}

/// Why the process gives no answer; else nullptr. A process that only refuses the agent's login or
/// CA stays in the file, because that never pages.
const Failure* why_out_of_reach(const analysis::NodeStatus& status) {
    return status.check == cluster::ProbeStatus::not_allowed ? nullptr : status.failure;
}

/// A section `druid` without discovery, which lists the processes that answer.
config::Druid with_reached_processes(const Facts& facts) {
    config::Druid druid{.discovery = config::Discovery::fixed};
    const auto is_reached = [&](const auto& node) {
        return why_out_of_reach(facts.status_of(node)) == nullptr;
    };
    const auto add_reached = [&](const auto& nodes, std::vector<std::string>& urls) {
        for (const auto& node : nodes) {
            if (is_reached(node)) urls.push_back(node.url);
        }
    };
    add_reached(facts.druid().brokers, druid.brokers);
    add_reached(facts.druid().routers, druid.routers);
    add_reached(facts.druid().historicals, druid.historicals);
    if (!std::ranges::all_of(facts.druid().masters, is_reached)) return druid;
    for (const auto& master : facts.druid().masters) {
        if (master.role(cluster::Role::coordinator)) druid.coordinators.push_back(master.url);
        if (master.role(cluster::Role::overlord)) druid.overlords.push_back(master.url);
    }
    return druid;
}

std::string watched_nodes(const cluster::ClusterView& view) {
    std::vector<std::string> counts;
    const auto add = [&](const auto& nodes, std::string_view kind) {
        if (!nodes.empty())
            counts.push_back(
                fmt::format("{} {}{}", nodes.size(), kind, nodes.size() == 1 ? "" : "s"));
    };
    if (view.zookeeper) add(view.zookeeper->members, "ZooKeeper member");
    if (view.metadata) add(view.metadata->nodes, "database node");
    add(view.druid->masters, "master");
    add(view.druid->historicals, "Historical");
    add(view.druid->brokers, "Broker");
    add(view.druid->routers, "Router");
    return analysis::enumerate(counts);
}

/// Tries ZooKeeper and the metadata store first. Then it tries Druid, because the way to find the
/// processes depends on ZooKeeper.
class Trial {
  public:
    Trial(probes::Gates& gates, Found found, watch::Secrets secrets, std::string cluster_name,
          Use use)
        : gates_(gates),
          use_(use),
          found_(std::move(found)),
          secrets_(std::move(secrets)),
          draft_(draft_of(found_, std::move(cluster_name))) {}

    net::Task<TriedFile> run() {
        draft_.druid.reset();
        // A service may start again and again, and each failed login could lock an account.
        if (use_ == Use::agent && !found_.given.has_database_login()) draft_.metadata_store.reset();
        if (draft_.zookeeper || draft_.metadata_store) {
            if (!co_await look(was_all_asked)) co_return without_file();
            leave_out_members();
            leave_out_store();
        }
        if (draft_.metadata_store && found_.given.has_database_login()) co_await complete_store();
        if (!co_await try_druid(druid_section(found_, draft_.zookeeper.has_value())))
            co_return without_file();
        const bool lacks_processes = note_processes_out_of_reach();
        if (lacks_processes) {
            if (!co_await try_druid(with_reached_processes(facts()))) co_return without_file();
        }
        add_gaps_of_agent();
        draft_.lacks_spares = std::ranges::any_of(seen().evaluated, [](const auto& row) {
            return row.invariant->severity == invariants::Severity::warning &&
                   is_about_spares(*row.invariant) &&
                   std::ranges::count(row.verdicts, invariants::State::violated,
                                      &invariants::Verdict::state) > 0;
        });
        if (!is_safe(lacks_processes)) co_return without_file();
        if (use_ == Use::file && takes_queries()) co_await add_suggestions();
        co_return TriedFile{yaml_of(found_, draft_), draft_.gaps, remarks_, *snapshot_->config,
                            watched_nodes(seen().view)};
    }

  private:
    const watch::ClusterSnapshot& seen() const { return snapshot_->clusters.front(); }
    Facts facts() const { return {seen().view, snapshot_->taken.mono}; }

    /// Runs an agent with the draft. Fails if a name from the network is not valid, for example.
    net::Task<bool> look(watch::LocalAgent::IsEnough is_enough) {
        auto config = config_of(found_, draft_);
        if (!config) {
            for (const auto& error : config.error()) remarks_.push_back(to_string(error));
            co_return false;
        }
        watch::LocalAgent agent(gates_, {*std::move(config), secrets_, watch::Purpose::check}, {});
        snapshot_ = co_await agent.first_view(std::move(is_enough), longest_trial);
        co_return true;
    }

    net::Task<bool> try_druid(std::optional<config::Druid> druid) {
        draft_.druid = druid ? with_lasting_addresses(*std::move(druid), found_) : std::nullopt;
        if (draft_.druid) co_return co_await look(nothing_is_unclear);
        remarks_.emplace_back(
            began_at_pod(found_)
                ? "this address will change with the next pod: give the URL of the Routers' Service"
                : "no process of Druid can be watched from here: give the URL of a Router");
        co_return false;
    }

    /// Both `data_sources` and `queries` need that.
    bool takes_queries() const {
        return !facts().druid().brokers.empty() || !facts().druid().routers.empty();
    }

    net::Task<void> add_suggestions() {
        const auto now = snapshot_->taken;
        const auto& druid = *seen().view.druid;
        const auto* coordinator = druid.sole_leader(cluster::Role::coordinator, now.mono);
        const auto* overlord = druid.sole_leader(cluster::Role::overlord, now.mono);
        cluster::LoadedSizes sizes;
        cluster::TaskList tasks;
        if (coordinator && may_ask_for_sizes(*coordinator))
            sizes = co_await read(*coordinator, cluster::checks::loaded_sizes);
        // Druid repeats this read for minutes while the metadata store fails.
        const auto* store = overlord ? overlord->store_read.current(now.mono) : nullptr;
        if (store && store->status != cluster::StoreRead::Status::failed)
            tasks = co_await read(*overlord, cluster::checks::task_list);
        draft_.suggested_limits =
            suggested_limits(analysis::data_source_statuses(seen().view, now.mono), tasks);
        draft_.suggested_queries = co_await answered_among(suggested_queries(sizes, now.wall));
    }

    /// An empty answer if the request fails.
    template <class T>
    net::Task<T> read(const cluster::Master& leader,
                      const cluster::Check<cluster::Master, T>& check) {
        const auto now = snapshot_->taken.mono;
        const watch::Settings settings{*snapshot_->config, secrets_, watch::Purpose::check};
        auto caller =
            druid_caller(settings.config.clusters.front(), settings, probes::Sender::on_demand,
                         [&] { return watch::may_send_blocking_requests(seen().view, now); });
        const auto gate = gates_.of(leader.url);
        const auto observed =
            co_await gate->ask(caller, check.request, check.parse, cluster::count_timeout);
        co_return observed.answer.value_or(T());
    }

    /// Lets an agent send the queries, because it knows which of them are safe to send.
    net::Task<std::vector<config::NamedQuery>> answered_among(
        std::vector<config::NamedQuery> queries) {
        if (queries.empty()) co_return queries;
        auto config = *snapshot_->config;
        config.clusters.front().druid->queries = std::move(queries);
        watch::LocalAgent agent(gates_, {std::move(config), secrets_, watch::Purpose::check}, {});
        const auto tried = co_await agent.first_view(were_queries_sent, longest_trial);
        std::vector<config::NamedQuery> answered;
        const auto& druid = *tried->clusters.front().view.druid;
        for (const auto& query : druid.named_queries) {
            if (query.answered && !cluster::RecentRounds(druid, query).has_failed_lately())
                answered.push_back(*query.settings);
        }
        co_return answered;
    }

    /// `then` is the step that follows the remedy of the failure.
    void note_gap(Tier tier, const std::string& node, const Failure& failure,
                  std::string_view then) {
        auto gap = watch::gap_of_node(tier, node, failure, draft_);
        gap.remedy += fmt::format(" {}", then);
        add_to(draft_.gaps, std::move(gap));
    }

    void leave_out_members() {
        if (!draft_.zookeeper) return;
        const auto known = facts();
        std::erase_if(draft_.zookeeper->ensemble, [&](const Endpoint& member) {
            const auto node = to_string(member);
            const auto* failure = known.status_of(Tier::zookeeper, node).failure;
            if (failure)
                note_gap(Tier::zookeeper, node, *failure,
                         "Then list each member in the section `zookeeper`.");
            return failure != nullptr;
        });
        if (!draft_.zookeeper->ensemble.empty()) return;
        draft_.zookeeper.reset();
        replaced_.push_back(Remedy::add_zookeeper);
    }

    /// With only some of its nodes, the agent would miss the primary after a failover.
    void leave_out_store() {
        if (!draft_.metadata_store) return;
        const auto known = facts();
        bool has_failed = false;
        for (const auto& node : known.store().nodes) {
            const auto* failure = known.status_of(node).failure;
            if (!failure) continue;
            has_failed = true;
            const auto login = failure->reason == Reason::authentication
                                   ? ""
                                   : watch::remedy_for_login(*draft_.metadata_store) + ' ';
            note_gap(Tier::metadata, node.node, *failure,
                     login + "Then repeat this command with `--metadata.password-file=FILE`." +
                         (use_ == Use::file ? " Or remove the # before the lines of this section."
                                            : ""));
        }
        if (!has_failed) return;
        draft_.metadata_store.reset();
        replaced_.push_back(Remedy::add_store);
    }

    /// Adds the standbys and the failover manager.
    net::Task<void> complete_store() {
        auto& store = *draft_.metadata_store;
        const auto of_druid = store.nodes.size();
        // The servers name each other by IP addresses, which are of no use if they change.
        if (!has_pods(found_)) {
            // A standby names its source only after the primary has named the standby.
            for (std::size_t next = 0; next < store.nodes.size();) {
                const auto known = store.nodes.size();
                for (; next < known; ++next) co_await add_servers_named_by(store.nodes[next]);
                if (store.nodes.size() > known) co_await look(was_all_asked);
            }
        }
        if (store.nodes.size() > of_druid) choose_database_nodes(of_druid);
        if (const auto manager = seen().view.metadata->manager;
            manager != config::ManagerKind::automatic)
            store.failover_manager = config::FailoverManager{manager};
    }

    net::Task<void> add_servers_named_by(config::DatabaseTarget node) {
        constexpr std::size_t most_addresses = 16;
        auto& store = *draft_.metadata_store;
        const auto* state = answer_of(node, *seen().view.metadata);
        if (!state) co_return;
        auto named = servers_named_by(*state, node.endpoint);
        if (store.kind == config::DatabaseKind::mysql) {
            std::ranges::copy(
                co_await read_mysql_servers(gates_.loop(), node,
                                            watch::secret(secrets_, store.password_file), *state),
                std::back_inserter(named));
        }
        for (const auto& server : named) {
            const auto is_listed = [&](const config::DatabaseTarget& one) {
                return is_same_address(to_string(one.endpoint), to_string(server));
            };
            if (store.nodes.size() < most_addresses && std::ranges::none_of(store.nodes, is_listed))
                store.nodes.push_back({server, node.parameters});
        }
    }

    /// The first `of_druid` nodes are the hosts of Druid's connectURI.
    void choose_database_nodes(std::size_t of_druid) {
        const auto& view = *seen().view.metadata;
        auto& nodes = draft_.metadata_store->nodes;
        const auto* first = answer_of(nodes.front(), view);
        const auto is_no_node = [&](const config::DatabaseTarget& node) {
            const auto* state = answer_of(node, view);
            if (first && state && state->lineage == first->lineage) return false;
            remarks_.push_back(fmt::format(
                "the metadata store names {}, but no node of it answers there. If that is a "
                "standby, write an address that works into `nodes`",
                to_string(node.endpoint)));
            return true;
        };
        const auto lacking = std::ranges::remove_if(nodes | std::views::drop(of_druid), is_no_node);
        const bool lacks_none = lacking.empty();
        nodes.erase(lacking.begin(), lacking.end());
        // A single address may lead to the next primary after a failover. So it stays in the list
        // if a server is missing, and else gives way to the address at which the standbys read.
        const bool is_complete = lacks_none &&
                                 !analysis::unwatched_standbys(view, snapshot_->taken.mono) &&
                                 one_address_of_each(nodes, view).size() > 1;
        if (of_druid == 1 && is_complete) std::ranges::rotate(nodes, nodes.begin() + 1);
        if (auto answering = one_address_of_each(nodes, view); !answering.empty())
            nodes = std::move(answering);
    }

    /// Returns whether there are any. Historicals don't count, because the agent leaves them out by
    /// itself if none answers.
    bool note_processes_out_of_reach() {
        const auto known = facts();
        bool has_failed = false;
        for_each_process_kind(known.druid(), [&](const auto& nodes) {
            for (const auto& node : nodes) {
                const auto* failure = why_out_of_reach(known.status_of(node));
                if (!failure || node.kind.tier == Tier::historical) continue;
                has_failed = true;
                note_gap(
                    node.kind.tier, node.node, *failure,
                    "Then run `discover` again, or list these processes in the section `druid`.");
            }
        });
        return has_failed;
    }

    void add_gaps_of_agent() {
        for (auto& gap : gaps_of(*snapshot_, seen())) {
            const auto is_its = [&](Remedy remedy) {
                return gap.remedy == watch::remedy_text(remedy, seen().view, draft_);
            };
            if (std::ranges::none_of(replaced_, is_its)) add_to(draft_.gaps, std::move(gap));
        }
    }

    /// Whether each page of the draft would be about a real fault. Adds a remark for each doubt.
    bool is_safe(bool lacks_processes) {
        const auto& view = seen().view;
        const auto now = snapshot_->taken.mono;
        const auto page = coming_page(seen());
        if (!page.empty()) remarks_.push_back("an agent on this host would page: " + page);
        const bool has_list =
            !found_.processes.empty() || analysis::reported_processes(view, now) != nullptr;
        if (has_list && !lacks_processes) return true;
        if (!has_list) {
            remarks_.emplace_back(
                "nothing lists Druid's processes, so they were not tried: close the gaps, and run "
                "`discover` again with the URL of a Router");
            // After a failover, the agent would not know the leader.
            if (view.druid->has(cluster::Role::coordinator)) return false;
        }
        const bool lacks_leader = std::ranges::any_of(cluster::both_roles, [&](cluster::Role role) {
            return view.druid->has(role) && !view.druid->is_led(role, now);
        });
        if (lacks_leader)
            remarks_.emplace_back("no leader answers this host: give the URL of a Router");
        return page.empty() && !lacks_leader;
    }

    TriedFile without_file() const { return {.gaps = draft_.gaps, .remarks = remarks_}; }

    probes::Gates& gates_;
    Use use_;
    Found found_;
    watch::Secrets secrets_;
    Draft draft_;
    watch::SnapshotPtr snapshot_;  ///< of the last agent
    /// The agent advises to add these sections. The draft already says why they were left out.
    std::vector<Remedy> replaced_;
    std::vector<std::string> remarks_;
};

}  // namespace

net::Task<TriedFile> try_out(probes::Gates& gates, Found found, watch::Secrets secrets,
                             std::string cluster_name, Use use) {
    TriedFile tried;
    if (!found.is_empty()) {
        Trial trial(gates, found, std::move(secrets), std::move(cluster_name), use);
        tried = co_await trial.run();
    }
    std::vector<std::string> of_search;
    for (const auto& obstacle : found.obstacles) {
        // The agent has sent its own requests, and the gaps tell which of them fail.
        if (tried.text.empty() || !obstacle.is_failed_request) of_search.push_back(obstacle.text());
    }
    tried.remarks.insert(tried.remarks.begin(), of_search.begin(), of_search.end());
    co_return tried;
}

}  // namespace druidwatch::cli::discovering
