#include "analysis/ingestion/batch_figures.hpp"
#include "analysis/ingestion/figures.hpp"
#include "cluster/ingestion/arrival_schedule.hpp"
#include "cluster/record_answer.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_batch_figures {

using namespace druidwatch;
using namespace druidwatch::cluster;
using enum ListedTask::State;
using Names = std::vector<std::string>;

namespace {

struct Overlord {
    Overlord() {
        scene.all_is_well();
        druid().data_sources = {"nightly"};
    }

    DruidView& druid() { return *scene.view().druid; }
    WallTime now() const { return scene.instant().wall; }
    void limit_age() { druid().limits = {{.name = "nightly", .max_age = 26h}}; }

    /// It has run for an hour.
    ListedTask job(const std::string& id, ListedTask::State state, milliseconds ended_ago,
                   const std::string& type = "index_parallel") const {
        return {.id = id,
                .job = id,
                .data_source = "nightly",
                .type = type,
                .state = state,
                .duration = 1h,
                .created = now() - ended_ago - 1h,
                .error = "error of " + id};
    }
    template <class T>
    void says(const Check<Master, T>& check, T answer) {
        scene.took(0ms);
        record_answer(scene.view(), Answer(check, test::Scene::node("m1"), scene.answer(answer)),
                      {});
    }
    void lists(std::vector<ListedTask> tasks) { says(checks::task_list, {std::move(tasks)}); }
    void has_history(std::vector<ListedTask> jobs, bool may_hide_success = false) {
        says(checks::job_history, {"nightly", std::move(jobs), may_hide_success});
    }
    void pass(milliseconds length) { scene.at(time += length); }
    /// The next run of the agent has what this run has stored.
    void restart_after(milliseconds pause) {
        const auto stored = std::exchange(druid().arrivals.edit(), {});
        pass(pause);
        scene.view().started = scene.instant();
        druid().arrivals.edit().restore(stored);
    }

    analysis::BatchFigures figures() const {
        return analysis::batch_figures(scene.view(), scene.now())["nightly"];
    }
    /// "unknown", or as in "2 h".
    std::string age() const {
        const auto last = figures().last_arrival;
        return last ? human(now() - *last) : "unknown";
    }
    Names questions() {
        Names names;
        for (const auto& one : due_arrival_requests(druid(), scene.view().started.wall, now()))
            names.push_back(one.job.empty() ? one.data_source : one.job);
        return names;
    }

    test::Scene scene;
    milliseconds time{};
};

std::string ended_task(std::string_view type, std::string_view status, int day, int hours = 1) {
    return fmt::format(R"({{"id":"{0}{2}","type":"{0}","dataSource":"nightly","statusCode":"{1}",)"
                       R"("createdTime":"2027-01-0{2}T00:00:00.000Z","duration":{3}}})",
                       type, status, day, hours * 3'600'000);
}

}  // namespace

TEST_CASE("only whole jobs that ingest rows count, and each counts once") {
    Overlord overlord;
    const std::vector tasks{overlord.job("old", failed, 9h),
                            overlord.job("good", succeeded, 8h),
                            overlord.job("bad", failed, 7h),
                            overlord.job("worse", failed, 6h),
                            overlord.job("stopped", canceled, 5h),
                            overlord.job("part", succeeded, 4h, "single_phase_sub_task"),
                            overlord.job("compaction", succeeded, 3h, "compact")};
    overlord.lists(tasks);
    overlord.lists(tasks);
    overlord.has_history({tasks[3], tasks[2], tasks[1]});
    CHECK(overlord.age() == human(8h));
    CHECK(overlord.figures().failed_since == 2);
    CHECK(overlord.figures().last_error == "error of worse");

    overlord.lists({overlord.job("repaired", succeeded, 1h)});
    CHECK(overlord.figures().failed_since == 0);
    CHECK(overlord.figures().last_error.empty());
}

TEST_CASE("the end of a job is by the agent's clock") {
    Overlord overlord;
    overlord.says(checks::clock<Master>, {.ahead = 2h});
    overlord.lists({overlord.job("good", succeeded, 1h)});
    CHECK(overlord.age() == human(3h));
}

TEST_CASE("the status of a job that leaves the list tells its end") {
    Overlord overlord;
    auto job = overlord.job("long", runs, 30h);  // it has waited for most of that time
    overlord.lists({job});
    overlord.has_history({});
    CHECK(overlord.questions().empty());
    if (GENERATE(true, false)) overlord.restart_after(0s);
    overlord.pass(1min);
    overlord.lists({});
    CHECK(overlord.questions() == Names{"long"});

    job.state = succeeded;
    overlord.says(checks::job_status, {"long", job});
    CHECK(overlord.age() == human(1min));
    CHECK(overlord.questions().empty());
}

TEST_CASE("an age beyond the limit is known only after the history has confirmed it") {
    Overlord overlord;
    overlord.limit_age();
    overlord.lists({});
    overlord.has_history({overlord.job("good", succeeded, 26h - 1min)});
    CHECK(overlord.age() == human(26h - 1min));
    overlord.pass(2min);
    CHECK(overlord.age() == "unknown");
    CHECK(overlord.questions() == Names{"nightly"});

    SECTION("a success was in no list") {
        overlord.has_history({overlord.job("short", succeeded, 1min)});
        CHECK(overlord.age() == human(1min));
    }
    SECTION("it is late, and a restart needs a new proof") {
        overlord.has_history({});
        CHECK(overlord.age() == human(26h + 1min));
        CHECK(overlord.questions().empty());
        overlord.restart_after(1min);
        overlord.lists({});
        CHECK(overlord.age() == "unknown");
        overlord.has_history({});
        CHECK(overlord.age() == human(26h + 2min));
        overlord.pass(5min);
        CHECK(overlord.questions() == Names{"nightly"});
    }
}

TEST_CASE("a stored arrival is not known after a long pause, until the history is read") {
    Overlord overlord;
    overlord.lists({overlord.job("good", succeeded, 1h)});
    overlord.restart_after(1min);
    CHECK(overlord.age() == human(1h + 1min));

    overlord.restart_after(48h);
    CHECK(overlord.age() == "unknown");
    overlord.lists({});
    overlord.has_history({}, true);
    CHECK(overlord.age() == "unknown");
    overlord.has_history({});  // Druid has deleted its old tasks
    CHECK(overlord.age() == human(49h + 1min));
}

TEST_CASE("the data sources of the file go first, and other streams are not asked") {
    Overlord overlord;
    for (const auto* name : {"a", "clicks", "nightly", "z"})
        overlord.druid().data.edit().sources[name];
    overlord.druid().ingestion.edit().supervisors["clicks"].data_source = "clicks";
    CHECK(overlord.questions().empty());
    overlord.lists({});
    CHECK(overlord.questions() == Names{"nightly", "a", "z"});

    overlord.says(checks::job_history, {.data_source = "a", .is_refused = true});
    CHECK(overlord.questions() == Names{"nightly", "z"});
    CHECK(analysis::unwatched_batch_jobs(overlord.druid()).value().what == "the batch jobs of a");
}

TEST_CASE("a history keeps the success that has ended last, and the failures after it") {
    const auto read = [](const Names& tasks, std::size_t asked_for) {
        return parse_job_history(200, fmt::format("[{}]", fmt::join(tasks, ",")), asked_for)
            .value();
    };
    const auto history =
        read({ended_task("index", "FAILED", 5), ended_task("index", "FAILED", 3),
              ended_task("index", "SUCCESS", 2), ended_task("index", "SUCCESS", 1, 72)},
             4);
    REQUIRE(history.jobs.size() == 2);
    CHECK(history.jobs[0].id == "index5");
    CHECK(history.jobs[1].id == "index1");
    CHECK(!history.may_hide_success);
    CHECK(read({ended_task("compact", "SUCCESS", 1)}, 1).may_hide_success);
    CHECK(!read({ended_task("compact", "SUCCESS", 1)}, 2).may_hide_success);
    CHECK(parse_job_history(403, "", 1).value().is_refused);
    CHECK(!parse_job_history(200, R"([{"id":"a"}])", 1));
    CHECK(!parse_job_status(404, "Cannot find any task").value().job);
    CHECK(!parse_job_status(200, "{}"));
}

}  // namespace test_batch_figures
