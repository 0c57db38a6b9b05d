#pragma once

#include <boost/intrusive/list.hpp>

#include "base/endpoint.hpp"
#include "net/loop/loop.hpp"
#include "simulation/answers/answers.hpp"

namespace druidwatch::simulation {

/// Connects one agent with the model: its clock, its name server, and its paths to the servers.
///
/// The other files in this folder implement the classes of `agent/net` that would use sockets,
/// threads or the system's timer. The linker takes them instead of the real ones, so the product
/// needs no switch for the simulation.
class Network {
  public:
    /// Answers for the hosts that are no part of the cluster: Alertmanager and the agents.
    using Monitoring =
        std::function<Result<net::HttpResponse>(std::string_view host, const net::HttpRequest&)>;

    /// Calls a function after each step of the model, as long as it exists.
    struct Watch : boost::intrusive::list_base_hook<
                       boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
        Watch(Network& network, std::function<void()> its_look) : look(std::move(its_look)) {
            network.watches_.push_back(*this);
        }

        std::function<void()> look;
    };

    /// A TCP connection.
    struct Connection {
        const Server* server;
        int stops;  ///< of the server, when it accepted
    };

    /// `has_faults`: it is that of the first agent.
    Network(World& its_world, bool has_faults, Monitoring its_monitoring);

    /// The network of the agent whose code runs now in this thread.
    static inline thread_local Network* current = nullptr;

    Instant now() const {
        return {booted_ + now_,
                story_begins + now_ + (has_faults_ ? world.agent.clock_error : 0ms)};
    }
    /// Moves the clock to the time of the model, lets the agent see what has changed, and runs the
    /// loop until just before the next step.
    void run(net::Loop& loop);
    /// Ends all tasks of the loop.
    void stop(net::Loop& loop);

    void set_timer(Monotonic at, std::function<void()> on_due);

    std::expected<net::Addresses, net::Resolver::NoAddress> look_up(const std::string& name) const;
    /// Who listens there; nullptr if nobody ever does.
    const Server* server_at(const net::Addresses& addresses, std::uint16_t port) const;
    bool reaches(const Server& server) const {
        return !server.is_host_gone && !(has_faults_ && server.is_cut_off_from_agent);
    }
    bool is_refused_by(const Server& server) const {
        return server.is_stopped() || (has_faults_ && server.has(Defect::refuses_agent));
    }
    /// Whether the agent has learned that the other side has ended.
    bool is_closed(const Connection& connection) const {
        const auto& server = *connection.server;
        return reaches(server) && (server.stops != connection.stops || is_refused_by(server));
    }
    bool is_served(const Connection& connection) const {
        const auto& server = *connection.server;
        return reaches(server) && server.works() && !is_closed(connection) &&
               !(has_faults_ && server.has(Defect::ignores_agent));
    }

    /// Draws the earliest time at which the server answers a request that is sent now.
    Time answers_at(const Server& server) const {
        if (has_faults_ && server.percent < 100 && world.hits(server, Defect::ignores_agent))
            return Time::max();
        return world.now + (world.hits(server, Defect::slow_answers) ? 1500ms : 0ms);
    }

    /// The host of a frozen process accepts, too. A failure has only its reason and its text.
    net::Task<Result<Connection>> connect(net::Loop& loop, Endpoint endpoint, Monotonic deadline);
    /// Waits for one round trip, and then until `is_done`. Returns false at the deadline.
    net::Task<bool> wait(net::Loop& loop, Monotonic deadline, std::function<bool()> is_done);

    World& world;
    const Monitoring monitoring;

  private:
    bool has_faults_;
    Monotonic booted_;  ///< decides when in their intervals the questions are asked
    Time now_;
    Time timer_at_ = Time::max();
    std::function<void()> on_timer_;
    boost::intrusive::list<Watch, boost::intrusive::constant_time_size<false>> watches_;
};

inline std::unexpected<Failure> failure(Reason reason, std::string attempted = {},
                                        std::string target = {}) {
    return std::unexpected(
        Failure{reason, std::move(attempted), std::move(target), std::string(name_of(reason))});
}

}  // namespace druidwatch::simulation
