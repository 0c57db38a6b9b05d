#include <algorithm>

#include "analysis/evidence_lines.hpp"
#include "analysis/queries/limited_brokers.hpp"
#include "invariants/data/segments.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

// Historicals with their segments.

namespace {

using analysis::enumerate_some;

constexpr auto less_data = "Queries would return less data, without an error.";

enum class Standing { stops, serves, not_yet, silent, clone };

std::vector<cluster::Rule> rules_of(const Stop& stop, const std::string& source) {
    const auto& segments = *stop.details.segments;
    return segments.rules.of(source, stop.before.druid().data->default_rule,
                             segments.config.aliases);
}

/// A Broker that ignores some data sources on purpose may know no segment of a server. That counts
/// only if it uses a server that stops.
bool does_doubt_count(const Stop& stop, const cluster::Broker& broker) {
    if (stop.has(broker.node)) return false;
    const auto* settings = broker.settings.current(stop.now);
    if (!settings || settings->usable.watched_data_sources.empty()) return true;
    const auto& seen = stop.details.segments->of_brokers.at(broker.node);
    return std::ranges::any_of(seen.historicals, [&](const auto& one) {
        return stop.has(one) && bytes_known(seen, one) > 0;
    });
}

Standing standing_of(const Stop& stop, const SegmentServer& server,
                     const HistoricalsNow::Server& known) {
    if (stop.has(server.name)) return Standing::stops;
    if (std::ranges::count(stop.details.segments->config.clones, server.name) > 0)
        return Standing::clone;
    if (!server.is_ready) return Standing::silent;
    const auto counts = [&](const cluster::Broker* broker) {
        return does_doubt_count(stop, *broker);
    };
    return known.is_fit && std::ranges::none_of(known.doubting_brokers, counts) ? Standing::serves
                                                                                : Standing::not_yet;
}

/// The replicas that a segment of this data source should have. If its rules differ, the lowest
/// number counts only while no replica is missing.
int replicas_wanted(const Stop& stop, const std::string& source,
                    const cluster::UsableReplicas& usable) {
    const auto& segments = *stop.details.segments;
    const auto is_usable = [&](const std::string& tier) {
        const auto server = std::ranges::find(stop.details.servers, tier, &SegmentServer::tier);
        const bool has_server = server != stop.details.servers.end();
        return usable.allows(source, tier,
                             has_server ? std::optional(server->priority) : std::nullopt);
    };
    std::set<int> numbers;
    for (const auto& rule : rules_of(stop, source)) {
        int replicas = rule.action == cluster::Rule::Action::broadcast ? 2 : 0;
        for (const auto& [tier, in_tier] : rule.copies) replicas += is_usable(tier) ? in_tier : 0;
        if (replicas > 0) numbers.insert(replicas);
    }
    const bool lacks_replicas = std::ranges::any_of(
        segments.missing.copies | std::views::values,
        [&](const auto& missing) { return missing.contains(source) && missing.at(source) > 0; });
    if (numbers.empty()) return 1;
    const bool is_unknown = std::ranges::count(segments.missing.unreadable, source) > 0;
    return lacks_replicas || is_unknown ? *numbers.rbegin() : *numbers.begin();
}

/// What becomes of a segment that has a replica on a server that stops.
enum class Fate {
    stays,
    last_replica_stays,
    single_copy,
    all_replicas_stop,
    replica_missing,
    replica_silent
};
using Counts = std::map<std::string, int>;  ///< segments by data source

Fate fate_of(std::ranges::range auto replicas, const std::vector<Standing>& servers, int wanted) {
    const auto count = [&](Standing standing) {
        return std::ranges::count(replicas, standing, [&](const SegmentReplica& replica) {
            return servers[replica.server];
        });
    };
    if (const auto left = count(Standing::serves); left > 0)
        return left == 1 ? Fate::last_replica_stays : Fate::stays;
    if (count(Standing::silent) > 0) return Fate::replica_silent;
    if (count(Standing::not_yet) > 0 || count(Standing::stops) < wanted)
        return Fate::replica_missing;
    return wanted == 1 ? Fate::single_copy : Fate::all_replicas_stop;
}

/// What becomes of the segments for the Brokers that use these replicas.
std::map<Fate, Counts> fates_of(const Stop& stop, const std::vector<Standing>& servers,
                                const cluster::UsableReplicas& usable) {
    const auto& details = stop.details;
    const auto& segments = *details.segments;
    std::vector<int> wanted;
    wanted.reserve(segments.sources.size());
    for (const auto& source : segments.sources)
        wanted.push_back(replicas_wanted(stop, source, usable));
    const auto is_usable = [&](const SegmentReplica& replica) {
        const auto& server = details.servers[replica.server];
        return usable.allows(segments.sources[replica.source], server.tier, server.priority);
    };
    std::map<Fate, Counts> fates;
    for (std::size_t i = 0; i < servers.size(); ++i) {
        if (servers[i] != Standing::stops) continue;
        for (const auto& replica : *details.servers[i].replicas) {
            if (!usable.allows(segments.sources[replica.source], details.servers[i].tier,
                               details.servers[i].priority))
                continue;
            auto replicas =
                std::ranges::equal_range(segments.lasting, replica.id, {}, &SegmentReplica::id) |
                std::views::filter(is_usable);
            const bool is_counted = std::ranges::any_of(replicas, [&](const SegmentReplica& one) {
                return one.server < i && servers[one.server] == Standing::stops;
            });
            if (!is_counted)
                ++fates[fate_of(replicas, servers, wanted[replica.source])]
                       [segments.sources[replica.source]];
        }
    }
    return fates;
}

/// "10 segments of events and 1 segment of users"
std::string describe_counts(const Counts& counts) {
    std::vector<std::string> parts;
    for (const auto& [source, count] : counts)
        parts.push_back(fmt::format("{} segment{} of {}", count, count == 1 ? "" : "s", source));
    return enumerate_some(parts);
}

/// A Coordinator that has just started knows less than the Brokers.
bool are_own_segments_known(const Stop& stop, const std::vector<Standing>& servers) {
    const auto& known = stop.situation.historicals(stop.details);
    for (std::size_t i = 0; i < servers.size(); ++i) {
        if (servers[i] == Standing::stops &&
            (!stop.details.servers[i].replicas || known.servers[i].do_brokers_know_more))
            return false;
    }
    return std::ranges::all_of(known.unlisted, [&](const cluster::Historical* node) {
        return !stop.has(node->node) ||
               probe_status(node->ready, stop.now) == cluster::ProbeStatus::down;
    });
}

/// The Historicals that stay, but whose replicas don't count now.
std::vector<std::string> absent_servers(const Stop& stop, const std::vector<Standing>& servers) {
    std::vector<std::string> absent;
    for (std::size_t i = 0; i < servers.size(); ++i) {
        if (servers[i] == Standing::not_yet || servers[i] == Standing::silent)
            absent.push_back(stop.details.servers[i].name);
    }
    for (const auto* node : stop.situation.historicals(stop.details).unlisted) {
        if (!stop.has(node->node)) absent.push_back(node->node);
    }
    return absent;
}

/// `broker` is empty for the Brokers that use all replicas.
void judge_fates(Stop& stop, const std::vector<Standing>& servers,
                 const cluster::UsableReplicas& usable, const std::string& broker) {
    const auto for_whom = broker.empty() ? "" : " in the tiers that Broker " + broker + " uses";
    const auto absent = absent_servers(stop, servers);
    const auto remedy =
        absent.empty()
            ? "Wait until the Coordinator has loaded the missing replicas."
            : fmt::format("The Brokers must use the segments of {} first. Start what is down.",
                          enumerate_some(absent));
    for (const auto& [fate, counts] : fates_of(stop, servers, usable)) {
        const auto lost = describe_counts(counts) + " would be unavailable" + for_whom;
        switch (fate) {
            case Fate::stays:
                break;
            case Fate::last_replica_stays:
                stop.note(fmt::format("Then one replica is left of {}{}.", describe_counts(counts),
                                      for_whom));
                break;
            case Fate::single_copy:
                stop.object({Outcome::no, lost + ": the rules want only one replica.", less_data,
                             "Give them two replicas, or move them away with decommissioningNodes.",
                             Risk::single_copy, true});
                if (!absent.empty())
                    stop.object(
                        {Outcome::not_now, "Another Historical is away, too.", less_data, remedy});
                break;
            case Fate::all_replicas_stop:
                stop.object({Outcome::no,
                             lost + ": all replicas are on these nodes.",
                             less_data,
                             "Stop fewer nodes at a time.",
                             {},
                             true});
                break;
            case Fate::replica_missing:
                if (absent.empty() && std::ranges::count(servers, Standing::serves) == 0) {
                    stop.lose_tier(lost + ": no Historical would be left.", less_data,
                                   servers.size(), false);
                } else {
                    stop.object({Outcome::not_now, lost + ": no other replica is in use now.",
                                 less_data, remedy});
                }
                break;
            case Fate::replica_silent:
                stop.object({Outcome::unknown,
                             fmt::format("The other replicas of {} are on Historicals that do not "
                                         "answer the agent.",
                                         describe_counts(counts)),
                             {},
                             remedy});
                break;
        }
    }
}

/// Whether the rest of each tier could take the replicas. The Coordinator may still fail to place
/// them.
void judge_removal(Stop& stop, const std::vector<Standing>& servers) {
    struct Room {
        bool shrinks = false;
        int servers = 0;
        int wanted = 0;
        std::int64_t free_bytes = 0;
    };
    const auto& segments = *stop.details.segments;
    std::map<std::string, Room> tiers;
    for (std::size_t i = 0; i < servers.size(); ++i) {
        const auto& server = stop.details.servers[i];
        if (servers[i] == Standing::clone) continue;
        const bool stays = servers[i] != Standing::stops &&
                           std::ranges::count(segments.config.decommissioning, server.name) == 0;
        auto& room = tiers[server.tier];
        room.shrinks |= servers[i] == Standing::stops;
        room.servers += stays ? 1 : 0;
        room.free_bytes += (stays ? server.max_bytes : 0) - server.bytes;
    }
    for (const auto& source : segments.sources) {
        for (const auto& rule : rules_of(stop, source)) {
            for (const auto& [tier, replicas] : rule.copies)
                tiers[tier].wanted = std::max(tiers[tier].wanted, replicas);
        }
    }
    for (const auto& [tier, room] : tiers) {
        if (!room.shrinks || (room.servers >= room.wanted && room.free_bytes >= 0)) continue;
        stop.object(
            {Outcome::no,
             room.servers < room.wanted
                 ? fmt::format("The rules need {} of the Historicals in {}, and {} would be left.",
                               room.wanted, tier, room.servers)
                 : fmt::format("The other Historicals in {} lack {} bytes for the replicas.", tier,
                               -room.free_bytes),
             "Segments would stay with too few replicas.",
             "Add a Historical first, or change the rules."});
    }
}

}  // namespace

void judge_historicals(Stop& stop) {
    if (!stop.details.segments_error.empty())
        return stop.object({Outcome::unknown, "The lists of segments can't be read: " +
                                                  stop.details.segments_error + "."});
    if (!stop.details.segments) {
        if (invariants::data::data_headroom(stop.before) >=
            std::ranges::count(stop.nodes, Kind::historical, &Node::kind))
            return stop.note("By the Coordinator's last count, every segment has another replica.");
        return stop.object({Outcome::unknown,
                            "Only the lists of segments can tell.",
                            {},
                            "Run `druidwatch ok-to-stop`."});
    }
    if (stop.details.segments->rules.is_empty())
        return stop.object({Outcome::unknown,
                            "The Coordinator has not read its rules.",
                            {},
                            "If that lasts, restart it."});
    if (const auto& names = stop.details.segments->rules.unreadable; !names.empty())
        return stop.object(
            {Outcome::unknown, fmt::format("druidwatch does not understand the rules of {}.",
                                           enumerate_some(names))});
    const auto brokers = analysis::limited_brokers(stop.before.druid());
    if (auto why = analysis::why_replicas_are_unclear(*stop.before.druid().data, brokers);
        !why.empty())
        return stop.object({Outcome::unknown, std::move(why)});
    const auto& known = stop.situation.historicals(stop.details).servers;
    std::vector<Standing> servers;
    servers.reserve(known.size());
    for (std::size_t i = 0; i < known.size(); ++i)
        servers.push_back(standing_of(stop, stop.details.servers[i], known[i]));
    if (!are_own_segments_known(stop, servers))
        return stop.object({Outcome::unknown,
                            "The Coordinator does not know which segments these nodes have now.",
                            {},
                            "Ask again."});
    judge_fates(stop, servers, {}, {});
    for (const auto& [broker, usable] : brokers) judge_fates(stop, servers, usable, broker);
    if (stop.request.remove) judge_removal(stop, servers);
}

}  // namespace druidwatch::stopping
