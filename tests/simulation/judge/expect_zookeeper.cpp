#include "simulation/judge/expectations.hpp"

namespace druidwatch::simulation {
namespace {

void expect_of_member(Expectations& alerts, const Ensemble::Member& member) {
    const auto& world = alerts.world;
    const auto& ensemble = world.ensemble;
    const auto& server = member.server;
    const bool only_srvr = world.setup.allows_only_srvr;
    const auto named = [&](const char* alert) {
        return fmt::format("zookeeper {} {}", alert, server.name);
    };
    const auto others = without(world.all(Kind::member), server);
    const Proof by_quorum{
        .about = world.all(Kind::member), .needs_quorum = true, .is_warning_about_pods = true};
    const Proof by_others{.about = {&member.server}, .witnesses = others, .needs_quorum = true};
    auto by_change = by_others;
    by_change.needs_old_session = true;
    // A leader with leaderServes=no does not serve either. So the leader must be known.
    auto by_leader = by_quorum;
    by_leader.needs_mntr_of_leader = true;

    alerts.must(named("MemberDown"), 20s, by_quorum, [&] { return server.is_stopped(); });
    alerts.must(named("MemberDown"), only_srvr ? 90s : 40s, by_quorum,
                [&] { return !server.works(); });
    alerts.must(named("MemberNotServing"), 35s, by_leader,
                [&] { return server.works() && !member.serves() && !member.is_foreign(); });
    alerts.may(named("MemberNotServing"), [&] { return server.works() && !member.votes(); });
    alerts.must(named("MemberForeign"), 30s, by_others,
                [&] { return server.works() && member.is_foreign(); });
    alerts.must("zookeeper MultipleLeaders", 30s, by_others,
                [&] { return server.has(Defect::own_ensemble); });
    alerts.must(named("SessionUnusable"), 30s, by_change,
                [&] { return server.has(Defect::no_free_connection); });
    alerts.may(named("SessionUnusable"), [&] {
        return server.works() && ensemble.writes() && !ensemble.grants_sessions(member);
    });
    alerts.must(named("LearnersOutOfSync"), 70s, by_change, [&] { return member.is_behind(); });
    alerts.may(named("LearnersOutOfSync"), [&] { return !member.votes(); });
    alerts.must(named("RequestsBacklogged"), 80s, by_others,
                [&] { return server.has(Defect::backlog); });
    alerts.must(named("NewConnectionsFail"), 1min, by_change,
                [&] { return server.has(Defect::stuck_listener); });
    if (!only_srvr) {
        alerts.must(named("RequestsBacklogged"), 100s, by_quorum,
                    [&] { return server.has(Defect::slow_disk) && member.votes(); });
        alerts.must(named("LogStalled"), 45s, by_others,
                    [&] { return member.votes() && !member.acknowledges(); });
        alerts.must(named("DataDiffers"), 1min, by_others,
                    [&] { return server.has(Defect::lost_znodes) && member.votes(); });
        return;
    }
    // No leader counts its followers. Then a silence of a minute must be proof enough.
    for (const auto& alert : {named("MemberDown"), std::string("zookeeper QuorumAtRisk")})
        alerts.allow(alert, Allowance::long_silence, [&] {
            return world.is_out_of_sight(server) || server.has(Defect::stuck_listener);
        });
    alerts.may("agent TargetUnknown " + server.name, [] { return true; });
}

}  // namespace

void expect_of_zookeeper(Expectations& alerts) {
    const auto& world = alerts.world;
    if (!world.setup.watches_zookeeper()) return;
    const auto& ensemble = world.ensemble;
    const auto servers = world.all(Kind::member);

    alerts.must("zookeeper QuorumLost", 30s, {servers}, [&] { return !ensemble.writes(); });
    alerts.must("zookeeper QuorumLost", 14s, {servers},
                [&, servers] { return !ensemble.writes() && any_of(servers, &Server::is_sound); });
    alerts.allow("zookeeper QuorumLost", Allowance::own_network, [&] {
        return none_of(ensemble.members(), [&](const auto& member) {
            return ensemble.grants_sessions(member) && !world.is_out_of_sight(member.server);
        });
    });
    const auto has_no_spare = [&] {
        // `srvr` does not show whether a member writes its log.
        const auto counts = world.setup.allows_only_srvr ? &Ensemble::Member::votes
                                                         : &Ensemble::Member::acknowledges;
        return 2 * (count_if(ensemble.members(), counts) - 1) <= std::ssize(ensemble.members());
    };
    alerts.must("zookeeper QuorumAtRisk", world.setup.allows_only_srvr ? 100s : 45s,
                {.about = servers, .needs_quorum = true, .is_warning_about_pods = true},
                has_no_spare);
    alerts.may("zookeeper QuorumAtRisk", [&] {
        return !ensemble.writes() || any_of(ensemble.members(), &Ensemble::Member::is_behind);
    });
    alerts.must("zookeeper EnsembleSizeUnsafe", 5min + 20s,
                {.about = servers, .needs_quorum = true}, [servers] { return servers.size() < 3; });
    alerts.may("zookeeper MemberDown ensemble",
               [servers] { return !all_of(servers, &Server::works); });
    for (const auto& member : ensemble.members()) expect_of_member(alerts, member);
}

}  // namespace druidwatch::simulation
