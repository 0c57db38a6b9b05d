#include "cluster/changes/last_seen.hpp"
#include "cluster/changes/process_settings.hpp"
#include "support/catch.hpp"

namespace test_changed_processes {

using namespace druidwatch;
using namespace druidwatch::cluster;
using enum Change::Action;
using Texts = std::vector<std::string>;

namespace {

SeenProcess historical(std::string_view host, std::string_view tier, int threads) {
    const auto body = fmt::format(
        R"({{"druid.host":"{0}","user.dir":"/{0}","druid.server.tier":"{1}","druid.threads":"{2}"}})",
        host, tier, threads);
    return {.tier = Tier::historical,
            .version = {{"version", "33.0.0"}},
            .properties = parse_process_properties(200, body).value().settings};
}

Texts texts_of(const std::vector<Change>& changes) {
    std::vector<const Change*> all;
    for (const auto& change : changes) all.push_back(&change);
    Texts texts;
    for (const auto& line : lines_of(all)) texts.push_back(line.text);
    return texts;
}

}  // namespace

TEST_CASE("a process is compared with most others of its tier, and its host is left out") {
    LastSeen last_seen{.processes = {{"h1", historical("h1", "hot", 8)},
                                     {"h2", historical("h2", "hot", 8)},
                                     {"h3", historical("h3", "hot", 2)},
                                     {"h4", historical("h4", "cold", 1)}}};
    last_seen.processes["h3"].version = {{"version", "34.0.0"}};
    const PeerComparison peers(last_seen);
    CHECK(peers.differences_of(*last_seen.find("h1")).empty());
    CHECK(peers.differences_of(*last_seen.find("h4")).empty());
    CHECK(peers.differences_of(*last_seen.find("h3")) ==
          Texts{"version 34.0.0 (peers: 33.0.0)", "druid.threads 2 (peers: 8)"});
}

TEST_CASE("a wrong setting and its repair are two lines") {
    std::vector<Change> changes;
    for (const auto* difference : {"threads 60 → 1", "threads 1 → 60"}) {
        changes.push_back({.action = stopped, .subject = "b1"});
        changes.push_back({.action = started, .subject = "b1"});
        changes.push_back({.subject = "b1", .differences = {difference}});
    }
    CHECK(texts_of(changes) ==
          Texts{"b1 was restarted: threads 60 → 1.", "b1 was restarted: threads 1 → 60."});
}

TEST_CASE("a rolling restart of 300 processes is one line, which names the one that stays away") {
    std::vector<Change> changes;
    WallTime at;
    for (int i = 100; i < 400; ++i) {
        const auto node = fmt::format("h{}", i);
        changes.push_back({.at = at += 1min, .action = stopped, .subject = node});
        if (i == 399) break;
        changes.push_back({.at = at += 5min, .action = started, .subject = node});
        changes.push_back({.at = at, .subject = node, .differences = {"version 32 → 33"}});
    }
    changes.push_back({.at = at + 1h, .action = started, .subject = "h399"});
    CHECK(texts_of(changes) ==
          Texts{"299 processes were restarted (h100, h101, h102 and 296 more), and h399 stopped: "
                "version 32 → 33.",
                "h399 started."});
}

}  // namespace test_changed_processes
