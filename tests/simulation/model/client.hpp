#pragma once

#include "simulation/model/ensemble.hpp"

namespace druidwatch::simulation {

/// The ZooKeeper client inside a process of Druid.
///
/// If its member falls silent, the client gives it up after two thirds of the session timeout
/// (measured with Druid 33: 4.2 and 20.2 s for timeouts of 6 and 30 s). Then it tries another one.
class Client {
  public:
    Client(const Server& owner, Ensemble& ensemble, Random& random, milliseconds session_timeout)
        : owner_(owner), ensemble_(ensemble), random_(random), timeout_(session_timeout) {}

    void step(Time now);

    bool is_connected() const { return member_ != nullptr; }
    /// Whether a read is answered now. The client notices a silent member only later.
    bool can_read() const { return member_ && member_->server.works() && !owner_.is_isolated; }
    Ensemble::SessionId session() const { return session_; }

  private:
    void watch_connection(Time now);
    void connect(Time now);

    const Server& owner_;
    Ensemble& ensemble_;
    Random& random_;
    milliseconds timeout_;
    const Ensemble::Member* member_ = nullptr;
    int elections_ = 0;  ///< of the member, when the client connected
    Ensemble::SessionId session_ = 0;
    Duration silence_;
    Time connected_until_{0};
    Time next_try_{0};
};

}  // namespace druidwatch::simulation
