#include "invariants/masters/master.hpp"

#include <set>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/masters/latch_place.hpp"
#include "analysis/masters/leader_routes.hpp"
#include "analysis/reported_processes.hpp"
#include "cluster/all_checks.hpp"
#include "cluster/metadata/connect_uri.hpp"
#include "cluster/zookeeper/connect_string.hpp"
#include "invariants/outage.hpp"

namespace druidwatch::invariants::master {
namespace {

using cluster::ClusterView;
using cluster::DruidProperties;
using cluster::EvidenceList;
using cluster::Master;

struct Property {
    std::string_view name;
    std::string DruidProperties::* text;
    bool of_zookeeper = false;
    /// Makes texts equal that mean the same; nullptr if they are compared as they are.
    std::string (*normal_form)(std::string_view text) = nullptr;

    /// Returns the value to compare; empty if the master does not tell it.
    std::string read(const DruidProperties& reported) const {
        return normal_form ? normal_form(reported.*text) : reported.*text;
    }
};

/// The hosts and the name of the database. If the driver looks for the primary among the hosts,
/// their order does not matter: each master may name the nearest one first.
std::string database(std::string_view connect_uri) {
    auto text = cluster::database_of(connect_uri);
    const auto uri = cluster::parse_connect_uri(connect_uri);
    if (!uri || uri->choice != cluster::HostChoice::primary) return text;
    return cluster::hosts_in_order(text.substr(0, text.find('/'))) + "/" + uri->database;
}

/// What all masters must have in common.
constexpr Property common[] = {
    {"druid.zk.service.host", &DruidProperties::zookeeper, true, cluster::hosts_in_order},
    {"druid.zk.paths.base", &DruidProperties::base_path, true},
    {"druid.discovery.type", &DruidProperties::discovery},
    {"druid.metadata.storage.type", &DruidProperties::storage_type},
    {"druid.metadata.storage.connector.connectURI", &DruidProperties::connect_uri, false, database},
    {"druid.metadata.storage.tables.base", &DruidProperties::tables_base},
};

/// Whether the master stands in a latch that we read. All masters in one latch use one ZooKeeper,
/// even if their configurations name it differently. So the latch counts more than names.
bool stands_in_latch(const ClusterView& view, const Master& master, Monotonic now) {
    return std::ranges::any_of(cluster::both_roles, [&](cluster::Role role) {
        const auto place = place_in_latch(view, role, master, now);
        return master.role(role) && (place == LatchPlace::first || place == LatchPlace::waits);
    });
}

/// The leader of a role by this master's answer: itself, or the master that it names. Empty if it
/// does not answer now, or during an election.
std::string leader_by(const ClusterView& view, const Master& master, cluster::Role role,
                      Monotonic now) {
    const auto* answers = master.role(role);
    const auto* leads = answers ? answers->leads.current(now) : nullptr;
    if (!leads) return {};
    // During an election, one answer may name the old leader, and a later answer the new leader.
    if (view.druid->history_of(role).ended && !view.druid->is_led(role, now)) return {};
    // Two masters may lead with one ZooKeeper, after an outage of it. Then both name the same one.
    if (*leads && view.druid->claimants(role, now).size() == 1) return master.node;
    const auto* named = answers->leader.current(now, view.druid->term(role));
    return named ? view.druid->named_by(named->url) : std::string{};
}

enum class OneZooKeeper { yes, no, unclear };

/// Compares whom the masters call the leader, because they read that in their ZooKeeper. Masters
/// that name the same leader use the same ZooKeeper. A master without ZooKeeper names nobody.
OneZooKeeper by_leaders(const ClusterView& view, Monotonic now) {
    bool all_say = true;
    for (const auto role : cluster::both_roles) {
        std::set<std::string> named;
        for (const auto& master : view.druid->masters) {
            if (!master.role(role)) continue;
            auto name = leader_by(view, master, role, now);
            all_say = all_say && !name.empty();
            if (!name.empty()) named.insert(std::move(name));
        }
        if (named.size() > 1) return OneZooKeeper::no;
    }
    return all_say ? OneZooKeeper::yes : OneZooKeeper::unclear;
}

OneZooKeeper use_one_zookeeper(const ClusterView& view, Monotonic now) {
    const bool one_latch = std::ranges::all_of(
        view.druid->masters, [&](const Master& one) { return stands_in_latch(view, one, now); });
    return one_latch ? OneZooKeeper::yes : by_leaders(view, now);
}

struct Reported {
    const Master* master;
    const cluster::Observation<DruidProperties>* seen;
};

bool differ(const std::vector<Reported>& all, const Property& property) {
    const auto as_written = [&](const Reported& one) -> const std::string& {
        return *one.seen->answer.*property.text;
    };
    if (std::ranges::adjacent_find(all, std::not_equal_to(), as_written) == all.end()) return false;
    std::set<std::string> values;
    for (const auto& one : all) {
        const auto value = property.read(*one.seen->answer);
        if (!value.empty()) values.insert(value);
    }
    return values.size() > 1;
}

std::string base_path_advice(const ClusterView& view) {
    return fmt::format(
        "ZooKeeper has no Druid process below {}. If druid.zk.service.host ends with a path (a "
        "chroot), `base_path` must begin with that path",
        view.zookeeper->base_path);
}

Service masters(const Facts& facts) {
    const auto& view = facts.view;
    Service service;
    cluster::Epoch all_fail;
    for (const auto& master : facts.druid().masters) {
        const auto status = facts.status_of(master);
        if (status.status == Status::answers) return {holds()};
        service.candidates.push_back(status);
        all_fail = all_fail & cluster::Epoch(status.since);
    }
    // A Router keeps its connections after the certificates have expired, but no task can connect.
    const bool have_expired =
        service.best_status() == Status::failing &&
        std::ranges::all_of(service.candidates, [](const NodeStatus& one) {
            return one.status == Status::down || one.failure->reason == Reason::expired;
        });
    for (const auto role : cluster::both_roles) {
        if (auto witness = reached_leader_since(view, role, all_fail, facts.now);
            witness && !have_expired)
            return {holds_by_witness("This agent reaches no master, but a Router does.",
                                     {*std::move(witness)})};
    }
    service.says = {
        .down = "Every master is down: no Coordinator, no Overlord.",
        .failing = "Every master hangs, fails or is down: no Coordinator and no Overlord answers.",
        .silent = "No master has answered",
        .unclear = "No master answers this agent, but one may work."};
    if (!service.candidates.empty()) return service;

    auto& proof = service.evidence =
        proof_of_no_master(view, cluster::Role::coordinator, facts.now);
    const auto of_overlords = proof_of_no_master(view, cluster::Role::overlord, facts.now);
    const bool does_none_run = !proof.empty() && !of_overlords.empty();
    service.may_have_unknown_nodes = !does_none_run;
    if (proof != of_overlords) append(proof, of_overlords);
    if (does_none_run)
        service.says.down = fmt::format("No Coordinator and no Overlord runs. {}: {}.",
                                        proof.front().who, proof.front().said);
    service.says.unclear = why_none_is_watched(view, Tier::coordinator, "master", facts.now);
    return service;
}

}  // namespace

std::optional<cluster::Evidence> wrong_base_path(const ClusterView& view, Monotonic now) {
    if (!view.zookeeper || !view.zookeeper->is_without_druid(now)) return std::nullopt;
    const bool has_leader = std::ranges::any_of(cluster::both_roles, [&](cluster::Role role) {
        return !view.druid->claimants(role, now).empty();
    });
    if (!has_leader) return std::nullopt;
    return cluster::Evidence{cluster::whole_ensemble, base_path_advice(view),
                             view.zookeeper->announcements.newest()->answered.wall};
}

Verdict none_serving(const Facts& facts) { return outage(masters(facts), facts.now); }

Verdict none_found(const ClusterView& view, Monotonic now) {
    const auto& announcements = view.zookeeper->announcements;
    if (view.zookeeper->is_without_druid(now)) {
        auto text = base_path_advice(view) + ".";
        EvidenceList evidence{{"announcements", "none", announcements.newest()->answered.wall}};
        return wrong_base_path(view, now) ? unknown(std::move(text), std::move(evidence))
                                          : violated(std::move(text), std::move(evidence));
    }
    if (!view.druid->masters.empty()) {
        return announcements.last_answer()
                   ? holds()
                   : unknown("The announcements of Druid's processes can't be read.");
    }
    const auto* current = announcements.current(now);
    if (!current) return unknown(why_none_is_watched(view, Tier::coordinator, "master", now));
    if (current->processes.empty()) return unknown("No process of Druid is announced.");
    // With another kind of discovery, the agent may not have found them yet.
    if (std::ranges::any_of(current->processes,
                            [](const auto& one) { return cluster::master_role(one).has_value(); }))
        return holds();
    return violated("Druid runs, but no Coordinator and no Overlord is announced.",
                    {{"announcements", fmt::format("{} processes", current->processes.size()),
                      announcements.newest()->answered.wall}});
}

Verdict configuration_diverges(const ClusterView& view, Monotonic now) {
    std::vector<Reported> reported;
    reported.reserve(view.druid->masters.size());
    std::vector<std::string> unreported;
    for (const auto& master : view.druid->masters) {
        const auto* seen = master.properties.evidence(now);
        if (seen && seen->answer) {
            reported.push_back({&master, seen});
        } else {
            unreported.push_back(master.node);
        }
    }
    bool unclear = false;
    std::vector<std::string> names;
    EvidenceList evidence;
    for (const auto& property : common) {
        if (!differ(reported, property)) continue;
        const auto one_zookeeper =
            property.of_zookeeper ? use_one_zookeeper(view, now) : OneZooKeeper::no;
        if (one_zookeeper != OneZooKeeper::no) {
            unclear = unclear || one_zookeeper == OneZooKeeper::unclear;
            continue;
        }
        names.emplace_back(property.name);
        for (const auto& [master, seen] : reported) {
            evidence.push_back(
                said(master->node, *seen,
                     fmt::format("{}={}", property.name, property.read(*seen->answer))));
        }
    }
    if (!names.empty()) {
        auto verdict = violated(
            fmt::format(
                "Masters have different values of {}, so they belong to different clusters.",
                enumerate(names)),
            evidence);
        if (view.druid->has_several_claimants(now)) verdict.hold = diverging_leaders_hold;
        return verdict;
    }
    if (unclear) {
        return unknown(
            "Masters have different addresses of ZooKeeper, and some do not say who leads. So it "
            "is not known whether they use the same ZooKeeper.");
    }
    if (unreported.empty()) return holds();
    return unknown(fmt::format("The properties of {} are not known.", enumerate(unreported)));
}

}  // namespace druidwatch::invariants::master
