#include "watch/local_agent.hpp"

namespace druidwatch::watch {

LocalAgent::LocalAgent(probes::Gates& gates, Settings its_settings, AgentInfo info)
    : loop_(gates.loop()),
      shared_(std::make_shared<Shared>(std::move(its_settings), loop_)),
      agent_(gates, shared_->http, settings(), std::move(info), board_) {}

net::Task<SnapshotPtr> LocalAgent::first_view(IsEnough is_enough, milliseconds max_wait) {
    shared_->settings.config.alerting.peers.clear();  // the caller does not wait for peers
    board_.on_change([this, is_enough] {
        if (enough_ || !is_enough(*board_.latest())) return;
        enough_ = board_.latest();
        is_enough_.wake();
    });
    agent_.start();
    co_await is_enough_.wait_until(loop_.in(max_wait));
    co_return enough_ ? enough_ : board_.latest();
}

}  // namespace druidwatch::watch
