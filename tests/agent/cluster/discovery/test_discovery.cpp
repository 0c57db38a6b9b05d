#include "base/endpoint.hpp"
#include "cluster/cluster_view.hpp"
#include "cluster/discovery/discovery.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_discovery {

using namespace druidwatch;
using namespace druidwatch::cluster;

namespace {

const config::Global defaults;

void change(DruidView& view, const NodeChanges& changes) {
    set_nodes(view, changes.applied_to(node_list(view)), defaults);
}
constexpr Monotonic start{std::chrono::hours{1}};

Announcement announced(std::string role, std::string host, int plaintext, int tls = -1) {
    return {.role = std::move(role),
            .host = std::move(host),
            .plaintext_port = plaintext,
            .tls_port = tls,
            .service = "druid/service"};
}

/// A view that is kept in step with what is announced, as the agent keeps it.
struct Watched {
    DruidView view;
    SameHost same_host = [](const auto& a, const auto& b) { return is_same_host(a, b); };
    bool tls = false;

    NodeChanges hear(std::vector<Announcement> all, Monotonic now = start) {
        return take(Announcements{std::move(all), "zk1:2181"}, now);
    }
    NodeChanges hear_a_part(std::vector<Announcement> some) {
        return take(Announcements{.processes = std::move(some), .whole = false}, start);
    }
    NodeChanges take(const Announcements& heard, Monotonic now) {
        learn_names(view, heard, same_host, now);
        auto changes = find_changes(view, heard, same_host, tls, now);
        change(view, changes);
        return changes;
    }
};

std::vector<std::string> names(const auto& nodes) {
    std::vector<std::string> all;
    for (const auto& node : nodes) all.push_back(node.node);
    return all;
}

using Names = std::vector<std::string>;

Observation<bool> yes(Monotonic now) {
    const Instant instant{now, WallTime{}};
    return {instant, instant, Trigger::poll, true};
}

/// Answers, and is not a leader.
void answer(Master& master, DruidView& view, Monotonic now) {
    auto no = yes(now);
    no.answer = false;
    for (const auto role : both_roles) {
        if (master.role(role)) view.record_claim(master, role, no);
    }
    master.properties.record({{now, {}}, {now, {}}, Trigger::poll, DruidProperties{}});
}

void fail(Broker& broker, Reason reason, Monotonic now) {
    broker.ready.record({{now, {}},
                         {now, {}},
                         Trigger::poll,
                         std::unexpected(Failure{reason, "readiness", broker.node, ""})});
}

void refuse(Broker& broker, Monotonic now) { fail(broker, Reason::refused, now); }

Broker& broker_of(Watched& watched, const std::string& node) {
    return *std::ranges::find(watched.view.brokers, node, &Broker::node);
}

}  // namespace

TEST_CASE("who is announced is watched: combined masters once, Historicals not at all") {
    Watched watched;
    watched.hear({announced("COORDINATOR", "m1", 8081), announced("OVERLORD", "m1", 8081),
                  announced("BROKER", "b1", 8082), announced("ROUTER", "r1", 8888),
                  announced("HISTORICAL", "h1", 8083)});
    CHECK(names(watched.view.masters) == Names{"m1:8081"});
    CHECK(watched.view.masters.front().role(Role::coordinator));
    CHECK(watched.view.masters.front().role(Role::overlord));
    CHECK(!watched.view.masters.front().configured);
    CHECK(names(watched.view.brokers) == Names{"b1:8082"});
    CHECK(names(watched.view.routers) == Names{"r1:8888"});
    CHECK(watched.view.brokers.front().url == "http://b1:8082");
}

TEST_CASE("a node with both ports is one node, labelled and asked as Druid and the file say") {
    Watched watched;
    watched.hear({announced("BROKER", "b1", 8082, 8282)});
    CHECK(names(watched.view.brokers) == Names{"b1:8282"});
    CHECK(watched.view.brokers.front().url == "http://b1:8082");
    CHECK(watched.view.brokers.front().is_called("b1:8082"));

    Watched over_tls{.tls = true};
    over_tls.hear({announced("BROKER", "b1", 8082, 8282), announced("BROKER", "b2", -1, 8282)});
    CHECK(over_tls.view.brokers.front().url == "https://b1:8282");
    CHECK(over_tls.view.brokers.back().url == "https://b2:8282");
    CHECK(
        over_tls.hear({announced("BROKER", "b1", 8082, 8282), announced("BROKER", "b2", -1, 8282)})
            .empty());
}

TEST_CASE("a configured node that is announced is the same, by port, by TLS port and by address") {
    Watched watched;
    const config::Druid druid{.coordinators = {"http://m1:8081"},
                              .brokers = {"https://b1:8282", "http://b2:8082"}};
    watched.view = test::configured_druid(druid, defaults);
    watched.same_host = [](const auto& a, const auto& b) {
        return a == b || (a == "b2" && b == "10.0.0.2");
    };
    const auto changes = watched.hear(
        {announced("COORDINATOR", "m1", 8081), announced("OVERLORD", "m1", 8081),
         announced("BROKER", "b1", 8082, 8282), announced("BROKER", "10.0.0.2", 8082)});
    CHECK(changes.empty());
    CHECK(watched.view.brokers.back().is_called("10.0.0.2:8082"));
}

TEST_CASE("a configured node that is not announced stays in view") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://b1:8082"}}, defaults);
    refuse(watched.view.brokers.front(), start);
    watched.hear({announced("BROKER", "b2", 8082)});
    watched.hear({announced("BROKER", "b2", 8082)}, start + 1h);
    CHECK(names(watched.view.brokers) == Names{"b1:8082", "b2:8082"});
}

TEST_CASE("a master has the roles that it announces, and keeps what is known of those that stay") {
    Watched watched;
    watched.view = test::configured_druid({.coordinators = {"http://c1:8081"}}, defaults);
    auto& master = watched.view.masters.front();
    watched.view.record_claim(master, Role::coordinator, yes(start));
    const auto changes =
        watched.hear({announced("COORDINATOR", "c1", 8081), announced("OVERLORD", "o1", 8090)});
    CHECK(changes.found.front().node == "c1:8081");
    CHECK(!master.role(Role::overlord));
    REQUIRE(master.role(Role::coordinator));
    CHECK(master.role(Role::coordinator)->leads.newest());
    CHECK(names(watched.view.masters) == Names{"c1:8081", "o1:8090"});
    CHECK(!watched.view.masters.back().role(Role::coordinator));
}

TEST_CASE("a Coordinator that hands on what Overlords are asked never led them") {
    Watched watched;
    watched.view = test::configured_druid({.coordinators = {"http://c1:8081"}}, defaults);
    watched.view.record_claim(watched.view.masters.front(), Role::overlord, yes(start));
    watched.hear({announced("COORDINATOR", "c1", 8081), announced("OVERLORD", "o1", 8090)});
    watched.view.record_claim(watched.view.masters.back(), Role::overlord, yes(start + 1s));
    CHECK(watched.view.history_of(Role::overlord).leader == "o1:8090");
    CHECK(watched.view.history_of(Role::overlord).failovers.empty());
}

TEST_CASE("a combined master that shuts down keeps its roles, so its failover is seen") {
    Watched watched;
    const auto coordinator = announced("COORDINATOR", "m1", 8081);
    const auto overlord = announced("OVERLORD", "m1", 8081);
    const std::vector others{announced("COORDINATOR", "m2", 8081),
                             announced("OVERLORD", "m2", 8081)};
    const auto hear = [&](std::vector<Announcement> first, Monotonic now) {
        first.insert(first.end(), others.begin(), others.end());
        watched.hear(std::move(first), now);
    };
    hear({coordinator, overlord}, start);
    watched.view.record_claim(watched.view.masters.front(), Role::overlord, yes(start));
    hear({coordinator}, start + 1s);
    REQUIRE(watched.view.masters.front().role(Role::overlord));
    answer(watched.view.masters.front(), watched.view, start + 2s);
    watched.view.record_claim(watched.view.masters.back(), Role::overlord, yes(start + 3s));
    CHECK(watched.view.history_of(Role::overlord).failovers.size() == 1);
    hear({coordinator}, start + role_forgotten_after);
    CHECK(!watched.view.masters.front().role(Role::overlord));
}

TEST_CASE("a combined master that comes back keeps the failover, though it announces a role late") {
    Watched watched;
    const auto coordinator = announced("COORDINATOR", "m1", 8081);
    const std::vector others{announced("COORDINATOR", "m2", 8081),
                             announced("OVERLORD", "m2", 8081)};
    watched.hear({coordinator, announced("OVERLORD", "m1", 8081), others[0], others[1]});
    auto& old_leader = watched.view.masters.front();
    watched.view.record_claim(old_leader, Role::overlord, yes(start));
    watched.hear(others, start + 1s);
    answer(old_leader, watched.view, start + 2s);
    watched.view.record_claim(watched.view.masters.back(), Role::overlord, yes(start + 3s));
    watched.hear(others, start + 5min - 30s);  // the list is read again every 30 s
    watched.hear({coordinator, others[0], others[1]}, start + 5min);
    CHECK(old_leader.role(Role::overlord));
    CHECK(watched.view.history_of(Role::overlord).failovers.size() == 1);
}

TEST_CASE("who is told of a part only takes no role and no node for gone") {
    Watched watched;
    watched.hear({announced("COORDINATOR", "m1", 8081), announced("OVERLORD", "m1", 8081),
                  announced("COORDINATOR", "m2", 8081)});
    const auto changes = watched.hear_a_part({announced("COORDINATOR", "m1", 8081)});
    CHECK(changes.empty());
    CHECK(watched.view.masters.front().role(Role::overlord));
    CHECK(!watched.view.masters.back().unannounced_since);

    watched.hear_a_part({announced("OVERLORD", "m2", 8081)});
    CHECK(watched.view.masters.back().role(Role::coordinator));
    CHECK(watched.view.masters.back().role(Role::overlord));
}

TEST_CASE("a list of masters says nothing about Brokers") {
    Watched watched;
    watched.view = test::configured_druid(
        {.coordinators = {"http://m1:8081"}, .brokers = {"http://b1:8082"}}, defaults);
    watched.hear_a_part({announced("COORDINATOR", "m1", 8081)});
    CHECK(!watched.view.brokers.front().may_be_another);
    watched.hear({announced("COORDINATOR", "m1", 8081)});
    CHECK(watched.view.brokers.front().may_be_another);
}

TEST_CASE("an announced node that went is forgotten after a while, if two others do the same") {
    Watched watched;
    const auto b2 = announced("BROKER", "b2", 8082);
    const auto b3 = announced("BROKER", "b3", 8082);
    watched.hear({announced("BROKER", "b1", 8082), b2, b3});
    refuse(broker_of(watched, "b1:8082"), start - 30s);  // it crashed
    watched.hear({b2, b3}, start + 1s);
    const auto at = start + 1s + forgotten_after;
    broker_of(watched, "b2:8082").ready.record(yes(at));
    watched.hear({b2, b3}, at);
    CHECK(watched.view.brokers.size() == 3);  // the last ones but one stay
    broker_of(watched, "b3:8082").ready.record(yes(at));
    watched.hear({b2, b3}, at - 1ms);
    CHECK(watched.view.brokers.size() == 3);
    const auto changes = watched.hear({b2, b3}, at);
    CHECK(changes.forgotten == Names{"b1:8082"});
    CHECK(names(watched.view.brokers) == Names{"b2:8082", "b3:8082"});
}

TEST_CASE("a pod that starts again with another address replaces the one that went") {
    Watched watched;
    watched.hear({announced("BROKER", "10.0.0.1", 8082), announced("BROKER", "10.0.0.2", 8082),
                  announced("COORDINATOR", "10.0.0.3", 8081)});
    watched.hear({announced("BROKER", "10.0.0.2", 8082)}, start + 1s);
    CHECK(watched.view.brokers.size() == 2);
    watched.hear({announced("BROKER", "10.0.0.2", 8082), announced("BROKER", "10.0.0.9", 8082),
                  announced("OVERLORD", "10.0.0.8", 8090)},
                 start + 30s);
    CHECK(names(watched.view.brokers) == Names{"10.0.0.2:8082", "10.0.0.9:8082"});
    CHECK(names(watched.view.masters) == Names{"10.0.0.3:8081", "10.0.0.8:8090"});
    watched.hear({announced("COORDINATOR", "10.0.0.7", 8081)}, start + 31s);
    CHECK(names(watched.view.masters) == Names{"10.0.0.8:8090", "10.0.0.7:8081"});
}

TEST_CASE("a node that comes back before it is forgotten never was away") {
    Watched watched;
    watched.hear({announced("BROKER", "b1", 8082)});
    watched.hear({}, start + 1s);
    CHECK(watched.view.brokers.front().unannounced_since);
    watched.hear({announced("BROKER", "b1", 8082)}, start + 2s);
    CHECK(!watched.view.brokers.front().unannounced_since);
    CHECK(watched.view.brokers.size() == 1);
}

TEST_CASE("what turns out to be a configured node under another name is not watched twice") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://b1:8082"}}, defaults);
    refuse(watched.view.brokers.front(), start);
    watched.hear({announced("BROKER", "10.0.0.1", 8082)});
    CHECK(watched.view.brokers.size() == 2);
    watched.same_host = [](const auto& a, const auto& b) { return a == "b1" && b == "10.0.0.1"; };
    watched.hear({announced("BROKER", "10.0.0.1", 8082)}, start + 30s);
    CHECK(names(watched.view.brokers) == Names{"b1:8082"});
}

TEST_CASE("a node is the same in capitals, with a dot at the end, and as a long IPv6 address") {
    Watched watched;
    watched.view = test::configured_druid(
        {.brokers = {"http://Broker1:8082", "http://b2.example:8082", "http://[fd00::3]:8082"}},
        defaults);
    const auto changes = watched.hear({announced("BROKER", "broker1", 8082),
                                       announced("BROKER", "b2.example.", 8082),
                                       announced("BROKER", "fd00:0:0:0:0:0:0:3", 8082)});
    CHECK(changes.empty());
    CHECK(changes.names_compared);
}

TEST_CASE("nobody is added while a name is still looked up") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://b1:8082"}}, defaults);
    std::optional<bool> same;
    watched.same_host = [&](const auto& a, const auto& b) {
        return a == b ? std::optional(true) : same;
    };
    CHECK(!watched.hear({announced("BROKER", "b1.example", 8082)}).names_compared);
    CHECK(names(watched.view.brokers) == Names{"b1:8082"});
    same = true;
    CHECK(watched.hear({announced("BROKER", "b1.example", 8082)}).names_compared);
    CHECK(names(watched.view.brokers) == Names{"b1:8082"});
}

TEST_CASE("a Service that leads to announced Brokers is no Broker of its own") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://service:80"}}, defaults);
    broker_of(watched, "service:80").ready.record(yes(start));
    const std::vector all{announced("BROKER", "b1", 8082), announced("BROKER", "b2", 8082)};
    CHECK(!watched.hear(all).names_compared);
    CHECK(watched.view.brokers.size() == 3);

    broker_of(watched, "b1:8082").ready.record(yes(start));
    CHECK(!watched.hear(all).names_compared);
    broker_of(watched, "b2:8082").ready.record(yes(start));
    const auto changes = watched.hear(all);
    CHECK(changes.names_compared);
    CHECK(changes.forgotten == Names{"service:80"});
    CHECK(names(watched.view.brokers) == Names{"b1:8082", "b2:8082"});
    REQUIRE(watched.view.aliases.size() == 1);
    CHECK(watched.view.aliases.front().node == "service:80");
    CHECK(watched.hear(all).empty());
}

TEST_CASE("a Service may still lead to announced Brokers if the agent had no time to ask it") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://service:80"}}, defaults);
    broker_of(watched, "service:80").ready.record(yes(start));
    const std::vector all{announced("BROKER", "b1", 8082), announced("BROKER", "b2", 8082)};
    CHECK(!watched.hear(all, start + 6s).names_compared);  // its answer is too old by now
    CHECK(watched.view.brokers.size() == 1);
    broker_of(watched, "service:80").ready.record(yes(start + 7s));
    watched.hear(all, start + 7s);
    CHECK(watched.view.brokers.size() == 3);
}

TEST_CASE("a Service that is slow at first may still lead to announced Brokers") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://service:80"}}, defaults);
    const std::vector all{announced("BROKER", "b1", 8082), announced("BROKER", "b2", 8082)};
    fail(broker_of(watched, "service:80"), Reason::timed_out, start);
    CHECK(!watched.hear(all).names_compared);

    SECTION("it answers at last") {
        broker_of(watched, "service:80").ready.record(yes(start + 2s));
        watched.hear(all, start + 2s);
        for (const auto* name : {"b1:8082", "b2:8082"}) {
            broker_of(watched, name).ready.record(yes(start + 2s));
        }
        fail(broker_of(watched, "service:80"), Reason::timed_out, start + 3s);
        CHECK(!watched.hear(all, start + 3s).names_compared);
        broker_of(watched, "service:80").ready.record(yes(start + 4s));
        CHECK(watched.hear(all, start + 4s).names_compared);
        CHECK(names(watched.view.brokers) == Names{"b1:8082", "b2:8082"});
    }
    SECTION("it never answers, so it counts as a Broker that is down") {
        const auto later = start + slow_for;
        fail(broker_of(watched, "service:80"), Reason::timed_out, later);
        CHECK(watched.hear(all, later).names_compared);
        CHECK(names(watched.view.brokers) == Names{"service:80", "b1:8082", "b2:8082"});
    }
}

TEST_CASE("a node that was announced is itself, also once its announcement is gone") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://b1:8082"}}, defaults);
    watched.hear({announced("BROKER", "b1", 8082)});
    watched.view.brokers.front().ready.record(yes(start));
    watched.hear({announced("BROKER", "b2", 8082)});
    CHECK(!watched.view.brokers.front().may_be_another);
    CHECK(watched.view.brokers.size() == 2);
}

TEST_CASE("an address that a master had before may be another's now") {
    Watched watched;
    watched.view = test::configured_druid({.coordinators = {"http://m-0:8081"}}, defaults);
    std::string address = "10.0.0.1";
    watched.same_host = [&](const auto& a, const auto& b) {
        return a == b || (a == "m-0" && b == address);
    };
    auto& master = watched.view.masters.front();
    watched.hear({announced("COORDINATOR", "10.0.0.1", 8081)});
    CHECK(master.is_called("10.0.0.1:8081"));
    address = "10.0.0.2";
    watched.hear({announced("COORDINATOR", "10.0.0.2", 8081)});
    CHECK(master.is_called("10.0.0.2:8081"));
    CHECK(!master.is_called("10.0.0.1:8081"));
}

TEST_CASE("a Broker that hangs while it is tried out is down, if others answer by their names") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://service:80"}}, defaults);
    watched.view.brokers.front().ready.record(yes(start));
    const std::vector all{announced("BROKER", "b1", 8082), announced("BROKER", "b2", 8082)};
    watched.hear(all);
    broker_of(watched, "b1:8082").ready.record(yes(start));
    refuse(broker_of(watched, "b2:8082"), start);
    watched.hear(all);
    watched.hear(all);
    CHECK(names(watched.view.brokers) == Names{"b1:8082", "b2:8082"});
}

TEST_CASE("a Broker that nobody announces stays a node beside one that is announced") {
    Watched watched;
    watched.view =
        test::configured_druid({.brokers = {"http://b1:8082", "http://b2:8082"}}, defaults);
    for (auto& broker : watched.view.brokers) broker.ready.record(yes(start));
    CHECK(watched.hear({announced("BROKER", "b1", 8082)}).empty());
    CHECK(watched.view.aliases.empty());
}

TEST_CASE("a name with the addresses of several processes is none of them") {
    Watched watched;
    watched.view = test::configured_druid({.coordinators = {"http://masters:8081"}}, defaults);
    watched.same_host = [](const auto& a, const auto& b) { return a == b || a == "masters"; };
    watched.hear(
        {announced("COORDINATOR", "10.0.0.1", 8081), announced("COORDINATOR", "10.0.0.2", 8081)});
    CHECK(names(watched.view.masters) == Names{"10.0.0.1:8081", "10.0.0.2:8081"});
    REQUIRE(watched.view.aliases.size() == 1);
    CHECK(watched.view.aliases.front().leads_to == Names{"10.0.0.1:8081", "10.0.0.2:8081"});
}

TEST_CASE("a name that gets a second address leaves both processes in view") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://brokers:8082"}}, defaults);
    bool has_both = false;
    watched.same_host = [&](const auto& a, const auto& b) {
        return a == b || (a == "brokers" && (has_both || b == "10.0.0.1"));
    };
    const std::vector all{announced("BROKER", "10.0.0.1", 8082),
                          announced("BROKER", "10.0.0.2", 8082)};
    watched.hear(all);
    has_both = true;
    watched.hear(all, start + 30s);
    CHECK(names(watched.view.brokers) == Names{"10.0.0.2:8082", "10.0.0.1:8082"});
}

TEST_CASE("where announced Brokers can't be reached, the configured addresses are the Brokers") {
    Watched watched;
    watched.view =
        test::configured_druid({.brokers = {"http://host:9001", "http://host:9002"}}, defaults);
    for (auto& broker : watched.view.brokers) broker.ready.record(yes(start));
    const std::vector all{announced("BROKER", "172.18.0.3", 8082),
                          announced("BROKER", "172.18.0.4", 8082)};
    watched.hear(all);
    CHECK(watched.view.brokers.size() == 4);
    refuse(broker_of(watched, "172.18.0.3:8082"), start);
    refuse(broker_of(watched, "172.18.0.4:8082"), start);
    CHECK(watched.hear(all).names_compared);
    CHECK(names(watched.view.brokers) == Names{"host:9001", "host:9002"});
    CHECK(watched.hear(all).empty());
}

TEST_CASE("announced Brokers that are slow at first are not out of reach") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://service:80"}}, defaults);
    watched.view.brokers.front().ready.record(yes(start));
    const std::vector all{announced("BROKER", "b1", 8082), announced("BROKER", "b2", 8082)};
    watched.hear(all);
    for (const auto* name : {"b1:8082", "b2:8082"}) {
        fail(broker_of(watched, name), Reason::timed_out, start + 1s);
    }
    watched.view.brokers.front().ready.record(yes(start + 1s));
    CHECK(!watched.hear(all, start + 1s).names_compared);
    CHECK(watched.view.brokers.size() == 3);

    const auto later = start + 1s + slow_for;
    for (const auto* name : {"b1:8082", "b2:8082"}) {
        fail(broker_of(watched, name), Reason::timed_out, later);
    }
    watched.view.brokers.front().ready.record(yes(later));
    CHECK(watched.hear(all, later).names_compared);
    CHECK(names(watched.view.brokers) == Names{"service:80"});
}

TEST_CASE("announced Brokers are not out of reach if their Service was silent, too") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://service:80"}}, defaults);
    watched.view.brokers.front().ready.record(yes(start));
    const std::vector all{announced("BROKER", "b1", 8082), announced("BROKER", "b2", 8082)};
    watched.hear(all);
    const auto later = start + 1s + slow_for;
    for (const auto time : {start + 1s, later}) {
        for (auto& broker : watched.view.brokers) fail(broker, Reason::timed_out, time);
    }
    CHECK(watched.hear(all, later).names_compared);  // the alerts about this silence do not wait
    broker_of(watched, "service:80").ready.record(yes(later + 1s));
    CHECK(!watched.hear(all, later + 1s).names_compared);
    REQUIRE(watched.view.brokers.size() == 3);

    SECTION("they answer again") {
        for (auto& broker : watched.view.brokers) broker.ready.record(yes(later + 2s));
        watched.hear(all, later + 2s);
        CHECK(names(watched.view.brokers) == Names{"b1:8082", "b2:8082"});
    }
    SECTION("only the Service answers again") {
        broker_of(watched, "service:80").ready.record(yes(later + slow_for));
        CHECK(watched.hear(all, later + slow_for).names_compared);
        CHECK(names(watched.view.brokers) == Names{"service:80"});
    }
}

TEST_CASE("announced Brokers are not out of reach while their names are looked up") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://service:80"}}, defaults);
    watched.view.brokers.front().ready.record(yes(start));
    bool is_looked_up = false;
    watched.same_host = [&](const auto& a, const auto& b) -> std::optional<bool> {
        if (a == b) return true;
        return is_looked_up ? std::optional(false) : std::nullopt;
    };
    const std::vector all{announced("BROKER", "b1", 8082), announced("BROKER", "b2", 8082)};
    watched.hear(all);
    for (auto& broker : watched.view.brokers) {
        if (!broker.configured) fail(broker, Reason::unreachable, start + 2s);
    }
    CHECK(!watched.hear(all, start + 2s).names_compared);
    is_looked_up = true;
    watched.view.brokers.front().ready.record(yes(start + 5s));
    watched.hear(all, start + 5s);
    CHECK(watched.view.brokers.size() == 3);

    // The next look-up may fail, too.
    for (auto& broker : watched.view.brokers) {
        if (!broker.configured) fail(broker, Reason::unreachable, start + 7s);
    }
    watched.hear(all, start + 7s);
    CHECK(watched.view.brokers.size() == 3);
}

TEST_CASE("a process that was too busy for its first answer is not out of reach for ever") {
    Watched watched;
    watched.view = test::configured_druid({.brokers = {"http://service:80"}}, defaults);
    watched.view.brokers.front().ready.record(yes(start));
    const std::vector all{announced("BROKER", "b1", 8082), announced("BROKER", "b2", 8082)};
    watched.hear(all);
    refuse(broker_of(watched, "b1:8082"), start);
    refuse(broker_of(watched, "b2:8082"), start);
    watched.hear(all);
    REQUIRE(names(watched.view.brokers) == Names{"service:80"});
    watched.view.out_of_reach = {"b2:8082"};  // b1 has answered meanwhile
    watched.hear(all);
    broker_of(watched, "b1:8082").ready.record(yes(start));
    watched.hear(all);
    broker_of(watched, "b2:8082").ready.record(yes(start));
    watched.hear(all);
    watched.hear(all);
    CHECK(names(watched.view.brokers) == Names{"b1:8082", "b2:8082"});
}

TEST_CASE("two configured addresses of one process are one node") {
    const auto view = test::configured_druid(
        {.coordinators = {"http://m1:8081", "http://m1.example:8081"}}, defaults);
    const auto changes =
        find_doubles(view, [](const auto& a, const auto& b) { return a == "m1" || a == b; });
    CHECK(changes.forgotten == Names{"m1.example:8081"});
    CHECK(changes.aliases.front().leads_to == Names{"m1:8081"});
}

TEST_CASE("one master by two names, one for each role, is one node with both roles") {
    Watched watched;
    watched.view = test::configured_druid(
        {.coordinators = {"http://m1:8081"}, .overlords = {"http://10.0.0.1:8081"}}, defaults);
    const auto changes = find_doubles(watched.view, [](const auto&, const auto&) { return true; });
    change(watched.view, changes);
    CHECK(names(watched.view.masters) == Names{"m1:8081"});
    CHECK(watched.view.masters.front().role(Role::overlord));
}

TEST_CASE("hosts that a proxy tells apart by their names are different processes") {
    const auto doubles = [](const char* one, const char* other) {
        const auto view = test::configured_druid({.brokers = {one, other}}, defaults);
        return find_doubles(view, [](const auto&, const auto&) { return true; }).forgotten.size();
    };
    CHECK(doubles("https://b1.example", "https://b2.example") == 0);
    CHECK(doubles("http://b1.example:8082", "http://b2.example:8082") == 1);
    CHECK(doubles("https://b1", "https://b1.example") == 1);
    CHECK(doubles("https://b1.example", "https://10.0.0.1") == 1);
}

TEST_CASE("that a leader is known by another name from now on is no failover") {
    Watched watched;
    watched.view = test::configured_druid({.coordinators = {"http://service:80"}}, defaults);
    auto& service = watched.view.masters.front();
    watched.view.record_claim(service, Role::coordinator, yes(start));
    watched.view.record_claim(service, Role::overlord, yes(start));
    service.properties.record({{start, {}}, {start, {}}, Trigger::poll, DruidProperties{}});
    const std::vector all{announced("COORDINATOR", "m1", 8081), announced("OVERLORD", "m1", 8081)};
    watched.hear(all);
    auto& leader = watched.view.masters.back();
    REQUIRE(leader.node == "m1:8081");
    answer(leader, watched.view, start);
    watched.hear(all);
    CHECK(names(watched.view.masters) == Names{"m1:8081"});
    watched.view.record_claim(watched.view.masters.front(), Role::coordinator, yes(start + 1s));
    CHECK(watched.view.history_of(Role::coordinator).failovers.empty());
}

TEST_CASE("an address that leads to two masters in turn is neither, and makes no failover") {
    Watched watched;
    auto& view = watched.view;
    view = test::configured_druid({.coordinators = {"http://service:80"}}, defaults);
    const auto lead = [&](Master& master, Monotonic now) {
        for (const auto role : both_roles) view.record_claim(master, role, yes(now));
    };
    const std::vector all{announced("COORDINATOR", "m1", 8081), announced("OVERLORD", "m1", 8081),
                          announced("COORDINATOR", "m2", 8081), announced("OVERLORD", "m2", 8081)};
    auto& service = view.masters.front();
    answer(service, view, start);
    lead(service, start + 1s);
    service.own_name = "m1:8081";
    watched.hear(all, start + 1s);
    REQUIRE(names(view.masters) == Names{"service:80", "m1:8081", "m2:8081"});

    answer(service, view, start + 2s);
    service.own_name = "m2:8081";
    lead(*std::next(view.masters.begin()), start + 2s);
    answer(view.masters.back(), view, start + 2s);
    REQUIRE(view.history_of(Role::coordinator).failovers.size() == 1);
    watched.hear(all, start + 2s);
    CHECK(names(view.masters) == Names{"m1:8081", "m2:8081"});
    REQUIRE(view.aliases.size() == 1);
    CHECK(view.aliases.front().node == "service:80");
    CHECK(view.history_of(Role::coordinator).leader == "m1:8081");
    CHECK(view.history_of(Role::coordinator).failovers.empty());
}

TEST_CASE("an announcement without a port is nobody's") {
    Watched watched;
    CHECK(watched.hear({announced("BROKER", "b1", -1)}).empty());
}

TEST_CASE("an address of several masters stays unclear while only their leader is announced") {
    Watched watched;
    watched.view = test::configured_druid({.coordinators = {"http://service:80"}}, defaults);
    auto& service = watched.view.masters.front();
    service.own_name = "m2:8081";  // its question about the name went to the standby
    watched.hear_a_part({announced("COORDINATOR", "m1", 8081)});
    CHECK(service.may_be_another);
    watched.hear({announced("COORDINATOR", "m1", 8081)});
    CHECK(!service.may_be_another);
    watched.hear({announced("COORDINATOR", "m1", 8081), announced("COORDINATOR", "m2", 8081)});
    CHECK(service.may_be_another);
}

TEST_CASE("an address of several masters stays until another master has each of its roles") {
    Watched watched;
    watched.view = test::configured_druid({.coordinators = {"http://service:8081"}}, defaults);
    auto& masters = watched.view.masters;
    answer(masters.front(), watched.view, start);
    masters.front().own_name = "m1:8081";
    watched.hear_a_part({announced("OVERLORD", "m1", 8081)});
    answer(masters.back(), watched.view, start);
    CHECK(!watched.hear_a_part({announced("OVERLORD", "m1", 8081)}).names_compared);
    CHECK(names(masters) == Names{"service:8081", "m1:8081"});
    watched.hear_a_part({announced("OVERLORD", "m1", 8081), announced("COORDINATOR", "m1", 8081)});
    CHECK(
        watched
            .hear_a_part({announced("OVERLORD", "m1", 8081), announced("COORDINATOR", "m1", 8081)})
            .names_compared);
    CHECK(names(masters) == Names{"m1:8081"});
    CHECK(masters.front().role(Role::coordinator));
}

TEST_CASE("a combined master replaces the one that went, although it announces role by role") {
    Watched watched;
    const auto both = [](const char* host) {
        return std::vector{announced("COORDINATOR", host, 8081), announced("OVERLORD", host, 8081)};
    };
    watched.hear(both("10.0.0.2"));
    answer(watched.view.masters.front(), watched.view, start + 1s);
    watched.hear({}, start + 1s);
    watched.hear({announced("COORDINATOR", "10.0.0.9", 8081)}, start + 40s);
    watched.hear(both("10.0.0.9"), start + 40s + 10ms);
    watched.hear(both("10.0.0.9"), start + 70s);
    CHECK(names(watched.view.masters) == Names{"10.0.0.9:8081"});
}

TEST_CASE("a pod that starts before the old one ends replaces it, and only this one") {
    Watched watched;
    const auto broker = [](const char* host) { return announced("BROKER", host, 8082); };
    const auto end = [&](const char* node, Monotonic at, std::vector<Announcement> left) {
        broker_of(watched, node).ready.record(yes(at));
        watched.hear(left, at);
        refuse(broker_of(watched, node), at + 2s);
        watched.hear(left, at + 30s);
    };
    watched.hear({broker("10.0.0.1"), broker("10.0.0.2")});
    watched.hear({broker("10.0.0.1"), broker("10.0.0.2"), broker("10.0.0.3")}, start + 60s);
    end("10.0.0.1:8082", start + 120s, {broker("10.0.0.2"), broker("10.0.0.3")});
    CHECK(names(watched.view.brokers) == Names{"10.0.0.2:8082", "10.0.0.3:8082"});
    end("10.0.0.2:8082", start + 180s, {broker("10.0.0.3")});
    CHECK(names(watched.view.brokers) == Names{"10.0.0.2:8082", "10.0.0.3:8082"});
}

TEST_CASE("a standby that is known later than the leader has not replaced it") {
    Watched watched;
    watched.view.knows_all_masters = false;
    watched.hear_a_part({announced("COORDINATOR", "m1", 8081)});
    const std::vector both{announced("COORDINATOR", "m1", 8081),
                           announced("COORDINATOR", "m2", 8081)};
    watched.hear(both, start + 1s);
    watched.view.knows_all_masters = true;
    answer(watched.view.masters.front(), watched.view, start + 60s);
    watched.hear({both.back()}, start + 61s);
    watched.hear({both.back()}, start + 2min);
    CHECK(names(watched.view.masters) == Names{"m1:8081", "m2:8081"});
}

TEST_CASE(
    "a pod is also replaced if the Coordinator's list shows some seconds later that it ended") {
    Watched watched;
    auto old = announced("BROKER", "10.0.0.1", 8082);
    auto next = announced("BROKER", "10.0.0.2", 8082);
    const auto list = [&](std::vector<Announcement> all, milliseconds at) {
        watched.take({.processes = std::move(all)}, start + at);
    };
    const auto names_if_gone_at = [&](milliseconds listed_at) {
        watched = {};
        list({old}, 0s);
        list({old, next}, 30s);
        broker_of(watched, "10.0.0.1:8082").ready.record(yes(start + 31s));
        fail(broker_of(watched, "10.0.0.1:8082"), Reason::timed_out, start + 32s);
        list({next}, listed_at);
        return names(watched.view.brokers);
    };
    CHECK(names_if_gone_at(40s) == Names{"10.0.0.2:8082"});
    CHECK(names_if_gone_at(52s) == Names{"10.0.0.1:8082", "10.0.0.2:8082"});  // it crashed

    // DNS tells no services, and may be late by a minute.
    old.service.clear();
    next.service.clear();
    CHECK(names_if_gone_at(90s) == Names{"10.0.0.2:8082"});
}

TEST_CASE("a node that ended normally is forgotten after a while, if one other does the same") {
    Watched watched;
    const auto b1 = announced("BROKER", "b1", 8082);
    watched.hear({b1, announced("BROKER", "b2", 8082)});
    watched.hear({b1}, start + 1s);
    refuse(broker_of(watched, "b2:8082"), start + 2s);
    const auto later = start + 1s + forgotten_after;
    watched.hear({b1}, later);
    CHECK(watched.view.brokers.size() == 2);
    broker_of(watched, "b1:8082").ready.record(yes(later));
    watched.hear({b1}, later);
    CHECK(names(watched.view.brokers) == Names{"b1:8082"});
}

TEST_CASE("a process that crashed is not replaced by one that was there before") {
    Watched watched;
    const auto old = announced("BROKER", "10.0.0.1", 8082);
    const auto next = announced("BROKER", "10.0.0.2", 8082);
    watched.hear({old});
    watched.hear({old, next}, start + 60s);
    broker_of(watched, "10.0.0.1:8082").ready.record(yes(start + 90s));
    refuse(broker_of(watched, "10.0.0.1:8082"), start + 92s);
    watched.hear({next}, start + 120s);
    CHECK(watched.view.brokers.size() == 2);
}

}  // namespace test_discovery
