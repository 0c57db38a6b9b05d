#include <set>

#include <boost/json/parse.hpp>

#include "exporters/prometheus/text_cache.hpp"
#include "exporters/routes.hpp"
#include "exporters/web/handlers.hpp"
#include "support/catch.hpp"
#include "support/story.hpp"

namespace test_routes {

using namespace druidwatch;
using namespace druidwatch::exporters;
using Catch::Contains;

namespace {

Context of(watch::Snapshot snapshot) {
    const auto now = snapshot.taken;
    return {.snapshot = std::make_shared<const watch::Snapshot>(std::move(snapshot)), .now = now};
}

Context healthy_context() { return of(test::story("healthy").until(1s).snapshot()); }

Response get(const std::string& target, const Context& context = healthy_context()) {
    return respond({.method = "GET", .target = target, .is_from_loopback = true}, context);
}

std::string header(const Response& response, std::string_view name) {
    for (const auto& [each, value] : response.headers) {
        if (each == name) return value;
    }
    return {};
}

}  // namespace

TEST_CASE("every route that an error names has an answer") {
    const auto error = boost::json::parse(get("/nowhere").body).as_object();
    CHECK(get("/nowhere").status == 404);
    CHECK(error.at("error") == "there is no /nowhere");
    for (const auto& route : error.at("routes").as_array()) {
        std::string path(route.as_string());
        if (path == "/modules/{name}") path = "/modules/time.js";
        const auto name = path.find("{name}");
        if (name != std::string::npos) path.replace(name, 6, "production");
        if (path.ends_with("{node}")) path.replace(path.find('{'), 6, "m1:8081");
        if (path == "/health/{path}") path = "/health/production";
        if (path.ends_with("{path}")) path.replace(path.find('{'), 6, "role/NoLeader");
        CAPTURE(path);
        // These need a target, an archive, a recording, a configuration or a POST.
        static const std::map<std::string, int> others{{"/probe", 400},
                                                       {"/api/v1/ok-to-stop", 400},
                                                       {"/api/v1/history", 503},
                                                       {"/api/v1/recording", 503},
                                                       {"/api/v1/availability", 503},
                                                       {"/api/v1/incidents", 503},
                                                       {"/api/v1/incidents/production", 404},
                                                       {"/config", 503},
                                                       {"/api/v1/maintenance/begin", 405},
                                                       {"/api/v1/maintenance/end", 405},
                                                       {"/api/v1/maintenance/accept-loss", 405},
                                                       {"/api/v1/roll", 405},
                                                       {"/-/reload", 405}};
        const auto other = others.find(path);
        CHECK(get(path).status == (other == others.end() ? 200 : other->second));
    }
}

TEST_CASE("a stranger is refused the recording, the configuration and a reload, and nothing else") {
    auto context = healthy_context();
    context.route_prefix = "/watch";
    const auto refused_to = [&](Request request) {
        std::set<std::string> paths;
        const auto error = boost::json::parse(get("/nowhere").body);
        for (const auto& route : error.at("routes").as_array()) {
            const std::string path(route.as_string());
            for (const auto* method : {"GET", "HEAD", "POST"}) {
                request.method = method;
                request.target = "/watch/" + path;
                const auto response = respond(request, context);
                if (response.status == 403 && response.body.contains("needs loopback or a login"))
                    paths.insert(method + (' ' + path));
            }
        }
        return paths;
    };
    CHECK(refused_to({}) == std::set<std::string>{"GET /api/v1/recording", "HEAD /api/v1/recording",
                                                  "GET /config", "HEAD /config", "POST /-/reload"});
    CHECK(refused_to({.user = "alice"}).empty());
    CHECK(refused_to({.is_from_administrator = true}).empty());
    CHECK(refused_to({.is_from_loopback = true}).empty());
    CHECK(refused_to({.has_verified_certificate = true}).empty());
}

TEST_CASE("every answer is UTF-8, also if a server's text was not") {
    auto snapshot = test::story("healthy").until(1s).snapshot();
    snapshot.version = "Ger\xe4t";
    for (const auto* path : {"/metrics", "/api/v1/clusters", "/api/v1/alerts"}) {
        CHECK(get(path, of(snapshot)).body.contains("Ger\ufffdt"));
    }
}

TEST_CASE("only GET and HEAD are allowed, and the error says so") {
    for (const auto* method : {"POST", "PUT", "DELETE", "BREW"}) {
        const auto response = respond({.method = method, .target = "/metrics"}, healthy_context());
        CHECK(response.status == 405);
        CHECK(header(response, "Allow") == "GET, HEAD");
        CHECK_THAT(response.body, Contains("/metrics"));
    }
    CHECK(respond({.method = "HEAD", .target = "/metrics"}, healthy_context()).status == 200);
}

TEST_CASE("several slashes before a path are read as one") {
    CHECK(get("//api/v1/clusters").status == 200);
}

TEST_CASE("a query does not change the route") {
    CHECK(get("/metrics?name[]=x").status == 200);
    CHECK(get("/?").status == 200);
}

TEST_CASE("a node is found by its cluster and its name, percent-encoded or not") {
    const auto context = healthy_context();
    CHECK_THAT(get("/api/v1/clusters/production/nodes/m1%3A8081", context).body,
               Contains(R"("node":"m1:8081")"));
    CHECK(get("/api/v1/clusters/production/nodes/m1:8081", context).status == 200);
    CHECK(get("/api/v1/clusters/production/nodes/m9:8081", context).status == 404);
    CHECK(get("/api/v1/clusters/staging/nodes/m1:8081", context).status == 404);
    CHECK(get("/api/v1/clusters/production/nodes/%zz", context).status == 404);
    CHECK(get("/api/v1/clusters/production/m1:8081", context).status == 404);
}

TEST_CASE("one cluster is found by its name, percent-encoded or not") {
    auto context = of([] {
        auto snapshot = test::story("healthy").until(1s).snapshot();
        test::change_first_cluster(snapshot,
                                   [](auto& cluster) { cluster.view.name = "eu prod/1"; });
        return snapshot;
    }());
    CHECK_THAT(get("/api/v1/clusters/eu%20prod%2F1", context).body,
               Contains(R"("name":"eu prod/1")"));
    CHECK(get("/api/v1/clusters/staging", context).status == 404);
    CHECK(get("/api/v1/clusters/%zz", context).status == 404);
    CHECK(get("/api/v1/clusters/", context).status == 404);
}

TEST_CASE("the agent is ready when every cluster was asked everything") {
    CHECK(get("/-/ready", Context{}).status == 503);
    auto snapshot = test::story("healthy").until(1s).snapshot();
    CHECK(get("/-/ready", of(snapshot)).status == 200);
    auto another = snapshot.clusters.front();
    another.complete = false;
    snapshot.clusters.push_back(std::move(another));
    CHECK(get("/-/ready", of(snapshot)).status == 503);
}

TEST_CASE("the agent is healthy from the start until there are no new snapshots") {
    CHECK(get("/-/healthy", Context{}).status == 200);
    auto context = healthy_context();
    context.now = context.now + Context::snapshot_too_old;
    CHECK(get("/-/healthy", context).status == 200);
    context.now = context.now + 1s;
    CHECK(get("/-/healthy", context).status == 503);
}

TEST_CASE("only a proof gives the status 200 for a cluster or a part") {
    auto context = healthy_context();
    const auto status_of = [&](const std::string& path) {
        return get("/health/" + path, context).status;
    };
    CHECK(get("/health/production", context).body.starts_with("production is healthy."));
    CHECK(status_of("production") == 200);
    CHECK(status_of("production/ingestion") == 503);  // not watched
    CHECK(status_of("production/typo") == 404);
    CHECK(status_of("typo") == 404);
    auto snapshot = *context.snapshot;
    test::change_first_cluster(snapshot, [](auto& cluster) {
        cluster.health.is_healthy.reset();
        cluster.health.parts.front().state = watch::PartState::unknown;
    });
    context.snapshot = std::make_shared<watch::Snapshot>(snapshot);
    CHECK(status_of("production") == 503);
    CHECK(status_of("production/zookeeper") == 503);
    CHECK(status_of("production/queries") == 200);
    context.now = context.now + Context::snapshot_too_old + 1s;
    CHECK(status_of("production/queries") == 503);
    CHECK(get("/health/production", Context{}).status == 503);
}

TEST_CASE("if the snapshot is too old, there are only metrics of the agent") {
    auto context = healthy_context();
    CHECK_THAT(get("/metrics", context).body, Contains("druid_ha_node_up{"));
    context.now = context.now + Context::snapshot_too_old + 1s;
    CHECK_THAT(get("/metrics", context).body, !Contains("druid_ha_"));
    CHECK_THAT(get("/metrics", context).body, Contains("druidwatch_snapshot_timestamp_seconds"));
}

TEST_CASE("before the first snapshot, there are metrics of the process, but no documents") {
    CHECK_THAT(get("/metrics", Context{}).body, Contains("process_cpu_seconds_total"));
    CHECK(get("/api/v1/clusters", Context{}).status == 503);
    CHECK(get("/api/v1/alerts", Context{}).status == 503);
}

TEST_CASE("with a prefix, every route is below it") {
    auto context = healthy_context();
    context.route_prefix = normal_prefix("druidwatch/");
    CHECK(context.route_prefix == "/druidwatch");
    CHECK(get("/druidwatch/metrics", context).status == 200);
    CHECK(get("/druidwatch/", context).status == 200);
    CHECK(get("/metrics", context).status == 404);
    CHECK(get("/druidwatchmetrics", context).status == 404);
}

TEST_CASE(
    "a redirect is relative, so that it works behind a proxy that removes a part of the path") {
    const auto redirect = [](const std::string& target, const std::string& prefix = "") {
        auto context = healthy_context();
        context.route_prefix = prefix;
        const auto response = get(target, context);
        CHECK(response.status == 308);
        return header(response, "Location");
    };
    CHECK(redirect("/runbooks") == "runbooks/");
    CHECK(redirect("/runbooks/README") == "./");
    CHECK(redirect("/druidwatch", "/druidwatch") == "druidwatch/");
    CHECK(redirect("/ops/druidwatch", "/ops/druidwatch") == "druidwatch/");
    CHECK(redirect("/druidwatch/runbooks", "/druidwatch") == "runbooks/");
}

TEST_CASE("large bodies are compressed if the client accepts that, and Vary says so") {
    const auto packed = respond({.method = "GET", .target = "/metrics", .accept_encoding = "gzip"},
                                healthy_context());
    CHECK(header(packed, "Content-Encoding") == "gzip");
    CHECK(packed.body.starts_with("\x1f\x8b"));
    const auto plain = get("/metrics");
    CHECK(header(plain, "Content-Encoding").empty());
    CHECK(header(plain, "Vary") == "Accept-Encoding");
}

TEST_CASE("a page that the browser already has is not sent again") {
    const auto first = get("/page.js");
    const auto again =
        respond({.method = "GET", .target = "/page.js", .if_none_match = header(first, "ETag")},
                healthy_context());
    CHECK(again.status == 304);
    CHECK(again.body.empty());
}

TEST_CASE("the page loads its own modules, and nothing from other hosts") {
    CHECK(get("/modules/time.js").content_type.starts_with("text/javascript"));
    CHECK(get("/modules/none.js").status == 404);
    CHECK_THAT(header(get("/"), "Content-Security-Policy"), Contains("default-src 'none'"));
}

TEST_CASE("only an overloaded agent repeats its metrics, and for less than 20 s") {
    auto story = test::story("healthy");
    MetricsCache cache;
    const auto scrape = [&](seconds at, bool is_overloaded) {
        auto snapshot = story.until(at).snapshot();
        snapshot.is_overloaded = is_overloaded;
        auto context = of(std::move(snapshot));
        context.metrics_cache = &cache;
        return std::hash<std::string>()(
            respond({.method = "GET", .target = "/metrics", .accept_encoding = "gzip"}, context)
                .body);
    };
    const auto first = scrape(1s, true);
    CHECK(scrape(16s, true) == first);
    const auto second = scrape(22s, true);
    CHECK(second != first);
    CHECK(scrape(25s, false) != second);
}

}  // namespace test_routes
