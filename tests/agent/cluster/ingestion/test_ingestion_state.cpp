#include <set>

#include "cluster/druid/druid_view.hpp"
#include "cluster/ingestion/ingestion_state.hpp"
#include "support/catch.hpp"

namespace test_ingestion_state {

using namespace druidwatch;
using namespace druidwatch::cluster;
using Kind = SupervisorReport::Kind;

namespace {

struct Stage {
    IngestionState::Leader leader() const { return {node, term, has_authorizer}; }
    void lists(std::vector<std::string> ids, std::vector<std::string> guesses = {}) {
        state.take(SupervisorList{std::move(ids), std::move(guesses)}, leader(), now);
    }
    void tells(const std::string& id, Kind kind = Kind::stream, milliseconds offsets_age = 0s) {
        state.take({.id = id,
                    .kind = kind,
                    .data_source = id,
                    .offsets_age = offsets_age,
                    .partitions = {{"0", "1"}}},
                   leader(), {"named"}, now);
    }
    std::vector<IngestionState::Request> round(const std::string& last = "") const {
        return state.next_round(last, {"named"}, data_sources, now.mono);
    }
    void restart_leader() {
        now = now + 20s;
        term = Epoch(now.mono);
    }
    bool is_lost(const std::string& id) const {
        return state.supervisors.contains(id) && state.supervisors.at(id).loss;
    }

    Instant now = Instant{} + 24h;
    std::string node = "m1";
    Epoch term;
    std::vector<std::string> data_sources;
    bool has_authorizer = false;
    IngestionState state;
};

}  // namespace

TEST_CASE("a supervisor that goes is lost only after an election") {
    Stage stage;
    stage.lists({"a", "b", "c", "d"});
    stage.lists({"b", "c", "d"});
    CHECK_FALSE(stage.state.supervisors.contains("a"));
    stage.restart_leader();
    stage.lists({"c", "d"});
    CHECK(stage.is_lost("b"));
    stage.node = "m2";
    stage.lists({"d"});
    CHECK(stage.is_lost("c"));
    stage.lists({"b", "d"});
    CHECK_FALSE(stage.is_lost("b"));

    stage.now = stage.now + IngestionState::loss_is_kept;
    stage.tells("c", Kind::absent);
    CHECK_FALSE(stage.is_lost("c"));
}

TEST_CASE("the spec is asked only if rows wait, and then once in an hour") {
    Stage stage;
    stage.lists({"a"});
    const auto tells_lag = [&](std::int64_t lag, std::optional<bool> is_bounded = {}) {
        stage.now = stage.now + 30s;
        stage.state.take({.id = "a",
                          .offsets_age = 0s,
                          .partitions = {{"0", "1", lag}},
                          .is_bounded = is_bounded},
                         stage.leader(), {}, stage.now);
        return stage.round().at(0).wants_spec;
    };
    CHECK_FALSE(tells_lag(0));
    CHECK(tells_lag(500));
    CHECK_FALSE(tells_lag(1000, false));
    stage.now = stage.now + 1h;
    CHECK(tells_lag(1500));
}

TEST_CASE("the history of a lost supervisor is asked first, and once") {
    Stage stage;
    stage.lists({"a", "y", "z"});
    stage.restart_leader();
    stage.lists({"a"});
    CHECK(stage.round().front().id == "y");
    stage.tells("y", Kind::absent);
    stage.tells("z", Kind::terminated);
    CHECK(stage.is_lost("y"));
    CHECK_FALSE(stage.is_lost("z"));
    CHECK(std::ranges::none_of(stage.round(), &IngestionState::Request::wants_history));
}

TEST_CASE("data sources are tried only if Druid may hide supervisors") {
    Stage stage;
    stage.data_sources = {"a", "batch"};
    stage.lists({});
    CHECK(stage.round().empty());
    stage.has_authorizer = true;
    stage.lists({});
    CHECK(stage.round().size() == 2);
    stage.tells("a");
    stage.tells("batch", Kind::absent);
    CHECK(stage.round().size() == 1);
    stage.now = stage.now + 5min;
    CHECK(stage.round().size() == 2);
    stage.restart_leader();
    stage.lists({});
    CHECK(stage.state.supervisors.size() == 1);
    CHECK_FALSE(stage.is_lost("a"));
    stage.tells("a", Kind::absent);
    CHECK(stage.is_lost("a"));
}

TEST_CASE("a supervisor that only its task names shows that the list is filtered") {
    Stage stage;
    stage.lists({}, {"a"});
    CHECK_FALSE(stage.state.is_first_round_over());
    stage.tells(stage.round().at(0).id);
    CHECK(stage.state.is_first_round_over());
    stage.lists({}, {"a"});
    CHECK(stage.state.may_be_filtered);
    stage.lists({"a"});
    CHECK_FALSE(stage.state.may_be_filtered);
}

TEST_CASE("the id of a supervisor stands for its data source, and an unknown state never pages") {
    DruidView druid;
    druid.names_in_file = {"clicks-eu", "billing"};
    auto& supervisor = druid.ingestion.edit().supervisors["clicks-eu"];
    supervisor.data_source = "clicks";
    druid.resolve_names();
    CHECK(druid.data_sources == std::vector<std::string>{"clicks", "billing"});
    CHECK(supervisor.may_page(druid.data_sources));
    supervisor.is_state_unknown = true;
    CHECK_FALSE(supervisor.may_page(druid.data_sources));
}

TEST_CASE("500 supervisors are asked in turn, 30 in each round") {
    Stage stage;
    std::vector<std::string> ids;
    for (int number = 100; number < 600; ++number) ids.push_back(std::to_string(number));
    stage.lists(ids);
    std::set<std::string> asked;
    std::string last;
    for (int round = 0; round < 17; ++round) {
        const auto questions = stage.round(last);
        CHECK(questions.size() == 30);
        for (const auto& one : questions) asked.insert(last = one.id);
    }
    CHECK(asked.size() == 500);
}

TEST_CASE("stops with one cause are one incident, but an old stop hides no new one") {
    Stage stage;
    const auto incident_of = [&](const std::string& id) {
        stage.tells(id, Kind::stream, 4min);
        return stage.state.supervisors.at(id).incident.value().name;
    };
    CHECK(incident_of("old") == "old");
    stage.now = stage.now + 5min;
    CHECK(incident_of("b") == "b");
    CHECK(incident_of("a") == "b");
    CHECK(incident_of("named") == "named");
    stage.tells("b");
    CHECK(incident_of("a") == "b");
}

TEST_CASE("a time without any report does not count as a stop") {
    Stage stage;
    stage.tells("a");
    stage.now = stage.now + 10min;
    stage.tells("a", Kind::stream, 10min);
    CHECK_FALSE(stage.state.supervisors.at("a").incident);
}

}  // namespace test_ingestion_state
