#include "analysis/ingestion/figures.hpp"
#include "cluster/known_spares.hpp"
#include "cluster/record_answer.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_worker_statuses {

using namespace druidwatch;
using cluster::Role;
using Lines = std::vector<std::string>;

namespace {

std::string worker(std::string_view host, int used, std::string_view version = "0",
                   std::string_view blacklisted_until = "null") {
    return fmt::format(R"({{"worker":{{"host":"{}","capacity":4,"version":"{}"}},)"
                       R"("currCapacityUsed":{},"blacklistedUntil":{}}})",
                       host, version, used, blacklisted_until);
}

struct Overlord {
    Overlord() { scene.all_is_well(); }

    template <class T>
    void says(const cluster::Check<cluster::Master, T>& check, T answer) {
        const auto& node = scene.view().druid->masters.front().node;
        record_answer(scene.view(), cluster::Answer(check, node, scene.answer(std::move(answer))),
                      {});
    }
    Lines lists(const Lines& workers, milliseconds after = 10s) {
        scene.at(time += after).again();
        const auto body = fmt::format("[{}]", fmt::join(workers, ","));
        says(cluster::checks::leaders_work<Role::overlord>,
             cluster::parse_leader_request(200, body, "").value());
        return statuses();
    }
    Lines statuses() const {
        Lines lines;
        for (const auto& one : analysis::worker_statuses(scene.view(), scene.now()))
            lines.push_back(fmt::format("{} {} {}/{}", one.node,
                                        boost::describe::enum_to_string(one.state, ""),
                                        one.used_slots, one.slots));
        return lines;
    }

    test::Scene scene;
    milliseconds time{};
};

}  // namespace

TEST_CASE("each listed worker has its state and its slots") {
    Overlord overlord;
    overlord.lists({worker("d", 0), worker("c", 0, "0", R"("2027-01-01T00:00:00Z")"),
                    worker("b", 1, ""), worker("a", 3)});
    overlord.says(cluster::checks::failed_workers, cluster::FailedWorkers{{{"d", 5min, 5min}}});
    CHECK(overlord.statuses() ==
          Lines{"a enabled 3/4", "b disabled 1/4", "c blacklisted 0/4", "d unreachable 0/4"});
}

TEST_CASE("only a worker that leaves with tasks, and was not disabled, is lost") {
    Overlord overlord;
    overlord.lists(
        {worker("a", 0), worker("busy", 2), worker("drained", 1, ""), worker("idle", 0)});
    CHECK(overlord.lists({worker("a", 0)}) == Lines{"a enabled 0/4", "busy lost 2/4"});

    SECTION("until it returns") {
        overlord.lists({worker("busy", 0)});
        CHECK(overlord.lists({}).empty());
    }
    SECTION("for an hour") {
        CHECK(overlord.lists({worker("a", 0)}, 59min).size() == 2);
        CHECK(overlord.lists({worker("a", 0)}, 1min).size() == 1);
    }
    SECTION("as long as no worker is left") {
        CHECK(overlord.lists({}, 2h) == Lines{"busy lost 2/4"});
    }
    SECTION("until the loss is accepted") {
        accept_missing_spares(overlord.scene.view(), overlord.scene.now());
        CHECK(overlord.lists({worker("a", 0)}).size() == 1);
    }
}

}  // namespace test_worker_statuses
