#include "../judged.hpp"

namespace test_metadata {

using namespace druidwatch;
using namespace druidwatch::test;
using invariants::State;

namespace {

State pg(const Scene& scene, std::string_view name, const std::string& node = {}) {
    return state(scene, Tier::metadata, name, node);
}

}  // namespace

TEST_CASE("a standby that never streamed proves nothing against a silent primary") {
    auto scene = healthy();
    scene.view().metadata->nodes[1].received_at.reset();
    scene.at(1s).is_primary("pg1").is_standby("pg2", 0x3000000, "");
    scene.at(2s).fails_database("pg1", Reason::timed_out).is_standby("pg2", 0x3000000, "");
    CHECK(pg(scene, "NoPrimary") == State::unknown);
    CHECK(pg(scene, "NodeDown", "pg1") == State::unknown);
}

TEST_CASE("a standby that stopped streaming long before proves nothing, either") {
    auto scene = healthy();
    scene.at(2min).is_primary("pg1").is_standby("pg2", 0x3000000, "");
    scene.at(121s).fails_database("pg1", Reason::timed_out).is_standby("pg2", 0x3000000, "");
    CHECK(pg(scene, "NoPrimary") == State::unknown);
    CHECK(pg(scene, "NodeDown", "pg1") == State::unknown);
}

TEST_CASE("a server without connection slots is alive") {
    auto scene = healthy();
    scene.at(1s).fails_database("pg1", Reason::exhausted);
    CHECK(pg(scene, "NodeDown", "pg1") == State::holds);
    CHECK(pg(scene, "NoPrimary") == State::unknown);
}

TEST_CASE("a standby behind another that is cut off gets nothing, though it streams") {
    auto scene = healthy();
    scene.at(1s).says_database(
        "pg1", {.writable = true, .lineage = "7", .identity = "7/pg1", .timeline = 1});
    CHECK(pg(scene, "ReplicationBroken", "pg2") == State::holds);
    CHECK(pg(scene, "NoFailoverCandidate") == State::violated);
}

TEST_CASE("answers that are too old tell nothing of standbys") {
    auto scene = healthy();
    scene.at(1s).is_primary("pg1").is_primary("pg2");
    CHECK(pg(scene, "NoFailoverCandidate") == State::violated);
    scene.at(4min);
    CHECK(pg(scene, "NoFailoverCandidate") == State::unknown);
}

TEST_CASE("a server that is starting up or shutting down is not down, and no primary") {
    auto scene = healthy();
    scene.at(1s).fails_database("pg1", Reason::starting_up);
    CHECK(pg(scene, "NodeDown", "pg1") == State::holds);
    CHECK(pg(scene, "NoPrimary") == State::violated);
}

TEST_CASE("a standby that starts up for ever can't be promoted, and is not called up") {
    auto scene = healthy();
    const auto says = [&](milliseconds when, const std::string& words, bool streams) {
        auto primary = primary_state("pg1", 0x3000000, 1);
        if (!streams) primary.clients.clear();
        Failure failure{Reason::starting_up, "login", Scene::node("pg2"), "57P03: " + words};
        scene.at(when).says_database("pg1", primary);
        scene.view().metadata->record(1, {.asked = scene.instant(),
                                          .answered = scene.instant(),
                                          .answer = std::unexpected(std::move(failure))});
    };
    says(1s, "the database system is starting up", false);
    CHECK(pg(scene, "NodeDown", "pg2") == State::holds);
    const auto verdict = judged(scene, Tier::metadata, "NoFailoverCandidate");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.text.contains("pg2:5432 is starting up"));
    says(179s, "the database system is not yet accepting connections", true);
    CHECK(pg(scene, "NodeDown", "pg2") == State::holds);
    CHECK(pg(scene, "NoFailoverCandidate") == State::violated);
    says(181s, "the database system is starting up", false);
    CHECK(pg(scene, "NodeDown", "pg2") == State::unknown);
    // It may be a good standby with hot_standby=off.
    says(183s, "the database system is not accepting connections", true);
    CHECK(pg(scene, "NoFailoverCandidate") == State::unknown);
}

TEST_CASE("an old primary that is silent may be the standby to which the new one streams") {
    auto scene = healthy();
    scene.at(1s).fails_database("pg1", Reason::timed_out).is_primary("pg2", 0x4000000, 2);
    CHECK(pg(scene, "NoFailoverCandidate") == State::unknown);
    auto alone = primary_state("pg2", 0x4000000, 2);
    alone.clients.clear();
    scene.at(2s).says_database("pg2", alone);
    CHECK(pg(scene, "NoFailoverCandidate") == State::violated);
}

TEST_CASE("a silent standby may be the primary if the old primary streams a newer timeline") {
    auto scene = healthy();
    scene.at(1s).fails_database("pg2", Reason::timed_out);
    scene.at(2s).is_standby("pg1", 0x4000000, "streaming", 2);
    CHECK(pg(scene, "NodeDown", "pg2") == State::unknown);
    CHECK(pg(scene, "NoPrimary") == State::unknown);
    scene.at(3s).is_standby("pg1", 0x4000000, "", 2);
    CHECK(pg(scene, "NoPrimary") == State::violated);
}

TEST_CASE("a writable replica that may not show its replication is no second primary") {
    // By default, MariaDB accepts writes on replicas.
    auto scene = healthy();
    const auto says = [&](const char* node, const char* hidden) {
        scene.says_database(node, {.product = cluster::Product::mariadb,
                                   .writable = true,
                                   .identity = node,
                                   .hidden = hidden});
    };
    for (const auto at : {1s, 2s, 3s}) {
        scene.at(at);
        says("pg1", "");
        says("pg2", "the grant REPLICA MONITOR is missing");
    }
    const auto verdict = judged(scene, Tier::metadata, "SplitBrain");
    CHECK(verdict.state == State::unknown);
    CHECK(verdict.text.contains("REPLICA MONITOR"));
    says("pg2", "");
    CHECK(pg(scene, "SplitBrain") == State::violated);
}

TEST_CASE("PostgreSQL that hides its replication still tells that it is no standby") {
    Scene scene;  // as after a restart of the agent
    scene.at(1s).fails_database("pg2", Reason::timed_out);
    scene.says_database("pg1", {.writable = true,
                                .identity = "/1795510436.656137",
                                .hidden = "permission denied for function pg_control_system"});
    CHECK(pg(scene, "NoPrimary") == State::holds);
}

TEST_CASE("the second standby of a cascade does not show that the primary lives") {
    auto scene = healthy();
    auto& nodes = scene.view().metadata->nodes;
    nodes.push_back(nodes.back());
    nodes.back().node = "pg3:5432";
    const auto follow = [&](const char* receiver) {
        auto second = standby_state("pg2", 0x3000000, receiver, 1);
        second.clients = {{.name = "third", .state = "streaming"}};
        auto third = standby_state("pg3", 0x3000000, "streaming", 1);
        third.channels.front().client_name = "third";
        scene.says_database("pg2", second);
        scene.view().metadata->record(2, scene.answer(std::move(third)));
    };
    follow("streaming");
    scene.at(1s).fails_database("pg1", Reason::timed_out);
    follow("streaming");
    CHECK(pg(scene, "NoPrimary") == State::unknown);
    scene.at(2s);
    follow("");
    CHECK(pg(scene, "NoPrimary") == State::violated);
}

TEST_CASE("writable nodes of two databases are no split brain") {
    auto scene = healthy();
    scene.at(1s).says_database("pg2", {.writable = true, .lineage = "8", .timeline = 1});
    scene.at(2s).is_primary("pg1");
    scene.at(3s).says_database("pg2", {.writable = true, .lineage = "8", .timeline = 1});
    CHECK(pg(scene, "SplitBrain") != State::violated);
}

TEST_CASE("a standby on another timeline is broken although it waits") {
    auto scene = healthy();
    scene.at(1s).is_primary("pg1", 0x4000000, 2).is_standby("pg2", 0x3000000, "streaming", 1);
    CHECK(pg(scene, "ReplicationBroken", "pg2") == State::violated);
}

TEST_CASE("without a grant replication is unknown and says which") {
    auto scene = healthy();
    scene.at(1s).says_database("pg2", {.standby = true,
                                       .lineage = "7",
                                       .timeline = 1,
                                       .replayed = 1,
                                       .hidden = "grant pg_read_all_stats to the monitoring role"});
    const auto verdict = judged(scene, Tier::metadata, "ReplicationBroken", "pg2");
    CHECK(verdict.state == State::unknown);
    CHECK(verdict.text.find("pg_read_all_stats") != std::string::npos);
    CHECK(pg(scene, "NoFailoverCandidate") == State::unknown);
    CHECK(state(scene, Tier::agent, "TargetUnknown", "pg2") == State::violated);
}

TEST_CASE("lag is judged by time and by bytes, severe at ten times the limit") {
    auto scene = healthy();
    scene.at(1s).is_primary("pg1", 0x3000100).is_standby("pg2", 0x3000000);
    scene.at(20s).is_primary("pg1", 0x3000200).is_standby("pg2", 0x3000000);
    CHECK(pg(scene, "ReplicationLag", "pg2") == State::holds);
    scene.at(40s).is_primary("pg1", 0x3000300).is_standby("pg2", 0x3000000);
    CHECK(pg(scene, "ReplicationLag", "pg2") == State::violated);
    CHECK(pg(scene, "ReplicationLagSevere", "pg2") == State::holds);
    scene.at(41s).is_primary("pg1", 0x3000000 + (640LL << 20) + 1).is_standby("pg2", 0x3000000);
    CHECK(pg(scene, "ReplicationLagSevere", "pg2") == State::violated);
}

TEST_CASE("an endpoint that is writable but another server is not the primary") {
    auto scene = healthy();
    auto other = *scene.view().metadata->nodes[0].state.last_answer()->answer;
    other.identity += "1";
    scene.at(1s);
    scene.view().metadata->endpoint->hosts.front().state.record(
        {.asked = scene.instant(), .answered = scene.instant(), .answer = other});
    CHECK(pg(scene, "EndpointNotPrimary") == State::violated);
}

TEST_CASE("an endpoint may lead to any member of a group that all write to, but to no other") {
    const auto member = [](const std::string& name) {
        return cluster::DatabaseState{
            .product = cluster::Product::mysql,
            .writable = true,
            .lineage = "the group",
            .identity = name,
            .group = cluster::Group{.quorum = true, .multi_primary = true, .state = "ONLINE"}};
    };
    Scene scene;
    scene.at(1s).says_database("pg1", member("one")).says_database("pg2", member("two"));
    auto& endpoint = scene.view().metadata->endpoint->hosts.front().state;
    const auto judged = [&](cluster::DatabaseState led_to) {
        led_to.group.reset();  // the endpoint is not asked for it
        endpoint.record(
            {.asked = scene.instant(), .answered = scene.instant(), .answer = std::move(led_to)});
        return pg(scene, "EndpointNotPrimary");
    };
    CHECK(judged(member("two")) == State::holds);
    auto stranger = member("three");
    CHECK(judged(stranger) == State::holds);
    stranger.lineage = "another group";
    CHECK(judged(stranger) == State::violated);
    // It has left the group, and accepts writes for itself alone.
    auto left = member("two");
    left.writable = false;
    left.standby = true;
    left.group->quorum = false;
    left.group->state = "OFFLINE";
    scene.at(2s).says_database("pg1", member("one")).says_database("pg2", left);
    CHECK(judged(member("two")) == State::violated);
}

TEST_CASE("a name that Druid told may lead the agent to foreign data") {
    auto scene = healthy();
    auto& endpoint = *scene.view().metadata->endpoint;
    auto other = *scene.view().metadata->nodes[0].state.last_answer()->answer;
    other.identity += "1";
    other.lineage += "1";
    scene.at(1s);
    endpoint.hosts.front().node = "postgres:5432";
    endpoint.hosts.front().state.record(
        {.asked = scene.instant(), .answered = scene.instant(), .answer = other});
    CHECK(pg(scene, "EndpointNotPrimary") == State::violated);  // the address is from our file
    endpoint.reported_by_druid = true;
    CHECK(pg(scene, "EndpointNotPrimary") == State::unknown);
    endpoint.hosts.front().node = "10.0.0.7:5432";
    CHECK(pg(scene, "EndpointNotPrimary") == State::violated);
}

TEST_CASE("a silent endpoint is unknown, unless there is no primary that it could lead to") {
    auto scene = healthy();
    scene.at(1s).fails_endpoint(Reason::timed_out);
    CHECK(pg(scene, "EndpointNotPrimary") == State::unknown);
    scene.at(2s).fails_database("pg1", Reason::refused);
    CHECK(pg(scene, "EndpointNotPrimary") == State::violated);
}

TEST_CASE("an address that accepts no new session may not matter to the sessions that Druid has") {
    auto scene = healthy();
    const auto judged_with = [&](int druid_sessions, Reason reason) {
        auto primary = primary_state("pg1", 0x3000000, 1);
        primary.druid_sessions = druid_sessions;
        scene.at(1s).says_database("pg1", primary).fails_endpoint(reason);
        return pg(scene, "EndpointNotPrimary");
    };
    const auto reason = GENERATE(Reason::starting_up, Reason::exhausted);
    CHECK(judged_with(8, reason) == State::unknown);
    CHECK(judged_with(0, reason) == State::violated);
    CHECK(judged_with(8, Reason::refused) == State::violated);
    // The primary is full, too, so it keeps the sessions that it had.
    judged_with(8, reason);
    scene.at(2s).fails_database("pg1", Reason::exhausted).fails_endpoint(reason);
    CHECK(pg(scene, "EndpointNotPrimary") == State::unknown);
    scene.at(3s).fails_database("pg1", Reason::starting_up).fails_endpoint(reason);
    CHECK(pg(scene, "EndpointNotPrimary") == State::violated);
}

TEST_CASE("a driver that is given two hosts and seeks the primary finds it behind a dead one") {
    auto scene = healthy();
    auto& endpoint = *scene.view().metadata->endpoint;
    endpoint.hosts.push_back(endpoint.hosts.front());
    scene.at(1s).fails_endpoint(Reason::refused);
    const auto answered = [&](const std::string& node) {
        const auto& nodes = scene.view().metadata->nodes;
        const auto found =
            std::ranges::find(nodes, Scene::node(node), &cluster::DatabaseNode::node);
        endpoint.hosts[1].state.record({.asked = scene.instant(),
                                        .answered = scene.instant(),
                                        .answer = *found->state.last_answer()->answer});
        return pg(scene, "EndpointNotPrimary");
    };
    CHECK(answered("pg1") == State::holds);
    CHECK(answered("pg2") == State::violated);
    endpoint.choice = cluster::HostChoice::primary;
    CHECK(answered("pg1") == State::holds);
}

TEST_CASE("of several hosts a driver may take the wrong one, or may only read there") {
    auto scene = healthy();
    auto& endpoint = *scene.view().metadata->endpoint;
    endpoint.hosts.push_back({.node = "pg-second:5432"});
    const auto judged_by = [&](cluster::HostChoice choice, const std::string& first,
                               const std::string& second) {
        endpoint.choice = choice;
        for (const auto& [index, name] : {std::pair(0, first), std::pair(1, second)}) {
            const auto& nodes = scene.view().metadata->nodes;
            const auto found = std::ranges::find_if(
                nodes, [&](const auto& node) { return node.node == name + ":5432"; });
            cluster::Observation<cluster::DatabaseState> seen{.asked = scene.instant(),
                                                              .answered = scene.instant()};
            if (found == nodes.end()) {
                seen.answer = std::unexpected(Failure{Reason::refused, "connect", name, ""});
            } else {
                seen.answer = *found->state.last_answer()->answer;
            }
            endpoint.hosts[static_cast<std::size_t>(index)].state.record(seen);
        }
        return pg(scene, "EndpointNotPrimary");
    };
    using enum cluster::HostChoice;
    scene.at(1s);
    CHECK(judged_by(in_order, "dead", "pg1") == State::holds);
    CHECK(judged_by(primary, "pg2", "pg1") == State::holds);
    CHECK(judged_by(only_first, "pg2", "pg1") == State::violated);
    CHECK(judged_by(only_first, "dead", "pg1") == State::violated);
    CHECK(judged_by(only_first, "pg1", "pg2") == State::holds);
    CHECK(judged_by(random, "pg1", "pg2") == State::violated);
    CHECK(judged_by(random, "pg1", "pg1") == State::holds);
    CHECK(judged_by(writes_only_on_first, "pg1", "pg2") == State::holds);
    CHECK(judged_by(writes_only_on_first, "dead", "pg1") == State::violated);
    CHECK(judged(scene, Tier::metadata, "EndpointNotPrimary").text.contains("failOverReadOnly"));
    endpoint.hosts.front().state.record(
        {.asked = scene.instant(),
         .answered = scene.instant(),
         .answer = std::unexpected(Failure{Reason::not_allowed, "login", "pg1", ""})});
    CHECK(pg(scene, "EndpointNotPrimary") == State::unknown);  // Druid's login may be better
}

TEST_CASE("a host that only the agent can't use may be the one that Druid uses") {
    auto scene = healthy();
    auto& endpoint = *scene.view().metadata->endpoint;
    endpoint.hosts = {{.node = "first:5432"}, {.node = "second:5432"}};
    scene.at(1s);
    const auto why = GENERATE(Reason::authentication, Reason::timed_out, Reason::unreachable);
    const auto choice = GENERATE(cluster::HostChoice::in_order, cluster::HostChoice::primary,
                                 cluster::HostChoice::writes_only_on_first);
    const auto& standby = *scene.view().metadata->nodes[1].state.last_answer()->answer;
    endpoint.choice = choice;
    endpoint.hosts[1].state.record(scene.answer(standby));
    endpoint.hosts[0].state.record(scene.failure<cluster::DatabaseState>("pg1", why));
    CHECK(pg(scene, "EndpointNotPrimary") == State::unknown);
    endpoint.hosts[0].state.record(scene.failure<cluster::DatabaseState>("pg1", Reason::refused));
    CHECK(pg(scene, "EndpointNotPrimary") == State::violated);
}

TEST_CASE("a host whose node is down is not the one that Druid uses") {
    auto scene = healthy();
    auto& endpoint = *scene.view().metadata->endpoint;
    endpoint.hosts = {{.node = Scene::node("pg2")}, {.node = Scene::node("pg1")}};
    scene.at(1s).fails_database("pg2", Reason::refused);
    const auto& nodes = scene.view().metadata->nodes;
    endpoint.hosts[0].state.record(scene.failure<cluster::DatabaseState>("pg2", Reason::timed_out));
    endpoint.hosts[1].state.record(scene.answer(*nodes[0].state.last_answer()->answer));
    CHECK(pg(scene, "EndpointNotPrimary") == State::holds);
}

}  // namespace test_metadata
