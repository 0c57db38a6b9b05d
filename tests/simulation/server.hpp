#pragma once

#include <string>

#include "base/time.hpp"

namespace druidwatch::simulation {

/// Simulated time, since the start of the simulation.
using Time = milliseconds;

/// The world moves in steps of this length.
constexpr milliseconds step_length{50};

/// One process of the simulated cluster, its host, and the network around it.
struct Server {
    enum class Process { runs, frozen, stopped };

    std::string name;    ///< as in a Scene: "m1"
    std::string node{};  ///< its host and port: "node1:8081"
    Process process = Process::runs;
    bool is_host_gone = false;           ///< its host answers nothing, not even a refusal
    bool is_cut_off_from_agent = false;  ///< only the path between it and the agent is broken
    /// The path between it and the other ZooKeeper members is broken; for a process of Druid, the
    /// path between it and all members.
    bool is_cut_off_from_ensemble = false;
    /// Of a process of Druid that is cut off from the ensemble: its own packets still arrive.
    bool is_cut_one_way = false;
    /// It is cut off from the agent because no name server tells its address. Questions fail at
    /// once.
    bool has_no_address = false;

    /// Its disk takes no writes; of a ZooKeeper member: it logs no transaction, but answers reads.
    bool is_disk_stalled = false;

    bool works() const { return process == Process::runs && !is_host_gone; }
    bool is_stopped() const { return process == Process::stopped && !is_host_gone; }
    /// It answers nothing, and its connections stay open.
    bool is_silent() const { return process == Process::frozen || is_host_gone; }
};

/// What the agent gets from a server.
enum class Contact { answers, refuses, silent };

inline Contact contact_with(const Server& server) {
    if (server.is_silent() || server.is_cut_off_from_agent) return Contact::silent;
    return server.works() ? Contact::answers : Contact::refuses;
}

}  // namespace druidwatch::simulation
