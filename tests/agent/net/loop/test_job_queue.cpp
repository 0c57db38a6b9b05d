#include <list>

#include "../on_loop.hpp"
#include "net/loop/job_queue.hpp"

namespace test_job_queue {

using namespace druidwatch;
using namespace druidwatch::net;

namespace {

/// A loop whose time passes only when the test or a job says so.
struct Stage {
    /// Plans a job that is due now. It adds its name to `order`.
    Job& add(char name, milliseconds patience = 0ms, JobGroup* group = nullptr) {
        auto& job = jobs.emplace_back(
            loop.jobs(),
            [this, name] {
                order += name;
                now.mono += cost;
            },
            group);
        job.plan(now.mono, patience);
        return job;
    }
    std::string run_all() {
        loop.context().poll();
        return order;
    }

    Instant now{Monotonic{1h}, {}};
    Loop loop{[this] { return now; }};
    JobGroup cluster;
    std::list<Job> jobs;
    milliseconds cost{0};  ///< of each job
    std::string order;
};

}  // namespace

TEST_CASE("a job lets others pass only within its patience, and an urgent job passes all") {
    Stage stage;
    stage.add('c', 2s);
    stage.now.mono += 1s;
    stage.add('b');
    stage.now.mono += 1min;
    stage.add('d');
    stage.add('a', Job::urgent);
    CHECK(stage.order.empty());
    CHECK(stage.run_all() == "abcd");
}

TEST_CASE("a job that is planned again keeps its place, and a cancelled job does not run") {
    Stage stage;
    auto& first = stage.add('a');
    stage.add('b');
    stage.add('x').cancel();
    stage.add('y').plan(stage.now.mono + 1h, 0ms);
    stage.add('z');
    stage.jobs.pop_back();
    stage.now.mono += 1s;
    first.plan(stage.now.mono, 0ms);
    CHECK(stage.run_all() == "ab");
}

TEST_CASE("the jobs of a group run together, but none joins after the first has run") {
    Stage stage;
    stage.cost = 1ms;
    stage.add('a', 0ms, &stage.cluster);
    stage.now.mono += 1s;
    stage.add('c');
    stage.add('b', 0ms, &stage.cluster);
    stage.loop.context().poll_one();
    stage.add('d', 0ms, &stage.cluster);
    CHECK(stage.run_all() == "abcd");
}

TEST_CASE("work in progress does not wait for a long queue") {
    Stage stage;
    stage.cost = 1ms;
    for (int i = 0; i < 2000; ++i) stage.add('.');
    stage.loop.post([&] { stage.order += '!'; });
    CHECK_FALSE(stage.loop.is_overloaded());
    CHECK(stage.run_all().find('!') == 1);
    CHECK(stage.loop.is_overloaded());
    stage.now.mono += 10s;
    CHECK_FALSE(stage.loop.is_overloaded());
}

TEST_CASE("while each turn of the loop is full, few jobs begin, and no timeout counts") {
    Stage stage;
    const auto began = stage.now.mono;
    std::function<void()> read_sockets = [&] {
        stage.order += '!';
        stage.now.mono += 2ms;  // too short for a late timer
        if (stage.now.mono < began + 2s) stage.loop.post(read_sockets);
    };
    stage.loop.post(read_sockets);
    for (int i = 0; i < 2000; ++i) stage.add('.');
    CHECK(stage.run_all().starts_with("!.!.!."));
    CHECK(stage.loop.may_have_missed({.reason = Reason::timed_out}, began, began + 2s));
}

}  // namespace test_job_queue
