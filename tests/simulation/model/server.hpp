#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace druidwatch::simulation {

/// Simulated time, since the start of the model.
using Time = milliseconds;

/// The model moves in steps of this length.
constexpr milliseconds step_length{50};

/// The model needs this time to start. Then the agent starts, and the times of a scenario begin.
constexpr Time scenario_begins = 35s;

/// The wall clock at the start of the model. A scenario begins at midnight.
constexpr WallTime story_begins{std::chrono::sys_days{std::chrono::year{2026} / 12 / 18} -
                                scenario_begins};

/// Measures for how long a condition has been true without a break.
class Duration {
  public:
    /// Returns 0 if the condition is false, or has just become true.
    milliseconds of(bool condition, Time now) {
        since_ = condition ? std::optional(since_.value_or(now)) : std::nullopt;
        return now - since_.value_or(now);
    }

  private:
    std::optional<Time> since_;
};

/// A `master` is a Coordinator. It is an Overlord, too, unless the cluster has separate ones.
enum class Kind {
    member,
    database,
    master,
    overlord,
    broker,
    router,
    historical,
    balancer,
    api_server
};

constexpr bool is_of_druid(Kind kind) { return kind >= Kind::master && kind <= Kind::historical; }

/// What is wrong with a process that runs. `faults.cpp` describes each in words.
enum class Defect {
    none,
    // Of any server.
    refuses_agent,
    ignores_agent,
    slow_answers,
    late_clock,
    stuck_listener,
    // Of a ZooKeeper member or a database.
    stalled_disk,
    // Of a ZooKeeper member.
    slow_disk,
    stuck_requests,
    lost_znodes,
    backlog,
    no_free_connection,
    behind_leader,
    standalone,
    own_ensemble,
    // Of a database.
    slow_replay,
    other_data,
    own_transaction,
    waiting_commits,
    lost_slot,
    keeps_druid,
    paused_patroni,
    locked_tables,
    revoked_rights,
    changed_password,
    connection_limit,
    full_load,
    // Of a master.
    old_curator,
    no_candidate,
    deleted_entry,
    other_base_path,
    other_database,
    failing_work,
    hanging_work,
    busy_coordinator,
    hanging_duties,
    no_rules,
    no_database,
    lacks_extension,
    failing_supervisor_status,
    wrong_redirect,
    names_itself,
    knows_no_leader,  // also of a Router
    // Of a Broker or a Router.
    failing_requests,
    failing_queries,
    hanging_queries,
    never_ready,
    missing_historical,
    missing_tables,
    missing_column,
    ignored_data_source,
    failing_data_servers,
    forbidden_data,
    no_capacity,
    refused_by_task,
    dropped_by_task,
    not_in_balancer,
    unchecked_by_balancer,
    not_in_file,
    full_cache,
    old_certificate,
    // Of a Historical.
    failing_loads,
    hanging_loads,
    unreadable_files,
    busy_threads,
    no_merge_buffer,
    busy_with_users,
    lost_large_answers,
    damaged_old_segment,
    damaged_sample,
    missing_lookup,
    loading_lookup,
};

/// One process of the simulated cluster, its host, and the network around it.
struct Server {
    /// One that `hangs` answers no request, but keeps its ZooKeeper session. A `frozen` one does
    /// nothing.
    enum class State { runs, hangs, frozen, stopped };
    enum class Cut { refused, dropped };

    Kind kind;
    std::size_t index;    ///< among those of its kind
    std::string name;     ///< "m1"; also that of its pod
    std::string machine;  ///< "node1"
    std::string host;     ///< its name in DNS
    std::string address;
    std::uint16_t port;
    std::string own_host;                  ///< druid.host
    std::optional<int> advertised_port{};  ///< of a sidecar; the agent can't connect to it

    State state = State::runs;
    Defect defect = Defect::none;
    int percent = 100;  ///< of the requests that the defect hits. `has` is true only for all
    bool answers_oddly = false;      ///< to `Setup::odd_request`, beside any defect
    bool has_partial_fault = false;  ///< it hits some requests, or comes in turns
    int stops = 0;                   ///< so far; each one ends all connections
    bool has_crashed = false;        ///< at its last stop
    std::optional<Time> starts_at{};
    Time started_at = -72h;
    bool has_next_version = false;
    bool has_one_thread = false;         ///< a setting in which it differs from its peers
    Time window_until{0};                ///< the operator has set a maintenance window for it
    bool is_host_gone = false;           ///< its host answers nothing, not even a refusal
    bool is_cut_off_from_agent = false;  ///< only the path between it and the first agent is broken
    /// A member reaches no other member. A process of Druid reaches no member, or no API server.
    bool is_isolated = false;
    bool is_cut_one_way = false;          ///< it is isolated, but its own packets still arrive
    std::map<const Server*, Cut> cuts{};  ///< of its connections to these servers
    std::size_t last_broker = 0;  ///< to which a load balancer or a Router has passed a request

    bool works() const { return state == State::runs && !is_host_gone; }
    bool is_alive() const { return state <= State::hangs && !is_host_gone; }
    bool is_stopped() const { return state == State::stopped && !is_host_gone; }
    bool is_silent() const { return !works() && !is_stopped(); }
    bool has(Defect which) const {
        return works() && (percent == 100 ? defect : Defect::none) == which;
    }
    bool is_sound() const { return has(Defect::none) && !is_isolated; }
    bool is_of_druid() const { return simulation::is_of_druid(kind); }

    std::string own_name() const {
        return own_host + ':' + std::to_string(advertised_port.value_or(port));
    }
    std::string url() const { return "http://" + own_name(); }
    /// Whether this is its label. That depends on the kind of discovery.
    bool is_called(std::string_view node) const {
        const auto its_host = node.substr(0, node.find(':'));
        return node.ends_with(':' + std::to_string(port)) &&
               (its_host == host || its_host == address);
    }
};

using Servers = std::vector<Server*>;

inline Servers operator+(Servers some, const Servers& others) {
    some.insert(some.end(), others.begin(), others.end());
    return some;
}

inline Servers without(Servers servers, const Server& one) {
    std::erase(servers, &one);
    return servers;
}

using std::ranges::all_of;
using std::ranges::any_of;
using std::ranges::count_if;
using std::ranges::none_of;

}  // namespace druidwatch::simulation
