#include "invariants/intermittent/transitions.hpp"
#include "support/catch.hpp"

// Each line of a table has one case in which it applies, and one case for each of its conditions in
// which it does not.
namespace test_transitions {

using namespace druidwatch::invariants;
using druidwatch::analysis::ServiceRate;
using druidwatch::cluster::Intermittence;
using druidwatch::cluster::Outage;
using Service = ServiceSigns;
using Node = NodeSigns;

TEST_CASE("an outage is pending until it is proved, and recovers for some seconds") {
    using enum Outage;
    CHECK(next(none, Service{}) == none);
    CHECK(next(none, Service{.is_violated = true, .was_just_violated = true}) == pending);
    CHECK(next(pending, Service{.was_just_violated = true}) == none);
    CHECK(next(pending, Service{.is_violated = true, .is_proved = true}) == proved);
    CHECK(next(none, Service{.is_proved_by_symptom = true}) == proved);
    CHECK(next(proved, Service{.was_just_violated = true, .is_proved = true}) == proved);
    CHECK(next(proved, Service{.was_just_violated = true}) == recovering);
    CHECK(next(recovering, Service{.is_violated = true, .was_just_violated = true}) == recovering);
    CHECK(next(recovering, Service{}) == none);
}

TEST_CASE("a service has the fault that its rate proves, and keeps it while the rate stays high") {
    using enum Intermittence;
    CHECK(next(none, Service{.rate = {.found = suspected}}) == suspected);
    CHECK(next(suspected, Service{.rate = {.found = confirmed}}) == confirmed);
    CHECK(next(confirmed, Service{.rate = {.stays_high = true}}) == confirmed);
    CHECK(next(suspected, Service{.rate = {.stays_high = true}}) == none);
    CHECK(next(confirmed, Service{}) == none);
}

TEST_CASE("a service with a page needs less proof that it fails most of the time") {
    using enum Intermittence;
    const ServiceRate seems_high{.seems_high = true};
    CHECK(next(none, Service{.rate = seems_high}) == none);
    CHECK(next(none, Service{.is_proved = true}) == none);
    CHECK(next(none, Service{.is_proved = true, .rate = seems_high}) == confirmed);
    CHECK(next(none, Service{.is_proved_by_symptom = true, .rate = seems_high}) == confirmed);
    CHECK(next(none, Service{.does_a_role_page = true, .rate = seems_high}) == confirmed);
    CHECK(next(none, Service{.is_violated = true, .does_a_role_page = true, .rate = seems_high}) ==
          confirmed);
    // An outage that goes on is no fault that comes and goes.
    CHECK(next(none, Service{.is_violated = true,
                             .is_proved = true,
                             .does_a_role_page = true,
                             .rate = seems_high}) == none);
}

TEST_CASE("a symptom of another service has no fault of its own, unless it has paged first") {
    using enum Intermittence;
    const ServiceRate high{.found = confirmed, .stays_high = true};
    CHECK(next(confirmed, Service{.is_symptom = true, .rate = high}) == none);
    CHECK(next(confirmed, Service{.is_proved = true, .is_symptom = true, .rate = high}) ==
          confirmed);
    CHECK(
        next(confirmed, Service{.is_proved_by_symptom = true, .is_symptom = true, .rate = high}) ==
        confirmed);
}

TEST_CASE("a node has the fault that its rate proves, and keeps it while the rate stays high") {
    using enum Intermittence;
    CHECK(next(none, Node{.rate = {.found = suspected}}) == suspected);
    CHECK(next(confirmed, Node{.rate = {.stays_high = true}}) == confirmed);
    CHECK(next(suspected, Node{.rate = {.stays_high = true}}) == none);
    CHECK(next(confirmed, Node{}) == none);
    CHECK(next(none, Node{.is_proved = true, .rate = {.found = suspected}}) == confirmed);
    CHECK(next(none, Node{.is_proved = true}) == none);
}

TEST_CASE("a node gets no new warning while its service pages, and keeps an old warning") {
    using enum Intermittence;
    CHECK(next(none, Node{.does_its_service_page = true, .rate = {.found = confirmed}}) ==
          suspected);
    CHECK(next(confirmed, Node{.does_its_service_page = true}) == confirmed);
}

}  // namespace test_transitions
