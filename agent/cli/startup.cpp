#include "cli/startup.hpp"

#include <algorithm>
#include <csignal>

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/endpoint.hpp"
#include "base/url.hpp"
#include "base/utf8.hpp"
#include "cli/cluster_access.hpp"
#include "cli/config_check/config_check.hpp"
#include "cli/config_check/config_mistakes.hpp"
#include "cli/discover/search.hpp"
#include "cli/discover/trial.hpp"
#include "cli/discover/yaml.hpp"
#include "cli/files/storage_folder.hpp"
#include "config/read_file.hpp"
#include "exporters/web/access/access.hpp"
#include "net/mariadb/mariadb.hpp"

namespace druidwatch::cli {
namespace {

constexpr rlim_t most_descriptors = 65'536;

std::string host_name() {
    char name[256] = {};
    return gethostname(name, sizeof name - 1) == 0 && name[0] != '\0' ? name : "localhost";
}

void load_database_libraries(const config::Config& config) {
    const auto has_mysql = [](const config::Cluster& cluster) {
        return cluster.metadata_store &&
               cluster.metadata_store->kind == config::DatabaseKind::mysql;
    };
    if (std::ranges::any_of(config.clusters, has_mysql)) net::load_mariadb_library();
}

/// An agent that sends alerts gets only the addresses that work from this host, as with `discover`.
std::expected<Startup, std::vector<std::string>> with_tried_cluster(Startup startup,
                                                                    discovering::Found found,
                                                                    const Options& options,
                                                                    ClusterAccess& access) {
    found.given = options.given;
    auto tried =
        access.await(try_out(access.gates(), std::move(found), startup.secrets.values,
                             options.cluster_name.value_or("druid"), discovering::Use::agent));
    if (tried.text.empty()) {
        for (const auto& gap : tried.gaps) tried.remarks.push_back(gap.title() + ": " + gap.remedy);
        return std::unexpected(std::move(tried.remarks));
    }
    startup.config = std::move(tried.config);
    startup.obstacles = std::move(tried.remarks);
    startup.watched = std::move(tried.watched);
    startup.gaps = std::move(tried.gaps);
    load_database_libraries(startup.config);
    return startup;
}

/// Finds the cluster by the address on the command line.
std::expected<Startup, std::vector<std::string>> with_found_cluster(Startup startup,
                                                                    const Options& options,
                                                                    ClusterAccess* access) {
    const auto address = discovering::parse_address(options.address);
    if (!address)
        return std::unexpected(
            std::vector{address.error().message + ": " + address.error().remedy});
    auto login = read_http_config_file(options.http_config_file);
    if (!login) return std::unexpected(std::vector{login.error()});
    std::optional<ClusterAccess> own;
    if (!access) access = &own.emplace(options);
    const auto found =
        discovering::search(access->gates(), *address, options.address, *login, options.timeout);
    startup.secrets.values.merge(login->secrets);
    if (!options.given.is_empty())
        return with_tried_cluster(std::move(startup), found, options, *access);
    for (const auto& obstacle : found.obstacles)
        startup.obstacles.push_back(without_control_characters(obstacle.text()));
    auto config = discovering::config_for_first_look(found, options.cluster_name.value_or("druid"));
    if (!config) {
        startup.obstacles.push_back(
            fmt::format("{} leads to no process of Druid: give the URL of a Router or a master",
                        options.address));
        return std::unexpected(std::move(startup.obstacles));
    }
    startup.config = *std::move(config);
    return startup;
}

}  // namespace

std::expected<Startup, std::vector<std::string>> prepare(const Options& options,
                                                         ClusterAccess* access) {
    Startup startup{.config = config::default_config(), .config_text = watched_text(options)};
    std::optional<config::ConfigFile> file;
    if (!options.config_file.empty()) {
        auto loaded = load_checked(options.config_file);
        if (!loaded) return std::unexpected(lines_of(loaded.error()));
        file = *std::move(loaded);
        startup.config = file->config;
        startup.config.storage = with_folder(file->config.storage, storage_environment());
    }
    const auto web = exporters::load_access(options.web_config_file).access;
    if (!web) return std::unexpected(web.error());
    startup.https = (*web)->config.tls.has_value();
    for (const auto& warning : warnings_of((*web)->config)) {
        startup.warnings.push_back(fmt::format("{}: {}", options.web_config_file, warning));
    }
    auto given_secrets = read_given_secrets(options.given);
    if (!given_secrets) return std::unexpected(std::vector{given_secrets.error()});
    startup.secrets.values = *std::move(given_secrets);
    if (!options.address.empty()) return with_found_cluster(std::move(startup), options, access);
    if (options.given.webhook) startup.config.alerting.webhooks = {*options.given.webhook};
    if (!file) return startup;
    auto secrets = watch::read_secrets(startup.config);
    if (!secrets) return std::unexpected(lines_of(errors_of(*file, secrets.error())));
    const auto now = system_now().wall;
    for (const auto& errors :
         {errors_of(*file, secrets->warnings), unusable_parts(*file, secrets->values, now),
          probable_mistakes(*file, secrets->values, now)}) {
        std::ranges::copy(lines_of(errors), std::back_inserter(startup.warnings));
    }
    if (!options.web_config_file.empty())
        std::ranges::copy(lines_of(unknown_maintenance_users(*file, (*web)->config.users)),
                          std::back_inserter(startup.warnings));
    startup.secrets = *std::move(secrets);
    load_database_libraries(startup.config);
    return startup;
}

std::expected<Startup, std::vector<std::string>> prepare_reload(const Options& options,
                                                                const config::Config& running) {
    if (options.given.is_empty()) return prepare(options);
    // A second trial would leave out the nodes that are down now, and so end their alerts.
    auto secrets = watch::read_secrets(running);
    if (!secrets) return std::unexpected(std::vector{secrets.error().front().why.message});
    return Startup{.config = running, .secrets = *std::move(secrets)};
}

std::string watched_text(const Options& options) {
    return options.auto_reload
               ? config::read_file(options.config_file, config::max_text_bytes).value_or("")
               : "";
}

std::size_t use_all_descriptors() {
    rlimit descriptors{};
    if (getrlimit(RLIMIT_NOFILE, &descriptors) != 0) return 0;
    // The soft limit is low only for programs that call select(). The agent does not.
    descriptors.rlim_cur =
        std::max(descriptors.rlim_cur, std::min<rlim_t>(descriptors.rlim_max, most_descriptors));
    setrlimit(RLIMIT_NOFILE, &descriptors);
    getrlimit(RLIMIT_NOFILE, &descriptors);
    return descriptors.rlim_cur;
}

std::string agent_name(const Options& options) {
    if (const auto external = endpoint_of_url(options.external_url)) {
        // Two agents may be behind one address, each with its own path.
        return fmt::format("{}{}", to_string(*external), path_of_url(options.external_url));
    }
    return to_string(Endpoint{host_name(), options.listen.front().port});
}

void block_hangup(bool so) {
    sigset_t hangup;
    sigemptyset(&hangup);
    sigaddset(&hangup, SIGHUP);
    pthread_sigmask(so ? SIG_BLOCK : SIG_UNBLOCK, &hangup, nullptr);
}

}  // namespace druidwatch::cli
