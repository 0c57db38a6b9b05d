#pragma once

#include "cluster/data/count_schedule.hpp"
#include "invariants/data/segments.hpp"
#include "support/catch.hpp"
#include "watch/cluster_state.hpp"

namespace druidwatch::test {

inline cluster::Rule load(cluster::ByDruidTier<int> copies, bool is_forever = true) {
    return {.is_forever = is_forever, .copies = std::move(copies)};
}

/// A model of a Coordinator and its Historicals, with the data source "events", and an agent that
/// watches them in simulated time. The agent's own schedule decides what is asked. The Coordinator
/// runs once a minute, and moves no segments: the test does that.
struct DataCluster {
    struct Server {
        std::string tier = "hot";
        bool is_listed = true;
        bool is_announced = true;
        std::optional<Reason> failure{};
    };
    struct Segment {
        std::set<std::string> servers;
        std::size_t rule = 0;
    };

    /// 30 segments, each with so many copies.
    explicit DataCluster(int copies, int historicals = 3) : rules{load({{"hot", copies}})} {
        for (int i = 0; i < historicals; ++i) servers[name(i)];
        segments.resize(30);
        for (int i = 0; auto& segment : segments) {
            for (int copy = 0; copy < copies; ++copy)
                segment.servers.insert(name((i + copy) % historicals));
            ++i;
        }
    }

    static std::string name(int number) { return fmt::format("h{}:8083", number); }

    void stop(int number) {
        auto& server = servers[name(number)];
        server = {server.tier, false, false, Reason::refused};
    }
    void start(int number) {
        auto& server = servers[name(number)];
        server = {server.tier};
    }
    /// Returns when Druid drops it, and queries begin to count less.
    void crash(int number, Reason how = Reason::refused) {
        auto& server = servers[name(number)];
        server.failure = how;
        pass(30s);
        server.is_listed = server.is_announced = false;
    }
    /// The new leader keeps the numbers of its last term until its start delay is over.
    void elect() {
        leader_ = leader_ == "m1:8081" ? "m2:8081" : "m1:8081";
        last_run_end_.clear();
        next_run_ = time + 5min;
    }

    void restart_agent() {
        const auto remembered =
            state ? state->lifecycle().remember(now()) : std::vector<alerting::RememberedAlert>{};
        state.emplace(config::Cluster{.name = "c",
                                      .druid = config::Druid{.coordinators = {"http://m1:8081",
                                                                              "http://m2:8081"}}},
                      config::Global{}, config::Alerting{}, now());
        state->restore(remembered, now());
        auto nodes = node_list(druid());
        for (const auto& [node, server] : servers) {
            if (server.is_announced)
                nodes.processes.push_back({{.node = node, .configured = false}, Tier::historical});
        }
        state->apply(std::move(nodes), now());
    }

    /// What an agent with `storage` keeps, and gives to its next run.
    cluster::KnownSpares spares() const { return known_spares(state->view()); }
    void restart_agent_with(cluster::KnownSpares spares) {
        restart_agent();
        state->apply(std::move(spares), now());
    }
    void accept_loss(WallTime at) {
        state->apply(watch::OtherWindows{{{.from = at, .to = at, .accepts_loss = true}}}, now());
    }

    void pass(seconds length) {
        if (!state) restart_agent();
        for (const auto end = time + length; time < end;) {
            time += 5s;
            if (each_step) each_step();
            if (time >= next_run_) run_duties();
            answer_polls();
            while (const auto* check = due_data_check(
                       druid(), *druid().sole_leader(cluster::Role::coordinator, now().mono),
                       now().mono))
                answer_data_check(check);
            answer_sizes();
            state->evaluate(now());
            for (const auto& [id, text] : firing()) fired.insert(id);
        }
    }

    /// The alerts about the data, with their texts.
    std::map<std::string, std::string> firing() const {
        std::map<std::string, std::string> all;
        for (const auto& alert : state->alerts()) {
            const auto& key = alert.key;
            const bool is_of_data = key.tier == Tier::historical ||
                                    key.name == "SegmentsUnavailable" || key.name == "NoWorkers";
            if (is_of_data && alert.state == alerting::AlertState::firing)
                all[invariants::to_string({key.tier, key.name})] = alert.description;
        }
        return all;
    }
    std::optional<int> headroom() const {
        return invariants::data::data_headroom({state->view(), now().mono});
    }
    std::string part() const {
        const auto parts = state->snapshot(now()).health.parts;
        return std::string(name_of(std::ranges::find(parts, "data", &watch::Part::name)->state));
    }
    const cluster::DruidView& druid() const { return *state->view().druid; }
    Instant now() const { return Instant{Monotonic{1h}, WallTime{1h}} + time + tick_; }

    std::map<std::string, Server> servers;
    std::vector<Segment> segments;
    std::vector<cluster::Rule> rules;
    std::vector<cluster::Rule> written_rules;  ///< with aliases; empty: the same as `rules`
    bool has_read_rules = true;
    bool is_druid_28 = false;
    cluster::DynamicConfig config;
    std::optional<std::size_t> workers = 0;
    bool autoscales = false;
    std::vector<std::string> unreadable_sources;          ///< beside "events"
    std::optional<std::int64_t> missing_in_newer_source;  ///< replicas; it has all its segments
    std::set<const cluster::CheckInfo*> forbidden;
    std::function<void()> each_step;
    std::function<void()> before_data_check;
    milliseconds count_takes{};
    int counts = 0;
    int size_requests = 0;
    std::set<std::string> fired;
    std::optional<watch::ClusterState> state;
    seconds time{};

  private:
    cluster::Rules reported_rules() const {
        if (!has_read_rules) return {};
        return {{{"_default", written_rules.empty() ? rules : written_rules}}};
    }

    int replicas_of(const Segment& segment, bool with_clones, const std::string& tier = {}) const {
        return static_cast<int>(std::ranges::count_if(segment.servers, [&](const auto& node) {
            return servers.at(node).is_listed && (tier.empty() || servers.at(node).tier == tier) &&
                   (with_clones || std::ranges::count(config.clones, node) == 0);
        }));
    }

    void run_duties() {
        next_run_ = time + 1min;
        last_run_end_ = std::to_string(time.count());
        if (config.is_paused) return;
        unavailable_ = {};
        missing_ = {};
        if (missing_in_newer_source) {
            unavailable_.segments["newer"] = 0;
            missing_.copies["hot"]["newer"] = *missing_in_newer_source;
        }
        for (const auto& segment : segments) {
            auto wanted = rules.at(segment.rule).copies;
            if (rules.at(segment.rule).action == cluster::Rule::Action::broadcast) {
                for (const auto& [node, server] : servers) wanted[server.tier] += server.is_listed;
            }
            unavailable_.segments["events"] +=
                (is_druid_28 || !wanted.empty()) && replicas_of(segment, false) == 0;
            for (const auto& [tier, copies] : wanted)
                missing_.copies[tier]["events"] +=
                    std::max(0, copies - replicas_of(segment, false, tier));
        }
    }

    template <class Node, class T>
    void say(const cluster::Check<Node, T>& check, const std::string& node,
             std::type_identity_t<Result<T>> result, milliseconds took = {}) {
        if (forbidden.contains(&check))
            result = std::unexpected(Failure{Reason::not_allowed, "GET", node, "HTTP 403"});
        const auto asked = now();
        tick_ += took + 1us;
        state->apply(
            cluster::Answer(check, node, {.asked = asked, .answered = now(), .answer = result}),
            now());
    }

    void answer_polls() {
        using enum cluster::Role;
        namespace checks = cluster::checks;
        for (const auto& master :
             {std::string(leader_ == "m1:8081" ? "m2:8081" : "m1:8081"), leader_}) {
            say(checks::is_leader<coordinator>, master, master == leader_);
            say(checks::is_leader<overlord>, master, master == leader_);
        }
        cluster::Announcements announced;
        for (const auto& [node, server] : servers) {
            const auto [host, port] = *parse_endpoint(node);
            if (server.is_announced)
                announced.processes.push_back(
                    {.role = "HISTORICAL", .host = host, .plaintext_port = port});
        }
        say(checks::coordinator_processes, leader_, announced);
        say(checks::dynamic_config, leader_, config);
        say(checks::rules, leader_, reported_rules());
        say(checks::duties, leader_,
            is_druid_28 ? cluster::Duties{.are_listed = false}
                        : cluster::Duties{{{"HistoricalManagementDuties", 1min, last_run_end_}}});
        say(checks::leaders_work<overlord>, leader_, cluster::LeaderRequest{.workers = workers});
        say(checks::autoscaling, leader_, autoscales);
        auto nodes = node_list(druid());
        for (const auto& [node, server] : servers) {
            auto* listed = nodes.find(Tier::historical, node);
            if (!listed) continue;
            listed->unannounced_since =
                server.is_announced ? std::nullopt
                                    : std::optional(listed->unannounced_since.value_or(now().mono));
            say(checks::historical_readiness, node,
                server.failure
                    ? std::unexpected(Failure{.reason = *server.failure,
                                              .was_accepted = server.failure == Reason::timed_out})
                    : Result<bool>(true));
        }
        state->apply(std::move(nodes), now());
    }

    void answer_data_check(const cluster::CheckInfo* check) {
        namespace checks = cluster::checks;
        if (before_data_check) before_data_check();
        if (check == &checks::coordinator_servers) {
            std::vector<std::string> names;
            std::vector<std::string> tiers;
            std::vector<std::int64_t> bytes;
            for (const auto& [node, server] : servers) {
                if (!server.is_listed) continue;
                names.push_back(node);
                tiers.push_back(server.tier);
                bytes.push_back(std::ranges::count_if(segments, [&](const Segment& one) {
                    return one.servers.contains(names.back());
                }));
            }
            return say(checks::coordinator_servers, leader_,
                       cluster::ServersSeen{.historicals = names, .bytes = bytes, .tiers = tiers});
        }
        if (check == &checks::rules) return say(checks::rules, leader_, reported_rules());
        ++counts;
        if (check == &checks::unavailable_segments)
            return say(checks::unavailable_segments, leader_, unavailable_, count_takes);
        if (check == &checks::missing_replicas)
            return say(checks::missing_replicas, leader_, missing_, count_takes);
        REQUIRE(check == &checks::loaded_shares);
        const auto loaded = std::ranges::count_if(
            segments, [&](const Segment& one) { return replicas_of(one, true) > 0; });
        cluster::LoadedShares shares{.unreadable = unreadable_sources};
        if (missing_in_newer_source) shares.percent["newer"] = 100;
        if (!segments.empty())
            shares.percent["events"] =
                100.0 * static_cast<double>(loaded) / static_cast<double>(segments.size());
        say(checks::loaded_shares, leader_, shares, count_takes);
    }

    /// As for an agent without READ on the data source.
    void answer_sizes() {
        const auto& leader = *druid().sole_leader(cluster::Role::coordinator, now().mono);
        if (due_check_of_sizes(druid(), leader, now().mono) != &cluster::checks::loaded_sizes)
            return;
        ++size_requests;
        say(cluster::checks::loaded_sizes, leader_, cluster::LoadedSizes(), count_takes);
    }

    std::string leader_ = "m1:8081";
    std::string last_run_end_;
    seconds next_run_{};
    std::chrono::microseconds tick_{};
    cluster::UnavailableSegments unavailable_;
    cluster::MissingReplicaCounts missing_;
};

}  // namespace druidwatch::test
