#include "judged.hpp"

namespace test_epochs {

using namespace druidwatch;
using namespace druidwatch::test;

TEST_CASE("a restart, a silence, a freeze and a new leader each end their epoch, and no other") {
    auto scene = healthy();
    const auto& role = *scene.master("m2").role(cluster::Role::coordinator);
    const auto old_answer_counts = [&] {
        const auto& timeline = role.leads.timeline();
        std::string counts;
        for (const auto epoch :
             {timeline.since_restart(), timeline.since_silence(), timeline.since_freeze(),
              scene.view().druid->term(cluster::Role::coordinator)})
            counts += role.leader.current(scene.now(), epoch) ? '+' : '-';
        return counts;
    };
    CHECK(old_answer_counts() == "++++");
    scene.at(1s).fails_master("m2", Reason::refused);
    CHECK(old_answer_counts() == "-+++");
    scene.at(2s).fails_master("m2", Reason::timed_out);
    CHECK(old_answer_counts() == "--++");
    scene.at(3s).took(600ms).denies("m2");
    CHECK(old_answer_counts() == "--++");  // it may be slow all the time
    scene.at(4s).took(1ms).denies("m2");
    CHECK(old_answer_counts() == "---+");
    scene.at(5s).denies("m1").leads("m2");
    CHECK(old_answer_counts() == "----");
    scene.at(6s).names_leader("m2", "m2");
    CHECK(old_answer_counts() == "++++");
}

}  // namespace test_epochs
