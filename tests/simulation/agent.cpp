#include "simulation/agent.hpp"

#include "config/load.hpp"
#include "exporters/prometheus/probe/probe_request.hpp"

namespace druidwatch::simulation {

Agent::Agent(World& world, int number, Network::Monitoring monitoring, Memory memory,
             Recorder record)
    : network_(world, number == 1, std::move(monitoring)),
      memory_(std::move(memory)),
      loop_([this] { return network_.now(); }, {}, std::bind_front(&Network::look_up, &network_)),
      agent_(gates_, http_, read_file(), {.agent = fmt::format("agent{}:19105", number)}, board_,
             {.alertmanagers = &alertmanagers_,
              .remember = [this](const auto& cluster,
                                 const auto& alerts) { memory_[cluster] = alerts; },
              .record = std::move(record)}) {
    std::vector<alerting::RememberedAlert> remembered;
    for (const auto& [cluster, alerts] : memory_)
        remembered.insert(remembered.end(), alerts.begin(), alerts.end());
    agent_.restore(std::move(remembered));
    agent_.start();
}

Agent::~Agent() {
    Network::current = &network_;
    loop_.stop();
    loop_.run();  // ends all tasks
}

watch::SettingsPtr Agent::read_file() {
    const auto& world = network_.world;
    edition_of_file_ = world.edition_of_file;
    auto config = config::parse_config(file_of(world.setup, world.servers, edition_of_file_),
                                       DRUIDWATCH_SOURCES "/tests/simulation/druidwatch.yml");
    if (!config) throw std::logic_error(to_string(config.error().front()));
    alertmanagers_.set_alertmanagers(config->alerting.alertmanagers);
    logins_->something_changed();
    return settings_ = std::make_shared<watch::Settings>(
               watch::Settings{.config = *std::move(config), .logins = logins_});
}

void Agent::step() {
    if (edition_of_file_ != network_.world.edition_of_file)
        loop_.post([this] { agent_.use_settings(read_file(), nullptr); });
    network_.run(loop_);
}

void Agent::ask_whether_may_stop(const Server& server, std::function<void(stopping::Answer)> take) {
    const auto seen = snapshot();
    const auto nodes = stopping::nodes_of(seen->clusters.front().view, {}, {}, seen->taken.mono);
    const auto node =
        std::ranges::find_if(nodes, [&](const auto& one) { return server.is_called(one.name); });
    loop_.spawn(
        advise({.nodes = {node == nodes.end() ? server.own_name() : node->name}}, std::move(take)));
}

net::TaskHandle Agent::ask_whether_may_stop(const std::string& query,
                                            std::function<void(stopping::Answer)> take) {
    return loop_.start(advise(stopping::parse_question(query).value(), std::move(take)));
}

net::Task<void> Agent::advise(stopping::Question question,
                              std::function<void(stopping::Answer)> take) {
    auto advice = co_await adviser_.advise(std::move(question));
    take(std::move(advice.answer));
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

}  // namespace druidwatch::simulation
