#pragma once

#include <bitset>

#include "simulation/model/client.hpp"

namespace druidwatch::simulation {

/// A set of the processes of one kind, by `Server::index`.
using Indexes = std::bitset<3>;

/// A process of Druid.
struct Process {
    Server& server;
    std::optional<Client> client;  ///< nullopt without ZooKeeper
    bool is_announced = false;
    Ensemble::SessionId announced_by = 0;
    /// It has been connected for 3 s since its start. It stays ready without ZooKeeper.
    bool has_started = false;
    const Server* database = nullptr;  ///< at which a master has sessions
    Time used_database_at{0};
    Time reads_config_at{0};
    Duration connected{};
    Indexes brokers{};           ///< that were announced when it last could read that
    Indexes historicals{};       ///< the same
    bool is_in_rotation = true;  ///< of the load balancer
    Duration unready{};
    Duration stopped{};
    /// It has crashed, and its session ended within half the timeout: it was silent before.
    bool has_lost_session_early = false;

    /// Whether ZooKeeper or the API server answers it now.
    bool can_read() const {
        return server.is_alive() && (client ? client->can_read() : !server.is_isolated);
    }
    bool is_ready() const {
        return server.works() && has_started && !server.has(Defect::never_ready) &&
               !server.has(Defect::failing_requests);
    }
    bool serves() const { return is_ready() && !fails_queries(); }
    bool fails_queries() const {
        return server.has(Defect::failing_queries) || server.has(Defect::hanging_queries);
    }
};

}  // namespace druidwatch::simulation
