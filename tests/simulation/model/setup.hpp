#pragma once

#include <deque>

#include "simulation/model/random.hpp"
#include "simulation/model/server.hpp"

namespace druidwatch::simulation {

enum class Store { postgresql, patroni, mysql };
enum class Discovery { zookeeper, fixed, coordinator, router, dns, kubernetes };

/// How a cluster is built, and what the agent's file says about it.
struct Setup {
    std::size_t members = 3;  ///< of ZooKeeper; 0: the masters elect by a lock in Kubernetes
    bool allows_only_srvr = false;
    /// Druid's session timeout. With a lock, the longest time until another master has it.
    milliseconds session_timeout = 30s;
    Store store = Store::postgresql;
    bool has_separate_overlords = false;
    std::size_t copies = 2;       ///< of each segment
    bool has_balancer = true;     ///< else users take the Router
    bool shares_machines = true;  ///< zk1, db1, m1 and so on are on one machine
    bool is_on_kubernetes = false;

    Discovery discovery = Discovery::fixed;
    bool watches_zookeeper = true;
    bool has_second_agent = false;

    bool has_zookeeper() const { return members > 0; }
    bool watches_pods() const { return discovery == Discovery::kubernetes; }
};

Setup draw_setup(Random& random);
std::string describe(const Setup& setup);
std::deque<Server> servers_of(const Setup& setup);

/// The agent's configuration file. Each `edition` differs, so that a reload replaces all probes.
std::string file_of(const Setup& setup, const Servers& servers, int edition);
/// Whether its `druid` section names this kind.
bool is_in_file(Kind kind, Discovery discovery);

/// The name in DNS that has the address of each ready pod of this kind: "brokers".
std::string_view service_of(Kind kind);

}  // namespace druidwatch::simulation
