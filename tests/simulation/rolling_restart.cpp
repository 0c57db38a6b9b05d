#include "simulation/rolling_restart.hpp"

namespace druidwatch::simulation {

void RollingRestart::step(Agent& agent) {
    if (is_over() || world_.now < asks_at_) return;
    if (!left_.back()->works()) return left_.pop_back();
    asks_at_ = Time::max();
    asking_ = agent.ask_whether_may_stop("node=" + agent.label_of(*left_.back()),
                                         std::bind_front(&RollingRestart::take, this));
}

void RollingRestart::take(const stopping::Answer& answer) {
    auto& server = *left_.back();
    const auto outcome = answer.outcome();
    const auto text =
        fmt::format("ok-to-stop {}: {} {}", server.name, name_of(outcome),
                    answer.objections.empty() ? "" : answer.objections.front().problem);
    asks_at_ = world_.now + 2s;
    if (outcome == stopping::Outcome::yes) {
        World::terminate(server);
        world_.start(server);
        const auto members = world_.all(Kind::member);
        if (server.kind == Kind::member &&
            2 * count_if(members, &Server::works) <= std::ssize(members))
            report_.complain(world_.now, "a stop takes the quorum: " + server.name);
        ++report_.row_of("users restart").demanded;
    } else if (outcome != stopping::Outcome::no) {
        if (world_.now - waits_since_ < 5min) return;
        report_.complain(world_.now, "waits for ever: " + text);
    }
    report_.tell(world_.now, text);
    report_.outcomes.push_back(
        {"ok-to-stop " + server.name, std::string(name_of(outcome)), world_.now});
    left_.pop_back();
    waits_since_ = world_.now;
}

}  // namespace druidwatch::simulation
