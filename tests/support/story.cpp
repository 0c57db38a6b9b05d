#include "support/story.hpp"

#include <map>

#include "alerting/alert_inputs.hpp"
#include "watch/health.hpp"

namespace druidwatch::test {
namespace {

constexpr std::array answer_bounds{0.01, 0.1, 1.0};
constexpr std::array failover_bounds{1.0, 10.0, 60.0};

using cluster::Role;

void nothing_new(Scene& scene, seconds at) {
    if (at == 0s) {
        scene.all_is_well();
    } else {
        scene.again();
    }
    auto& router = scene.view().druid->routers.front();
    router.healthy.record(
        {.asked = scene.instant() + -1ms, .answered = scene.instant(), .answer = true});
}

/// As in Druid 33: m2 has lost its entry in the latch, and leads all the same.
void two_overlords(Scene& scene, seconds at) {
    nothing_new(scene, at);
    if (at < story_breaks) return;
    scene.shows_latch(Role::overlord, {"m1"}).leads("m1", Role::overlord);
    scene.at(at + 200ms).leads("m2", Role::overlord);
    scene.at(at + 400ms).leads("m1", Role::overlord);
    scene.answers_as_leader("m2", Role::overlord, {cluster::LeaderRequest::Status::answered, {}});
}

/// The second Overlord leads for 20 s. The alert stays open for minutes after that.
void two_overlords_repaired(Scene& scene, seconds at) {
    if (at < story_breaks + 20s) return two_overlords(scene, at);
    scene.all_is_well();
}

void quorum_goes(Scene& scene, seconds at) {
    nothing_new(scene, at);
    if (at < story_breaks) return;
    for (const auto* member : {"zk2", "zk3"}) {
        scene.fails_session(member, Reason::refused)
            .fails_ruok(member, Reason::refused)
            .fails_state(member, Reason::refused);
    }
    scene.fails_session("zk1", Reason::closed)
        .says_state("zk1", state_of(cluster::ServerMode::not_serving))
        .hides_latches()
        .denies_both("m1")
        .denies_both("m2");
}

template <class T>
void fall_silent(cluster::ObservationHistory<T>& history, const Scene& scene) {
    const Failure silence{Reason::timed_out, "question", "", "timed_out"};
    history.record({.asked = scene.instant(),
                    .answered = scene.instant(),
                    .answer = std::unexpected(silence)});
}

void all_silent(Scene& scene, seconds at) {
    if (at < story_breaks) return nothing_new(scene, at);
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.fails_session(member, Reason::timed_out)
            .fails_ruok(member, Reason::timed_out)
            .fails_state(member, Reason::timed_out);
    }
    scene.hides_latches();
    for (const auto* node : {"pg1", "pg2"}) scene.fails_database(node, Reason::timed_out);
    scene.fails_endpoint(Reason::timed_out);
    for (const auto* master : {"m1", "m2"}) scene.fails_master(master, Reason::timed_out);
    fall_silent(scene.view().druid->routers.front().healthy, scene);
    for (const auto* broker : {"b1", "b2"}) {
        scene.fails_broker(broker, Reason::timed_out).fails_query(broker, Reason::timed_out);
    }
    scene.fails_balancer(Reason::timed_out);
    // `Scene` has no functions that let these two checks fail.
    for (auto& member : scene.view().zookeeper->members) fall_silent(member.membership, scene);
    for (auto& master : scene.view().druid->masters) {
        for (const auto role : cluster::both_roles) fall_silent(master.role(role)->leader, scene);
    }
}

/// No member answers, and no connection is refused. This happens if hosts are frozen or packets are
/// dropped.
void silent_zookeeper(Scene& scene, seconds at) {
    nothing_new(scene, at);
    if (at < story_breaks) return;
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.fails_session(member, Reason::timed_out)
            .fails_ruok(member, Reason::timed_out)
            .fails_state(member, Reason::timed_out);
    }
    scene.hides_latches();
    for (auto& member : scene.view().zookeeper->members) fall_silent(member.membership, scene);
}

void silent_broker(Scene& scene, seconds at) {
    nothing_new(scene, at);
    if (at < story_breaks) return;
    scene.fails_broker("b2", Reason::timed_out).fails_query("b2", Reason::timed_out);
}

/// One member refuses `conf`, because its whitelist does not have it.
void conf_is_refused(Scene& scene, seconds at) {
    nothing_new(scene, at);
    scene.view().zookeeper->members.back().membership.record(
        {.asked = scene.instant(),
         .answered = scene.instant(),
         .answer =
             std::unexpected(Failure{Reason::not_allowed, "conf", "zk3:2181",
                                     "not whitelisted: add conf to 4lw.commands.whitelist"})});
}

/// Three supervisors: one reads, one has only old offsets, and one is suspended.
void stream_is_stopped(Scene& scene, seconds at) {
    nothing_new(scene, at);
    auto& druid = *scene.view().druid;
    for (const std::string id : {"clicks", "orders", "views"}) {
        druid.ingestion.edit().take({.id = id,
                                     .data_source = id,
                                     .state = "RUNNING",
                                     .is_suspended = id == "views",
                                     .offsets_age = id == "orders" ? 4min + at : 0s,
                                     .partitions = {{"0", "7"}}},
                                    {druid.masters.front().node, {}, false}, {}, scene.instant());
    }
}

/// A supervisor reads its stream, but its tasks publish nothing.
void rows_are_not_published(Scene& scene, seconds at) {
    nothing_new(scene, at);
    auto& druid = *scene.view().druid;
    auto& ingestion = druid.ingestion.edit();
    ingestion.take({.id = "clicks",
                    .data_source = "clicks",
                    .state = "RUNNING",
                    .offsets_age = 0s,
                    .partitions = {{"0", "7"}}},
                   {druid.masters.front().node, {}, false}, {}, scene.instant());
    ingestion.remember_failed_publishing("clicks", scene.now());
}

/// The tasks read half of the new rows of a stream. Of two workers, one is disabled.
void stream_lags(Scene& scene, seconds at) {
    nothing_new(scene, at);
    constexpr std::string_view workers = R"([
        {"worker": {"host": "w1:8091", "capacity": 4, "version": "0"}, "currCapacityUsed": 1},
        {"worker": {"host": "w2:8091", "capacity": 4, "version": ""}, "currCapacityUsed": 0}])";
    scene.answers_as_leader("m1", Role::overlord,
                            cluster::parse_leader_request(200, workers, "").value());
    if (at % 15s != 0s) return;
    const auto rows = 100 * at.count();
    auto& druid = *scene.view().druid;
    druid.ingestion.edit().take({.id = "views",
                                 .data_source = "views",
                                 .state = "RUNNING",
                                 .offsets_age = 0s,
                                 .partitions = {{"0", std::to_string(rows), rows, true}}},
                                {druid.masters.front().node, {}, false}, {}, scene.instant());
}

/// One certificate ends in a week, and three Historicals are 80 % full.
void early_warnings(Scene& scene, seconds at) {
    nothing_new(scene, at);
    const std::int64_t end = (scene.view().started.wall + 7 * 24h).time_since_epoch() / 1s;
    scene.view().certificates.edit().ends = {{"m1:8081", false, end, end},
                                             {"m2:8081", false, 2 * end}};
    auto& data = scene.view().druid->data.edit();
    data.sources["events"].rules = {{.is_forever = true, .copies = {{"hot", 2}}}};
    for (const auto* name : {"h1:8083", "h2:8083", "h3:8083"})
        data.servers[name] = {
            .tier = "hot", .bytes = 800'000'000'000, .max_bytes = 1'000'000'000'000};
}

watch::ClusterSnapshot evaluated(const cluster::ClusterView& view,
                                 const std::vector<alerting::Alert>& alerts, Instant now) {
    watch::ClusterSnapshot snapshot{.view = view,
                                    .evaluated = invariants::evaluate({view, now.mono}),
                                    .headroom = invariants::headroom({view, now.mono})};
    snapshot.health =
        watch::health_of(view, snapshot.evaluated.rows(), snapshot.headroom, alerts, now);
    snapshot.complete = view.zookeeper->members.front().new_session.newest() != nullptr;
    return snapshot;
}

watch::ClusterCounters counted() {
    watch::AnswerTimes sessions{
        .tier = Tier::zookeeper, .check = "new_session", .duration = {.bounds = answer_bounds}};
    sessions.duration.observe(0.02);
    sessions.duration.observe(0.3);
    watch::Histogram failover{.bounds = failover_bounds};
    failover.observe(6.7);
    return {.answer_times = {sessions},
            .leader_changes = {{Tier::overlord, 2}},
            .failover_duration = {{Tier::overlord, failover}}};
}

}  // namespace

Story& Story::until(seconds at) {
    while (reported_ < at) {
        ++reported_;
        plot_(scene_.at(reported_), reported_);
        const auto verdicts = invariants::evaluate(scene_.facts());
        lifecycle_.step(alerting::make_alert_inputs(scene_.view().name, verdicts, {}),
                        scene_.instant());
    }
    return *this;
}

Story& Story::beside_a_healthy_one(const std::string& name) {
    healthy_.push_back(name);
    return *this;
}

watch::Snapshot Story::snapshot() const {
    watch::Snapshot snapshot{.taken = scene_.instant(),
                             .started = Scene{}.instant(),
                             .agent = "watch1:19105",
                             .version = DRUIDWATCH_VERSION,
                             .external_url = "http://watch1:19105"};
    snapshot.maintenance = maintenance_;
    auto cluster = evaluated(scene_.view(), lifecycle_.alerts(), snapshot.taken);
    cluster.alerts = lifecycle_.alerts();
    cluster.counters = counted();
    snapshot.clusters.push_back(std::move(cluster));
    for (const auto& name : healthy_) {
        Scene well;
        well.at(std::chrono::duration_cast<milliseconds>(scene_.now() - well.now())).all_is_well();
        well.view().name = name;
        snapshot.clusters.push_back(evaluated(well.view(), {}, well.instant()));
    }
    snapshot.counters = {.probes = 12'345, .failures = {{"refused", 7}}, .missed_rounds = 1};
    snapshot.alertmanagers = {{.url = "http://druidwatch:s3cret@am1:9093", .sent = 4, .failed = 1}};
    return snapshot;
}

Story& Story::in_maintenance(std::map<std::string, std::string> match) {
    maintenance_.push_back({.match = std::move(match),
                            .from = now().wall,
                            .to = now().wall + 2h,
                            .reason = "<b>new</b> disks",
                            .author = "alice"});
    return *this;
}

Story story(std::string_view name) {
    static const std::map<std::string_view, Story::Plot> stories{
        {"healthy", nothing_new},
        {"two-leaders", two_overlords},
        {"two-leaders-repaired", two_overlords_repaired},
        {"quorum-lost", quorum_goes},
        {"unreachable", all_silent},
        {"silent-zookeeper", silent_zookeeper},
        {"silent-broker", silent_broker},
        {"starting", [](Scene&, seconds) {}},
        {"refused", conf_is_refused},
        {"stopped-stream", stream_is_stopped},
        {"not-publishing", rows_are_not_published},
        {"lagging-stream", stream_lags},
        {"early-warnings", early_warnings},
        {"maintenance", nothing_new},
    };
    Story story(stories.at(name));
    if (name == "maintenance") story.in_maintenance({{"tier", "broker"}});
    return story;
}

void change_first_cluster(watch::Snapshot& snapshot,
                          const std::function<void(watch::ClusterSnapshot&)>& change) {
    watch::ClusterSnapshots changed;
    for (auto cluster : snapshot.clusters) {
        if (changed.empty()) change(cluster);
        changed.push_back(std::move(cluster));
    }
    snapshot.clusters = std::move(changed);
}

watch::InputEvents answers_since(const watch::Snapshot& snapshot, Monotonic since) {
    watch::InputEvents events;
    const auto& view = snapshot.clusters.front().view;
    const auto add = [&](const auto& node, const auto& check) {
        if (!check.of(node)) return;
        for (const auto& seen : check.of(node)->observations() | std::views::reverse) {
            if (seen.answered.mono > since)
                events.push_back(
                    {view.name, seen.answered, cluster::Answer(check, node.node, seen)});
        }
    };
    for_each_table(view, [&](const auto& nodes, const auto& table) {
        for (const auto& node : nodes)
            for_each_check(table, [&](const auto& check) { add(node, check); });
    });
    return events;
}

}  // namespace druidwatch::test
