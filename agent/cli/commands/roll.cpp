#include "cli/roll/roll.hpp"

#include <csignal>
#include <random>

#include <fmt/chrono.h>

#include "base/answer_text.hpp"
#include "cli/api_client/agent_api.hpp"
#include "cli/commands/commands.hpp"
#include "cli/terminal.hpp"
#include "stopping/adviser.hpp"

namespace druidwatch::cli {
namespace {

/// The run must clean up even if its terminal has gone, so this ignores errors. Only the first line
/// has the time: a person may copy the others.
void print_progress(std::string_view lines, bool has_time) {
    const bool is_list = lines.starts_with(' ');
    auto text =
        has_time && !is_list
            ? fmt::format("{:%T} ", fmt::localtime(WallTime::clock::to_time_t(system_now().wall)))
            : "";
    while (!lines.empty()) text += without_control_characters(take_line(lines)) + '\n';
    std::ignore = std::fputs(text.c_str(), stdout);
    std::ignore = std::fflush(stdout);
}

/// Unlike SIG_IGN, a handler does not pass to the operator's programs.
void survive(int /*signal*/) {}

}  // namespace

int roll(const Options& options, const std::vector<std::string>& environment) {
    std::ignore = std::signal(SIGPIPE, survive);  // Ctrl-C also ends the `tee` behind a pipe
    auto ending = rolling::Ending::not_begun;
    rolling::Roll* running = nullptr;
    const auto work = [&](net::Loop& loop, AgentApi& agent) -> net::Task<void> {
        const rolling::Surroundings outside{
            .get =
                [&](std::string path) {
                    return agent.get(std::move(path), stopping::longest_reading + 10s);
                },
            .post =
                [&](std::string path) {
                    return ask_as_operator(options, agent, "POST", std::move(path));
                },
            .run =
                [&](rolling::Call call) {
                    return rolling::run_program(loop, environment, std::move(call));
                },
            .say =
                [&](const std::string& lines) { print_progress(lines, !options.roll.is_dry_run); }};
        std::random_device random;
        rolling::Roll roll(loop, options.roll, outside,
                           fmt::format("{:08x}{:08x}", random(), random()));
        running = &roll;
        ending = co_await roll.run();
        running = nullptr;
        loop.stop();
    };
    ask_agent(options, work, [&] {
        if (running) running->interrupt();
    });
    return static_cast<int>(ending);
}

}  // namespace druidwatch::cli
