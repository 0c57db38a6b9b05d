#include <fmt/format.h>

#include "probes/kubernetes/list_watch.hpp"
#include "support/catch.hpp"

namespace test_list_watch {

using namespace druidwatch;

namespace {

using Names = std::set<std::string>;

struct Watched {
    Names names;
    probes::kubernetes::ListWatch pods{"pods", "labelSelector", "app in (druid)",
                                       [this](const auto& name, const auto* pod) {
                                           names.erase(name);
                                           return pod && names.insert(name).second;
                                       }};

    milliseconds page(std::string_view name, std::string_view next = "") {
        return pods.finish(net::HttpResponse{
            .status = 200,
            .body = fmt::format(R"({{"metadata":{{"resourceVersion":"7","continue":"{}"}},)"
                                R"("items":[{{"metadata":{{"name":"{}"}}}}]}})",
                                next, name)});
    }
    std::string next() const { return pods.next_target("n"); }
};

}  // namespace

TEST_CASE_METHOD(Watched, "a watch begins after the last page, and goes on from its bookmark") {
    CHECK(next() == "/api/v1/namespaces/n/pods?limit=100&labelSelector=app%20in%20%28druid%29");
    page("a", "x+y");
    CHECK(next().contains("continue=x%2By"));
    CHECK(!pods.was_listed());
    page("b");
    CHECK(next().contains("resourceVersion=7&"));
    const std::string events =
        R"({"type":"DELETED","object":{"metadata":{"name":"a","resourceVersion":"8"}}}
{"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"9"}}}
{"type":"ADD)";
    for (const auto& byte : events) REQUIRE(pods.take_events({&byte, 1}));
    CHECK(pods.finish(net::HttpResponse{.status = 200, .answered = Instant{} + 50s}) == 0ms);
    CHECK(names == Names{"b"});
    CHECK(next().contains("resourceVersion=9&"));
    CHECK(pods.finish(net::HttpResponse{.status = 200}) == 1s);
}

TEST_CASE_METHOD(Watched, "after 410 a new list finds what was deleted meanwhile") {
    const auto where = GENERATE(as<std::string>(), "page", "status", "event");
    page("a", where == "page" ? "more" : "");
    if (where == "event")
        CHECK(!pods.take_events("{\"type\":\"ERROR\",\"object\":{\"code\":410}}\n"));
    pods.finish(net::HttpResponse{.status = where == "event" ? 200 : 410});
    CHECK(pods.error().empty());
    CHECK(next().contains("?limit=100&labelSelector"));
    page("b", "more");
    CHECK(names == Names{"a", "b"});
    page("c");
    CHECK(names == Names{"b", "c"});
}

TEST_CASE_METHOD(Watched, "the objects stay while the API server refuses") {
    page("a");
    CHECK(pods.finish(net::HttpResponse{.status = 429, .retry_after = 17s}) == 17s);
    CHECK(pods.finish(net::HttpResponse{.status = 200, .body = "<html>"}) == 2s);
    CHECK(pods.finish(net::HttpResponse{.status = 403,
                                        .body = R"({"message":"pods is forbidden"})"}) == 4s);
    CHECK(pods.error() == "the API server answers 403: pods is forbidden");
    CHECK(names == Names{"a"});
    page("a");
    CHECK(pods.error().empty());
}

}  // namespace test_list_watch
