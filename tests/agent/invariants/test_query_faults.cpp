#include <fmt/ranges.h>

#include "analysis/queries/named_queries.hpp"
#include "analysis/queries/slow_nodes.hpp"
#include "cluster/record_answer.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_query_faults {

using namespace druidwatch;
using cluster::QueryLog;
using cluster::SampleQuery;
using enum SampleQuery::Outcome;
using Outcome = SampleQuery::Outcome;
using test::Scene;
namespace checks = cluster::checks;

namespace {

/// The Brokers b1 and b2, the Router r1, and the Historicals h1 and h2. Each step takes a second.
class Queried {
  public:
    Queried() {
        auto& druid = *scene.view().druid;
        druid.historicals =
            test::configured_druid({.historicals = {"http://h1:8083", "http://h2:8083"}}, {})
                .historicals;
        druid.data_sources = {"events"};
        druid.named_queries.emplace_back(config::NamedQuery{.name = "fresh", .sql = "SELECT 2"});
        scene.all_is_well();
        wait(1s);
    }

    Queried& wait(seconds time) {
        scene.at(at_ += time).again().broker_serves("b1").broker_serves("b2");
        for (auto& node : scene.view().druid->historicals) node.ready.record(scene.answer(true));
        return *this;
    }

    /// A sample query through a Broker. `host` is the server that Druid's error names.
    Queried& sample(Outcome outcome, std::vector<std::string> servers, std::string host = {},
                    const std::string& broker = "b1:8082") {
        return record(checks::broker_samples, broker,
                      cluster::SampleRound{
                          {{outcome, "error", "events", std::move(servers), std::move(host)}}});
    }
    Queried& samples(int times, Outcome outcome, const std::vector<std::string>& servers,
                     const std::string& host = {}) {
        for (int i = 0; i < times; ++i) sample(outcome, servers, host);
        return *this;
    }
    Queried& direct(Outcome outcome, const std::string& node = "h1:8083", milliseconds took = 1ms) {
        scene.took(took);
        const auto seen =
            scene.answer(cluster::SampleRound{{{.outcome = outcome, .servers = {node}}}});
        scene.took(1ms);
        record_answer(scene.view(), {checks::historical_samples, node, seen}, {});
        return wait(1s);
    }
    Queried& data_source(const std::string& node, Outcome outcome, std::string host = {}) {
        cluster::DataQueries queries{{{"events", {.outcome = outcome, .host = std::move(host)}}}};
        return node.starts_with('r') ? record(checks::router_data_sources, node, queries)
                                     : record(checks::broker_data_sources, node, queries);
    }
    Queried& named(std::vector<cluster::QueryTry> tries) {
        return record(checks::named_query, "fresh", cluster::QueryRound{std::move(tries)});
    }
    Queried& fail_select_one() {
        record_answer(scene.view(),
                      {checks::broker_query, "b1:8082",
                       scene.failure<cluster::QueryResult>("b1", Reason::unavailable)},
                      {});
        return wait(1s);
    }
    /// One liveness check of h1 fails. A refusal is a restart.
    Queried& interrupt_h1(Reason reason) {
        scene.view().druid->historicals.front().ready.record(scene.failure<bool>("b1", reason));
        return wait(1s);
    }
    Queried& silence_b1() {
        scene.fails_broker("b1", Reason::timed_out);
        return *this;
    }
    Queried& restart_b1() {
        scene.fails_broker("b1", Reason::refused);
        return wait(1s);
    }

    /// "historical h1:8083"; empty without a fault.
    std::string of_samples() const { return text_of(query_faults(scene.facts())); }
    std::string of_data_source(const std::string& node) const {
        const auto facts = scene.facts();
        const auto tries =
            QueryLog::tries(facts.druid(), {cluster::TriesOf::Kind::data_sources, node});
        if (tries.empty() || is_outdated(facts, tries.back())) return {};
        return text_of({fault_of_data_sources(facts, node).value()});
    }
    std::string of_named_query() const {
        return text_of(
            status_of(scene.view().druid->named_queries.front(), scene.facts()).culprits);
    }

    Scene scene;

  private:
    Queried& record(const auto& check, const std::string& node, auto answer) {
        record_answer(scene.view(), {check, node, scene.answer(std::move(answer))}, {});
        return wait(1s);
    }

    static std::string text_of(const analysis::QueryCulprits& culprits) {
        return fmt::format("{}{}{}", culprits.kind, culprits.nodes.empty() ? "" : " ",
                           fmt::join(culprits.nodes, " "));
    }
    std::string text_of(const std::vector<analysis::QueryFault>& faults) const {
        return faults.empty() ? "" : text_of(culprits_of(*scene.view().druid, faults));
    }

    seconds at_{};
};

constexpr auto h1 = "h1:8083";
constexpr auto h2 = "h2:8083";
constexpr auto b1 = "b1:8082";
constexpr auto b2 = "b2:8082";
constexpr auto r1 = "r1:8888";

struct Case {
    std::string_view story;
    std::function<Queried&(Queried&)> play;
    std::string_view culprit;
};

void check_cases(const std::vector<Case>& cases, const std::function<std::string(Queried&)>& ask) {
    for (const auto& [story, play, culprit] : cases) {
        INFO(story);
        Queried queried;
        CHECK(ask(play(queried)) == culprit);
    }
}

Queried& cut(Queried& q) { return q.samples(2, fails, {h1, h2}, h1).direct(answered); }
Queried& hang(Queried& q) { return q.samples(2, times_out, {h1}); }

}  // namespace

#define PLAY(steps) \
    [](Queried& q) -> Queried& { return steps; }  // NOLINT(bugprone-macro-parentheses)

TEST_CASE("failed samples get their culprit") {
    check_cases(
        {{"one failure is not confirmed", PLAY(q.sample(fails, {h1}, h1)), ""},
         {"no direct query tells more", PLAY(q.samples(2, fails, {h1}, h1)), "unclear"},
         {"the direct query works", cut, "connection"},
         {"the direct query fails", PLAY(cut(q).direct(fails)), "historical h1:8083"},
         {"the Historical was repaired after the last failure",
          PLAY(cut(q).direct(fails).direct(answered)), "historical h1:8083"},
         {"a failure after that repair",
          PLAY(cut(q).direct(fails).direct(answered).sample(fails, {h1}, h1)), "connection"},
         {"two servers fail through the Broker, and none works",
          PLAY(cut(q).samples(2, fails, {h2}, h2).direct(answered, h2)), "broker b1:8082"},
         {"another server has worked meanwhile",
          PLAY(cut(q)
                   .samples(2, fails, {h2}, h2)
                   .direct(answered, h2)
                   .sample(answered, {"h3:8083"})),
          "connection"},
         {"two lucky answers", PLAY(cut(q).samples(2, answered, {h1})), "connection"},
         {"three answers", PLAY(cut(q).samples(3, answered, {h1})), ""},
         {"answers of another server", PLAY(cut(q).samples(3, answered, {h2})), "connection"},
         {"answers without the sample", PLAY(cut(q).samples(3, no_segments, {h1})), "connection"},
         {"no error names a server, and another one answers",
          PLAY(q.samples(2, fails, {h1}).sample(answered, {h2})), ""},
         {"no error names a server, and SELECT 1 fails, too",
          PLAY(q.samples(2, fails, {h1}).fail_select_one()), ""},
         {"SELECT 1 fails beside a cut", PLAY(cut(q).fail_select_one()), "connection"},
         {"the Broker has restarted", PLAY(cut(q).restart_b1()), ""},
         {"the Broker answers nothing", PLAY(cut(q).silence_b1()), ""},
         {"the Historical has restarted", PLAY(cut(q).interrupt_h1(Reason::refused)), ""},
         {"the last failure is old", PLAY(cut(q).wait(91s)), ""},
         {"timeouts without a direct answer", hang, "busy h1:8083"},
         {"timeouts, and the Historical lacks its sample", PLAY(hang(q).direct(no_segments)),
          "busy h1:8083"},
         {"timeouts, and a prompt direct answer", PLAY(hang(q).direct(answered)), "connection"},
         {"that answer still counts when the sample has moved",
          PLAY(hang(q).direct(answered).direct(no_segments)), "connection"},
         {"the direct query times out, too", PLAY(hang(q).direct(answered).direct(times_out)),
          "busy h1:8083"},
         {"the direct answer is late", PLAY(hang(q).direct(answered, h1, 2s)), "busy h1:8083"},
         {"the direct answer has come after a pause",
          PLAY(hang(q).interrupt_h1(Reason::timed_out).direct(answered)), "historical h1:8083"}},
        &Queried::of_samples);
}

TEST_CASE("the failed query of a data source gets the culprit of the samples") {
    const auto at_b1 = [](Queried& q) -> Queried& {
        return q.data_source(b2, answered).data_source(b1, fails);
    };
    const auto for_long = [](Queried& q, Outcome outcome, const char* host = "") -> Queried& {
        return q.data_source(b1, outcome, host).wait(40s).data_source(b1, outcome, host);
    };
    const std::vector<Case> cases{
        {"the samples have not had their turn", at_b1, "unclear"},
        {"they work", [&](Queried& q) -> Queried& { return for_long(at_b1(q), fails); },
         "broker b1:8082"},
        {"they find a cut", [&](Queried& q) -> Queried& { return at_b1(cut(q)); }, "connection"},
        {"one has failed",
         [&](Queried& q) -> Queried& { return at_b1(q.sample(fails, {h1}, h1).direct(answered)); },
         "unclear"},
        {"they work again, and the data source was not asked since",
         [&](Queried& q) -> Queried& { return at_b1(cut(q)).samples(3, answered, {h1}); },
         "connection"},
        {"their failure is too old",
         [&](Queried& q) -> Queried& { return for_long(at_b1(cut(q)), fails); }, "broker b1:8082"},
        {"its error names another server", PLAY(cut(q).data_source(b1, fails, h2)), "unclear"},
        {"it has no segment, which needs no server",
         PLAY(cut(q).data_source(b2, answered).data_source(b1, no_segments)), "broker b1:8082"},
        {"no Broker has a segment",
         PLAY(q.data_source(b2, no_segments).data_source(b1, no_segments)), "data"},
        {"the errors of all Brokers name a server",
         [&](Queried& q) -> Queried& { return for_long(q.data_source(b2, fails, h2), fails, h2); },
         "historical h2:8083"},
        {"one Historical is slow", PLAY(q.direct(answered, h2, 3s).data_source(b1, times_out, h1)),
         "busy h2:8083"},
        {"a slow Historical explains no error",
         PLAY(q.direct(answered, h2, 3s).data_source(b1, fails)), "unclear"},
        {"all Historicals are slow",
         PLAY(q.direct(answered, h1, 3s).direct(answered, h2, 3s).data_source(b1, times_out)),
         "unclear"},
        {"a Historical fails direct queries", PLAY(q.direct(fails).data_source(b1, fails)),
         "historical h1:8083"},
        {"the error names another one", PLAY(q.direct(fails).data_source(b1, fails, h2)),
         "unclear"},
        {"the Broker has restarted", [&](Queried& q) -> Queried& { return at_b1(q).restart_b1(); },
         ""},
        {"the server of the error has restarted",
         PLAY(q.data_source(b1, fails, h1).interrupt_h1(Reason::refused)), ""},
        {"the server of the samples has restarted",
         [&](Queried& q) -> Queried& { return at_b1(cut(q)).interrupt_h1(Reason::refused); }, ""}};
    check_cases(cases, [](Queried& q) { return q.of_data_source(b1); });
}

TEST_CASE("a Router that passes on a failure is not its culprit") {
    const auto for_long = [](Queried& q, const char* host) -> Queried& {
        q.data_source(r1, fails, host).wait(40s);
        return q.data_source(b1, answered).data_source(b2, answered).data_source(r1, fails, host);
    };
    const std::vector<Case> cases{
        {"the Brokers work", [&](Queried& q) -> Queried& { return for_long(q, ""); },
         "entry r1:8888"},
        {"the error names a server", [&](Queried& q) -> Queried& { return for_long(q, h2); },
         "historical h2:8083"},
        {"a Broker is cut off", PLAY(cut(q).data_source(r1, fails)), "connection"},
        {"the samples have failed before a restart",
         PLAY(cut(q).interrupt_h1(Reason::refused).data_source(r1, fails)), "unclear"},
        {"a Broker lacks the segments",
         PLAY(
             q.data_source(b2, answered).data_source(b1, no_segments).data_source(r1, no_segments)),
         "broker b1:8082"}};
    check_cases(cases, [](Queried& q) { return q.of_data_source(r1); });
}

TEST_CASE("a named query gets the same culprit") {
    using Named = cluster::QueryTry::Outcome;
    const auto at_b1 = [](Queried& q, Named outcome) -> Queried& {
        return q.named({{.outcome = outcome, .node = b1}, {.outcome = Named::right, .node = b2}});
    };
    const std::vector<Case> cases{
        {"a Broker is cut off", [&](Queried& q) -> Queried& { return at_b1(cut(q), Named::fails); },
         "connection"},
        {"a Broker lacks a column",
         [&](Queried& q) -> Queried& { return at_b1(q, Named::refused); }, "broker b1:8082"},
        {"that Broker has restarted",
         [&](Queried& q) -> Queried& { return at_b1(q, Named::refused).restart_b1(); }, ""},
        {"all answers are wrong",
         PLAY(q.named(
             {{.outcome = Named::wrong, .node = b1}, {.outcome = Named::wrong, .node = b2}})),
         "data"}};
    check_cases(cases, &Queried::of_named_query);
}

TEST_CASE("the log is bounded, keeps the beginning of a fault, and ends with it") {
    Queried queried;
    const auto& druid = *queried.scene.view().druid;
    queried.sample(answered, {h1}).direct(answered).data_source(b1, answered).named({{}});
    CHECK(!druid.query_log);

    const auto began = queried.scene.now();
    queried.samples(3 * QueryLog::most_tries, fails, {h1}, h1);
    CHECK(QueryLog::tries(druid, {cluster::TriesOf::Kind::samples, b1}).size() ==
          QueryLog::most_tries);
    CHECK(began - query_faults(queried.scene.facts()).at(0).failed.since.mono < 1s);

    queried.samples(100, answered, {h1});
    CHECK(!druid.query_log);
}

TEST_CASE("a Historical is slow if it stays far slower than its peers and than its past") {
    struct Times {
        std::string_view story;
        milliseconds before;
        std::vector<milliseconds> last;
        milliseconds of_peer;
        bool is_slow;
        bool has_restarted = false;
    };
    const std::vector slow(5, 1500ms);
    const auto times = GENERATE_COPY(values<Times>({
        {"it is slow", 40ms, slow, 40ms, true},
        {"one answer is fast", 40ms, {3s, 3s, 40ms, 3s, 3s}, 40ms, true},
        {"two answers are fast", 40ms, {3s, 40ms, 3s, 40ms, 3s}, 40ms, false},
        {"it is below the floor", 10ms, std::vector(5, 900ms), 10ms, false},
        {"it was always slow", 1500ms, slow, 40ms, false},
        {"its peer is not much faster", 40ms, slow, 400ms, false},
        {"its peer is slow, too", 40ms, std::vector(5, 8000ms), 1200ms, false},
        {"it warms up", 40ms, slow, 40ms, false, true},
    }));
    INFO(times.story);
    Queried queried;
    queried.direct(answered, h1, times.before);
    if (times.has_restarted) queried.interrupt_h1(Reason::refused);
    for (const auto took : times.last)
        queried.direct(answered, h1, took).direct(answered, h2, times.of_peer);
    const auto late = late_nodes(queried.scene.facts(), Tier::historical);
    CHECK(std::ranges::count(late, true, &analysis::LateNode::is_slow) == (times.is_slow ? 1 : 0));
}

}  // namespace test_query_faults
