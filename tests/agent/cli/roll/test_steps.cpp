#include <boost/json/value_from.hpp>

#include "cli/arguments/options.hpp"
#include "cli/roll/steps.hpp"
#include "support/catch.hpp"

namespace test_steps {

using namespace druidwatch;
using namespace druidwatch::cli::rolling;
using Words = std::vector<std::string>;

namespace {

/// The first letter of a name is its kind, and the rest is its host.
boost::json::value plan_of(const std::vector<Words>& steps) {
    boost::json::array written;
    for (const auto& names : steps) {
        std::vector<Node> nodes;
        for (const auto& name : names)
            nodes.push_back({name + ":1", name.substr(0, 1), name.substr(1), "pod-" + name});
        written.push_back(boost::json::object{{"restarts", boost::json::value_from(nodes)},
                                              {"objections", boost::json::array()}});
    }
    return boost::json::object{{"steps", written}};
}

Words titles_of(const Steps& steps) {
    Words titles;
    for (const auto& step : steps) titles.push_back(step.title());
    return titles;
}

Steps steps_of(const std::vector<Words>& plan, const Settings& settings = {}) {
    return read_steps(plan_of(plan), settings).value();
}

}  // namespace

TEST_CASE("a bad release breaks only one node of a kind") {
    CHECK(titles_of(steps_of({{"h1", "h2", "h3"}, {"h4", "h5"}, {"b1", "b2"}})) ==
          Words{"h h1:1", "h h2:1 and h3:1", "h h4:1 and h5:1", "b b1:1", "b b2:1"});
}

TEST_CASE("names select nodes, or their whole hosts") {
    CHECK(titles_of(steps_of({{"h1", "h2"}, {"b1"}, {"b2"}}, {.nodes = {"pod-b2", "h2:1"}})) ==
          Words{"h h2:1", "b b2:1"});
    const auto hosts = steps_of({{"h1", "b1"}, {"h2", "b2"}}, {.nodes = {"b2:1"}, .by_host = true});
    REQUIRE(titles_of(hosts) == Words{"host 2"});
    CHECK(hosts.front().nodes.size() == 2);
    CHECK(read_steps(plan_of({{"h1"}}), {.nodes = {"h7:1"}}).error().contains("no node h7:1"));
}

TEST_CASE("a name that looks like a flag reaches no program") {
    CHECK(read_steps(plan_of({{"h-oProxyCommand=x"}}), {}).error().contains("dash"));
}

TEST_CASE("a node that has become the leader moves behind its followers") {
    auto steps = steps_of({{"z1"}, {"z2"}, {"z3"}, {"d1"}});
    Words order;
    for (; !steps.empty(); steps.pop_front()) {
        put_leader_last(steps, {"z1:1"});
        order.push_back(steps.front().nodes.front().name);
    }
    CHECK(order == Words{"z2:1", "z3:1", "z1:1", "d1:1"});
}

TEST_CASE("the command that goes on has the lasting flags, and is quoted for a shell") {
    const auto options =
        cli::parse_options({"roll", "--kind=broker", "--for=1h", "--reason=it's new", "--",
                            "./restart", "--now", "$HOME"});
    CHECK(
        command_for(steps_of({{"b1"}, {"b2"}}), options.value().roll) ==
        R"(druidwatch roll --for=1h '--reason=it'\''s new' b1:1 b2:1 -- ./restart --now '$HOME')");
}

TEST_CASE("a mistake in the command line of roll gets its remedy") {
    const auto [words, error] = GENERATE(
        table<Words, std::string>({{{"roll", "./restart"}, "after --"},
                                   {{"roll", "--kind=brokr", "--", "x"}, "broker"},
                                   {{"roll", "--disable-worker=a", "--", "x"}, "give both"},
                                   {{"roll", "b1:1", "--host=a", "--", "x"}, "give either"},
                                   {{"roll", "--for=soon", "--", "x"}, "is not a duration"}}));
    const auto options = cli::parse_options(words);
    REQUIRE(!options);
    CHECK_THAT(options.error().message, Catch::Contains(error));
}

}  // namespace test_steps
