#include "simulation/visitors.hpp"

#include <list>

#include <fmt/format.h>

#include "simulation/agent.hpp"

namespace druidwatch::simulation {

namespace {

constexpr milliseconds length_of_visit = 10min;
constexpr int scrapers = 10;
constexpr milliseconds scrape_interval = 15s;
constexpr milliseconds callers_give_up_after = 5s;

/// By Druid's source, not by what the checks declare.
bool may_block(const Server& server, std::string_view path, std::string_view body) {
    if (body.contains("sys.servers")) return true;
    const bool is_of_master =
        path.starts_with("/druid/coordinator/") || path.starts_with("/druid/indexer/");
    return is_of_master && (server.kind == Kind::router || !path.ends_with("/isLeader"));
}

using Hangs = std::function<bool(const Server&, std::string_view path, std::string_view body)>;

/// What Druid has got during a visit, and what the visitors were told.
struct Visit {
    std::map<std::string, int> hanging;  ///< by server
    int counts = 0;
    int requests = 0;
    int queries = 0;  ///< in SQL
    int segment_lists = 0;
    int server_lists = 0;
    int failed_probes = 0;
    int answers = 0;  ///< of ok-to-stop
    int yeses = 0;
};

struct VisitPlan {
    Hangs hangs = [](const auto&...) { return false; };
    bool has_scrapers = true;
    std::vector<std::string> questions{};  ///< one for each caller of ok-to-stop
    std::uint64_t seed = 1;
    std::optional<Kind> sick{};  ///< these servers fail a share of the requests
    int percent = 0;
};

/// Asks again at once after each answer, and when it has waited too long.
struct StopCaller {
    std::string question;
    Time asks_at{};
    net::TaskHandle asking{};
};

void scrape(Agent& agent, const World& world, Visit& visit) {
    constexpr std::pair<const char*, const char*> targets[] = {
        {"zookeeper", "zk1"}, {"postgresql", "db1"}, {"master", "m1"},   {"master", "m2"},
        {"broker", "b1"},     {"router", "r1"},      {"balancer", "lb1"}};
    for (const auto& [module, name] : targets) {
        agent.probe(fmt::format("cluster=simulated&module={}&target={}", module,
                                world.server(name).own_name()),
                    [&visit](bool success) { visit.failed_probes += success ? 0 : 1; });
    }
}

Visit play_visit(const VisitPlan& plan) {
    Random random(plan.seed);
    World world({.shares_machines = true}, random);
    Visit visit;
    Agent agent(world, 1, [](std::string_view, const net::HttpRequest&) { return http(200); });
    std::list<StopCaller> callers;
    for (const auto& question : plan.questions) callers.push_back({question});
    // The seed decides where the hang begins between two requests.
    const auto begins = world.now + 20s + step_length * random.below(200);
    while (world.now < begins + length_of_visit) {
        if (world.now == begins) {
            for (auto* server : plan.sick ? world.all(*plan.sick) : Servers()) {
                server->defect = Defect::failing_requests;
                server->percent = plan.percent;
            }
            world.keeps_request = [&](const Server& server, auto path, auto body) {
                ++visit.requests;
                visit.queries += path.ends_with("/sql");
                visit.counts += path.contains("/coordinator/v1/loadstatus");
                visit.segment_lists += path.ends_with("/segments");
                visit.server_lists += path.ends_with("/servers?simple");
                const bool hangs = plan.hangs(server, path, body);
                visit.hanging[server.name] += hangs;
                return hangs;
            };
        }
        world.step();
        agent.step();
        if (world.now < begins - 10s) continue;
        if (plan.has_scrapers && world.now % (scrape_interval / scrapers) == 0s)
            scrape(agent, world, visit);
        for (auto& caller : callers) {
            if (world.now < caller.asks_at) continue;
            caller.asks_at = world.now + callers_give_up_after;
            caller.asking = agent.ask_whether_may_stop(caller.question, [&](const auto& answer) {
                caller.asks_at = world.now;
                ++visit.answers;
                visit.yeses += answer.outcome() == stopping::Outcome::yes;
            });
        }
    }
    return visit;
}

class Limits {
  public:
    explicit Limits(std::ostream& out) : out_(out) {}

    void at_most(std::string_view what, int found, int limit) {
        tell(what, found, "at most", limit, found <= limit);
    }
    void at_least(std::string_view what, int found, int limit) {
        tell(what, found, "at least", limit, found >= limit);
    }
    bool are_kept() const { return are_kept_; }

  private:
    void tell(std::string_view what, int found, std::string_view kind, int limit, bool is_kept) {
        out_ << fmt::format("{:7}{}: {}; {} {}\n", is_kept ? "kept" : "BROKEN", what, found, kind,
                            limit);
        are_kept_ = are_kept_ && is_kept;
    }

    std::ostream& out_;
    bool are_kept_ = true;
};

const std::vector<std::string> four_questions{"node=node1:8083", "node=node2:8083", "plan=true",
                                              "host=node3"};

void check_hanging_druid(Limits& limits) {
    const auto path_has = [](std::string_view part) {
        return [part](const Server&, std::string_view path, std::string_view) {
            return path.contains(part);
        };
    };
    const std::pair<std::string_view, Hangs> faults[] = {
        {"all that may block", may_block},
        {"counts", path_has("/loadstatus")},
        {"reads of the metadata store", path_has("/history")},
        {"lists of segments", path_has("/segments")}};
    for (const auto& [name, hangs] : faults) {
        int most = 0;
        for (std::uint64_t seed = 1; seed <= 3; ++seed) {
            const auto visit =
                play_visit({.hangs = hangs, .questions = four_questions, .seed = seed});
            most = std::max(most, std::ranges::max(visit.hanging | std::views::values));
        }
        const auto what = fmt::format("requests that hang in one node, if {} hang", name);
        limits.at_least(what, most, 1);
        limits.at_most(what, most, 2);
    }
    limits.at_most("failed probes, if reads of the metadata store hang",
                   play_visit({.hangs = path_has("/history")}).failed_probes, 0);
}

/// A query counts as open for three minutes, so two more may follow after each such time.
void check_hanging_queries(Limits& limits) {
    const auto is_query = [](const Server&, std::string_view, std::string_view body) {
        return body.contains("SELECT 1");
    };
    auto visit = play_visit({.hangs = is_query});
    limits.at_least("queries that hang in a Router", visit.hanging["r1"], 1);
    limits.at_most("queries that hang in a Router", visit.hanging["r1"],
                   2 * (1 + length_of_visit / 3min));
}

void check_healthy_druid(Limits& limits) {
    constexpr int sets = length_of_visit / 10s;
    constexpr int historicals = 3;
    const auto alone = play_visit({.has_scrapers = false});
    const auto visit = play_visit({.questions = four_questions});
    limits.at_most("counts", visit.counts, 2 * alone.counts + sets);
    limits.at_most("lists of segments", visit.segment_lists, sets * historicals);
    // One for the nodes of a host, and one before and one after the lists of segments.
    limits.at_most("lists of servers", visit.server_lists, 2 * alone.server_lists + 3 * sets);
    limits.at_least("answers yes", visit.yeses, sets);
    limits.at_most("failed probes", visit.failed_probes, 0);

    const auto objected =
        play_visit({.has_scrapers = false, .questions = {"node=node1:8083,node1:8082,node2:8082"}});
    limits.at_least("answers if no Broker would be left", objected.answers, sets);
    limits.at_most("lists of segments for these answers", objected.segment_lists, 0);
}

/// Fast polling must end, although the answers go on changing.
void check_sick_druid(Limits& limits) {
    const auto usual = play_visit({.has_scrapers = false});
    for (const auto kind : {Kind::broker, Kind::master}) {
        for (const int percent : {10, 30, 60, 90}) {
            const auto visit =
                play_visit({.has_scrapers = false, .sick = kind, .percent = percent});
            const auto fault = fmt::format(" if {} fail {} %", about(kind).plural, percent);
            limits.at_most("requests" + fault, visit.requests, 2 * usual.requests);
            limits.at_most("queries" + fault, visit.queries, 2 * usual.queries);
            limits.at_most("counts" + fault, visit.counts, 2 * usual.counts);
        }
    }
}

}  // namespace

bool check_visitors(std::ostream& out) {
    Limits limits(out);
    check_hanging_druid(limits);
    check_hanging_queries(limits);
    check_healthy_druid(limits);
    check_sick_druid(limits);
    return limits.are_kept();
}

}  // namespace druidwatch::simulation
