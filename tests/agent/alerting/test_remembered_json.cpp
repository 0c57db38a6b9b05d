#include "alerting/remembered_json.hpp"
#include "support/catch.hpp"

namespace test_remembered_json {

using namespace druidwatch;
using namespace druidwatch::alerting;

namespace {

RememberedAlert sample(AlertState state) {
    const WallTime at{std::chrono::microseconds(1'800'000'000'123'456)};
    RememberedAlert remembered{
        .alert = {.key = {"production", Tier::master, "NodeDown", "m1:8081"}}};
    auto& alert = remembered.alert;
    alert.severity = invariants::Severity::critical;
    alert.state = state;
    alert.violated_since = at;
    alert.firing_since = at + 10s;
    alert.resolved_at = at + 1min;
    alert.basis = Basis::none;
    alert.happened_at = at - 1min;
    alert.summary = "A node is down.";
    alert.description = "m1:8081 is \"down\".";
    alert.probable_cause = "zookeeper QuorumLost";
    alert.evidence = {{"m1:8081", "refused \xff", at - 1s}};
    remembered.violated_for = 1234ms;
    remembered.keep_until = at + 5min;
    remembered.fired_at = {at - 1h, at};
    remembered.needs_proof = true;
    return remembered;
}

}  // namespace

TEST_CASE("a remembered alert is the same after it was written and read") {
    for (const auto state : {AlertState::pending, AlertState::firing, AlertState::resolved}) {
        const auto remembered = sample(state);
        CHECK(parse_remembered(to_json(remembered)) == remembered);
    }
}

TEST_CASE("optional fields of a remembered alert stay empty") {
    auto remembered = sample(AlertState::pending);
    remembered.keep_until.reset();
    remembered.alert.happened_at.reset();
    remembered.fired_at.clear();
    remembered.needs_proof = false;
    remembered.alert.evidence.clear();
    CHECK(parse_remembered(to_json(remembered)) == remembered);
}

TEST_CASE("an alert that an older version wrote fires since its violation") {
    const auto remembered = sample(AlertState::firing);
    auto written = to_json(remembered);
    const auto from = written.find("\"firing_since\"");
    REQUIRE(from != std::string::npos);
    written.erase(from, written.find(',', from) + 1 - from);
    const auto read = parse_remembered(written);
    REQUIRE(read);
    CHECK(read->alert.firing_since == remembered.alert.violated_since);
}

TEST_CASE("other texts are not read as remembered alerts") {
    for (const auto* text : {"", "{}", "[]", "null", "{\"cluster\": 1}", "\xff"}) {
        CHECK_FALSE(parse_remembered(text));
    }
    const auto whole = to_json(sample(AlertState::firing));
    for (std::size_t size = 0; size < whole.size(); ++size) {
        CHECK_FALSE(parse_remembered(std::string_view(whole).substr(0, size)));
    }
}

}  // namespace test_remembered_json
