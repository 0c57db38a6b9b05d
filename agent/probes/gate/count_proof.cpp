#include "cluster/druid/master.hpp"
#include "probes/gate/gate.hpp"

// How the gate proves `Precondition::polls_segments`. It does so before each count, so it need not
// know when a term has begun. No new term can begin between the proof and the count: a former
// leader sleeps for 1 to 5 s before it joins the election again (CuratorDruidLeaderSelector.java).
//
// A Coordinator that becomes the leader does these things in this order (DruidCoordinator.java):
//
//   1. It starts to poll its segments. From now on a count can't deadlock it.
//   2. It starts its lookups.
//   3. It lists its duties (since Druid 32).
//   4. After the first poll and its start delay, it runs the duties and makes the load queues. From
//      now on a count does not wait for the first poll. A command needs this proof.

namespace druidwatch::probes {
namespace {

/// Druid answers 200 or 404 once its lookups have started. It waits 5 s for that, and then answers
/// 500 (LookupCoordinatorManager.java).
constexpr cluster::CheckRequest lookups_request{"/druid/coordinator/v1/lookups/config"};

int status_of(const Passage& went) { return went && went->response ? went->response->status : 0; }

/// Whatever has kept the proof from an answer is the result of the count, too: a timeout, an error,
/// or the redirect of a standby. But the body of a 200 must not be taken for a count.
Passage as_result_of_count(Passage went, Failure failure) {
    if (status_of(went) != 200 && status_of(went) != 404) return went;
    failure.attempted = went->attempted;
    went->response = std::unexpected(std::move(failure));
    return went;
}

template <class T>
Result<T> parsed(const Passage& went, Result<T> (*parse)(int, std::string_view)) {
    return status_of(went) == 0 ? std::unexpected(Failure{})
                                : parse(went->response->status, went->response->body);
}

}  // namespace

net::Task<std::optional<Passage>> Gate::objection_to_count(const Caller& caller,
                                                           SendOptions options) {
    namespace checks = cluster::checks;
    options.take_body = nullptr;
    auto went = co_await send_in_turn(caller, checks::duties.request, options);
    const auto duties = parsed(went, checks::duties.parse);
    if (!duties) co_return as_result_of_count(std::move(went), duties.error());
    if (duties->are_listed) {
        if (duties->groups.empty()) co_return std::unexpected(Refusal::not_polling);
        if (caller.is_command && !duties->has_any_begun())
            co_return std::unexpected(Refusal::no_run_yet);
        co_return std::nullopt;
    }

    // Before Druid 32.
    went = co_await send_in_turn(caller, checks::load_queues.request, options);
    const auto queues = parsed(went, checks::load_queues.parse);
    if (!queues) co_return as_result_of_count(std::move(went), queues.error());
    if (!queues->servers.empty()) co_return std::nullopt;
    if (caller.is_command) co_return std::unexpected(Refusal::no_run_yet);
    went = co_await send_in_turn(caller, lookups_request, options);
    if (status_of(went) == 200 || status_of(went) == 404) co_return std::nullopt;
    // It needs READ on CONFIG. Without that permission, only the load queues can prove it.
    if (status_of(went) == 403) co_return std::unexpected(Refusal::no_run_yet);
    co_return went;
}

}  // namespace druidwatch::probes
