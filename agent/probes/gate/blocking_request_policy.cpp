#include "probes/gate/blocking_request_policy.hpp"

#include <algorithm>
#include <utility>

namespace druidwatch::probes {

using cluster::Cost;

namespace {

bool waits_for_store(Cost cost) { return cost == Cost::reads_store || cost == Cost::tests_store; }

}  // namespace

void BlockingRequestPolicy::update(Monotonic now) {
    std::erase_if(taken_until_, [now](Monotonic until) { return until <= now; });
    std::erase_if(open_, [&](const Request& one) {
        return one->is_over || (one->may_be_lost && now - one->asked >= next_poll_after);
    });
    if (open_.empty() || now - open_.front()->asked < patience_) return;
    last_given_up_ = open_.front()->what;
    open_.erase(open_.begin());
    patience_ = std::min(2 * patience_, longest_patience);
}

bool BlockingRequestPolicy::allows(Sender sender, Cost cost, Monotonic now) const {
    const auto pauses = [&](Sender one) { return now < pauses_[std::to_underlying(one)].until; };
    if (open_.size() + taken_until_.size() >= most_open || pauses(sender) || pauses(Sender::poll))
        return false;
    if (open_.empty()) return true;
    const auto& other = *open_.front();
    if (cost == Cost::asks_tasks) return false;
    if (other.cost == Cost::asks_tasks) return true;
    if (sender == Sender::on_demand) return other.sender == Sender::poll && now < other.due;
    if (cost == Cost::query_of_samples) return true;
    if (waits_for_store(other.cost) && !waits_for_store(cost)) return true;
    if (waits_for_store(other.cost) && cost == Cost::tests_store)
        return now - other.asked >= next_test_of_store_after;
    return other.sender == Sender::on_demand || now - other.asked >= next_poll_after;
}

std::optional<Monotonic> BlockingRequestPolicy::place_free_at() const {
    if (taken_until_.empty() || open_.size() + taken_until_.size() < most_open) return {};
    return taken_until_.front();
}

void BlockingRequestPolicy::note_in_time(const SentRequest& request) {
    pauses_[std::to_underlying(request.sender)] = {};
    if (request.what == last_given_up_ &&
        (request.cost != Cost::query_of_samples || open_.size() <= 1))
        patience_ = first_patience;
    // An older sample query may still wait for another data server.
    const bool has_recovered = request.cost != Cost::query_of_samples;
    std::erase_if(open_, [&](const Request& one) {
        return one->is_over ||
               (has_recovered && one->what == request.what && one->due <= request.asked);
    });
}

void BlockingRequestPolicy::note_overdue(const SentRequest& request, milliseconds interval) {
    if (waits_for_store(request.cost) || request.cost == Cost::query_of_samples ||
        request.cost == Cost::asks_tasks)
        return;
    auto& pause = pauses_[std::to_underlying(request.sender)];
    pause.length = std::min(2 * std::max(pause.length, interval), longest_pause);
    pause.until = request.due + pause.length;
}

void BlockingRequestPolicy::note_interruption() {
    for (const auto& one : open_) one->may_be_lost = true;
}

}  // namespace druidwatch::probes
