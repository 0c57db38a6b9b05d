#include <random>

#include <boost/json.hpp>
#include <fmt/ranges.h>

#include "cluster/queries/record_tries.hpp"
#include "cluster/samples/sampling.hpp"
#include "probes/druid/samples/sample_plan.hpp"
#include "support/catch.hpp"

namespace test_samples {

using namespace druidwatch;
using namespace druidwatch::probes::druid;
using namespace cluster;
using Outcome = DataQuery::Outcome;

namespace {

constexpr Instant today{Monotonic{1h},
                        WallTime{std::chrono::sys_days{std::chrono::year{2026} / 12 / 18}}};

template <class T>
Observation<T> seen_today(T answer) {
    return {.asked = today, .answered = today, .answer = std::move(answer)};
}

std::string server(std::size_t index) { return fmt::format("h{}:8083", index); }

Interval interval_in(std::string_view text) {
    return parse_intervals(200, fmt::format(R"({{"{}":{{}}}})", text.substr(0, 49))).value().at(0);
}

/// A stand-in for the Brokers of a data source with a year of hourly time chunks. Each segment has
/// two replicas. The last `cold` Historicals have all segments that are older than 100 days.
struct Site {
    Site(std::size_t brokers, std::size_t its_historicals) : historicals(its_historicals) {
        for (std::size_t i = 0; i < brokers; ++i) {
            auto& broker = druid.brokers.emplace_back(Broker{{.node = fmt::format("b{}:8082", i)}});
            broker.ready.record(seen_today(true));
            broker.query.record(seen_today(QueryResult::answered));
        }
        for (std::size_t i = 0; i < historicals; ++i) {
            druid.data.edit().servers[server(i)].bytes = 1;
            druid.historicals.emplace_back(Historical{{.node = server(i)}})
                .storage.record(seen_today(SegmentStorage::on_disk));
        }
        druid.data.edit().listed_at = today.mono;
    }

    std::string candidates_at(std::string_view moment) {
        const auto age = today.wall - interval_in(moment).end;
        const bool is_cold = cold > 0 && age > 100 * 24h;
        const auto first = is_cold ? historicals - cold : 0;
        const auto count = is_cold ? cold : historicals - cold;
        std::mt19937 random(static_cast<unsigned>(age / 1h));
        std::vector<std::string> found;
        for (int partition = 0; partition < partitions; ++partition, ++listed_segments) {
            const auto one = random() % count;
            const auto other = (one + 1 + random() % (count - 1)) % count;
            found.push_back(fmt::format(
                R"({{"interval":"{}","version":"v","partitionNumber":{},"locations":[{{"name":"{}"}},{{"name":"{}"}}]}})",
                moment, partition, server(first + one), server(first + other)));
        }
        return fmt::format("{}", fmt::join(found, ","));
    }

    std::string answer_to(std::string_view path) {
        const auto asked = path.substr(path.find('=') + 1);
        if (path.contains("?full")) {
            const auto [begin, end] = interval_in(asked);
            if (begin >= today.wall) return "{}";
            return fmt::format(R"({{"{}/{}":{{}}}})",
                               rfc3339(std::max(begin, today.wall - 365 * 24h)),
                               rfc3339(std::min(end, today.wall)));
        }
        std::vector<std::string> found;
        for (const auto moment : std::views::split(asked, ','))
            found.push_back(candidates_at({moment.begin(), moment.end()}));
        return fmt::format("[{}]", fmt::join(found, ","));
    }

    SampleCoverage search() {
        plan.follow(druid, today, 0s);
        const auto wanted = plan.begin_search();
        SampleSearch running(*wanted, data_sources, today.wall);
        while (const auto path = running.next_path()) running.take(200, answer_to(*path));
        auto coverage =
            plan.end_search(druid.brokers.front(), *wanted, running, today.mono, today.mono);
        druid.brokers.front().sample_search.record(seen_today(coverage));
        return coverage;
    }

    void fail_at_first_broker(SampleQuery query) {
        const auto seen = seen_today(SampleRound{{std::move(query)}});
        record_samples(druid, druid.brokers.front(), seen);
        druid.brokers.front().sample_queries.record(seen);
    }

    std::vector<SampleRequest> queries_of_round(std::size_t round) const {
        std::vector<SampleRequest> all;
        for (const auto& broker : druid.brokers)
            std::ranges::copy(plan.regular_queries(broker, round), std::back_inserter(all));
        return all;
    }

    std::size_t historicals;
    std::vector<std::string> data_sources{"events"};
    std::size_t cold = 0;
    int partitions = 1;
    std::size_t listed_segments = 0;
    DruidView druid;
    SamplePlan plan;
};

}  // namespace

TEST_CASE("each round reaches each Historical, with few and small queries") {
    const auto [brokers, historicals, partitions] = GENERATE(table<std::size_t, std::size_t, int>(
        {{2, 3, 1}, {2, 3, 1000}, {1, 100, 1}, {30, 2, 5}, {300, 1000, 1000}}));
    CAPTURE(brokers, historicals, partitions);
    Site site(brokers, historicals);
    site.partitions = partitions;
    CHECK(site.search().left_out.empty());
    CHECK(site.listed_segments <= 2000 + 10 * historicals);
    for (const std::size_t round : {0U, 1U, 77U}) {
        const auto queries = site.queries_of_round(round);
        CHECK(queries.size() <= brokers + historicals);
        CHECK(
            std::ranges::all_of(queries, [](const auto& one) { return one.samples.size() <= 8; }));
        std::set<std::string> reached;
        for (const auto& query : queries)
            std::ranges::copy(query.with_outcome({}).servers,
                              std::inserter(reached, reached.end()));
        CHECK(reached.size() == historicals);
    }
}

TEST_CASE("the queries take three data sources in turn, and stay with one that fails") {
    Site site(2, 3);
    site.data_sources = {"a", "b", "c", "d"};
    site.search();
    std::set<std::string> asked;
    for (const std::size_t round : {0U, 1U}) {
        for (const auto& query : site.queries_of_round(round))
            asked.insert(query.samples.front().data_source);
    }
    CHECK(asked == std::set<std::string>{"a", "b", "c"});

    const SampleQuery failed{Outcome::fails, "HTTP 500", "b", {server(0), server(1)}, server(0)};
    site.fail_at_first_broker(failed);
    site.plan.follow(site.druid, today, 0s);
    for (const std::size_t turn : {0U, 1U, 2U}) {
        CHECK(site.plan.query_through_broker(site.druid.brokers.front(), server(0), turn, {})
                  .value()
                  .samples.front()
                  .data_source == "b");
        CHECK(site.plan.direct_query(site.druid.historicals.front(), turn)
                  .value()
                  .samples.front()
                  .data_source == "b");
    }
}

TEST_CASE("if the samples of a suspect are gone, its queries try another data source") {
    Site site(2, 3);
    const bool has_other = GENERATE(true, false);
    site.data_sources = {"b"};
    if (has_other) site.data_sources.emplace_back("a");
    site.search();
    auto& broker = site.druid.brokers.front();
    const SampleQuery hung{Outcome::times_out, "no answer", "b", {server(0), server(1)}, ""};
    site.fail_at_first_broker(hung);
    site.plan.follow(site.druid, today, 0s);
    const auto next = [&] {
        return site.plan.query_through_broker(broker, server(0), 0, {}).value().samples.front();
    };
    for (int i = 0; i < 100 && next().data_source == "b"; ++i) site.plan.note_missed(next());

    CHECK(next().data_source == (has_other ? "a" : "b"));
    CHECK(next().was_missed == !has_other);
    const auto direct = site.plan.direct_query(site.druid.historicals.front(), 0).value();
    CHECK(direct.samples.front().data_source == next().data_source);

    site.search();
    CHECK(next().data_source == "b");
    CHECK(!next().was_missed);
}

TEST_CASE("a cold tier gets samples, unless it may have virtual storage") {
    Site site(2, 6);
    site.cold = 2;
    REQUIRE(site.search().left_out.empty());
    const auto storage = GENERATE(SegmentStorage::on_demand, SegmentStorage::unknown);
    for (auto& node : site.druid.historicals | std::views::drop(4)) {
        site.druid.data.edit().servers[node.node].tier = "cold";
        node.storage.record(seen_today(storage));
    }
    site.plan.follow(site.druid, today, 0s);
    CHECK(!site.plan.direct_query(site.druid.historicals.back(), 0));
    CHECK(site.plan.direct_query(site.druid.historicals.front(), 0));
    CHECK(!site.plan.query_through_broker(site.druid.brokers.front(), server(5), 0, {}));
    REQUIRE(!site.queries_of_round(0).empty());
    for (const auto& query : site.queries_of_round(0))
        CHECK(query.with_outcome({}).servers.back() < server(4));
}

TEST_CASE("a Historical's properties, its tier or an old version rule out virtual storage") {
    using enum SegmentStorage;
    CHECK(parse_storage_of_properties(200, R"({"druid.segmentCache.virtualStorage":"${env:V}"})") ==
          unknown);
    CHECK(parse_storage_of_properties(200, R"({"druid.server.hiddenProperties":"[\"Cache\"]"})") ==
          unknown);
    CHECK(parse_storage_of_properties(200, R"({"druid.segmentCache.virtualStorage":"true"})") ==
          on_demand);
    CHECK(parse_storage_of_properties(200, "{}") == on_disk);
    CHECK(parse_storage_of_properties(403, "{}") == unknown);
    CHECK(parse_storage_of_version(200, R"({"version":"35.0.0"})") == unknown);
    Site site(1, 2);
    const auto on_disk_now = [&] { return servers_on_disk(site.druid, today.mono); };
    site.druid.historicals.pop_back();
    CHECK(on_disk_now().are_all);
    site.druid.data.edit().servers[server(1)].tier = "cold";
    CHECK(on_disk_now().others == std::set{server(1)});
    site.druid.brokers.front().storage.record(
        seen_today(parse_storage_of_version(200, R"({"version":"34.0.0"})").value()));
    CHECK(on_disk_now().are_all);
    site.druid.historicals.front().storage.record(seen_today(on_demand));
    CHECK(on_disk_now().names.empty());
}

TEST_CASE("a data source is queried only if its rules use no tier with virtual storage") {
    Site site(1, 2);
    auto& data = site.druid.data.edit();
    data.servers[server(0)].tier = "hot";
    data.servers[server(1)].tier = "cold";
    site.druid.historicals.back().storage.record(seen_today(SegmentStorage::on_demand));
    data.sources["recent"].rules = {{.copies = {{"hot", 1}}}};
    data.sources["aged"].rules = {{.copies = {{"hot", 1}}}, {.copies = {{"cold", 1}}}};
    const auto on_disk = servers_on_disk(site.druid, today.mono);
    CHECK(on_disk.have_all_of("recent", data));
    CHECK(!on_disk.have_all_of("aged", data));
    CHECK(!on_disk.have_all_of("unknown", data));
}

TEST_CASE("a sample query names one partition, with several tries for each replica") {
    const auto samples = parse_candidates(200, R"([7, {},
        {"interval":"2024-01-01T00:59:59.968Z/2024-01-01T01:00:00.000Z","version":"v1","partitionNumber":0,"size":1,"locations":[{"name":"h1:8083"}]},
        {"interval":"2024-01-01T01:59:59.968Z/2024-01-01T02:00:00.000Z","version":"v1","partitionNumber":999,"size":1839,
         "locations":[{"name":"h2:8083"},{"name":"h1:8083"}]}])");
    const SampleRequest request{samples.value(), 2};
    const auto query = boost::json::parse(with_limits(request.body(), "id"));
    const auto& segments = query.at("intervals").at("segments").as_array();
    CHECK(segments.size() == 4);
    CHECK(serialize(segments.back()) ==
          R"({"itvl":"2024-01-01T01:59:59.999Z/2024-01-01T02:00:00.000Z","ver":"v1","part":999})");
    CHECK(query.at("context").at("bySegment").as_bool());
    CHECK(!query.at("context").at("enableParallelMerge").as_bool());
    CHECK(!query.at("context").at("useCache").as_bool());

    CHECK(request.parse(200, "[{},{},{},{}]").outcome == Outcome::answered);
    CHECK(request.parse(200, "[{}]").outcome == Outcome::no_segments);
    CHECK(request.parse(200, "").outcome == Outcome::fails);
    CHECK(request.parse(500, R"({"errorMessage":"Connection reset","host":"h2:8083"})").host ==
          "h2:8083");
    CHECK(request
              .parse(504,
                     R"({"errorMessage":"url[http://h1:8083/druid/v2/] timed out.","host":"b1"})")
              .host.empty());
    CHECK(path_of_intervals("a b?", {}).starts_with("/druid/v2/datasources/a%20b%3F?full&"));
}

TEST_CASE("a data source that a Broker refuses is left out of its queries") {
    Site site(1, 3);
    site.data_sources = {"archive", "events"};
    site.search();
    site.druid.brokers.front().sample_queries.record(
        seen_today(SampleRound{{{Outcome::not_allowed, "blocked", "archive"}}}));
    for (const std::size_t round : {0U, 1U}) {
        REQUIRE(!site.queries_of_round(round).empty());
        for (const auto& query : site.queries_of_round(round))
            CHECK(query.samples.front().data_source == "events");
    }
}

TEST_CASE("a Broker gets no sample whose replicas its selector leaves out") {
    Site site(1, 6);
    site.cold = 2;
    site.search();
    for (auto& [name, historical] : site.druid.data.edit().servers)
        historical.priority = name < server(4) ? 1 : 0;
    auto& broker = site.druid.brokers.front();
    broker.settings.record(seen_today(BrokerSettings{.usable = {.priorities = {1}}}));
    site.plan.follow(site.druid, today, 0s);
    CHECK(site.plan.query_through_broker(broker, server(0), 0, {}));
    CHECK(!site.plan.query_through_broker(broker, server(5), 0, {}));
}

TEST_CASE("the search also looks before 1970 and into the future") {
    SampleSearch search({.historicals = {server(0)}}, {"events"}, today.wall);
    std::vector<Interval> asked;
    for (; search.next_path(); search.take(200, "{}"))
        asked.push_back(interval_in(search.next_path()->substr(search.next_path()->find('=') + 1)));
    CHECK(std::ranges::min(asked, {}, &Interval::begin).begin == all_time.begin);
    CHECK(std::ranges::max(asked, {}, &Interval::end).end == all_time.end);
    const auto leap_day = interval_in("1968-02-29T00:00:00.000Z/1970-01-01T00:00:00.001Z");
    CHECK(leap_day.begin == WallTime() - 672 * 24h);
    CHECK(leap_day.end == WallTime() + 1ms);
}

TEST_CASE("a plain query has intervals with gaps, and fewer of them for many partitions") {
    const auto [partitions, intervals] = GENERATE(table<int, std::size_t>({{1, 8}, {100, 1}}));
    Site site(1, 3);
    site.partitions = partitions;
    const auto samples = parse_candidates(
        200, '[' + site.candidates_at("2024-01-01T01:59:59.968Z/2024-01-01T02:00:00.000Z") + ']');
    const SampleRequest request{{samples.value().front()}, 4};
    const auto query = boost::json::parse(with_id(request.plain_body(false, 7), "id"));
    CHECK(serialize(query.at("context")) == R"({"queryId":"id"})");
    CHECK(query.at("limit") == 7);
    REQUIRE(query.at("intervals").as_array().size() == intervals);
    CHECK(query.at("intervals").as_array().back() ==
          "2024-01-01T01:59:59.999Z/2024-01-01T02:00:00.000Z");
    CHECK(!request.plain_body(false, 7).contains("59.998Z/"));
    CHECK(request.plain_body(true, 7).contains(R"("part":0)"));
    CHECK(request.plain_result({Outcome::times_out}, {}).servers.size() ==
          (partitions == 1 ? 2 : 3));
}

}  // namespace test_samples
