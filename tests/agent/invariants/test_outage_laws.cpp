// The three laws of `outage`, for all statuses of up to three nodes.
#include "invariants/outage.hpp"
#include "judged.hpp"

namespace test_outage_laws {

using namespace druidwatch;
using analysis::Status;
using invariants::State;

namespace {

constexpr std::array all_statuses{Status::answers, Status::reached_by_peer, Status::not_checked,
                                  Status::silent,  Status::failing,         Status::down};
constexpr Monotonic fault_begins{1h};

/// The node runs for somebody, or it refuses only this agent.
bool is_counterproof(Status status) {
    return status == Status::answers || status == Status::reached_by_peer ||
           status == Status::not_checked;
}

struct Case {
    std::vector<Status> nodes;
    bool do_users_fail = false;
    bool works = false;
    bool may_have_unknown_nodes = false;

    invariants::Verdict after(milliseconds time) const {
        invariants::Service service{.may_have_unknown_nodes = may_have_unknown_nodes};
        if (works) service.proof_of_work = invariants::holds();
        if (do_users_fail) service.users_fail = {{"lb:80", "503", {}}};
        for (const auto status : nodes)
            service.candidates.push_back({.node = "n:1", .status = status, .since = fault_begins});
        return outage(std::move(service), fault_begins + time);
    }

    /// Whether the verdict stays violated for its hold within this time.
    bool pages_within(milliseconds limit) const {
        milliseconds violated_for{0};
        for (milliseconds time{0}; time <= limit; time += 1s) {
            const auto verdict = after(time);
            if (verdict.state != State::violated) continue;
            if (violated_for >= verdict.hold.value_or(5s)) return true;
            violated_for += 1s;
        }
        return false;
    }
};

std::vector<Case> cases_of_up_to(std::size_t nodes) {
    std::vector<Case> all;
    for (const auto status : all_statuses) {
        for (const bool do_users_fail : {false, true}) all.push_back({{status}, do_users_fail});
    }
    for (std::size_t i = 0; all[i].nodes.size() < nodes; ++i) {
        for (const auto status : all_statuses) {
            auto larger = all[i];
            larger.nodes.push_back(status);
            all.push_back(std::move(larger));
        }
    }
    return all;
}

}  // namespace

TEST_CASE("silence without a counterproof pages within 90 s") {
    const auto cases = cases_of_up_to(3);
    REQUIRE(cases.size() == 2 * (6 + 36 + 216));
    for (const auto& one : cases) {
        CAPTURE(one.nodes, one.do_users_fail);
        if (std::ranges::none_of(one.nodes, is_counterproof)) {
            CHECK(one.pages_within(90s));
        } else if (!one.do_users_fail) {
            CHECK_FALSE(one.pages_within(90s));
        }
    }
}

TEST_CASE("one more node removes a page only if it is a counterproof") {
    for (const auto& one : cases_of_up_to(2)) {
        if (!one.pages_within(90s)) continue;
        for (const auto status : all_statuses) {
            auto larger = one;
            larger.nodes.push_back(status);
            CAPTURE(larger.nodes, one.do_users_fail);
            // If users fail, a node that the agent may not ask shows nothing.
            const bool may_work =
                is_counterproof(status) && !(one.do_users_fail && status == Status::not_checked);
            CHECK(larger.pages_within(90s) == !may_work);
        }
    }
}

TEST_CASE("a service that is proved to work has no outage") {
    for (auto one : cases_of_up_to(3)) {
        one.works = true;
        CAPTURE(one.nodes, one.do_users_fail);
        CHECK(one.after(1h).state == State::holds);
    }
}

TEST_CASE("only a page without a witness names the agent's own network") {
    for (const auto& one : cases_of_up_to(3)) {
        const auto verdict = one.after(1min);
        if (verdict.state != State::violated) continue;
        CAPTURE(one.nodes, one.do_users_fail);
        const bool has_witness =
            one.do_users_fail || std::ranges::count(one.nodes, Status::silent) == 0;
        CHECK(verdict.text.contains("this agent's own network may be the cause") == !has_witness);
    }
}

TEST_CASE("a node that the agent has not found counts like a node that it may not ask") {
    for (auto one : cases_of_up_to(2)) {
        auto with_unknown = one;
        with_unknown.may_have_unknown_nodes = true;
        one.nodes.push_back(Status::not_checked);
        CAPTURE(one.nodes, one.do_users_fail);
        CHECK(with_unknown.pages_within(90s) == one.pages_within(90s));
    }
}

}  // namespace test_outage_laws
