#pragma once

#include "simulation/ensemble.hpp"

namespace druidwatch::simulation {

/// The ZooKeeper client inside a process.
///
/// If its member closes the connection, the process is told within 0.15 s. If the member falls
/// silent, the client gives it up after two thirds of the session timeout (measured with Druid 33:
/// 4.2 and 20.2 s for timeouts of 6 and 30 s). Then it tries another member.
class Client {
  public:
    /// Whether packets between the process and a member arrive.
    using Path = bool (*)(const Server& owner, const Server& member);

    Client(Ensemble& ensemble, Clock& clock, Random& chance, milliseconds session_timeout,
           Path path);

    /// `owner` is the process that has this client.
    void step(const Server& owner, Time now);

    /// Closes the session, as a process does that shuts down.
    void close();

    bool is_connected() const { return member_.has_value(); }
    /// The member that it is connected to; nullopt if there is none.
    std::optional<std::size_t> member() const { return member_; }
    Ensemble::SessionId session() const { return session_; }

  private:
    void watch_connection(const Server& owner, Time now);
    void connect(const Server& owner, Time now);

    Ensemble& ensemble_;
    Clock& clock_;
    Random& chance_;
    milliseconds timeout_;
    Path path_;
    std::optional<std::size_t> member_;
    Ensemble::SessionId session_ = 0;
    std::optional<Time> silent_since_;
    std::optional<Time> closes_at_;  ///< when the process notices that the connection was closed
    Time next_try_{0};
};

}  // namespace druidwatch::simulation
