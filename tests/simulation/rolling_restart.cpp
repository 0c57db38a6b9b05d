#include "simulation/rolling_restart.hpp"

namespace druidwatch::simulation {

RollingRestart::RollingRestart(World& world, Report& report)
    : world_(world), report_(report), asks_at_(world.now + 15s), waits_since_(asks_at_) {
    // A restart of the primary is a switchover, which the operator must ask for.
    left_ = world.all(Kind::master) + world.all(Kind::overlord) + world.all(Kind::broker) +
            world.all(Kind::router) + world.all(Kind::historical) +
            Servers{&world.databases.standby().server};
    if (world.setup.watches_zookeeper) left_ = left_ + world.all(Kind::member);
    for (std::size_t i = 1; i < left_.size(); ++i)
        std::swap(left_[i], left_[world.random.below(i + 1)]);
}

void RollingRestart::step(Agent& agent) {
    if (is_over() || world_.now < asks_at_) return;
    if (!left_.back()->works()) return left_.pop_back();
    asks_at_ = Time::max();
    agent.ask_whether_may_stop(*left_.back(), std::bind_front(&RollingRestart::take, this));
}

void RollingRestart::take(const stopping::Answer& answer) {
    using stopping::Outcome;
    auto& server = *left_.back();
    const auto outcome = answer.outcome();
    const auto text =
        fmt::format("ok-to-stop {}: {} {}", server.name, name_of(outcome),
                    answer.objections.empty() ? "" : answer.objections.front().problem);
    asks_at_ = world_.now + 2s;
    if (outcome == Outcome::yes) {
        World::terminate(server);
        world_.start(server);
        const auto members = world_.all(Kind::member);
        if (server.kind == Kind::member &&
            2 * count_if(members, &Server::works) <= std::ssize(members))
            report_.complain(world_.now, "a stop takes the quorum: " + server.name);
        ++report_.row_of("users restart").demanded;
    } else if (outcome != Outcome::no) {
        if (world_.now - waits_since_ < 5min) return;
        report_.complain(world_.now, "waits for ever: " + text);
    }
    report_.tell(world_.now, text);
    left_.pop_back();
    waits_since_ = world_.now;
}

}  // namespace druidwatch::simulation
