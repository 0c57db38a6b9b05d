#include "simulation/databases.hpp"

#include "support/scene.hpp"

namespace druidwatch::simulation {
namespace {

constexpr milliseconds stream_timeout = 60s;
constexpr cluster::LogPosition written_in_a_step = 512;

}  // namespace

Databases::Databases(Clock& clock) : clock_(clock) {
    for (std::size_t i = 0; i < servers_.size(); ++i) {
        servers_[i].name = "pg" + std::to_string(i + 1);
    }
    states_[0].writable = true;
    states_[1].streams = true;
}

void Databases::step(Time now) {
    for (std::size_t i = 0; i < servers_.size(); ++i) {
        auto& state = states_[i];
        if (state.writable && servers_[i].works()) state.position += written_in_a_step;
    }
    for (std::size_t i = 0; i < servers_.size(); ++i) {
        auto& standby = states_[i];
        const auto& source = states_[1 - i];
        const auto& source_server = servers_[1 - i];
        if (standby.writable || servers_[i].is_stopped()) {
            standby.streams = false;
            continue;
        }
        const bool fits = source.writable && source.timeline >= standby.timeline;
        if (servers_[i].works() && source_server.works() && !is_cut_) {
            standby.streams = fits;
            standby.unheard_since.reset();
            if (!fits) continue;
            standby.position = source.position;
            standby.timeline = source.timeline;
        } else if (source_server.is_stopped() && !is_cut_) {
            standby.streams = false;
        } else {
            if (!standby.unheard_since) standby.unheard_since = now;
            if (clock_.has_reached(*standby.unheard_since + stream_timeout))
                standby.streams = false;
        }
    }
}

void Databases::promote() {
    for (std::size_t i = 0; i < servers_.size(); ++i) {
        if (states_[i].writable || !servers_[i].works()) continue;
        states_[i].writable = true;
        states_[i].streams = false;
        states_[i].timeline = states_[1 - i].timeline + 1;
        return;
    }
}

void Databases::demote(std::size_t node) {
    states_[node].writable = false;
    states_[node].timeline = states_[1 - node].timeline;
}

cluster::DatabaseState Databases::answer_of(std::size_t node) const {
    const auto& state = states_[node];
    const auto& name = servers_[node].name;
    if (!state.writable) {
        return test::standby_state(name, state.position, state.streams ? "streaming" : "",
                                   state.timeline);
    }
    auto primary = test::primary_state(name, state.position, state.timeline);
    if (!states_[1 - node].streams) primary.clients.clear();
    return primary;
}

}  // namespace druidwatch::simulation
