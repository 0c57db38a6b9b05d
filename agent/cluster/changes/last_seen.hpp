#pragma once

#include "cluster/changes/change.hpp"
#include "cluster/changes/settings.hpp"

namespace druidwatch::cluster {

/// What the agent last knew of one process: of Druid, of ZooKeeper or of a database.
struct SeenProcess {
    enum class State : std::uint8_t {
        not_seen,
        runs,
        silent,   ///< it has run, and nothing proves that it has stopped
        stopped,  ///< its host refuses connections
    };

    Tier tier{};
    State state = State::not_seen;
    Instant state_since{};
    bool is_newcomer = false;  ///< it was not in Druid's first list of processes
    /// As Druid announces it, or else when the agent saw it start.
    std::optional<WallTime> started{};
    std::optional<WallTime> announced_start{};
    SettingList version{};  ///< empty if it is not known
    SettingList properties{};
    Monotonic version_since{};  ///< it has had this version at least since then
    /// When the agent last saw it answer after a restart, or after a long silence.
    std::optional<Monotonic> returned_at{};
    std::string identity{};  ///< of a database; that of PostgreSQL changes with each start

    std::string_view version_name() const {
        return version.empty() ? std::string_view() : version[0].shown;
    }
    bool operator==(const SeenProcess&) const = default;
};

/// What the agent last knew of a MiddleManager or an Indexer, which it does not ask itself.
struct SeenWorker {
    /// An autoscaler removes workers for good.
    static constexpr milliseconds forgotten_after = 1h;

    std::optional<Monotonic> away_since{};
    std::optional<Monotonic> returned_at{};
    std::optional<WallTime> announced_start{};

    bool operator==(const SeenWorker&) const = default;
};

/// What a cluster had at the last evaluation. What differs at the next one is a `Change`.
struct LastSeen {
    struct Supervisor {
        std::string data_source;
        std::optional<bool> is_suspended;  ///< nullopt before its first status
        bool is_lost = false;

        bool operator==(const Supervisor&) const = default;
    };

    std::map<std::string, SeenProcess, std::less<>> processes;  ///< by node
    std::map<std::string, SeenWorker, std::less<>> workers{};   ///< by node
    std::optional<Monotonic> first_listed{};  ///< when the agent first had a list of processes
    // These are nullopt until a leader has listed them.
    std::optional<std::vector<std::string>> data_sources{};
    WallTime data_sources_listed{};
    std::optional<std::map<std::string, Supervisor>> supervisors{};

    /// nullptr if the node is no process, such as a load balancer.
    const SeenProcess* find(std::string_view node) const {
        const auto found = processes.find(node);
        return found == processes.end() ? nullptr : &found->second;
    }
};

/// Compares the version and the properties of processes with those of their peers.
class PeerComparison {
  public:
    explicit PeerComparison(const LastSeen& last_seen);

    /// See `differences_from_peers`. `process` must be one of those in the constructor.
    std::vector<std::string> differences_of(const SeenProcess& process) const;
    /// The same as a change from the peers' settings to those of `process`.
    std::vector<std::string> changes_by(const SeenProcess& process) const;

  private:
    PeerGroups versions_;
    PeerGroups properties_;
};

}  // namespace druidwatch::cluster
