#include "agent/watch/data_cluster.hpp"
#include "alerting/runbooks.hpp"

namespace test_data {

using namespace druidwatch;
using test::DataCluster;
using test::load;
using Alerts = std::set<std::string>;
namespace checks = cluster::checks;

namespace {

const std::string lost = "historical SegmentsUnavailable";
const std::string not_loaded = "coordinator SegmentsUnavailable";
const std::string few_copies = "historical SegmentsUnderReplicated";
const std::string down = "historical NodeDown";

/// Publishes segments in changing numbers, so that one is always waiting. `servers` load them.
void ingest(DataCluster& druid, const std::set<std::string>& servers) {
    druid.each_step = [&druid, servers] {
        if (druid.time % 140s == 0s) {
            for (auto& segment : druid.segments) {
                if (segment.servers.empty()) segment.servers = servers;
            }
        }
        if (druid.time % 20s == 0s) druid.segments.emplace_back();
    };
}

}  // namespace

TEST_CASE("the loss of the only replica pages within 30 s, also with stale numbers") {
    const auto how = GENERATE(as<std::string>(), "kill", "freeze", "stop");
    const auto when = GENERATE(as<std::string>(), "calm", "paused", "elected");
    CAPTURE(how, when);
    DataCluster druid(1);
    druid.pass(1min);
    CHECK(druid.headroom() == 0);
    CHECK(druid.part() == "proved");
    druid.config.is_paused = when == "paused";
    if (when == "elected") druid.elect();
    how == "stop" ? druid.stop(1)
                  : druid.crash(1, how == "kill" ? Reason::refused : Reason::timed_out);
    druid.pass(30s);
    CHECK(druid.firing()[lost] ==
          "Segments of events (66.6 % loaded) are unavailable. They were on the Historical "
          "h1:8083. Queries now return less data, without an error.");
    CHECK(druid.fired.contains(down) == (how != "stop"));
    CHECK(druid.headroom() == -1);
    druid.pass(3min);
    CHECK(druid.firing().contains(lost));
    druid.start(1);
    druid.pass(20s);
    CHECK(druid.firing().empty());
    CHECK(druid.part() == "proved");
}

TEST_CASE("the alert counts segments, and never rows") {
    DataCluster druid(1);
    druid.pass(1min);
    druid.stop(0);
    druid.pass(3min);
    CHECK(druid.firing()[lost].contains("events (10 unavailable, 66.6 % loaded)"));
    CHECK(!druid.firing()[lost].contains("rows"));
}

TEST_CASE("the alert outlasts a restart of the agent, and ends when others have the segments") {
    DataCluster druid(1);
    druid.pass(1min);
    druid.stop(0);
    druid.pass(1min);
    if (GENERATE(false, true)) druid.restart_agent();
    druid.pass(2min);
    CHECK(druid.firing().contains(lost));
    for (auto& segment : druid.segments) segment.servers = {"h1:8083"};
    druid.pass(15s);
    CHECK(druid.firing().empty());
}

TEST_CASE("without any Historical, a new agent pages, unless there is no data") {
    DataCluster druid(1, 1);
    druid.stop(0);
    const bool has_data = GENERATE(true, false);
    if (!has_data) druid.segments.clear();
    druid.pass(25s);
    CHECK(druid.firing()[lost].starts_with("No Historical is left.") == has_data);
    CHECK(druid.part() == (has_data ? "broken" : "proved"));
}

TEST_CASE("segments that stay in deep storage are no fault, and hide no loss") {
    DataCluster druid(1);
    druid.rules = {load({{"hot", 1}}, false), load({})};
    druid.segments.resize(60, {.rule = 1});
    druid.pass(17min);
    CHECK(druid.fired.empty());
    CHECK(druid.part() == "proved");
    druid.config.is_paused = true;
    druid.stop(0);
    druid.pass(30s);
    CHECK(druid.fired == Alerts{lost});

    DataCluster cold(0, 1);
    cold.rules = {load({})};
    cold.stop(0);
    cold.pass(1min);
    CHECK(cold.part() == "proved");
}

TEST_CASE("a rolling restart during steady ingestion raises nothing") {
    DataCluster druid(2);
    ingest(druid, {"h0:8083", "h1:8083"});
    for (int minute = 0; minute < 17; ++minute) {
        druid.pass(1min);
        CHECK(druid.part() == "proved");
    }
    druid.config.is_paused = GENERATE(false, true);
    for (int i = 0; i < 3; ++i) {
        druid.stop(i);
        druid.pass(3min);
        druid.start(i);
        druid.pass(45s);
    }
    CHECK(druid.fired.empty());
    druid.stop(0);
    druid.stop(1);
    druid.pass(30s);
    CHECK(druid.fired == Alerts{lost});
}

TEST_CASE("if nothing is loaded, that is told within six minutes of the leader's runs") {
    DataCluster druid(2);
    druid.pass(1min);
    const bool is_new = GENERATE(false, true);
    if (is_new) druid.elect();
    druid.segments.emplace_back();
    druid.pass(3min);
    CHECK(druid.fired.empty());
    druid.pass(is_new ? 9min : 3min);
    CHECK(druid.fired == Alerts{not_loaded});
    CHECK(druid.part() == "unknown");

    druid.segments.erase(druid.segments.begin());  // retention drops a segment
    druid.segments.emplace_back();
    druid.pass(5min);
    CHECK(druid.firing().contains(not_loaded));
    druid.segments.resize(29);
    druid.pass(2min);
    CHECK(druid.firing().empty());
}

TEST_CASE("the sizes are read at once after a drop, and not when a Historical leaves") {
    DataCluster druid(2);
    druid.count_takes = 200ms;
    druid.pass(2min);
    const auto before = druid.size_requests;
    CHECK(before == 1);
    druid.stop(0);
    druid.pass(1min);
    CHECK(druid.size_requests == before);
    druid.segments.resize(3);
    druid.pass(15s);
    CHECK(druid.size_requests == before + 1);
}

TEST_CASE("a rule that names a tier without Historicals is the cause, and no Historical is") {
    DataCluster druid(2);
    druid.pass(20min);
    druid.rules = {load({{"cold", 2}})};
    for (auto& segment : druid.segments) segment.servers.clear();
    druid.pass(8min);
    CHECK(!druid.fired.contains(lost));
    const auto cause = Catch::Contains(
        "A rule of events wants 2 replicas in the tier cold, which has no Historical. There is "
        "only the tier hot.");
    CHECK_THAT(druid.firing()["historical DataVanished"], cause);
    CHECK_THAT(druid.firing()[not_loaded], cause);
}

TEST_CASE("compaction raises nothing") {
    DataCluster druid(1);
    druid.pass(1min);
    druid.segments.resize(35);
    druid.pass(3min);
    druid.segments.assign(5, {{"h0:8083"}});
    druid.pass(1min);
    CHECK(druid.fired.empty());
    CHECK(druid.part() == "proved");
}

TEST_CASE("too few servers for the rule warn only if there were enough") {
    DataCluster one(2, 1);
    one.pass(17min);
    CHECK(one.fired.empty());
    CHECK(one.headroom() == 0);
    one.start(1);
    one.pass(15s);
    one.stop(0);
    one.pass(30s);
    CHECK(one.fired == Alerts{lost});  // the new server had no copies yet

    DataCluster two(2, 2);
    two.pass(1min);
    CHECK(two.headroom() == 1);
    two.stop(0);
    two.pass(20min);
    CHECK(two.fired == Alerts{few_copies});
    CHECK(two.headroom() == 0);
}

TEST_CASE("missing replicas warn only when their number in the tier no longer falls") {
    DataCluster druid(1, 2);
    druid.pass(1min);
    druid.rules = {load({{"hot", 2}})};
    druid.missing_in_newer_source = 130;
    druid.each_step = [&] {
        if (druid.time % 1min == 0s) *druid.missing_in_newer_source -= 4;
    };
    druid.pass(25min);
    CHECK(druid.fired.empty());

    druid.each_step = {};
    druid.pass(9min);
    CHECK_THAT(druid.firing()[few_copies], Catch::Contains("events (30 missing)"));

    *druid.missing_in_newer_source -= 4;
    druid.pass(2min);
    CHECK(druid.firing().empty());
}

TEST_CASE("with missing replicas, the headroom of three is unknown, and a loss pages") {
    const int copies = GENERATE(2, 3);
    DataCluster druid(copies);
    druid.pass(1min);
    CHECK(druid.headroom() == copies - 1);
    druid.segments.front().servers = {"h0:8083"};
    druid.pass(3min);
    CHECK(druid.headroom() == copies - 1);  // it may still be a hand-off
    druid.pass(4min);
    CHECK(druid.headroom() == (copies == 2 ? std::optional(0) : std::nullopt));
    druid.stop(0);
    druid.pass(30s);
    CHECK(druid.fired == Alerts{lost});
}

TEST_CASE("a dead Historical that Druid still lists has no replicas") {
    const int copies = GENERATE(1, 2);
    const auto how = GENERATE(Reason::timed_out, Reason::refused);
    DataCluster druid(copies);
    druid.pass(1min);
    druid.servers["h0:8083"].failure = how;
    druid.pass(5s);
    CHECK(druid.headroom() == 0);
    CHECK(druid.part() == (copies == 1 ? "unknown" : "proved"));
    // If it stays announced, it hangs, or a firewall refuses the agent.
    druid.pass(1min);
    CHECK(druid.fired ==
          (copies == 1 && how == Reason::timed_out ? Alerts{down, lost} : Alerts{down}));
}

TEST_CASE("a new server without broadcast segments is no fault") {
    DataCluster druid(3);
    druid.rules = {{cluster::Rule::Action::broadcast, true}};
    druid.pass(1min);
    druid.start(3);
    druid.stop(0);
    druid.pass(20min);
    CHECK(druid.fired.empty());
}

TEST_CASE("the counted replicas stay known while a new leader reads its rules") {
    DataCluster druid(2);
    druid.pass(3min);
    druid.elect();
    druid.has_read_rules = false;
    druid.pass(5s);
    druid.has_read_rules = true;
    druid.pass(10s);
    CHECK(druid.headroom() == 1);
}

TEST_CASE("a decommissioning server may go when it is empty, and not before") {
    DataCluster druid(1);
    ingest(druid, {"h1:8083"});
    druid.config.decommissioning = {"h0:8083"};
    druid.pass(90s);
    const bool is_drained = GENERATE(true, false);
    for (auto& segment : druid.segments) {
        if (is_drained && segment.servers.contains("h0:8083")) segment.servers = {"h2:8083"};
    }
    druid.pass(15s);
    druid.stop(0);
    druid.pass(1min);
    CHECK(druid.fired == (is_drained ? Alerts{} : Alerts{lost}));
}

TEST_CASE("a replica on a clone does not count") {
    DataCluster druid(2, 2);
    druid.config.clones = {"h1:8083"};
    druid.pass(1min);
    CHECK(druid.headroom() == 0);
    druid.stop(0);
    druid.pass(3min);
    CHECK(druid.firing().contains(lost));
}

TEST_CASE("the replicas in several tiers add up") {
    const cluster::ByDruidTier<cluster::TierSize> tiers{{"hot", {2, 1}}, {"cold", {5, 0}}};
    CHECK(replicas_left(load({{"hot", 2}, {"cold", 1}}), tiers) == 2);
    CHECK(replicas_left(load({{"cold", 1}}), tiers) == 1);
    CHECK(replicas_left(load({{"without_servers", 1}}), tiers) == 0);
}

TEST_CASE("without a permission the data is unknown, with the age of the count") {
    DataCluster druid(2);
    druid.pass(5s);
    druid.forbidden = {&checks::loaded_shares};
    druid.pass(2min);
    CHECK(druid.part() == "unknown");
    CHECK(!druid.headroom());
    CHECK(invariants::data::segments_lost({druid.state->view(), druid.now().mono})
              .text.contains("HTTP 403. The last count is 2 min"));
}

TEST_CASE("a loss pages also without the duties and the rules") {
    DataCluster druid(1);
    druid.forbidden = {&checks::duties, &checks::dynamic_config, &checks::rules};
    druid.pass(1min);
    CHECK(druid.part() == "proved");
    druid.stop(0);
    druid.pass(30s);
    CHECK(druid.fired == Alerts{lost});
}

TEST_CASE("a new Coordinator that has not read its servers yet pages nobody") {
    DataCluster druid(1);
    druid.pass(1min);
    druid.elect();
    for (auto& [name, server] : druid.servers) server.is_listed = false;
    druid.pass(2min);
    CHECK(druid.fired.empty());
    CHECK(druid.part() == "unknown");
    for (auto& [name, server] : druid.servers) server.is_announced = false;
    druid.pass(25s);
    CHECK(druid.fired == Alerts{lost});
}

TEST_CASE("Historicals that the agent never reaches raise nothing, but their loss does") {
    DataCluster druid(1);
    for (auto& [name, server] : druid.servers) server.failure = Reason::refused;
    druid.pass(2min);
    CHECK(druid.fired.empty());
    CHECK(druid.part() == "proved");
    druid.stop(0);
    druid.pass(30s);
    CHECK(druid.fired == Alerts{lost});
}

TEST_CASE("counts take at most 0.1 % of the time, and 1 % during a fault") {
    DataCluster druid(1);
    druid.count_takes = 100ms;
    druid.pass(2min);
    druid.counts = 0;
    druid.pass(20min);
    CHECK(druid.counts > 0);
    CHECK(druid.counts * druid.count_takes <= 20min / 1000.0);
    CHECK(druid.part() == "proved");
    druid.counts = 0;
    druid.stop(0);
    druid.pass(10min);
    CHECK(druid.counts * druid.count_takes <= 10min / 100.0);
    CHECK(druid.fired == Alerts{lost});
}

TEST_CASE("only an Overlord that has lost its workers pages") {
    DataCluster druid(2);
    druid.workers = GENERATE(as<std::optional<std::size_t>>(), std::nullopt, 0U);
    druid.pass(3min);
    CHECK(druid.fired.empty());
    druid.workers = 2;
    druid.pass(5s);
    druid.autoscales = GENERATE(false, true);
    druid.workers = 0;
    druid.elect();
    druid.pass(130s);
    CHECK(druid.firing().contains("overlord NoWorkers") == !druid.autoscales);
    druid.workers = 1;
    druid.pass(5s);
    CHECK(druid.firing().empty());
}

TEST_CASE("a new data source that is not loaded yet did not go with a Historical") {
    DataCluster druid(1);
    druid.pass(10s);
    auto data = *druid.druid().data;
    data.take(cluster::ServersSeen{}, druid.now());
    data.take(cluster::LoadedShares{{{"events", 50}, {"new", 0}}}, druid.now());
    CHECK(data.sources["events"].loss.is(cluster::Loss::State::lost));
    CHECK(data.sources["new"].loss.is(cluster::Loss::State::whole));
}

TEST_CASE("a smaller loss right after another one pages, too") {
    DataCluster druid(1);
    druid.segments.resize(40, {{"h0:8083"}});
    druid.pass(1min);
    druid.stop(0);
    druid.pass(1min);
    druid.start(0);
    druid.pass(GENERATE(0s, 5s));
    druid.stop(1);
    druid.pass(30s);
    CHECK(druid.firing()[lost].contains("h1:8083"));
}

TEST_CASE("a loss pages also if the last count showed more replicas") {
    DataCluster druid(2);
    druid.pass(70s);
    druid.segments.push_back({{"h0:8083"}});
    druid.stop(0);
    druid.pass(2min);
    CHECK(druid.fired.empty());
    const bool is_loaded_again = GENERATE(false, true);
    if (is_loaded_again) druid.segments.back().servers = {"h1:8083"};
    druid.pass(4min);
    CHECK(druid.fired == (is_loaded_again ? Alerts{} : Alerts{lost}));
}

TEST_CASE("the data lowers the headroom of the cluster only after a loss") {
    CHECK(invariants::lowest({{Tier::broker, 1}, {Tier::historical, 0}}) == 1);
    CHECK(invariants::lowest({{Tier::broker, 1}, {Tier::historical, {}}}) == 1);
    CHECK(invariants::lowest({{Tier::broker, 1}, {Tier::historical, -1}}) == -1);
}

TEST_CASE("a Historical that leaves again right after a freeze pages again") {
    DataCluster druid(1);
    druid.pass(1min);
    druid.crash(0, Reason::timed_out);
    druid.pass(GENERATE(60s, 65s, 70s, 75s));
    druid.start(0);
    while (druid.firing().contains(lost) && druid.time < 5min) druid.pass(5s);
    druid.stop(0);
    druid.pass(30s);
    CHECK(druid.firing().contains(lost));
}

TEST_CASE("a loss pages again if its Historical is back for only a few requests") {
    const int requests = GENERATE(range(1, 6));
    const auto lost_for = GENERATE(30s, 240s);
    const auto failure = GENERATE(as<std::optional<Reason>>(), std::nullopt, Reason::refused);
    CAPTURE(requests, lost_for, failure.has_value());
    DataCluster druid(1);
    for (auto& [name, server] : druid.servers) server.failure = failure;  // a firewall
    druid.pass(1min);
    druid.stop(0);
    druid.pass(lost_for);
    druid.servers["h0:8083"] = {.failure = failure};
    int left = requests;
    druid.before_data_check = [&] {
        if (left-- == 0) druid.stop(0);
    };
    while (left >= 0 && druid.time < 10min) druid.pass(5s);
    druid.pass(30s);
    CHECK(druid.firing().contains(lost));
}

TEST_CASE("a Historical that gets the only replicas back and leaves at once pages again") {
    DataCluster druid(1);
    druid.pass(1min);
    druid.crash(0, GENERATE(Reason::timed_out, Reason::refused));
    const auto before = druid.segments;
    for (auto& segment : druid.segments) {
        if (segment.servers.contains("h0:8083")) segment.servers = {"h1:8083"};
    }
    druid.pass(GENERATE(270s, 275s));
    druid.start(0);
    druid.segments = before;
    druid.pass(5s);
    druid.stop(0);
    druid.pass(30s);
    CHECK(druid.firing().contains(lost));
}

TEST_CASE("an election does not hold back the page for a loss") {
    DataCluster druid(1);
    druid.count_takes = GENERATE(0ms, 500ms);
    druid.pass(1min);
    druid.stop(0);
    for (int i = 0; i < 6; ++i) {
        druid.pass(5s);
        if (i < 2) druid.elect();
    }
    CHECK(druid.firing().contains(lost));
}

TEST_CASE("a loss pages also if the last share is of the loss before") {
    DataCluster druid(1);
    druid.count_takes = 1s;  // so the next share comes after the runs that end the loss
    druid.pass(3min);
    druid.stop(0);
    druid.pass(20s);
    REQUIRE(druid.firing().contains(lost));
    for (auto& segment : druid.segments) {
        if (segment.servers.contains("h0:8083")) segment.servers = {"h2:8083"};
    }
    const auto counted = druid.druid().data->counted_at->mono;
    while (druid.firing().contains(lost) && druid.time < 10min) druid.pass(5s);
    REQUIRE(druid.druid().data->counted_at->mono == counted);
    druid.stop(1);
    druid.pass(30s);
    CHECK(druid.firing()[lost].contains("h1:8083"));
}

TEST_CASE("the end of a loss changes no share that was measured") {
    cluster::DataState data;
    const Instant now{Monotonic{1h}, WallTime{1h}};
    const auto run = [&](const char* ended) {
        data.take(cluster::Duties{{{"HistoricalManagementDuties", 1min, ended}}}, now);
    };
    data.take(cluster::ServersSeen{.historicals = {"h0", "h1"}, .bytes = {1, 1}}, now);
    data.take(cluster::LoadedShares{{{"events", 100}}}, now);
    data.take(cluster::ServersSeen{.historicals = {"h1"}, .bytes = {1}}, now);
    data.take(cluster::LoadedShares{{{"events", 50}}}, now);
    REQUIRE(data.has_loss());
    for (const auto* ended : {"1", "2", "3"}) run(ended);
    data.take(cluster::UnavailableSegments{{{"events", 0}}}, now);
    CHECK(!data.has_loss());
    CHECK(data.sources["events"].percent == 50);
}

TEST_CASE("each tier of an alias has all replicas of the alias") {
    DataCluster druid(4, 4);
    druid.servers["h2:8083"].tier = druid.servers["h3:8083"].tier = "warm";
    druid.rules = {load({{"hot", 2}, {"warm", 2}})};
    druid.written_rules = {load({{"fast", 2}})};
    druid.config.aliases = {{"fast", {"hot", "warm"}}};
    druid.pass(1min);
    CHECK(druid.headroom() == 2);  // a tier has only two Historicals
    druid.crash(0, Reason::timed_out);
    druid.pass(20min);
    CHECK(druid.fired == Alerts{down, few_copies});
}

TEST_CASE("Druid 28 counts cold segments as unavailable, which is no fault and hides no loss") {
    DataCluster druid(1);
    druid.is_druid_28 = true;
    druid.rules = {load({{"hot", 1}}, false), load({})};
    druid.segments.resize(120, {.rule = 1});
    druid.pass(10s);
    CHECK(druid.part() == "proved");
    druid.pass(20min);
    CHECK(druid.fired.empty());
    druid.stop(0);
    druid.pass(30s);
    CHECK(druid.fired == Alerts{lost});
    druid.pass(10min);
    CHECK(druid.firing()[lost].contains("events (10 unavailable"));
}

TEST_CASE("a loss pages also if more segments were loaded since the last count") {
    DataCluster druid(1);
    druid.pass(2min);
    druid.segments.resize(60);
    while (druid.druid().data->sources.at("events").percent == 100 && druid.time < 10min)
        druid.pass(5s);
    druid.pass(15s);
    const auto load_on_h0 = [&](const std::set<std::string>& servers) {
        for (auto& segment : druid.segments) {
            if (segment.servers == servers) segment.servers = {"h0:8083"};
        }
    };
    load_on_h0({});
    druid.stop(1);
    druid.pass(1min);
    const bool is_loaded_again = GENERATE(false, true);
    if (is_loaded_again) load_on_h0({"h1:8083"});
    druid.pass(5min);
    CHECK(druid.fired == (is_loaded_again ? Alerts{} : Alerts{lost}));
}

TEST_CASE("a share that is not understood proves nothing, and hides no other loss") {
    DataCluster druid(1);
    druid.unreadable_sources = {"other"};
    druid.pass(1min);
    CHECK(druid.part() == "unknown");
    druid.stop(1);
    druid.pass(30s);
    CHECK(druid.firing().contains(lost));
}

TEST_CASE("a Historical that is replaced at a new address is no longer the node to start") {
    DataCluster druid(1);
    druid.pass(1min);
    druid.crash(1);
    druid.pass(1min);
    const auto alert = [&] {
        const auto alerts = druid.state->alerts();
        const auto found = std::ranges::find_if(alerts, [](const alerting::Alert& one) {
            return invariants::to_string({one.key.tier, one.key.name}) == lost;
        });
        REQUIRE(found != alerts.end());
        return *found;
    };
    CHECK(alert().nodes == std::vector<std::string>{"h1:8083"});
    CHECK(alerting::first_step(alert()).contains("Bring back"));
    druid.start(7);
    druid.pass(1min);
    CHECK(alert().description.contains("The Historicals run again, but have not loaded them yet."));
    CHECK(alert().nodes.empty());
    CHECK(alerting::first_step(alert()).contains("load the missing segments"));
}

}  // namespace test_data
