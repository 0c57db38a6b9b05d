#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "cli/api_client/agent_view.hpp"
#include "cli/arguments/options.hpp"
#include "net/http/http.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::cli {

/// Asks the API of a running agent. Every error is one line for a person and names the URL.
class AgentApi {
  public:
    AgentApi(net::HttpClient& client, std::string url,
             std::shared_ptr<const net::HttpCredentials> credentials);

    /// Returns the body of an answer 200.
    net::Task<std::expected<std::string, std::string>> get(std::string path,
                                                           milliseconds max_wait = 5s);

    /// The same for a request that changes something.
    net::Task<std::expected<std::string, std::string>> post(std::string path,
                                                            milliseconds max_wait);

    /// Returns what the agent knows now. Fails if the agent answers but does not watch any more.
    /// With `at`, returns what the agent knew at that time, by its recording.
    net::Task<std::expected<AgentView, std::string>> view(std::optional<WallTime> at = {});

  private:
    net::Task<std::expected<std::string, std::string>> send(net::HttpRequest request);

    net::HttpClient& client_;
    std::string url_;
    std::shared_ptr<const net::HttpCredentials> credentials_;
};

/// Sends a request that only an operator may send. On the agent's host it tries the administrator's
/// socket first, which needs no login, and blocks the loop meanwhile.
net::Task<std::expected<std::string, std::string>> ask_as_operator(const Options& options,
                                                                   AgentApi& agent,
                                                                   std::string method,
                                                                   std::string path);

/// Runs `work` on a loop of its own, until it stops the loop. A signal stops the loop, too, or else
/// calls `on_signal`. If a file that the options name can't be read, prints the error and runs
/// nothing.
void ask_agent(const Options& options,
               const std::function<net::Task<void>(net::Loop& loop, AgentApi& agent)>& work,
               const std::function<void()>& on_signal = {});

}  // namespace druidwatch::cli
