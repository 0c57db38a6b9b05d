#include <boost/json/parse.hpp>

#include "exporters/web/api/documents.hpp"
#include "exporters/web/api/node_json.hpp"
#include "support/catch.hpp"
#include "support/story.hpp"

namespace test_node_json {

using namespace druidwatch;
using namespace druidwatch::exporters;
namespace json = boost::json;

namespace {

/// The document's entry for one question to a node.
json::object asked(const watch::Snapshot& snapshot, std::string_view node,
                   std::string_view question, std::string_view tier) {
    const auto document = node_document(snapshot, "production", node);
    REQUIRE(document);
    const auto all = json::parse(*document).at("questions").as_array();
    for (const auto& each : all) {
        if (each.at("question") == json::value(json::string_view(question)) &&
            each.at("tier") == json::value(json::string_view(tier))) {
            return each.as_object();
        }
    }
    FAIL("nothing is asked of " << node << ": " << question);
    return {};
}

}  // namespace

TEST_CASE("the document of a node has every question in each of its tiers") {
    const auto snapshot = test::story("healthy").until(70s).snapshot();
    CHECK(asked(snapshot, "m1:8081", "isLeader", "coordinator").at("said") == "yes");
    const auto overlord = asked(snapshot, "m1:8081", "isLeader", "overlord");
    CHECK(overlord.at("ok") == true);
    CHECK(overlord.at("took_seconds").as_double() > 0);
    CHECK(overlord.at("failures").as_array().empty());
    CHECK(asked(snapshot, "zk1:2181", "new session", "zookeeper").at("said") == "granted");
}

TEST_CASE("a failed question has its failures and the last answer") {
    const auto snapshot = test::story("quorum-lost").until(100s).snapshot();
    const auto question = asked(snapshot, "zk2:2181", "new session", "zookeeper");
    CHECK(question.at("ok") == false);
    CHECK_THAT(std::string(question.at("said").as_string()), Catch::Contains("refused"));
    CHECK(question.at("last_answer") == "granted");
    const auto& failures = question.at("failures").as_array();
    REQUIRE(failures.size() == 1);
    CHECK(failures[0].at("reason") == "refused");
    CHECK(failures[0].at("times").as_int64() > 40);
}

TEST_CASE("an answer that tells of a failed query is marked, and has the whole error") {
    const std::string reason =
        "a fault occurred in a recent unsafe memory access operation in compiled Java code";
    const auto error = cluster::error_of_query(
        500,
        "<html><head><title>Error 500 javax.servlet.ServletException: java.lang.InternalError: " +
            reason + "</title></head></html>");
    test::Scene scene;
    scene.all_is_well();
    scene.view().druid->brokers.front().sample_queries.record(scene.answer(
        cluster::SampleRound{{{cluster::DataQuery::Outcome::fails, error, "events"}}}));
    watch::Snapshot snapshot{.taken = scene.instant()};
    snapshot.clusters.push_back({.view = scene.view()});
    const auto question = asked(snapshot, "b1:8082", "sample queries", "broker");
    CHECK(question.at("shows_fault") == true);
    CHECK(std::string(question.at("said").as_string()).ends_with(reason));
    CHECK(!asked(snapshot, "b1:8082", "readiness", "broker").contains("shows_fault"));
}

TEST_CASE("a question that was not asked yet is neither answered nor failed") {
    const auto snapshot = test::story("starting").until(1s).snapshot();
    const auto question = asked(snapshot, "zk1:2181", "new session", "zookeeper");
    CHECK(question.at("ok").is_null());
    CHECK(!question.contains("took_seconds"));
}

TEST_CASE("a question that is not allowed has a remedy") {
    auto story = test::story("healthy");
    auto snapshot = story.until(70s).snapshot();
    const Failure refusal{Reason::not_allowed, "conf", "zk1:2181", "not whitelisted"};
    test::change_first_cluster(snapshot, [&](auto& cluster) {
        cluster.view.zookeeper->members.front().membership.record(
            {.asked = snapshot.taken,
             .answered = snapshot.taken,
             .answer = std::unexpected(refusal)});
    });
    const auto cluster = json::parse(*cluster_document(snapshot, "production"));
    const auto& refused = cluster.at("refused_questions").as_array();
    REQUIRE(refused.size() == 1);
    CHECK(refused[0].at("node") == "zk1:2181");
    CHECK(refused[0].at("question") == "conf");
    CHECK(cluster.at("not_watched").at(0).at("remedy") == refused[0].at("remedy"));
    CHECK_THAT(std::string(refused[0].at("remedy").as_string()),
               Catch::Contains("4lw.commands.whitelist"));
}

TEST_CASE("a node is in maintenance if a window covers all of it") {
    auto snapshot = test::story("healthy").until(70s).snapshot();
    const auto paused = [&](std::map<std::string, std::string> match) {
        snapshot.maintenance = {{.match = std::move(match)}};
        const auto cluster = json::parse(*cluster_document(snapshot, "production"));
        std::size_t count = 0;
        for (const auto& tier : cluster.at("tiers").as_array()) {
            for (const auto& node : tier.at("nodes").as_array()) {
                count += node.at("in_maintenance").as_bool() ? 1 : 0;
            }
        }
        return count;
    };
    CHECK(paused({{"tier", "broker"}}) == 2);
    CHECK(paused({{"node", "zk1:2181"}}) == 1);
    CHECK(paused({{"severity", "warning"}}) == 0);
    CHECK(paused({{"druid_cluster", "staging"}}) == 0);
}

}  // namespace test_node_json
