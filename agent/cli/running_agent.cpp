#include "cli/running_agent.hpp"

#include <csignal>
#include <filesystem>
#include <utility>

#include <boost/asio/signal_set.hpp>
#include <fmt/format.h>

#include "alerting/delivery/alertmanager.hpp"
#include "base/url.hpp"
#include "cli/default_config.hpp"
#include "cli/files/login_memory_file.hpp"
#include "cli/files/remembered_alerts.hpp"
#include "cli/files/remembered_past.hpp"
#include "cli/version.hpp"
#include "config/secret.hpp"
#include "exporters/prometheus/probe/probe_runner.hpp"
#include "exporters/server.hpp"
#include "exporters/web/history_lookup.hpp"
#include "exporters/web/recording_lookup.hpp"
#include "exporters/web/reload_requests.hpp"
#include "exporters/web/stop_adviser.hpp"
#include "exporters/web/window_routes.hpp"
#include "history/history_writer.hpp"
#include "net/loop/keep_alive.hpp"
#include "recording/recording_thread.hpp"
#include "watch/agent.hpp"
#include "watch/reload/credentials.hpp"

namespace druidwatch::cli {
namespace {

using exporters::ReloadRequests;

/// How often the agent looks for renewed secrets. Kubernetes and Vault renew tokens in their files,
/// often every hour, and nobody reloads the agent then.
constexpr milliseconds secrets_read_every = 10s;

/// Where the page is for a browser. A proxy in front of the agent may remove this path.
std::string path_for_browsers(const Options& options) {
    if (options.external_url.empty()) return options.route_prefix;
    return std::string(path_of_url(options.external_url));
}

exporters::WebSettings web_settings(const Options& options, const os::Log& log) {
    exporters::WebSettings settings{.listen_addresses = options.listen,
                                    .external_url = options.external_url,
                                    .links = {.runbooks = path_for_browsers(options) + "/runbooks"},
                                    .config_file = options.web_config_file,
                                    .log = log};
    settings.sockets = options.sockets;
    settings.route_prefix = options.route_prefix;  // has the URL's path already, unless it was set
    return settings;
}

alerting::AgentLinks agent_links(const Options& options) {
    const auto url = options.external_url;
    return {agent_name(options), url,
            options.runbooks.empty() ? url + "/runbooks" : options.runbooks};
}

watch::AgentInfo agent_info(const Options& options) {
    const auto& file = options.config_file;
    return {agent_name(options), std::string(version()), options.external_url,
            file.empty() ? options.address
                         : std::filesystem::absolute(file).lexically_normal().string()};
}

/// The folder of the recording; empty if nothing is recorded.
std::string recording_folder(const std::optional<config::Storage>& storage) {
    if (!storage || storage->recording_size == 0) return {};
    return (std::filesystem::path(storage->path) / "recording").string();
}

std::unique_ptr<recording::RecordingThread> recording_of(
    const std::optional<config::Storage>& storage, const os::Log& log) {
    const auto folder = recording_folder(storage);
    if (folder.empty()) return nullptr;
    return std::make_unique<recording::RecordingThread>(
        recording::RecordingThread::Settings{folder,
                                             static_cast<std::uint64_t>(storage->recording_size)},
        log);
}

std::optional<std::filesystem::path> login_memory_of(const Options& options,
                                                     const config::Config& config) {
    if (!config.storage) return path_of_login_memory(options.config_file);
    return std::filesystem::path(config.storage->path) / "failed-logins.json";
}

bool same_heartbeat(const watch::Settings& one, const watch::Settings& other) {
    const auto& beat = one.config.alerting.heartbeat;
    if (beat != other.config.alerting.heartbeat) return false;
    return !beat || std::ranges::all_of(watch::secret_files(*beat), [&](const auto& file) {
        return watch::secret(one.secrets, file) == watch::secret(other.secrets, file);
    });
}

/// Puts all parts of the agent together, and passes a new configuration on to them.
class RunningAgent {
  public:
    RunningAgent(const Options& options, Startup startup, const os::Log& log);

    void run();

  private:
    void restore(const history::Documents& documents, bool need_proof);
    net::Task<void> restore_when_readable();
    void request_reload(ReloadRequests::WhenDone done);
    void read_again();
    void take(std::expected<Startup, std::vector<std::string>> read);
    void use_settings(Startup startup);
    watch::ReloadPlan change_settings(config::Config config, watch::Secrets secrets);
    net::Task<void> follow_files();
    void use_secrets(const watch::SettingsPtr& of, watch::Secrets secrets);
    void set_receivers(const watch::Settings& settings);
    std::unique_ptr<alerting::Heartbeat> heartbeat_of(const watch::Settings& settings);
    void await_hangup();
    net::Task<void> stop();
    std::unique_ptr<exporters::WebServer> serve();
    watch::Listeners listeners();
    std::shared_ptr<probes::LoginMemory> remembered_logins();
    std::string status() const { return "watching; page: " + options_.page_url + "/"; }

    const Options options_;
    const os::Log log_;
    const std::shared_ptr<const LoginMemoryFile> login_file_;
    const std::shared_ptr<probes::LoginMemory> logins_;
    watch::SettingsPtr settings_;
    watch::SnapshotBoard board_;
    std::shared_ptr<history::HistoryWriter> archive_;
    std::unique_ptr<recording::RecordingThread> recording_;  ///< nullptr: nothing is recorded
    net::Loop loop_;
    probes::Gates gates_{loop_};
    net::HttpClient http_{loop_};
    net::HttpClient alerting_http_{loop_, {.kept_as = os::DescriptorUse::alert}};
    std::shared_ptr<exporters::ProbeRunner> probes_;
    // Declared after the loop, to which its thread posts.
    std::unique_ptr<exporters::WebServer> web_;
    const os::ServiceManager manager_;
    alerting::AlertmanagerClient alertmanagers_;
    alerting::Webhooks webhooks_{loop_, alerting_http_, agent_links(options_),
                                 std::bind_front(&history::HistoryWriter::remember, archive_)};
    std::unique_ptr<alerting::Heartbeat> heartbeat_;  ///< nullptr if no heartbeat is configured
    watch::Agent agent_;
    boost::asio::signal_set end_signals_{loop_.context(), SIGTERM, SIGINT};
    boost::asio::signal_set hangup_{loop_.context(), SIGHUP};
    /// Requests for a reload that came after the file was last read.
    std::vector<ReloadRequests::WhenDone> waiting_reloads_;
    /// Requests that will be answered when the current reading of the file is done.
    std::vector<ReloadRequests::WhenDone> running_reloads_;
    bool reading_ = false;
    bool reading_secrets_ = false;
    std::string config_text_;  ///< see `watched_text`; empty after a reload has failed
};

RunningAgent::RunningAgent(const Options& options, Startup startup, const os::Log& log)
    : options_(options),
      log_(log),
      login_file_(
          std::make_shared<const LoginMemoryFile>(login_memory_of(options, startup.config))),
      logins_(remembered_logins()),
      settings_(std::make_shared<const watch::Settings>(
          watch::Settings{.config = std::move(startup.config),
                          .secrets = std::move(startup.secrets.values),
                          .logins = logins_})),
      archive_(std::make_shared<history::HistoryWriter>(
          history::HistorySettings{settings_->config.storage, agent_name(options),
                                   std::string(version())},
          system_now, log)),
      recording_(recording_of(settings_->config.storage, log)),
      loop_(system_now, log),
      probes_(std::make_shared<exporters::ProbeRunner>(gates_, settings_, agent_info(options))),
      web_(serve()),
      alertmanagers_(loop_, alerting_http_, agent_links(options)),
      heartbeat_(heartbeat_of(*settings_)),
      agent_(gates_, http_, settings_, agent_info(options), board_, listeners()),
      config_text_(std::move(startup.config_text)) {
    set_receivers(*settings_);
    if (const auto documents = archive_->remembered()) {
        restore(*documents, !documents->empty() && !ran_lately(*archive_, loop_.now().wall));
    } else {
        loop_.spawn(restore_when_readable());
    }
}

/// The past comes before the windows, because an accepted loss changes it.
void RunningAgent::restore(const history::Documents& documents, bool need_proof) {
    agent_.restore(remembered_alerts(documents, need_proof));
    agent_.restore_past(remembered_past(documents));
    agent_.restore_windows(documents);
    webhooks_.restore(documents);
    archive_->replace_remembered();
}

/// The agent watches meanwhile. That may take days, so the old alerts need new proof.
net::Task<void> RunningAgent::restore_when_readable() {
    std::optional<history::Documents> documents;
    while (!documents) {
        co_await loop_.wheel().sleep_until(loop_.in(250ms));
        documents = archive_->remembered();
    }
    restore(*documents, true);
}

/// Reads the failed logins of the last run, and keeps the file up to date from then on.
std::shared_ptr<probes::LoginMemory> RunningAgent::remembered_logins() {
    const auto save = [this] {
        loop_.background().run(net::Background::Ending::must_finish,
                               [file = login_file_, logins = logins_] { file->save(*logins); });
    };
    auto logins = std::make_shared<probes::LoginMemory>(login_file_->read({}), save);
    logins->something_changed();  // a person may have restarted the agent after a correction
    return logins;
}

watch::Listeners RunningAgent::listeners() {
    watch::Listeners all{
        .alertmanagers = &alertmanagers_,
        .heartbeat = heartbeat_.get(),
        .webhooks = &webhooks_,
        .remember = [this](
                        const auto& cluster,
                        const auto& alerts) { archive_->remember(documents_of(alerts), cluster); },
        .archive = archive_.get(),
        .remember_windows =
            [this](auto windows) { archive_->remember(std::move(windows), "/windows"); }};
    if (settings_->config.storage)
        all.remember_past = [this](const auto& past) {
            archive_->remember(documents_of(past), "/past");
        };
    if (recording_) {
        all.record = std::bind_front(&recording::RecordingThread::add, recording_.get());
        all.is_recording_written = [this] { return recording_->is_written(); };
    }
    return all;
}

/// Starts the web server. This must happen before anything is spawned on the loop, because it may
/// throw.
std::unique_ptr<exporters::WebServer> RunningAgent::serve() {
    auto settings = web_settings(options_, log_);
    settings.probes = probes_;
    settings.adviser =
        std::make_shared<exporters::StopAdviser>(gates_, board_, [this] { return settings_; });
    settings.windows = std::make_shared<exporters::WindowRequests>(
        loop_, settings.adviser->adviser(), agent_, board_, *archive_);
    settings.history = std::make_shared<exporters::HistoryLookup>(archive_);
    settings.recording =
        std::make_shared<exporters::RecordingLookup>(recording_folder(settings_->config.storage));
    settings.reload = std::make_shared<const ReloadRequests>([this](ReloadRequests::WhenDone done) {
        loop_.post([this, done = std::move(done)]() mutable { request_reload(std::move(done)); });
    });
    auto web = std::make_unique<exporters::WebServer>(std::move(settings), board_);
    web->start();
    return web;
}

void RunningAgent::run() {
    end_signals_.async_wait([this](const boost::system::error_code& error, int) {
        if (!error) loop_.spawn(stop());
    });
    await_hangup();
    agent_.start();
    log_.info(describe_config(options_));
    log_.info("watching", {{"clusters", std::to_string(settings_->config.clusters.size())},
                           {"page", options_.page_url + "/"},
                           {"version", std::string(version())}});
    manager_.ready(status());
    loop_.spawn(keep_alive(manager_, loop_.wheel()));
    loop_.spawn(follow_files());
    block_hangup(false);
    loop_.run();
    block_hangup(true);
    manager_.stopping();
    agent_.remember_past();
    // Alerts that fire are not resolved now: they expire, or another agent goes on sending them.
    log_.info("stopped");
    web_->stop();
}

net::Task<void> RunningAgent::stop() {
    end_signals_.async_wait([this](const boost::system::error_code& error, int) {
        if (!error) loop_.stop();
    });
    // Without storage, the next start repeats its messages anyway.
    if (settings_->config.storage) co_await webhooks_.finish();
    loop_.stop();
}

void RunningAgent::await_hangup() {
    hangup_.async_wait([this](const boost::system::error_code& error, int) {
        if (error) return;
        logins_->something_changed();  // only the agent's own user can send a signal
        agent_.retry_logins();
        request_reload([](const ReloadRequests::Errors&) {});
        await_hangup();
    });
}

/// Reads the configuration again. If it is just being read, it is read once more after that: the
/// file may have changed since.
void RunningAgent::request_reload(ReloadRequests::WhenDone done) {
    waiting_reloads_.push_back(std::move(done));
    if (!reading_) read_again();
}

/// Reads the file on another thread, because a slow disk must not delay the watch.
void RunningAgent::read_again() {
    reading_ = true;
    running_reloads_ = std::exchange(waiting_reloads_, {});
    manager_.reloading();
    loop_.background().run(
        net::Background::Ending::must_finish, [this, options = options_, running = settings_] {
            auto read = prepare_reload(options, running->config);
            loop_.post([this, read = std::move(read)]() mutable { take(std::move(read)); });
        });
}

void RunningAgent::take(std::expected<Startup, std::vector<std::string>> read) {
    ReloadRequests::Errors errors;
    if (read) {
        use_settings(*std::move(read));
    } else {
        errors = std::move(read.error());
        for (const auto& error : errors) {
            log_.error("the new configuration has an error: the agent keeps the old one",
                       {{"error", error}});
        }
        agent_.reload_failed(errors);
        config_text_.clear();
    }
    manager_.ready(status());
    for (const auto& done : std::exchange(running_reloads_, {})) done(errors);
    reading_ = false;
    if (!waiting_reloads_.empty()) read_again();
}

void RunningAgent::use_settings(Startup startup) {
    config_text_ = std::move(startup.config_text);
    for (const auto& warning : startup.warnings) log_.warn(warning);
    for (const auto& line : watch::waits_for_a_start(settings_->config, startup.config)) {
        log_.warn(line);
    }
    const auto plan = change_settings(std::move(startup.config), std::move(startup.secrets.values));
    agent_.reload_succeeded();
    log_.info("the configuration was read again", {{"changes", to_string(plan)}});
}

watch::ReloadPlan RunningAgent::change_settings(config::Config config, watch::Secrets secrets) {
    auto next = std::make_shared<const watch::Settings>(watch::without_restart_only_changes(
        settings_->config,
        {.config = std::move(config), .secrets = std::move(secrets), .logins = logins_}));
    // Everybody may ask for a reload over HTTP, so that alone must cause no failed login.
    const bool has_changed =
        next->config != settings_->config || next->secrets != settings_->secrets;
    has_changed ? logins_->something_changed() : logins_->retry_connections();
    auto plan = watch::plan_reload(*settings_, *next);
    set_receivers(*next);
    if (!same_heartbeat(*settings_, *next)) heartbeat_ = heartbeat_of(*next);
    probes_->use_settings(next);
    agent_.use_settings(next, heartbeat_.get());
    settings_ = std::move(next);
    return plan;
}

/// Reads the secrets and the configuration again and again, on another thread. A secret that can't
/// be read now may just be written, so the old ones stay.
net::Task<void> RunningAgent::follow_files() {
    for (;;) {
        co_await loop_.wheel().sleep_until(loop_.now().mono + secrets_read_every);
        if (std::exchange(reading_secrets_, true)) continue;
        loop_.background().run(net::Background::Ending::must_finish, [this, of = settings_] {
            auto read = watch::read_secrets(of->config);
            loop_.post([this, of, read = std::move(read), text = watched_text(options_)]() mutable {
                reading_secrets_ = false;
                if (read) use_secrets(of, std::move(read->values));
                // A reload that has failed is tried again: a new Secret may come after its
                // ConfigMap.
                if (text != config_text_) request_reload([](const ReloadRequests::Errors&) {});
            });
        });
    }
}

/// `of`: the settings by which the secrets were read.
void RunningAgent::use_secrets(const watch::SettingsPtr& of, watch::Secrets secrets) {
    if (of != settings_ || secrets == settings_->secrets) return;
    change_settings(settings_->config, std::move(secrets));
    log_.info("a secret has changed: the agent uses the new one");
}

void RunningAgent::set_receivers(const watch::Settings& settings) {
    const auto& alerting = settings.config.alerting;
    webhooks_.set_targets(watch::webhooks_of(alerting, settings.secrets), settings.config);
    alertmanagers_.set_labels(config::OwnLabels(settings.config));
    alertmanagers_.set_resolve_delay(alerting.resolve_delay);
    alertmanagers_.set_alertmanagers(
        alerting.alertmanagers,
        watch::credentials_of(alerting.alertmanagers_client, settings.secrets));
}

std::unique_ptr<alerting::Heartbeat> RunningAgent::heartbeat_of(const watch::Settings& settings) {
    const auto& beat = settings.config.alerting.heartbeat;
    if (!beat) return nullptr;
    const auto secret = watch::secret(settings.secrets, beat->url_file);
    return std::make_unique<alerting::Heartbeat>(
        loop_, alerting_http_, config::parse_secret_url(secret).value_or(secret), beat->interval,
        watch::credentials_of(beat->client, settings.secrets));
}

}  // namespace

void run_agent(const Options& options, Startup startup, const os::Log& log) {
    RunningAgent(options, std::move(startup), log).run();
}

}  // namespace druidwatch::cli
