#include "simulation/agent.hpp"

#include "config/load.hpp"
#include "stopping/details_reader.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::simulation {

Agent::Agent(World& world, int number, Network::Monitoring monitoring, Memory memory,
             Recorder record)
    : network_(world, number == 1, std::move(monitoring)),
      memory_(std::move(memory)),
      loop_([this] { return network_.now(); }, {}, std::bind_front(&Network::look_up, &network_)),
      agent_(loop_, http_, read_file(), {.agent = fmt::format("agent{}:19105", number)}, board_,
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
    return std::make_shared<watch::Settings>(
        watch::Settings{.config = *std::move(config), .logins = logins_});
}

void Agent::step() {
    if (edition_of_file_ != network_.world.edition_of_file)
        loop_.post([this] { agent_.use_settings(read_file(), nullptr); });
    network_.run(loop_);
}

void Agent::ask_whether_may_stop(const Server& server, std::function<void(stopping::Answer)> take) {
    loop_.spawn(advise(server, std::move(take)));
}

/// Takes the steps of `stopping::advise`, which needs a thread and a loop of its own.
net::Task<void> Agent::advise(const Server& server, std::function<void(stopping::Answer)> take) {
    const auto before = snapshot();
    const auto& view = before->clusters.front().view;
    const watch::Settings settings{.config = *before->config};
    const auto& cluster = settings.config.clusters.front();
    stopping::Details details;
    auto nodes = nodes_of(view, cluster, details, before->taken.mono);
    std::erase_if(nodes, [&](const stopping::Node& node) { return !server.is_called(node.name); });
    if (nodes.empty())
        co_return take({.objections = {{stopping::Outcome::unknown, "No node has this name."}}});
    stopping::DetailsReader reader(loop_, view, before->taken.mono, cluster, settings, details);
    co_await reader.read_about(nodes);
    take(judge(snapshot()->clusters.front().view, details, nodes, {}, snapshot()->taken.mono));
}

}  // namespace druidwatch::simulation
