#include <random>

#include "alerting/webhooks/chat_message.hpp"
#include "alerting/webhooks/stored_alert.hpp"
#include "alerting/webhooks/webhook_request.hpp"
#include "incidents/report_json.hpp"
#include "incidents/timeline.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"
#include "watch/part_recorder.hpp"
#include "watch/stored_report.hpp"

// From the parts and alerts of snapshots to the history on disk, the report and the chat.

namespace test_incidents {

using namespace druidwatch;
using namespace druidwatch::alerting;
using enum history::PartState;
using incidents::ReportQuery;
using invariants::Severity;

namespace {

enum Part : std::size_t { zookeeper, metadata, coordinator, overlord, queries, data, ingestion };

const WallTime midnight = std::chrono::sys_days(std::chrono::year(2027) / 1 / 2);

struct OnCall {
    Instant now{Monotonic(1h), midnight};
    watch::ClusterSnapshot cluster;
    test::TemporaryFolder folder;
    std::optional<history::HistoryWriter> archive;
    watch::PartRecorder recorder;
    WebhookOutbox outbox;
    SendResult answer;
    std::string last_text;
    std::multiset<std::string> all_clears;  ///< the ids of their incidents

    OnCall() {
        cluster.view.name = "eu";
        for (const auto name : history::part_names) cluster.health.parts.push_back({name, proved});
        archive.emplace(history::HistorySettings{config::Storage{.path = folder.path()}, "a", "1"},
                        [] { return Instant{{}, midnight}; });
        start();
    }

    void start() {
        recorder = {};
        recorder.resume(watch::read_report(*archive, {now.wall - 1h, now.wall}, now.wall));
        outbox = {};
        outbox.configure(
            outbox_settings({.settings = {.format = config::WebhookFormat::slack}}, {}));
    }

    void restart() {
        const auto open = outbox.open_alerts("eu");
        start();
        for (const auto& one : open)
            outbox.restore(parse_stored_alert(to_document({"url", one}), {}).value().open);
    }

    void set(Part part, history::PartState state) { cluster.health.parts[part].state = state; }

    Alert& fire(Tier tier, const std::string& name) {
        const auto& row = *invariants::find({tier, name});
        return cluster.alerts.emplace_back(Alert{.key = {"eu", tier, name, ""},
                                                 .severity = row.severity,
                                                 .state = AlertState::firing,
                                                 .violated_since = now.wall,
                                                 .firing_since = now.wall,
                                                 .summary = row.summary,
                                                 .nodes = {"b1", "<!here>"}});
    }
    void end(std::string_view name) {
        std::erase_if(cluster.alerts, [&](const Alert& one) { return one.key.name == name; });
    }
    void lose_brokers() {
        set(queries, broken);
        fire(Tier::broker, "NoneServing");
    }
    void repair_brokers() {
        set(queries, proved);
        end("NoneServing");
    }

    /// The first word of each message that arrives in this time.
    std::string during(seconds time, seconds step = 1s) {
        std::string words;
        for (const auto until = now.mono + time; now.mono < until; now = now + step) {
            archive->record(recorder.new_events({.taken = now, .clusters = {cluster}}));
            outbox.update("eu", cluster.alerts, {}, now.mono, recorder.incident_of("eu"));
            const auto message = outbox.take(now.mono);
            if (!message) continue;
            outbox.report(*message, answer, now.mono);
            if (answer.outcome != SendResult::Outcome::delivered) continue;
            last_text =
                chat_text(config::WebhookFormat::slack, *message, {.external_url = "http://w"});
            words += last_text.substr(1, last_text.find(']'));
            for (const auto& alert : message->news) {
                if (alert.news && alert.state == AlertState::resolved)
                    all_clears.insert(alert.news->incident.id());
            }
        }
        return words;
    }

    incidents::ClusterReport report(seconds from = 0s, seconds to = 1h) const {
        auto found = watch::read_report(*archive, {midnight + from, midnight + to}, now.wall);
        REQUIRE(!found.from_memory);
        return found.clusters.at("eu");
    }
};

}  // namespace

TEST_CASE_METHOD(OnCall, "a chat gets what users lose, the nodes, a link, and one all-clear") {
    lose_brokers();
    CHECK(during(6s) == "[FIRING]");
    CHECK(last_text.contains("Effect on users: Queries fail.\nNodes: `‹!here›, b1`"));
    CHECK(last_text.contains("\nFirst: "));
    CHECK(last_text.contains("<http://w/?incident=eu-20270102T000000Z#eu|Timeline>"));
    restart();
    CHECK(during(114s).empty());
    repair_brokers();
    set(queries, unknown);
    CHECK(during(1min).empty());
    set(queries, proved);
    CHECK(during(10min) == "[RESOLVED]");
    CHECK(last_text.contains("over after 3 min."));
    CHECK(last_text.contains("queries for 2 min."));
}

TEST_CASE_METHOD(OnCall, "a part that stays unknown gets no all-clear") {
    lose_brokers();
    during(1min);
    repair_brokers();
    set(queries, unknown);
    CHECK(during(20min) == "[UPDATE][CLOSED]");
    const auto incident = report().incidents.at(0).incident();
    CHECK(!incident.is_end_proved);
    CHECK(incident.duration == 1min);
}

TEST_CASE_METHOD(OnCall, "a loss that an operator accepts gets no all-clear") {
    set(data, broken);
    fire(Tier::historical, "DataVanished");
    CHECK(during(1min) == "[FIRING]");
    cluster.alerts.front().state = AlertState::resolved;
    cluster.alerts.front().basis = Basis::accepted;
    set(data, proved);
    CHECK(during(10min) == "[CLOSED]");
    CHECK(last_text.contains("What was lost is not back."));
}

TEST_CASE_METHOD(OnCall, "an incident that lasts hides no outage, also not the same one again") {
    set(ingestion, broken);
    fire(Tier::overlord, "IngestionStopped");
    CHECK(during(1min) == "[FIRING]");
    for (int i = 0; i < 2; ++i) {
        lose_brokers();
        CHECK(during(6s) == "[UPDATE]");
        CHECK(last_text.starts_with("*[UPDATE] eu: No Broker serves."));
        repair_brokers();
        CHECK(during(1min) == "[UPDATE]");
        CHECK(!last_text.contains("Queries fail"));
    }
}

TEST_CASE_METHOD(OnCall, "an update has the effect of the new fault, unless that fault has ended") {
    set(overlord, broken);
    fire(Tier::overlord, "NoLeader");
    during(1min);
    end("NoLeader");
    auto& second = fire(Tier::overlord, "MultipleLeaders");
    during(2s);
    SECTION("it lasts") {
        CHECK(during(1min) == "[UPDATE]");
        CHECK(last_text.contains("Effect on users: Tasks may fail"));
    }
    SECTION("it ends at once") {}
    second.over.emplace();
    set(overlord, proved);
    CHECK(during(5min) == "[RESOLVED]");
    CHECK(report().incidents.at(0).incident().impacts.at(0).text.starts_with(
        "New tasks can't start"));
}

TEST_CASE_METHOD(OnCall, "the warnings of one fault end in one message") {
    fire(Tier::zookeeper, "MemberDown");
    fire(Tier::zookeeper, "QuorumAtRisk");
    CHECK(during(1min) == "[FIRING]");
    end("MemberDown");
    CHECK(during(20s).empty());
    SECTION("the other one ends") { end("QuorumAtRisk"); }
    SECTION("the other one stays") { CHECK(during(38s).empty()); }
    CHECK(during(5s) == "[RESOLVED]");
    CHECK(last_text.contains("DruidHaMemberDown"));
}

TEST_CASE_METHOD(OnCall, "warnings wait for the end of a critical incident") {
    fire(Tier::metadata, "ReplicationLag");
    CHECK(during(1min) == "[FIRING]");
    lose_brokers();
    fire(Tier::zookeeper, "QuorumAtRisk");
    fire(Tier::overlord, "FailoverSlow");
    CHECK(during(1min) == "[FIRING]");
    end("ReplicationLag");
    CHECK(during(1min) == "[ENDED]");
    SECTION("it ends") {
        repair_brokers();
        CHECK(during(1min) == "[RESOLVED]");
        CHECK(last_text.contains("Open warnings: "));
    }
    SECTION("it lasts") { CHECK(during(27min).empty()); }
    CHECK(during(2min) == "[FIRING]");
    CHECK(last_text.contains("DruidHaQuorumAtRisk"));
    CHECK(!last_text.contains("DruidHaFailoverSlow"));
}

TEST_CASE_METHOD(OnCall, "a chat that was down gets the current state of an incident") {
    lose_brokers();
    answer.outcome = SendResult::Outcome::uncertain;
    during(1min);
    restart();
    answer = {};
    CHECK(during(1min) == "[FIRING]");
    repair_brokers();
    answer.outcome = SendResult::Outcome::not_delivered;
    during(2min);
    answer = {};
    SECTION("after a restart") { restart(); }
    SECTION("another part has broken") {
        set(overlord, broken);
        CHECK(during(1min).empty());
        set(overlord, proved);
    }
    CHECK(during(2min) == "[RESOLVED]");
}

TEST_CASE_METHOD(
    OnCall, "a chat that works again knows whether an incident is open, and gets nothing twice") {
    std::mt19937 random(GENERATE(1U, 2U, 3U));
    bool is_broken = false;
    std::string words = "[RESOLVED]" + during(1s);
    for (int round = 0; round < 12; ++round) {
        for (int change = 0; change < 5; ++change) {
            if (random() % 2 == 0)
                std::exchange(is_broken, !is_broken) ? repair_brokers() : lose_brokers();
            if (random() % 4 == 0) restart();
            answer.outcome = random() % 2 == 0 ? SendResult::Outcome::delivered
                                               : SendResult::Outcome::not_delivered;
            const auto told = during(seconds(1 + random() % 50));
            REQUIRE_FALSE((is_broken && told.contains("RESOLVED")));
            words += told;
        }
        answer = {};
        words += during(70s);
        REQUIRE(words.ends_with("[RESOLVED]") == !is_broken);
        restart();
        REQUIRE(during(40s).empty());
    }
    REQUIRE(!all_clears.empty());
    CHECK(std::ranges::adjacent_find(all_clears) == all_clears.end());
}

TEST_CASE_METHOD(OnCall, "a clock that jumps by a week makes no incident longer") {
    lose_brokers();
    during(1min);
    now.wall += 7 * 24h;
    during(1min);
    repair_brokers();
    during(1min);
    CHECK(report().incidents.at(0).incident().duration == 2min);
}

TEST_CASE_METHOD(OnCall, "only proved time is available, and each second has one state") {
    during(10min);
    lose_brokers();
    during(1min);
    now = now + 5min;  // without CPU time
    set(queries, unknown);
    end("NoneServing");
    during(2min);
    cluster.in_maintenance.set(queries);
    during(3min);
    const auto part =
        availability_json(
            watch::read_report(*archive, {midnight + 1min, midnight + 21min}, now.wall))
            .at("clusters")
            .at_pointer("/0/parts/queries");
    CHECK(part.at("proved_seconds") == 540.0);
    CHECK(part.at("broken_seconds") == 59.0);
    CHECK(part.at("unrecorded_seconds") == 301.0);
    CHECK(part.at("unknown_seconds") == 120.0);
    CHECK(part.at("maintenance_seconds") == 180.0);
    CHECK(part.at("availability_of_recorded") == 540.0 / 719);
    CHECK(part.at("availability_of_period") == 540.0 / 1020);
}

TEST_CASE_METHOD(
    OnCall, "a stopped stream counts from its last progress, but not before the agent's start") {
    const auto [ago, counted] = GENERATE(std::pair(3min, 3min), std::pair(8min, 5min));
    during(4min);
    set(ingestion, unknown);
    during(1min);
    set(ingestion, broken);
    fire(Tier::ingestion, "IngestionStopped").violated_since -= ago;
    during(1min);
    auto found = report();
    CHECK(found.parts[ingestion].times[broken] == counted + 1min);
    CHECK(found.parts[ingestion].times[proved] == 5min - counted);
    CHECK(found.incidents.at(0).incident().began == midnight + 5min - counted);
    CHECK(found.incidents.at(0).incident().impacts.at(0).broken_for == counted + 1min);
}

TEST_CASE_METHOD(OnCall,
                 "a part that is not watched has no availability, and an unknown part has 0") {
    set(ingestion, unknown);
    set(data, unknown);
    during(1s);
    set(ingestion, not_watched);
    during(1min);
    const boost::json::value all =
        availability_json(watch::read_report(*archive, {midnight, now.wall}, now.wall));
    CHECK(all.at_pointer("/clusters/0/parts/ingestion/availability_of_recorded").is_null());
    CHECK(all.at_pointer("/clusters/0/parts/data/availability_of_recorded") == 0.0);
}

TEST_CASE_METHOD(OnCall, "a report of an hour has the whole of a long incident") {
    lose_brokers();
    during(14h, 10s);
    repair_brokers();
    during(1min);
    auto found = report(12h + 30min, 13h + 30min);
    CHECK(found.parts[queries].times[broken] == 1h);
    CHECK(found.parts[data].times[proved] == 1h);
    CHECK(found.incidents.at(0).incident().impacts.at(0).broken_for == 14h);
    CHECK(report(14h + 1s, 15h).incidents.empty());
    CHECK(archive->find({.from = midnight + 1s, .to = now.wall}).events.empty());
}

TEST_CASE_METHOD(OnCall, "the time of a removed cluster is unrecorded, and its incident ends") {
    lose_brokers();
    during(1min);
    archive->record(recorder.new_events({.taken = now}));
    now = now + 1h;
    auto found = report();
    CHECK(found.parts[queries].times[unrecorded] == 59min);
    CHECK(found.incidents.at(0).incident().ended == midnight + 1min);
}

TEST_CASE_METHOD(OnCall,
                 "a window covers only the parts that it names, while they are not proved") {
    lose_brokers();
    set(overlord, unknown);
    const auto covered = [&](const LabelSet& match) {
        return watch::parts_in_maintenance("eu", cluster.health, cluster.alerts,
                                           {{.match = match}});
    };
    CHECK(covered({{"druid_cluster", "us"}}).none());
    CHECK(covered({{"tier", "master"}}) == 1U << overlord);
    cluster.alerts.front().in_maintenance = true;
    CHECK(covered({{"alertname", "DruidHaNoneServing"}}) == 1U << queries);
    fire(Tier::balancer, "Down");
    CHECK(covered({{"tier", "broker"}}).none());
}

TEST_CASE_METHOD(OnCall, "a chat is reminded of a critical incident every four hours") {
    lose_brokers();
    fire(Tier::agent, "TargetUnknown");
    CHECK(during(1min) == "[FIRING]");
    CHECK(during(3h + 58min, 10s) == "[FIRING]");  // the warning, which gets no reminder
    CHECK(during(2min) == "[REMINDER]");
    CHECK(last_text.contains("No Broker serves."));
    CHECK(last_text.contains("First:"));
    SECTION("the fault lasts") { CHECK(during(8h + 1min, 10s) == "[REMINDER][REMINDER]"); }
    SECTION("a window covers it for a time") {
        cluster.alerts.front().in_maintenance = true;
        cluster.in_maintenance.set(queries);
        CHECK(during(9h, 10s).empty());
        cluster.alerts.front().in_maintenance = false;
        cluster.in_maintenance.reset();
        CHECK(during(1min) == "[REMINDER]");
    }
    SECTION("the operator wants none") {
        outbox.configure(outbox_settings(
            {.settings = {.format = config::WebhookFormat::slack, .repeat_interval = 0s}}, {}));
        CHECK(during(9h, 10s).empty());
    }
    SECTION("a reminder that has failed does not follow the repair") {
        answer = {SendResult::Outcome::not_delivered};
        CHECK(during(4h + 1min, 10s).empty());
        repair_brokers();
        during(1min);
        answer = {};
        CHECK(during(1min) == "[RESOLVED]");
    }
}

TEST_CASE_METHOD(OnCall, "a fault just after an all-clear is told as soon as at any other time") {
    lose_brokers();
    CHECK(during(1min) == "[FIRING]");
    repair_brokers();
    CHECK(during(32s) == "[RESOLVED]");
    const std::string name = GENERATE("NoStandby", "FailoverSlow");
    fire(Tier::overlord, name);
    CHECK(during(7s) == "[FIRING]");
    CHECK(last_text.contains(name));
}

TEST_CASE_METHOD(OnCall, "a warning that has waited gets no message if its fault is over by then") {
    lose_brokers();
    fire(Tier::metadata, "NewConnectionsFail");
    CHECK(during(1min) == "[FIRING]");
    repair_brokers();
    auto& warning = cluster.alerts.front();
    warning.over = FaultEnd{now.wall, now.wall + 5min, true};
    CHECK(during(4min) == "[RESOLVED]");
    warning.over.reset();
    CHECK(during(2s) == "[FIRING]");
}

TEST_CASE_METHOD(OnCall,
                 "an incident that is over before its first message gets only the all-clear") {
    set(overlord, broken);
    auto& alert = fire(Tier::overlord, "MultipleLeaders");
    CHECK(during(3s).empty());
    set(overlord, proved);
    alert.over = FaultEnd{now.wall, now.wall + 5min};
    SECTION("it stays over") {
        CHECK(during(5min) == "[RESOLVED]");
        CHECK(last_text.contains("The incident is over after 3 s"));
        CHECK(last_text.contains("Two Overlords lead at once."));
    }
    SECTION("it returns") {
        CHECK(during(10s).empty());
        set(overlord, broken);
        alert.over.reset();
        CHECK(during(2s) == "[FIRING]");
    }
}

TEST_CASE_METHOD(OnCall,
                 "an outage is told at once if its cause is over before the first message") {
    set(overlord, broken);
    fire(Tier::overlord, "NoLeader");
    auto& cause = fire(Tier::master, "NoneServing");
    CHECK(during(3s).empty());
    cause.over = FaultEnd{now.wall, now.wall + 5s};
    CHECK(during(4s) == "[FIRING]");
    CHECK(last_text.contains("No Overlord leads."));
}

TEST_CASE_METHOD(OnCall, "an outage that came and went lasts from its first to its last failure") {
    during(1min);
    const auto first_failure = now;
    during(10s);
    set(queries, broken);  // one of the stalls violates the rule
    during(5s);
    set(queries, proved);
    during(25s);
    lose_brokers();
    auto& series = cluster.alerts.back().series;
    series = analysis::Series{first_failure.mono, first_failure.mono + 40s};
    CHECK(during(20s) == "[FIRING]");
    series = analysis::Series{first_failure.mono, now.mono};
    CHECK(during(20s).empty());
    series =
        analysis::Series{first_failure.mono, first_failure.mono + 1min, first_failure.wall + 1min};
    CHECK(during(1min) == "[UPDATE]");
    CHECK(last_text.contains("eu is recovering."));
    CHECK(last_text.contains("Requests have worked since 2027-01-02 00:02:00 UTC."));

    auto lasted = 60s;
    SECTION("nothing else happens") { during(30s); }
    SECTION("another fault comes meanwhile") {
        fire(Tier::broker, "DataQueriesFail");
        during(2s);
        end("DataQueriesFail");
        during(28s);
        lasted = 141s;
    }
    SECTION("only its alert has shown the part") {
        end("NoneServing");
        set(queries, not_watched);
        during(1min);
        CHECK(report().parts[queries].times[broken] == lasted);
        return;
    }
    SECTION("the proof of the end is missing for a minute") {
        end("NoneServing");
        set(queries, unknown);
        during(1min);
        repair_brokers();
        during(1min);
        CHECK(report().parts[queries].times.seconds_of(broken) == 140);
        return;
    }
    repair_brokers();
    CHECK(during(1min) == "[RESOLVED]");
    CHECK(last_text.contains("The incident is over after " + human(lasted)));
    CHECK(last_text.contains("queries for " + human(lasted)));
    auto found = report();
    CHECK(found.parts[queries].times[broken] == lasted);
    REQUIRE(found.incidents.size() == 1);
    const auto& incident = found.incidents.front().incident();
    CHECK(incident.began == first_failure.wall);
    CHECK(incident.ended == first_failure.wall + lasted);
    CHECK(incident.impacts.front().broken_for == lasted);
}

TEST_CASE("a small fault that has ended does not date the outage that follows") {
    OnCall story;
    story.set(queries, broken);
    story.fire(Tier::broker, "NoneServing").state = AlertState::pending;
    story.during(3s);
    story.repair_brokers();
    story.during(20s);
    const auto [part, tier, name] = GENERATE(std::tuple(metadata, Tier::metadata, "NoPrimary"),
                                             std::tuple(queries, Tier::broker, "NoneServing"));
    story.set(part, broken);
    story.fire(tier, name).state = AlertState::pending;
    story.during(GENERATE(0s, 5s));
    story.cluster.alerts.back().state = AlertState::firing;
    CHECK(story.during(60s) == "[FIRING]");
    CHECK(story.last_text.contains("The incident began at 2027-01-02 00:00:23 UTC."));

    const auto incidents = story.report().incidents;
    REQUIRE(incidents.size() == 2);
    CHECK(incidents[0].incident().duration == 3s);
    CHECK(incidents[0].incident().severity == Severity::info);
    CHECK(incidents[1].incident().id() == "eu-20270102T000023Z");
    CHECK(incidents[1].incident().impacts.size() == 1);
}

TEST_CASE("a small fault stays in the incident if the next part was in doubt all along") {
    OnCall story;
    story.set(data, unknown);
    story.set(queries, broken);
    story.fire(Tier::broker, "DataQueriesFail").state = AlertState::pending;
    story.during(20s);
    story.set(queries, proved);
    story.end("DataQueriesFail");
    story.during(5s);
    story.set(data, broken);
    story.fire(Tier::historical, "SegmentsUnavailable");
    story.during(60s);
    CHECK(story.report().incidents.size() == 1);
}

TEST_CASE("an incident with two faults tells each, and has the title of the worse one") {
    OnCall story;
    story.set(zookeeper, broken);
    story.fire(Tier::zookeeper, "QuorumLost").nodes = {"zk1", "zk2"};
    story.during(30s);
    story.set(zookeeper, proved);
    story.end("QuorumLost");
    story.set(overlord, broken);
    story.fire(Tier::overlord, "MultipleLeaders").nodes = {"m2"};
    story.during(7min);
    story.set(overlord, proved);
    story.end("MultipleLeaders");
    CHECK(story.during(2min) == "[RESOLVED]");
    CHECK(story.last_text.contains(
        "For 7 min: Two Overlords lead at once. Tasks may fail, and queries may lack data.\n"
        "Nodes: `m2`\nFor 30 s: ZooKeeper can't write."));

    const auto incident = story.report().incidents.at(0).incident();
    CHECK(incident.title() == "Two Overlords lead at once.");
    const auto faults = incident.own_faults();
    REQUIRE(faults.size() == 2);
    CHECK(faults[0].fault.nodes == std::vector<std::string>{"zk1", "zk2"});
    CHECK(faults[1].began == midnight + 30s);
    CHECK(faults[1].ended == midnight + 450s);
}

TEST_CASE("a consequence that outlasts its cause for a moment does not give the title") {
    OnCall story;
    story.set(zookeeper, broken);
    story.set(overlord, broken);
    story.fire(Tier::zookeeper, "QuorumLost");
    story.fire(Tier::overlord, "NoLeader").probable_cause = "zookeeper QuorumLost";
    story.during(20s);
    story.set(zookeeper, proved);
    story.end("QuorumLost");
    story.cluster.alerts.front().probable_cause.clear();
    story.during(40s);
    const auto incident = story.report().incidents.at(0).incident();
    CHECK(incident.title() == "ZooKeeper can't write.");
    CHECK(incident.own_faults().size() == 1);
}

TEST_CASE("a failover has the title of its longest fault, also if others explain that") {
    OnCall story;
    story.set(coordinator, broken);
    auto& no_leader = story.fire(Tier::coordinator, "NoLeader");
    no_leader.state = AlertState::pending;
    no_leader.probable_cause = "master NodeDown";
    story.during(27s);
    story.fire(Tier::coordinator, "LeaderNotInitialized").state = AlertState::pending;
    story.during(2s);
    const auto incident = story.report().incidents.at(0).incident();
    CHECK(incident.title() == "No Coordinator leads.");
    CHECK(incident.own_faults().size() == 1);
}

TEST_CASE("a timeline begins before its incident, and goes on until the nodes are back") {
    using enum druidwatch::cluster::Change::Action;
    OnCall story;
    const auto record = [&](const char* node, auto action) {
        const auto at = story.now.wall;
        story.archive->record(
            {{at, "eu", "broker",
              druidwatch::cluster::Change{.at = at, .action = action, .subject = node}}});
    };
    for (const auto* node : {"h1", "h2"}) {
        record(node, stopped);
        story.during(1min);
        record(node, started);
    }
    story.during(10min);
    record("zk1", stopped);
    story.during(6s);
    story.lose_brokers();
    story.during(1min);
    story.repair_brokers();
    story.during(3h, 10s);
    record("r1", started);
    record("zk1", started);

    const auto began = midnight + 726s;
    const auto report = watch::read_report(
        *story.archive, {began, began + 1s, ReportQuery::Content::timeline}, story.now.wall);
    const auto& cluster = report.clusters.at("eu");
    std::string texts;
    for (const auto& entry : timeline_of(cluster.incidents.at(0).incident(), cluster))
        texts += entry.text + ' ';
    CHECK(texts ==
          "2 processes were restarted (h1, h2). zk1 stopped. Broken: queries. Proved to work: "
          "queries. zk1 started. ");
}

}  // namespace test_incidents
