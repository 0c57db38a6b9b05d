#pragma once

#include <map>

#include "cluster/druid/druid_view.hpp"
#include "cluster/zookeeper/zookeeper_answers.hpp"
#include "cluster/zookeeper/zookeeper_view.hpp"
#include "net/zookeeper/zookeeper_session.hpp"
#include "probes/probe.hpp"
#include "probes/zookeeper/member.hpp"

namespace druidwatch::probes::zookeeper {

/// Reads what the ensemble stores: both leader latches of Druid, the announced processes, and
/// ZooKeeper's own configuration. Watches tell of changes, and everything is read again from time
/// to time. The probe never writes.
class EnsembleProbe final : public Probe {
  public:
    /// `base_path` is Druid's, such as "/druid".
    EnsembleProbe(ProbeContext context, std::string ensemble, std::vector<Member> members,
                  std::string base_path);

    /// Call it if Druid has the Coordinator's latch elsewhere (druid.zk.paths.coordinatorPath).
    void read_coordinator_latch_below(const std::string& path);

    /// Avoids members that are not in the ensemble: they would show another tree.
    void avoid(std::vector<Endpoint> members);

    bool pauses_logins() const override { return session_ && session_->refusal(); }

  private:
    net::Task<void> ask_latch(cluster::Role role, Round& round);
    net::Task<void> ask_announcements(Round& round);
    net::Task<void> ask_config(Round& round);
    net::Task<Result<cluster::Latch>> read_latch(std::string path);
    net::Task<Result<cluster::Announcements>> read_announcements();
    net::Task<Result<void>> read_role(std::string role, cluster::Announcements& announced);
    net::Task<Result<cluster::Membership>> read_config();
    Result<std::string> member_read_from();
    Failure not_connected() const;
    Failure moved_away() const;
    void choose_members();
    bool postpone_until_first_session(Poller& check);
    void retry_after(const Failure& failure, Poller& check);
    void on_watch_event(const net::ZooKeeperEvent& event);
    void on_start() override;

    std::vector<Member> members_;
    std::array<std::string, 2> latch_paths_;  ///< by Role
    std::string discovery_path_;
    std::unique_ptr<net::ZooKeeperSession> session_;
    Monotonic first_session_due_{};  ///< in the past once a session was open
    std::vector<Endpoint> avoided_;
    std::array<Poller*, 2> latches_{};
    Poller* announced_ = nullptr;
    Poller* config_ = nullptr;
    bool had_no_session_for_config_ = false;
    /// By path. An announcement does not change until it is removed.
    std::map<std::string, cluster::Announcement> known_;
};

}  // namespace druidwatch::probes::zookeeper
