#include <algorithm>
#include <csignal>
#include <ctime>
#include <stdexcept>

#include <fmt/format.h>
#include <openssl/ssl.h>

#include "cli/commands/commands.hpp"
#include "cli/config_check/descriptor_need.hpp"
#include "cli/running_agent.hpp"
#include "cli/terminal.hpp"
#include "config/webhook_format.hpp"
#include "os/descriptors.hpp"
#include "os/service_manager.hpp"
#include "watch/reload/credentials.hpp"

namespace druidwatch::cli {
namespace {

bool listens_on_loopback_only(const Options& options) {
    return std::ranges::all_of(options.listen,
                               [](const Endpoint& address) { return is_loopback(address.host); });
}

/// Makes the URLs of an agent for which the user gave none, by its host name, as Prometheus does.
/// If the agent listens on loopback only, its page is reached by that address. But the agent is
/// still named by its host name, so that two agents do not have the same name.
void name_urls(Options& options, bool https) {
    const auto url_at = [&](const std::string& address) {
        return fmt::format("{}://{}{}", https ? "https" : "http", address, options.route_prefix);
    };
    const auto name = agent_name(options);
    options.page_url =
        url_at(listens_on_loopback_only(options) ? to_string(options.listen.front()) : name);
    options.external_url = url_at(name);
}

/// Whether another machine may not open the URL that `name_urls` has made. A short host name such
/// as "watch1" opens only where the domain of this host is searched, too.
bool may_not_open_elsewhere(const Options& options) {
    const auto address = endpoint_of_url(options.external_url);
    return listens_on_loopback_only(options) || !address || !address->host.contains('.');
}

/// Takes over the sockets of systemd, so that the agent's URLs have their port.
bool take_sockets(Options& options) {
    options.sockets = os::sockets_of_systemd();
    if (auto addresses = os::addresses_of(options.sockets); !addresses.empty()) {
        options.listen = std::move(addresses);
    }
    return !options.sockets.empty();
}

/// Returns false if the agent must not start.
bool check_descriptors(const config::Config& config, const os::Log& log) {
    const auto limit = os::descriptor_limit();
    const DescriptorNeed need(config);
    const std::initializer_list<os::LogField> fields{{"needed", std::to_string(need.enough())},
                                                     {"limit", std::to_string(limit)}};
    if (limit < need.least()) {
        log.error(need.complaint(limit), fields);
        return false;
    }
    if (limit < need.enough()) {
        log.warn(need.complaint(limit), fields);
    } else {
        log.info("file descriptors; each discovered process needs two more", fields);
    }
    return true;
}

/// An agent without a file says what it has found, because nobody has read its configuration.
void tell_what_is_watched(const Startup& startup, const os::Log& log) {
    if (startup.watched.empty()) return;
    log.info("the agent watches " + startup.watched);
    for (const auto& gap : startup.gaps)
        log.warn("not watched", {{"what", gap.title()}, {"remedy", gap.remedy}});
    for (const auto& webhook : watch::webhooks_of(startup.config.alerting, startup.secrets.values))
        log.info("alerts go to " + webhook.name,
                 {{"format", config::print_webhook_format(webhook.format())}});
}

int report_errors(const std::vector<std::string>& errors) {
    for (const auto& error : errors) print_message(error);
    return 1;
}

}  // namespace

int run(const Options& given) {
    // By default, the kernel ends a program that writes to a closed connection or pipe.
    std::signal(SIGPIPE, SIG_IGN);
    // These read files at their first use, which would be on the loop.
    tzset();
    OPENSSL_init_ssl(OPENSSL_INIT_LOAD_CONFIG, nullptr);
    auto startup = prepare(given);
    if (!startup) return report_errors(startup.error());
    auto options = given;
    if (options.systemd_socket && !take_sockets(options)) {
        return report_errors(
            {"--web.systemd-socket: the agent got no socket from systemd: start the socket unit, "
             "or remove this flag"});
    }
    options.page_url = options.external_url;
    const bool is_url_guessed = options.external_url.empty();
    if (is_url_guessed) name_urls(options, startup->https);
    use_all_descriptors();
    const os::Log log(options.log_format, options.log_level);
    if (!check_descriptors(startup->config, log)) return 1;
    for (const auto& warning : options.warnings) log.warn(warning);
    for (const auto& warning : startup->warnings) log.warn(warning);
    for (const auto& obstacle : startup->obstacles) log.warn(obstacle);
    tell_what_is_watched(*startup, log);
    if (is_url_guessed && !startup->config.alerting.alertmanagers.empty() &&
        may_not_open_elsewhere(options)) {
        log.info("the links in alerts may not open on other machines: set --web.external-url",
                 {{"link", options.external_url}});
    }
    try {
        run_agent(options, *std::move(startup), log);
    } catch (const std::runtime_error& error) {
        return report_errors({error.what()});
    }
    return 0;
}

}  // namespace druidwatch::cli
