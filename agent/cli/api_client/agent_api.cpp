#include "cli/api_client/agent_api.hpp"

#include <csignal>
#include <iterator>

#include <boost/asio/signal_set.hpp>
#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include "base/url.hpp"
#include "cli/api_client/reading.hpp"
#include "cli/files/http_config_file.hpp"
#include "cli/terminal.hpp"
#include "exporters/web/http/admin_socket.hpp"
#include "watch/reload/credentials.hpp"

namespace druidwatch::cli {
namespace {

constexpr std::size_t max_document = 64UL << 20;

/// Explains an answer other than 200.
std::string refusal(const net::HttpResponse& response) {
    constexpr std::size_t enough = 300;
    if (response.status == 401)
        return "the agent needs a login: give --user, or write the login in the file of "
               "--http.config.file";
    if (!response.location.empty()) {
        return fmt::format("it answers {} and redirects to {}", response.status,
                           without_control_characters(response.location));
    }
    return fmt::format("it answers {}: {}", response.status,
                       without_control_characters(error_in(response.body).substr(0, enough)));
}

/// Asks only once, although a command may ask the agent several times. Without a terminal, the
/// password comes from standard input.
const std::string& password_of(const std::string& user) {
    static const auto password = [&] {
        const char* typed = getpass(fmt::format("Password of {}: ", user).c_str());
        return std::string(typed ? typed : "");
    }();
    return password;
}

std::shared_ptr<const net::HttpCredentials> login_at_agent(const HttpConfigFile& file,
                                                           const std::string& user) {
    auto of_file = watch::credentials_of(file.client, file.secrets);
    if (user.empty()) return of_file;
    auto login = of_file ? of_file->without_login() : net::HttpCredentials();
    login.username = user;
    login.password = password_of(user);
    return std::make_shared<const net::HttpCredentials>(std::move(login));
}

/// The person behind sudo, if there is one. A container may have no name for its user.
std::string name_of_user() {
    if (const auto* name = std::getenv("SUDO_USER")) return name;
    const auto* user = getpwuid(geteuid());
    return user ? user->pw_name : fmt::format("user {}", geteuid());
}

}  // namespace

AgentApi::AgentApi(net::HttpClient& client, std::string url,
                   std::shared_ptr<const net::HttpCredentials> credentials)
    : client_(client), url_(std::move(url)), credentials_(std::move(credentials)) {}

net::Task<std::expected<std::string, std::string>> AgentApi::get(std::string path,
                                                                 milliseconds max_wait) {
    return send({.url = url_ + path, .deadline = max_wait});
}

net::Task<std::expected<std::string, std::string>> AgentApi::post(std::string path,
                                                                  milliseconds max_wait) {
    return send({.method = "POST",
                 .url = url_ + path,
                 .headers = {"X-Requested-With: druidwatch"},
                 .deadline = max_wait});
}

net::Task<std::expected<std::string, std::string>> AgentApi::send(net::HttpRequest request) {
    request.max_body = max_document;
    request.credentials = credentials_;
    // The query of a POST only repeats the command line.
    const auto url =
        request.url.substr(0, request.method == "POST" ? request.url.find('?') : std::string::npos);
    auto response = co_await client_.send(std::move(request));
    if (!response) {
        co_return std::unexpected(fmt::format(
            "{}: is an agent running there? Give its URL with --url", to_string(response.error())));
    }
    if (response->status != 200) {
        co_return std::unexpected(fmt::format("{}: {}", url, refusal(*response)));
    }
    co_return std::move(response->body);
}

net::Task<std::expected<AgentView, std::string>> AgentApi::view(std::optional<WallTime> at) {
    if (!at) {
        const auto healthy = co_await get("/-/healthy");
        if (!healthy) co_return std::unexpected(healthy.error());
    }
    const auto when = at ? "?at=" + rfc3339(*at) : std::string();
    const milliseconds max_wait = at ? 1min : 5s;  // the agent evaluates its recording again
    const auto clusters = co_await get("/api/v1/clusters" + when, max_wait);
    if (!clusters) co_return std::unexpected(clusters.error());
    const auto alerts = co_await get("/api/v1/alerts" + when, max_wait);
    if (!alerts) co_return std::unexpected(alerts.error());
    auto read = read_agent_view(*clusters, *alerts);
    if (!read) co_return std::unexpected(fmt::format("{}: {}", url_, read.error()));
    if (at) read->config_file.reset();  // a recording does not have its name
    // Without --web.external-url, the agent tells only the path, which a terminal can't open.
    for (auto& alert : read->alerts) {
        if (alert.runbook_url.starts_with('/')) {
            alert.runbook_url.insert(0, net::origin_of_url(url_));
        }
    }
    co_return *std::move(read);
}

net::Task<std::expected<std::string, std::string>> ask_as_operator(const Options& options,
                                                                   AgentApi& agent,
                                                                   std::string method,
                                                                   std::string path) {
    constexpr milliseconds max_wait = 30s;
    const bool changes = method == "POST";
    const auto address = endpoint_of_url(options.url);
    if (address && options.http_config_file.empty() && options.user.empty()) {
        const auto author = "&by=" + url_encoded(name_of_user());
        if (const auto answer = exporters::ask_as_administrator(
                *address, method, changes ? path + author : path, max_wait)) {
            if (answer->status != 200) co_return std::unexpected(error_in(answer->body));
            co_return answer->body;
        }
    }
    auto request = changes ? agent.post(path, max_wait) : agent.get(path);
    co_return co_await std::move(request);
}

void ask_agent(const Options& options,
               const std::function<net::Task<void>(net::Loop& loop, AgentApi& agent)>& work,
               const std::function<void()>& on_signal) {
    const auto file = read_http_config_file(options.http_config_file);
    if (!file) return print_message(file.error());
    net::Loop loop;
    net::HttpClient http(loop);
    AgentApi agent(http, options.url, login_at_agent(*file, options.user));
    boost::asio::signal_set signals(loop.context(), SIGTERM, SIGINT);
    // The terminal has closed. Under `nohup`, the signal stays ignored.
    if (on_signal && std::signal(SIGHUP, SIG_IGN) != SIG_IGN) signals.add(SIGHUP);
    signals.async_wait([&](const boost::system::error_code& error, int) {
        if (!error) on_signal ? on_signal() : loop.stop();
    });
    loop.spawn(work(loop, agent));
    loop.run();
}

}  // namespace druidwatch::cli
