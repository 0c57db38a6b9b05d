#include "agent/net/on_loop.hpp"
#include "agent/probes/http_stand_in.hpp"
#include "cluster/all_checks.hpp"
#include "watch/agent.hpp"

namespace test_first_rounds {

using namespace druidwatch;
using namespace druidwatch::watch;

namespace {

constexpr config::PollInterval rarely{.interval = 1h, .fast = 30min};

config::Global asking_rarely() {
    return {.poll = {.zookeeper_session = rarely,
                     .zookeeper_member = rarely,
                     .database = rarely,
                     .database_endpoint = rarely,
                     .master = rarely,
                     .master_slow = rarely,
                     .duties = rarely,
                     .properties = rarely,
                     .broker = rarely,
                     .broker_query = rarely,
                     .broker_view = rarely,
                     .data_sources = rarely,
                     .sample_queries = rarely,
                     .supervisors = rarely,
                     .balancer = rarely,
                     .router = rarely,
                     .router_slow = rarely}};
}

/// Two clusters: one of Druid alone, where every check may run, and one whose ZooKeeper and
/// database refuse. Something is wrong with both, so both are suspicious from the first answers on.
struct TwoClusters {
    TwoClusters() {
        for (const auto* path : {"/druid/coordinator/v1/isLeader", "/druid/indexer/v1/isLeader"}) {
            master.answer(path, 200, R"({"leader":true})");
        }
        master.answer("/druid/coordinator/v1/loadstatus", 200, R"({"events":100})");
        master.answer("/druid/coordinator/v1/loadqueue?simple", 200, "{}");
        master.answer("/druid/coordinator/v1/duties", 404, "");
        master.answer("/druid/indexer/v1/workers", 200, R"([{"worker":{"capacity":2}}])");
        master.answer("/druid/indexer/v1/supervisor", 200, R"(["events"])");
        master.answer("/druid/indexer/v1/supervisor/events/status", 200, "{}");
        broker.answer("/druid/broker/v1/readiness", 200, "");
        broker.answer("/druid/v2/sql", 200, R"([{"EXPR$0":1}])");
        const config::Cluster druid{.name = "druid",
                                    .druid = config::Druid{.discovery = config::Discovery::fixed,
                                                           .coordinators = {master.url()},
                                                           .brokers = {broker.url()},
                                                           .routers = {router.url()},
                                                           .load_balancers = {balancer.url()},
                                                           .data_sources = {"events"}}};
        const config::Cluster stores{
            .name = "stores",
            .zookeeper = config::ZooKeeper{.ensemble = {deserted()}},
            .metadata_store =
                config::MetadataStore{.nodes = {{.endpoint = deserted()}},
                                      .endpoint = config::DatabaseTarget{.endpoint = deserted()}}};
        settings = std::make_shared<const Settings>(
            Settings{{.global = asking_rarely(), .clusters = {druid, stores}}, {}});
        board.on_change([this] { published.wake(); });
    }

    Endpoint deserted() { return {"127.0.0.1", net::deserted_port(loop)}; }

    std::vector<std::string> unasked() const {
        std::vector<std::string> questions;
        for (const auto& cluster : board.latest()->clusters) {
            cluster::for_each_history(
                cluster.view, [&](const cluster::CheckId& asked, const auto& history) {
                    const bool needs_discovery =
                        asked.check.tier == Tier::router && asked.check.title == "cluster";
                    const bool needs_lost_workers = &asked.check == &cluster::checks::autoscaling;
                    const bool needs_shrink = &asked.check == &cluster::checks::rule_change ||
                                              &asked.check == &cluster::checks::time_chunks;
                    const bool needs_silent_brokers =
                        asked.check.tier != Tier::broker && asked.check.id == "version";
                    const bool needs_tasks = &asked.check == &cluster::checks::supervisor_stats ||
                                             &asked.check == &cluster::checks::supervisor_spec ||
                                             &asked.check == &cluster::checks::task_report ||
                                             &asked.check == &cluster::checks::job_status ||
                                             &asked.check == &cluster::checks::job_history;
                    const bool needs_earlier_answer =
                        asked.check.id == "new_connection" ||
                        asked.check.request.cost == cluster::Cost::further_query ||
                        &asked.check == &cluster::checks::router_samples;
                    if (history.newest() || needs_earlier_answer || needs_discovery ||
                        needs_lost_workers || needs_shrink || needs_silent_brokers || needs_tasks)
                        return;
                    questions.push_back(fmt::format("{} {}", asked.check.tier, asked.check.title));
                });
        }
        return questions;
    }

    net::Loop loop;
    probes::Gates gates{loop};
    net::HttpClient http{loop};
    probes::HttpStandIn master{loop};
    probes::HttpStandIn broker{loop};
    probes::HttpStandIn router{loop};
    probes::HttpStandIn balancer{loop};
    net::Waiter published;
    SnapshotBoard board;
    SettingsPtr settings;
};

}  // namespace

TEST_CASE("every check runs soon after the start, even if its interval is an hour") {
    TwoClusters stage;
    // Some checks must wait for this answer. Their first round comes within a second.
    const auto first_count_takes = GENERATE(0ms, 1200ms);
    stage.master.hold("/druid/coordinator/v1/loadstatus");
    Agent agent(stage.gates, stage.http, stage.settings, {"agent:9095", "1"}, stage.board);
    net::run(stage.loop, [&]() -> net::Task<void> {
        agent.start();
        co_await stage.loop.wheel().sleep_until(stage.loop.in(first_count_takes));
        stage.master.release();
        const net::Timer enough(stage.loop.wheel(), stage.loop.in(10s),
                                [&] { stage.published.wake(); });
        const auto until = stage.loop.in(10s);
        while (!stage.unasked().empty() && stage.loop.now().mono < until) {
            co_await stage.published.wait();
        }
    });
    CHECK(stage.unasked() == std::vector<std::string>{});
    for (const auto& cluster : stage.board.latest()->clusters) CHECK(cluster.complete);
}

}  // namespace test_first_rounds
