#include <random>

#include <fmt/ranges.h>

#include "stopping/list_budget.hpp"
#include "stopping/plan.hpp"
#include "stopping/stop.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_stop {

using namespace druidwatch;
using namespace stopping;
using test::Scene;

namespace {

using Names = std::vector<std::string>;

/// `joining`: it answers, but is not in the quorum or the latch, does not stream, or its segments
/// are unknown to a Broker.
enum class Health { well, dead, frozen, joining };

/// A cluster with its true state. It uses no code of the product to say what works.
struct Model {
    std::map<std::string, Names> tiers{};  ///< by prefix; the first node that is well leads
    std::map<std::string, Health> health{};
    std::vector<std::set<std::string>> segments{};  ///< who has each
    std::vector<std::set<std::string>> tasks{};
    int copies = 2;

    void add(const std::string& prefix, unsigned count) {
        for (unsigned i = 1; i <= count; ++i)
            health[tiers[prefix].emplace_back(prefix + std::to_string(i))] = Health::well;
    }
    Names well(const auto& nodes) const {
        Names found;
        std::ranges::copy_if(nodes, std::back_inserter(found),
                             [&](const auto& one) { return health.at(one) == Health::well; });
        return found;
    }
    Names well_in(const std::string& tier) const { return well(tiers.at(tier)); }
    bool has_quorum() const { return 2 * well_in("zk").size() > tiers.at("zk").size(); }

    std::set<std::string> what_works() const {
        std::set<std::string> works;
        if (has_quorum()) works.insert("quorum");
        if (health.at("pg1") == Health::well) works.insert("writes");
        if (has_quorum() && !well_in("m").empty()) works.insert("leader");
        if (!well_in("b").empty()) works.insert("queries");
        if (!well_in("b").empty() && !well_in("r").empty()) works.insert("routes");
        if (!well_in("w").empty()) works.insert("new tasks");
        for (const auto* all : {&segments, &tasks}) {
            for (const auto& holders : *all) {
                if (!well(holders).empty()) works.insert(fmt::format("{}", holders));
            }
        }
        return works;
    }
};

Model draw_model(std::mt19937& random, bool is_whole) {
    const auto below = [&](std::size_t limit) { return static_cast<unsigned>(random() % limit); };
    Model model{.copies = is_whole || below(3) > 0 ? 2 : 1};
    model.add("zk", 3 + 2 * below(2));
    for (const auto* tier : {"pg", "m", "b", "r", "h", "w"})
        model.add(tier, (is_whole ? 2 : 1) + below(3));
    for (int i = 0; i < 4; ++i) {
        for (const auto& [all, tier] : {std::pair{&model.segments, "h"}, {&model.tasks, "w"}}) {
            auto& holders = all->emplace_back();
            std::ranges::sample(model.tiers[tier], std::inserter(holders, holders.end()),
                                model.copies, random);
        }
    }
    for (auto& [name, health] : model.health) {
        if (!is_whole && below(6) == 0) health = static_cast<Health>(1 + below(3));
    }
    return model;
}

std::string label_of(const std::string& name) {
    return name[0] == 'h' || name[0] == 'w' ? name + ":1" : Scene::node(name);
}

/// What the agent learns about a model.
struct Seen {
    explicit Seen(Model its) : model(std::move(its)) {
        auto config = test::small_cluster();
        config.zookeeper->ensemble.clear();
        config.metadata_store = config::MetadataStore{};
        config.druid = config::Druid{};
        for (const auto& name : model.tiers["zk"])
            config.zookeeper->ensemble.push_back({name, 2181});
        for (const auto& name : model.tiers["pg"])
            config.metadata_store->nodes.push_back({.endpoint = {name, 5432}});
        for (const auto& [tier, urls] : {std::pair{"m", &config.druid->coordinators},
                                         {"b", &config.druid->brokers},
                                         {"r", &config.druid->routers}})
            std::ranges::transform(model.tiers[tier], std::back_inserter(*urls), Scene::url);
        scene.view() = cluster::empty_view(config, {}, scene.instant());
        for (const auto time : {1s, 2s}) {
            scene.at(time);
            for (const auto& [name, health] : model.health) {
                if (health == Health::dead || health == Health::frozen) {
                    fail(name, health == Health::dead ? Reason::refused : Reason::timed_out);
                } else {
                    answer(name, health == Health::well);
                }
            }
            for (const auto role : cluster::both_roles) scene.shows_latch(role, model.well_in("m"));
        }
        list_data();
    }

    void fail(const std::string& name, Reason reason) {
        if (name[0] == 'z')
            scene.fails_session(name, reason).fails_ruok(name, reason).fails_state(name, reason);
        if (name[0] == 'p') scene.fails_database(name, reason);
        if (name[0] == 'm') scene.fails_master(name, reason);
        if (name[0] == 'b') scene.fails_broker(name, reason);
        if (name[0] == 'r') scene.fails_router(name, reason);
    }

    void answer(const std::string& name, bool is_well) {
        using enum cluster::ServerMode;
        const auto leads = [&](const char* tier) {
            return is_well && model.has_quorum() && model.well_in(tier).front() == name;
        };
        if (name[0] == 'z' && is_well && model.has_quorum()) {
            scene.grants_session(name).says_state(name,
                                                  test::state_of(leads("zk") ? leader : follower));
        } else if (name[0] == 'z') {
            scene.fails_session(name, Reason::closed).says_state(name, test::state_of(not_serving));
        }
        if (name[0] == 'p')
            name == "pg1" && is_well
                ? scene.is_primary(name)
                : scene.is_standby(name, 0x3000000, is_well ? "streaming" : "");
        if (name[0] == 'm')
            leads("m") ? scene.leads_both(name).works(name) : scene.denies_both(name);
        if (name[0] == 'b') is_well ? scene.broker_serves(name) : scene.broker_not_ready(name);
        if (name[0] == 'r')
            is_well ? scene.checks_router(name).passes_query(name)
                    : scene.checks_router(name).fails_query_through(name, Reason::unavailable);
    }

    /// Coordinator and Overlord still list the nodes that have died.
    void list_data() {
        auto& segments = details.segments.edit();
        segments.sources = {"events"};
        segments.rules.chains["_default"] = {
            {.is_forever = true, .copies = {{"hot", model.copies}}}};
        Names servers;
        std::vector<std::int64_t> bytes;
        for (const auto& name : model.tiers["h"]) {
            const auto health = model.health[name];
            auto& server = details.servers.emplace_back(
                SegmentServer{label_of(name), "hot", 10, 20, health != Health::dead,
                              CopyOnWrite(std::vector<Copy>())});
            if (health == Health::frozen) server.is_ready.reset();
            for (std::size_t id = 0; id < model.segments.size(); ++id) {
                if (model.segments[id].contains(name)) server.copies.edit().push_back({id, 0, 0});
            }
            servers.push_back(server.name);
            bytes.push_back(health == Health::joining ? 5 : 10);
        }
        for (const auto& name : model.tiers["b"])
            segments.of_brokers[label_of(name)] = {.historicals = servers, .bytes = bytes};
        segments.index(details.servers, {});
        for (const auto& name : model.tiers["w"]) {
            auto& worker = details.workers.emplace_back(
                Worker{.node = label_of(name), .answers = model.health[name] == Health::well});
            for (const auto& holders : model.tasks) {
                if (holders.contains(name))
                    worker.task_groups.push_back(fmt::format("{}", holders));
            }
        }
    }

    Nodes nodes() const {
        return nodes_of(scene.view(), {.zones = {{"east", {"zk1", "zk2:2181"}}}}, details,
                        scene.now());
    }
    Answer ask(const std::string& query) const {
        const auto request = parse_request(query).value();
        return judge(scene.view(), details, chosen(nodes(), request, details), request,
                     scene.now());
    }

    Model model;
    Scene scene;
    Details details;
};

Model small_model() {
    Model model{.segments = {{"h1", "h2"}}, .tasks = {{"w1"}}};
    model.add("zk", 3);
    for (const auto* tier : {"pg", "m", "b", "r", "h", "w"}) model.add(tier, 2);
    return model;
}

}  // namespace

TEST_CASE("after a yes, the stop breaks nothing that worked") {
    std::map<Outcome, int> outcomes;
    for (unsigned seed = 0; seed < 300; ++seed) {
        std::mt19937 random(seed);
        const Seen seen(draw_model(random, false));
        for (int round = 0; round < 10; ++round) {
            Names stopped;
            std::ranges::sample(seen.model.health | std::views::keys, std::back_inserter(stopped),
                                1 + round % 4, random);
            const auto outcome =
                seen.ask(fmt::format("host={}", fmt::join(stopped, ","))).outcome();
            ++outcomes[outcome];
            auto after = seen.model;
            for (const auto& name : stopped) after.health[name] = Health::dead;
            CAPTURE(seed, stopped);
            if (outcome == Outcome::yes) REQUIRE(after.what_works() == seen.model.what_works());
        }
    }
    for (const auto outcome : {Outcome::yes, Outcome::not_now, Outcome::no, Outcome::unknown})
        CHECK(outcomes[outcome] > 100);
}

TEST_CASE("in a whole and redundant cluster each node may stop, but not by old answers") {
    for (unsigned seed = 0; seed < 20; ++seed) {
        std::mt19937 random(seed);
        Seen seen(draw_model(random, true));
        for (const auto& [name, health] : seen.model.health) {
            const auto query = "accept=failover&node=" + label_of(name);
            CAPTURE(seed, name);
            seen.scene.at(2s);
            REQUIRE_THAT(text_of(seen.ask(query)), Catch::StartsWith("Yes: you may stop " + name));
            seen.scene.at(1min);
            REQUIRE(seen.ask(query).outcome() == Outcome::unknown);
        }
    }
}

TEST_CASE("the answer says whether waiting can help") {
    for (const std::string tier : {"zk", "m", "b", "r", "h"}) {
        for (const auto health : {Health::dead, Health::joining, Health::frozen}) {
            auto model = small_model();
            model.health[tier + "2"] = health;
            CAPTURE(tier, health);
            CHECK(Seen(model).ask("host=" + tier + "1").outcome() ==
                  (health == Health::frozen ? Outcome::unknown : Outcome::not_now));
        }
        CHECK(Seen(small_model()).ask(fmt::format("host={0}1,{0}2", tier)).outcome() ==
              Outcome::no);
        CHECK(Seen(small_model()).ask("remove=true&host=" + tier + "2").outcome() == Outcome::no);
    }
    const Seen seen(small_model());
    CHECK(text_of(seen.ask("host=pg1")).contains("Switch over to a standby first."));
    CHECK(text_of(seen.ask("host=m1")).contains("Another Overlord takes over from m1:8081"));
    CHECK(text_of(seen.ask("zone=east")).contains("ZooKeeper would lose its quorum."));
    CHECK(seen.ask("host=w1").outcome() == Outcome::not_now);
}

TEST_CASE("what looks like a spare does not always count") {
    Seen seen(small_model());
    auto& segments = seen.details.segments.edit();
    SECTION("a copy that is to be dropped") {
        segments.lasting.clear();
        segments.index(seen.details.servers, {{"h2:1", {0}}});
        CHECK(seen.ask("host=h1&accept=single-copy").outcome() == Outcome::not_now);
    }
    SECTION("a proxy of the database on the same host") {
        seen.scene.view().metadata->endpoint = {.hosts = {{.node = "b1:6432"}}};
        CHECK(seen.ask("host=b1").outcome() == Outcome::no);
    }
    SECTION("a standby database during an election of Druid") {
        CHECK(seen.ask("host=pg1,m1&accept=failover").outcome() == Outcome::no);
        seen.scene.denies_both("m1");
        CHECK(seen.ask("host=pg1&accept=failover").outcome() == Outcome::not_now);
    }
    SECTION("a Coordinator without rules") {
        segments.rules = {};
        CHECK(seen.ask("host=h1&accept=single-copy").outcome() == Outcome::unknown);
    }
    SECTION("a rule that is not understood") {
        segments.rules.unreadable = {"events"};
        CHECK(seen.ask("host=h1&accept=single-copy").outcome() == Outcome::unknown);
    }
    SECTION("a clone") {
        segments.config.clones = {"h2:1"};
        CHECK(seen.ask("host=h1").outcome() == Outcome::no);
    }
    SECTION("the latch entry of a master's earlier process") {
        seen.scene.shows_latch(cluster::Role::overlord, {"m1", "m2", "m2"});
        CHECK(seen.ask("host=m1").outcome() == Outcome::not_now);
    }
    SECTION("a Broker that the load balancer does not use yet") {
        seen.details.behind_balancers["lb:80"] = {"b1:8082"};
        CHECK(seen.ask("host=b1").outcome() == Outcome::not_now);
    }
    SECTION("the only synchronous standby") {
        auto primary = test::primary_state("pg1", 0x3000000, 1);
        primary.synchronous = {.configured = true, .acknowledging = 1};
        seen.scene.says_database("pg1", primary);
        CHECK(text_of(seen.ask("host=pg2")).contains("Commits would wait"));
    }
}

TEST_CASE("a plan has Druid's order, zone by zone, leaders last, and no two copies in one step") {
    auto model = small_model();
    model.tiers.erase("h");
    model.add("h", 6);
    const Seen seen(model);
    std::string order;
    for (const auto& step :
         plan_restart(seen.scene.view(), seen.details, seen.nodes(), {}, seen.scene.now())) {
        for (const auto& node : step.answer.nodes) order += node.substr(0, node.find(':'));
        order += ' ';
    }
    CHECK(order == "h1 h2h3 h4h5 h6 w1 w2 b1 b2 r1 r2 m2 m1 zk3 zk2 zk1 pg2 pg1 ");
}

TEST_CASE("a list of segments counts only if it is whole") {
    const std::string_view list =
        R"(["A_Z_\"b_2024-01-01T18:00:00.000Z_2024-01-01T19:00:00.000Z_v_1", "c_2024-01-01T18:00:00.000Z_x"])";
    Names sources;
    for (std::size_t length = 0; length <= list.size(); ++length) {
        SegmentListParser parser(sources);
        for (const auto& byte : list.substr(0, length)) parser.take({&byte, 1});
        const auto copies = std::move(parser).finish(sources);
        REQUIRE(copies.has_value() == (length == list.size()));
    }
    CHECK(sources == Names{"A_Z_\"b", "c"});
}

TEST_CASE("a request with a mistake is refused") {
    for (const auto* query :
         {"", "node=", "node=a,,b", "node=a&hots=b", "node=a&accept=all", "plan=true&host=a"})
        CHECK(!parse_request(query));
    CHECK(parse_request("node=a&node=b%2Cc")->nodes == Names{"a", "b", "c"});
}

TEST_CASE("long lists take 0.7 % of the Coordinator's time, after an advance of an hour") {
    const bool is_historical_away = GENERATE(false, true);
    ListBudget budget;
    std::vector<long> minutes;
    for (seconds at = 1h; at < 2h; at += 10s) {
        if (budget.pause(Monotonic(at), is_historical_away) > 0s) continue;
        budget.spend(4s, Monotonic(at + 4s));
        minutes.push_back((at - 1h) / 1min);
    }
    CHECK(minutes == (is_historical_away
                          ? std::vector<long>{0, 7, 17, 27, 37, 47, 57}
                          : std::vector<long>{0, 0, 0, 0, 0, 0, 1, 10, 20, 30, 40, 50}));
}

}  // namespace test_stop
