#include "probes/gate/blocking_request_limiter.hpp"

#include <ranges>
#include <utility>

namespace druidwatch::probes {

BlockingRequestLimiter::BlockingRequestLimiter(net::Loop& loop)
    : loop_(loop), turns_{{{loop.wheel(), 1}, {loop.wheel(), 1}}} {}

net::Task<std::optional<BlockingRequestLimiter::Turn>> BlockingRequestLimiter::wait_for_turn(
    Sender sender, Monotonic deadline) {
    auto turn = co_await turns_[std::to_underlying(sender)].enter(deadline);
    // A caller that has left gives its turn back, but its request goes on.
    const auto runs = std::ranges::find_if(open(), [&](const auto& one) {
        return one->sender == sender && loop_.now().mono < one->due;
    });
    if (turn && runs != policy_.open().end()) {
        const auto request = std::static_pointer_cast<OpenRequest>(*runs);
        co_await request->wait_until(std::min(deadline, request->due));
    }
    co_return turn;
}

net::Task<void> BlockingRequestLimiter::wait_for_place() {
    policy_.update(loop_.now().mono);
    if (const auto free_at = policy_.place_free_at()) co_await loop_.wheel().sleep_until(*free_at);
}

const std::vector<BlockingRequestPolicy::Request>& BlockingRequestLimiter::open() {
    policy_.update(loop_.now().mono);
    return policy_.open();
}

bool BlockingRequestLimiter::allows(Sender sender, cluster::Cost cost) {
    policy_.update(loop_.now().mono);
    return policy_.allows(sender, cost, loop_.now().mono);
}

std::optional<HttpExchange> BlockingRequestLimiter::hanging(std::string_view what) const {
    const auto now = loop_.now();
    std::optional<HttpExchange> newest;
    for (const auto& one : policy_.open()) {
        if (!one->is_over && one->what == what && now.mono >= one->due)
            newest = static_cast<const OpenRequest&>(*one).timed_out(now);
    }
    return newest;
}

net::Task<HttpExchange> BlockingRequestLimiter::send(Sender sender, net::HttpClient& client,
                                                     net::HttpRequest request, cluster::Cost cost,
                                                     milliseconds interval) {
    const auto sent = OpenRequest::send(loop_, client, std::move(request),
                                        BlockingRequestPolicy::longest_patience);
    sent->sender = sender;
    sent->cost = cost;
    policy_.note_sent(sent);
    if (!co_await sent->wait_until(sent->due)) {
        policy_.note_overdue(*sent, interval);
        co_return sent->timed_out(loop_.now());
    }
    policy_.note_in_time(*sent);
    co_return std::move(sent->exchange());
}

net::Task<HttpExchange> BlockingRequestLimiter::wait_longer(HttpExchange timed_out,
                                                            Monotonic deadline) {
    const auto found = std::ranges::find_if(policy_.open(), [&](const auto& one) {
        return one->what == timed_out.attempted && one->asked == timed_out.asked.mono;
    });
    if (found == policy_.open().end() || loop_.now().mono >= deadline) co_return timed_out;
    const auto request = std::static_pointer_cast<OpenRequest>(*found);
    if (!co_await request->wait_until(deadline)) co_return request->timed_out(loop_.now());
    co_return request->exchange();
}

}  // namespace druidwatch::probes
