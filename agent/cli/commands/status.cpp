#include <cstdio>

#include <fmt/format.h>

#include "cli/api_client/agent_api.hpp"
#include "cli/commands/commands.hpp"
#include "cli/status/screen.hpp"
#include "cli/status/status_json.hpp"
#include "cli/terminal.hpp"

namespace druidwatch::cli {
namespace {

constexpr milliseconds refresh_interval{1s};

/// Prints one screen after the other. On a terminal each replaces the last one.
class Output {
  public:
    explicit Output(const Options& options) : options_(options) {}

    void show(const AgentView& view) {
        if (options_.format == OutputFormat::json) {
            print(status_json(view));
            return;
        }
        const auto look = look_of_output();
        const auto screen = status_screen(view, look);
        draw(options_.watch ? fitted(screen, look) : screen);
    }

  private:
    void draw(const std::string& text) {
        const bool over = options_.watch && output_is_terminal();
        // Moves the cursor to the corner and erases the last screen.
        print(over ? fmt::format("\x1b[H\x1b[2J{}", text) : text);
    }

    static void print(const std::string& text) {
        std::fwrite(text.data(), 1, text.size(), stdout);
        std::fflush(stdout);
    }

    const Options& options_;
};

net::Task<void> show(net::Loop& loop, AgentApi& agent, const Options& options, int& result) {
    Output output(options);
    do {
        const auto view = co_await agent.view(options.at);
        if (view) {
            output.show(*view);
        } else {
            print_message(view.error());
        }
        result = view ? exit_status(*view) : 3;
        if (options.watch) co_await loop.wheel().sleep_until(loop.in(refresh_interval));
    } while (options.watch);
    loop.stop();
}

}  // namespace

int status(const Options& options) {
    int result = 3;
    ask_agent(options,
              [&](net::Loop& loop, AgentApi& agent) { return show(loop, agent, options, result); });
    return result;
}

}  // namespace druidwatch::cli
