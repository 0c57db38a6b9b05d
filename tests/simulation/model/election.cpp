#include "simulation/model/election.hpp"

namespace druidwatch::simulation {

Election::Election(Role role, const std::vector<Process>& processes, const Ensemble& ensemble,
                   const Databases& databases, Random& random)
    : role_(role), ensemble_(ensemble), databases_(databases), random_(random) {
    for (const auto& process : processes) masters_.push_back({process});
}

void Election::step(Time now) {
    now_ = now;
    if (is_imposed_) return;
    changes_ += std::erase_if(latch_, [&](const Entry& entry) {
        return !ensemble_.has_session(entry.session) ||
               (entry.master->server().has(Defect::deleted_entry) && ensemble_.writes());
    });
    for (auto& master : masters_) {
        if (master.server().state == Server::State::stopped) {
            master.claims = master.gives_up_entry = false;
            master.joined_by = 0;
        } else if (master.server().is_alive() && master.process.client) {
            follow_latch(master);
        } else if (master.server().is_alive()) {
            follow_lock(master);
        }
        master.has_read_database = master.claims && (master.has_read_database ||
                                                     databases_.can_be_read_by(master.server()));
    }
}

void Election::impose(const std::vector<Entry>& latch, Indexes claims) {
    is_imposed_ = true;
    if (std::exchange(latch_, latch) != latch) ++changes_;
    for (auto& master : masters_) {
        master.has_read_database = claims[master.server().index];
        if (master.has_read_database) begin_to_lead(master);
        master.claims = master.has_read_database;
    }
}

void Election::follow_latch(Master& master) {
    const auto& client = *master.process.client;
    const auto& server = master.server();
    const auto own = std::ranges::find(latch_, master.joined_by, &Entry::session);
    const auto first_for =
        master.is_first.of(own != latch_.end() && own == latch_.begin() && client.can_read(), now_);
    if (!client.is_connected()) {
        master.gives_up_entry |= std::exchange(master.claims, false);
        return;
    }
    if (!client.can_read() || !ensemble_.writes() || server.has(Defect::deleted_entry)) return;
    if (server.has(Defect::other_base_path)) return begin_to_lead(master);  // in a latch of its own
    if (master.gives_up_entry || server.has(Defect::no_candidate))
        return leave_latch(master, random_.between(1600ms, 5s));
    if (master.joined_by == 0) {
        if (now_ < master.enters_at) return;
        master.joined_by = client.session();
        return latch_.push_back({&master, master.joined_by, ++changes_});
    }
    // Curator 5.4 and 5.5 take the entry of an earlier session for their own. When that session
    // ends, nobody tells them (CURATOR-696).
    if (own == latch_.end() && !(master.claims && server.has(Defect::old_curator)))
        return leave_latch(master, random_.between(1600ms, 5s));
    if (master.claims) return;
    // An Overlord says that it leads when it is ready, a Coordinator before. An Overlord that can't
    // read the database tries for 3 s, and then waits as long (measured with Druid 33).
    if (role_ == Role::coordinator ? first_for > 0ms
                                   : first_for >= 200ms && databases_.can_be_read_by(server)) {
        begin_to_lead(master);
    } else if (first_for > 3s) {
        leave_latch(master, 3s);
    }
}

/// leaseDuration is 60 s, renewDeadline 17 s, and retryPeriod 5 s.
void Election::follow_lock(Master& master) {
    if (lock_ != &master || now_ - lock_renewed_at_ > 17s) master.claims = false;
    if (now_ < master.enters_at || !master.process.can_read()) return;
    master.enters_at = now_ + (lock_ == &master ? 5s : random_.between(5s, 11s));
    if (lock_ && lock_ != &master && now_ - lock_renewed_at_ < 60s) return;
    if (std::exchange(lock_, &master) != &master) ++changes_;
    lock_renewed_at_ = now_;
    begin_to_lead(master);
}

void Election::leave_latch(Master& master, milliseconds pause) {
    changes_ += std::erase_if(
        latch_, [&](const Entry& entry) { return entry.session == master.joined_by; });
    master.claims = master.gives_up_entry = false;
    master.joined_by = 0;
    master.enters_at = now_ + pause;
}

void Election::begin_to_lead(Master& master) {
    if (!std::exchange(master.claims, true)) master.leads_since = now_;
}

const Election::Master* Election::find(const Server& server) const {
    return server.kind == masters_.front().server().kind ? &masters_[server.index] : nullptr;
}

const Election::Master* Election::leader() const {
    return leaders() == 1 ? &*std::ranges::find_if(masters_, &Master::leads) : nullptr;
}

bool Election::is_candidate(const Master& master) const {
    const auto& client = master.process.client;
    return master.server().works() &&
           (client ? std::ranges::count(latch_, client->session(), &Entry::session) > 0
                   : master.process.can_read());
}

}  // namespace druidwatch::simulation
