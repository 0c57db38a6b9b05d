#include "analysis/paths/to_data_servers.hpp"
#include "cluster/record_answer.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_data_faults {

using namespace druidwatch;
using cluster::SampleQuery;
using cluster::SampleRound;
using Outcome = SampleQuery::Outcome;

namespace {

/// The Broker b1 and the Historical h1, which are ready all the time.
class SampledCluster {
  public:
    SampledCluster() {
        scene_.view().druid->historicals =
            test::configured_druid({.historicals = {"http://h1:8083"}}, {}).historicals;
        scene_.all_is_well();
    }

    void through_broker(seconds at, SampleQuery query) {
        record(at, cluster::checks::broker_samples, "b1:8082", std::move(query));
    }

    void at_historical(seconds at, Outcome outcome) {
        record(at, cluster::checks::historical_samples, "h1:8083",
               {.outcome = outcome, .servers = {"h1:8083"}});
    }

    std::vector<analysis::DataFault> faults() const { return data_faults(scene_.facts()); }

  private:
    void record(seconds at, const auto& check, const std::string& node, SampleQuery query) {
        scene_.at(at).again().broker_serves("b1");
        scene_.view().druid->historicals.front().ready.record(scene_.answer(true));
        record_answer(scene_.view(), {check, node, scene_.answer(SampleRound{{std::move(query)}})},
                      {});
    }

    test::Scene scene_;
};

}  // namespace

TEST_CASE("a Historical that lacks a moved sample counts as neither busy nor working") {
    SampledCluster sampled;
    for (const auto at : {1s, 2s})
        sampled.through_broker(at, {.outcome = Outcome::times_out, .servers = {"h1:8083"}});
    const auto is_overload = [&] { return sampled.faults().at(0).is_overload(); };

    sampled.at_historical(3s, Outcome::no_segments);
    CHECK(is_overload());
    sampled.at_historical(4s, Outcome::answered);
    CHECK(!is_overload());
    sampled.at_historical(5s, Outcome::no_segments);
    CHECK(!is_overload());
    sampled.at_historical(6s, Outcome::times_out);
    CHECK(is_overload());
}

TEST_CASE("rows from another Historical end a fault only if no error has named a data server") {
    const std::string first_error_names = GENERATE("h1:8083", "");
    SampledCluster sampled;
    sampled.through_broker(
        1s, {.outcome = Outcome::fails, .servers = {"h1:8083"}, .host = first_error_names});
    sampled.through_broker(2s, {.outcome = Outcome::fails, .servers = {"h1:8083"}});
    REQUIRE(sampled.faults().size() == 1);

    sampled.through_broker(3s, {.outcome = Outcome::answered, .servers = {"h2:8083"}});
    CHECK(sampled.faults().empty() == first_error_names.empty());
}

}  // namespace test_data_faults
