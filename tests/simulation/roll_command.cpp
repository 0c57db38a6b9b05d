#include "simulation/roll_command.hpp"

#include <fmt/ranges.h>

namespace druidwatch::simulation {
namespace {

constexpr milliseconds window_of_roll = 3min;

cli::rolling::Settings settings_for(const Servers& servers, const Agent& agent) {
    cli::rolling::Settings settings{.wait = 5min, .length = window_of_roll, .restart = {"restart"}};
    for (const auto* server : servers) settings.nodes.push_back(agent.label_of(*server));
    return settings;
}

}  // namespace

RollCommand::RollCommand(World& world, Agent& agent, const Servers& servers, Report& report)
    : world_(world),
      agent_(agent),
      report_(report),
      roll_(agent.loop(), settings_for(servers, agent),
            {.get = std::bind_front(&RollCommand::ask, this),
             .post = std::bind_front(&RollCommand::ask, this),
             .run = std::bind_front(&RollCommand::restart, this),
             .say = [this](const auto& lines) { report_.tell(world_.now, "roll: " + lines); }},
            "run"),
      running_(agent.loop().start(run())) {}

net::Task<void> RollCommand::run() {
    const auto began = world_.now;
    const auto ending = co_await roll_.run();
    report_.outcomes.push_back(
        {"roll",
         fmt::format(
             "exit {} after {}", static_cast<int>(ending),
             restarted_.empty() ? "no restart" : fmt::to_string(fmt::join(restarted_, " "))),
         began});
    co_await agent_.loop().wheel().sleep_until(agent_.loop().in(1s));
    if (!agent_.snapshot()->maintenance.empty())
        report_.complain(world_.now, "roll leaves a window");
}

net::Task<cli::rolling::Trouble> RollCommand::restart(cli::rolling::Call call) {
    auto& server = **std::ranges::find_if(
        world_.servers, [&](const Server* its) { return its->is_called(call.words.back()); });
    restarted_.push_back(server.name);
    in_window_.push_back(&server);
    server.window_until = world_.now + window_of_roll;
    // A fault decides when this server works again.
    if (!server.works()) co_return std::nullopt;
    World::terminate(server);
    world_.start(server);
    last_stop_ = world_.now;
    ++report_.row_of("users restart").demanded;
    co_return std::nullopt;
}

net::Task<cli::rolling::Reply> RollCommand::ask(std::string path) {
    if (path.starts_with("/api/v1/maintenance/end")) {
        for (auto* server : std::exchange(in_window_, {}))
            server->window_until = std::min(server->window_until, world_.now);
    }
    return agent_.answer_to_roll(std::move(path));
}

}  // namespace druidwatch::simulation
