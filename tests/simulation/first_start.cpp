#include "simulation/first_start.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/discover/search.hpp"
#include "cli/discover/trial.hpp"
#include "cli/gap_text.hpp"
#include "simulation/agent.hpp"
#include "simulation/judge/alertmanager.hpp"
#include "simulation/scenario/scenario.hpp"

namespace druidwatch::simulation {
namespace {

using cli::discovering::TriedFile;

constexpr milliseconds without_page_for = 10min;
/// Without ZooKeeper, a role may lack its leader for 90 s.
constexpr milliseconds outage_pages_within = 2min;
constexpr std::array kinds_to_hide{Kind::member, Kind::database, Kind::master,    Kind::overlord,
                                   Kind::broker, Kind::router,   Kind::historical};

Setup draw_healthy_cluster(Random& random) {
    Setup given;
    for (auto& count : given.counts) count = 1 + random.below(3);
    given.counts[Kind::member] = random.one_of(std::array{0U, 1U, 3U, 3U, 5U});
    given.counts[Kind::overlord] = random.one_in(3) ? given.counts[Kind::master] : 0;
    given.counts[Kind::router] = random.below(3);
    given.counts[Kind::balancer] = 0;
    auto setup = usual_beside(given);
    setup.counts = given.counts;
    // Each other cluster has all spare nodes, because a warning would hide an exit status 3.
    if (random.one_in(2)) {
        for (auto& count : setup.counts) count = count == 0 ? 0 : 3;
        setup.copies = 2;
    }
    setup.is_on_kubernetes |= random.one_in(3);
    setup.shares_machines = random.one_in(3);
    setup.store = random.one_of(std::array{Store::postgresql, Store::patroni, Store::mysql});
    setup.has_supervisor = random.one_in(3);
    setup.has_management_proxy = !random.one_in(4);
    setup.allows_only_srvr = setup.has_zookeeper() && random.one_in(4);
    setup.has_old_zookeeper = setup.has_zookeeper() && random.one_in(3);
    setup.has_old_druid = random.one_in(3);
    return setup;
}

/// One run of `druidwatch discover`, on the machine of the first agent.
class DiscoverCommand {
  public:
    DiscoverCommand(World& world, const std::string& address)
        : network_(world, true, {}),
          loop_([this] { return network_.now(); }, {},
                std::bind_front(&Network::look_up, &network_)) {
        loop_.spawn(run(address));
    }
    ~DiscoverCommand() { network_.stop(loop_); }

    void step() { network_.run(loop_); }

    std::optional<TriedFile> result;

  private:
    net::Task<void> run(std::string address) {
        cli::discovering::Found found{.begun_with = address};
        co_await search_into(found, gates_, cli::discovering::parse_address(address).value(), {});
        result = co_await try_out(gates_, found, {}, "simulated");
    }

    Network network_;
    net::Loop loop_;
    probes::Gates gates_{loop_};
};

class NewUser {
  public:
    explicit NewUser(std::uint64_t seed)
        : random_(seed), world_(draw_healthy_cluster(random_), random_) {}

    FirstStart run() && {
        tell(text_of(Scenario{world_.setup}));
        const auto& first = draw_first_server();
        if (!sees_all_) draw_view(first);
        const auto tried = discover(first);
        outcome_.has_file = !tried.text.empty();
        if (!outcome_.has_file) {
            const bool has_way =
                sees_all_ || (first.kind == Kind::router && world_.agent.may_read_state);
            demand(!has_way, "discover writes no file");
            demand(!tried.remarks.empty(), "discover names no cause");
            return outcome_;
        }
        world_.agent.file =
            tried.text + "alerting: {alertmanagers: ['http://alertmanager:9093']}\n";
        demand(!tried.text.contains("\"http://198.18."), "the file has the address of a pod");
        // Without ZooKeeper, a Broker leads to no other process.
        const bool finds_all =
            sees_all_ && (world_.setup.has_zookeeper() || first.kind != Kind::broker);
        if (finds_all) check();
        watch(finds_all);
        return outcome_;
    }

  private:
    void tell(std::string_view text) { outcome_.story.append(text).append("\n"); }
    void demand(bool is_so, std::string mistake) {
        if (!is_so && outcome_.mistake.empty()) outcome_.mistake = std::move(mistake);
    }

    const Server& draw_first_server() {
        for (;;) {
            const auto all = world_.all(random_.one_of(
                std::array{Kind::router, Kind::router, Kind::master, Kind::broker, Kind::member}));
            if (!all.empty()) return *random_.one_of(all);
        }
    }

    /// The user has an address that works.
    void draw_view(const Server& first) {
        auto& agent = world_.agent;
        agent.may_read_state = !random_.one_in(5);
        agent.may_read_config = !random_.one_in(5);
        agent.has_database_login = random_.one_in(2);
        tell(fmt::format("READ on STATE: {}, on CONFIG: {}; database login: {}",
                         agent.may_read_state, agent.may_read_config, agent.has_database_login));
        if (random_.one_in(4)) {
            for (auto* broker : world_.all(Kind::broker)) broker->defect = Defect::forbidden_data;
        }
        const bool is_outside = random_.one_in(4);
        for (const auto kind : kinds_to_hide) {
            auto servers = without(world_.all(kind), first);
            if (servers.empty() || !(is_outside || random_.one_in(4))) continue;
            if (!is_outside && random_.one_in(3)) servers = {random_.one_of(servers)};
            const auto way = random_.below(3);
            for (auto* server : servers) hide(*server, way);
        }
        agent.unknown_names.erase(first.host);
    }

    void hide(Server& server, std::size_t way) {
        constexpr std::array ways{"unknown name", "closed port", "dropped packets"};
        tell(fmt::format("{}: {}", server.name, ways.at(way)));
        if (way == 0)
            world_.agent.unknown_names.insert(server.kind == Kind::database ? "db" : server.host);
        if (way == 1) server.defect = Defect::refuses_agent;
        if (way == 2) server.is_cut_off_from_agent = true;
    }

    TriedFile discover(const Server& first) {
        const auto address = fmt::format("{}{}:{}", first.kind == Kind::member ? "" : "http://",
                                         first.host, first.port);
        DiscoverCommand command(world_, address);
        run_until(command, 1min, [&] { return command.result.has_value(); });
        demand(command.result.has_value(), "discover does not end");
        auto tried = command.result.value_or(TriedFile());
        tell(fmt::format("$ discover {}\n{}\n{}", address, fmt::join(tried.remarks, "\n"),
                         tried.text.empty() ? cli::gap_text(tried.gaps) : tried.text));
        return tried;
    }

    /// Uses the file that an operator would write, because that of `discover` lacks the standbys.
    void check() {
        const auto discovered = std::exchange(world_.agent.file, {});
        std::optional<cli::NagiosResult> result;
        CheckCommand command(world_, [&](cli::NagiosResult its) { result = std::move(its); });
        run_until(command, 1min, [&] { return result.has_value(); });
        tell(result.value().text);
        demand(result->status < 2 && !result->text.contains("\nunknown: "),
               "check finds a fault, or does not know");
        world_.agent.file = discovered;
    }

    void watch(bool finds_all) {
        Alertmanager alertmanager(world_);
        Agent agent(world_, 1, [&](std::string_view, const net::HttpRequest& request) {
            alertmanager.take(request.body);
            return http(200);
        });
        const auto pages = [&] {
            for (const auto& [name, alert] : alertmanager.take_changes())
                tell(fmt::format("{} {}: {}", alert.fires() ? "fires" : "ends", name,
                                 alert.description));
            return alertmanager.pages();
        };
        demand(!run_until(agent, without_page_for, pages), "the healthy cluster pages");
        const auto kind = draw_outage(agent.snapshot()->clusters.front().view, finds_all);
        const auto what = kind ? about(*kind).plural : "all servers";
        tell(fmt::format("kill {}", what));
        for (auto* server : kind ? world_.all(*kind) : world_.servers) World::kill(*server);
        demand(run_until(agent, outage_pages_within, pages),
               fmt::format("no page after the loss of {}", what));
    }

    /// The kind of servers that die; nullopt for all.
    std::optional<Kind> draw_outage(const cluster::ClusterView& view, bool finds_all) {
        std::vector<std::optional<Kind>> kinds{std::nullopt};
        const auto members = world_.setup.count(Kind::member);
        if (members > 0 &&
            (finds_all || (view.zookeeper && view.zookeeper->members.size() == members)))
            kinds.emplace_back(Kind::member);
        if (finds_all || view.metadata) kinds.emplace_back(Kind::database);
        if (finds_all || !view.druid->masters.empty()) kinds.emplace_back(Kind::master);
        if (finds_all || !view.druid->brokers.empty() || !view.druid->routers.empty())
            kinds.emplace_back(Kind::broker);
        return random_.one_of(kinds);
    }

    /// Returns whether the condition has become true.
    bool run_until(auto& program, milliseconds limit, const auto& condition) {
        for (const auto end = world_.now + limit; world_.now < end;) {
            world_.step();
            program.step();
            if (condition()) return true;
        }
        return false;
    }

    Random random_;
    World world_;
    bool sees_all_ = random_.one_in(4);  ///< the agent reaches each server, and has all rights
    FirstStart outcome_;
};

}  // namespace

FirstStart play_first_start(std::uint64_t seed) { return NewUser(seed).run(); }

}  // namespace druidwatch::simulation
