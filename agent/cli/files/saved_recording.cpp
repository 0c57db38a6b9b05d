#include "cli/files/saved_recording.hpp"

#include <cerrno>
#include <fstream>
#include <system_error>

#include <fmt/format.h>

#include "cli/api_client/agent_api.hpp"

namespace druidwatch::cli {

recording::Stretch stretch_of(const Options& options, WallTime now) {
    const auto to = options.to.value_or(now);
    return {.from = options.from.value_or(to - 1h), .to = to};
}

std::expected<void, std::string> save_recording(const Options& options,
                                                const recording::Stretch& stretch,
                                                const std::string& file) {
    constexpr milliseconds max_wait = 1min;  // the agent reads files
    const auto path =
        fmt::format("/api/v1/recording?from={}&to={}", rfc3339(stretch.from), rfc3339(stretch.to));
    std::expected<std::string, std::string> packed = std::unexpected("the agent was not asked");
    ask_agent(options, [&](net::Loop& loop, AgentApi& agent) -> net::Task<void> {
        packed = co_await agent.get(path, max_wait);
        loop.stop();
    });
    if (!packed) return std::unexpected(packed.error());
    errno = 0;
    std::ofstream out(file, std::ios::binary);
    out << *packed;
    out.close();
    if (out) return {};
    return std::unexpected(fmt::format("{}: {}", file, std::generic_category().message(errno)));
}

}  // namespace druidwatch::cli
