#include "simulation/agent.hpp"

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>

#include "cli/first_view.hpp"
#include "config/load.hpp"
#include "exporters/prometheus/probe/probe_request.hpp"
#include "exporters/web/api/json_parts.hpp"
#include "stopping/roll_state.hpp"
#include "stopping/window_request.hpp"

namespace druidwatch::simulation {

namespace {

config::Config config_of(const World& world) {
    auto config = read_config(world.agent.file.empty()
                                  ? file_of(world.setup, world.servers, world.edition_of_file)
                                  : world.agent.file);
    if (!config) throw std::runtime_error("the agent refuses its file: " + config.error());
    return *std::move(config);
}

}  // namespace

std::expected<config::Config, std::string> read_config(const std::string& file) {
    auto config = config::parse_config(file, DRUIDWATCH_SOURCES "/tests/simulation/druidwatch.yml");
    if (!config) return std::unexpected(to_string(config.error().front()));
    return *std::move(config);
}

Agent::Agent(World& world, int number, Network::Monitoring monitoring, Memory memory,
             Recorder record)
    : network_(world, number == 1, std::move(monitoring)),
      memory_(std::move(memory)),
      loop_([this] { return network_.now(); }, {}, std::bind_front(&Network::look_up, &network_)),
      agent_(gates_, http_, read_file(), {.agent = fmt::format("agent{}:19105", number)}, board_,
             {.alertmanagers = &alertmanagers_,
              .webhooks = &webhooks_,
              .remember = [this](const auto& cluster,
                                 const auto& alerts) { memory_.alerts[cluster] = alerts; },
              .archive = memory_.archive,
              .record = std::move(record),
              .remember_windows = [this](auto windows) { memory_.windows = std::move(windows); },
              .remember_past = [this](const auto& past) { memory_.past = past; }}) {
    std::vector<alerting::RememberedAlert> remembered;
    for (const auto& [cluster, alerts] : memory_.alerts)
        remembered.insert(remembered.end(), alerts.begin(), alerts.end());
    agent_.restore(std::move(remembered));
    for (const auto& [group, documents] : std::map(memory_.of_chat)) webhooks_.restore(documents);
    agent_.restore_windows(memory_.windows);
    agent_.restore_past(std::vector(memory_.past));
    agent_.start();
}

watch::SettingsPtr Agent::read_file() {
    edition_of_file_ = network_.world.edition_of_file;
    auto config = config_of(network_.world);
    alertmanagers_.set_alertmanagers(config.alerting.alertmanagers);
    if (memory_.archive)
        webhooks_.set_targets(
            {{.settings = {.url_file = "chat.url", .format = config::WebhookFormat::slack},
              .url = "http://chat/"}},
            config);
    logins_->something_changed();
    return settings_ = std::make_shared<watch::Settings>(
               watch::Settings{.config = std::move(config), .logins = logins_});
}

void Agent::step() {
    if (edition_of_file_ != network_.world.edition_of_file)
        loop_.post([this] { agent_.use_settings(read_file(), nullptr); });
    network_.run(loop_);
}

std::string Agent::label_of(const Server& server) const {
    const auto seen = snapshot();
    const auto nodes = stopping::nodes_of(seen->clusters.front().view, {}, {}, seen->taken.mono);
    const auto node =
        std::ranges::find_if(nodes, [&](const auto& one) { return server.is_called(one.name); });
    return node == nodes.end() ? server.own_name() : node->name;
}

net::TaskHandle Agent::ask_whether_may_stop(const std::string& query,
                                            std::function<void(stopping::Answer)> take) {
    auto request = stopping::parse_request(query);
    if (!request) throw std::runtime_error(request.error());
    return loop_.start(advise(*std::move(request), std::move(take)));
}

net::Task<void> Agent::advise(stopping::Request request,
                              std::function<void(stopping::Answer)> take) {
    auto advice = co_await adviser_.advise(std::move(request));
    take(std::move(advice.answer));
}

void Agent::begin_window(const std::string& query) { loop_.spawn(ask_for_window(query)); }

net::Task<void> Agent::ask_for_window(std::string query) {
    auto request = parse_window_request(query, stopping::WindowRequest::Action::begin).value();
    const auto begun = co_await stopping::begin_window(std::move(request), adviser_, agent_, loop_);
    if (!begun) network_.world.harm = "the agent refuses a window: " + begun.error();
}

void Agent::accept_loss() {
    loop_.post([this] {
        if (!stopping::accept_loss({}, agent_, *snapshot()->config, loop_.now().wall))
            network_.world.harm = "the agent does not accept a loss";
    });
}

net::Task<std::expected<std::string, std::string>> Agent::answer_to_roll(std::string path) {
    using enum stopping::WindowRequest::Action;
    const auto route = path.substr(0, path.find('?'));
    const auto query = path.substr(route.size() + 1);
    co_await loop_.wheel().sleep_until(loop_.in(100ms));
    if (route.ends_with("/ok-to-stop"))
        co_return serialize(
            json_of(co_await adviser_.advise(stopping::parse_request(query).value())));
    if (route.ends_with("/roll")) {
        const auto state = answer_roll(stopping::parse_roll_request(query).value(), agent_.rolls(),
                                       *snapshot(), loop_.now());
        co_return serialize(boost::json::value_from(state.value()));
    }
    const auto action = route.ends_with("/begin") ? begin : end;
    const auto request = parse_window_request(query, action).value();
    const auto windows = action == begin
                             ? co_await stopping::begin_window(request, adviser_, agent_, loop_)
                             : end_windows(request, agent_, *snapshot());
    if (!windows) co_return std::unexpected(windows.error());
    co_return serialize(boost::json::object{{"windows", exporters::windows_json(*windows)}});
}

void Agent::probe(const std::string& query, std::function<void(bool)> take) {
    loop_.spawn(run_probe(query, std::move(take)));
}

net::Task<void> Agent::run_probe(std::string query, std::function<void(bool)> take) {
    const auto request = exporters::read_probe_request(query, "").value();
    auto config = config_for(request, settings_->config, snapshot().get()).value();
    const auto seen = co_await probes_.run(std::move(config), request.timeout);
    take(request.module->succeeded(seen->clusters.front().view, seen->taken.mono));
}

CheckCommand::CheckCommand(World& world, std::function<void(cli::NagiosResult)> take)
    : network_(world, true, {}),
      loop_([this] { return network_.now(); }, {}, std::bind_front(&Network::look_up, &network_)),
      agent_(gates_,
             {.config = config_of(world),
              .purpose = watch::Purpose::check,
              .logins = std::make_shared<probes::LoginMemory>()},
             {}) {
    loop_.spawn(run(std::move(take)));
}

net::Task<void> CheckCommand::run(std::function<void(cli::NagiosResult)> take) {
    constexpr milliseconds default_timeout = 6s;
    const auto seen = co_await agent_.first_view(cli::nothing_is_unclear, default_timeout);
    take(cli::nagios_result(*seen));
}

}  // namespace druidwatch::simulation
