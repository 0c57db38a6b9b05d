#pragma once

#include <map>

#include "simulation/model/world.hpp"

namespace druidwatch::simulation {

/// The true share of the users' requests that fail or stall, at one server or service, over time.
class Loss {
  public:
    /// `is_by_chance`: a fault of the story hits only some of the requests.
    void step(Time now, double share, bool is_by_chance);

    double mean_of_last(milliseconds span) const;

    std::optional<Time> often_at;   ///< when it last failed as a part of a series
    std::optional<Time> mostly_at;  ///< the same, if the series took about half of the time

  private:
    std::vector<double> sums_;  ///< of the shares, for each step since the first failure
    std::vector<Time> rises_;   ///< when the share grew
    double share_ = 0;
};

/// Computes from the model what a user would measure who sends requests all the time.
class Losses {
  public:
    static constexpr milliseconds step_every = 250ms;

    /// Something that users need.
    struct Service {
        std::string name;  ///< "zookeeper", "overlord", "balancer lb1"
        Servers servers;
        std::function<double()> share_now;
        Loss loss{};
    };

    explicit Losses(const World& world);
    void step();

    const std::vector<Service>& services() const { return services_; }
    const Loss& of(std::string_view service) const;
    /// Without the failures of the servers that it passes requests to.
    const Loss& of(const Server& server) const { return of_servers_.at(&server); }
    /// When any server last failed as a part of a series.
    std::optional<Time> often_at() const { return often_at_; }

  private:
    const World& world_;
    std::vector<Service> services_;
    std::map<const Server*, Loss> of_servers_;
    std::optional<Time> often_at_;
};

}  // namespace druidwatch::simulation
