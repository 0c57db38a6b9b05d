#pragma once

#include <boost/container/flat_map.hpp>
#include <boost/container/flat_set.hpp>
#include <boost/container/small_vector.hpp>

#include "cluster/zookeeper/zookeeper_answers.hpp"

namespace druidwatch::analysis {

using ServerId = int;
/// Up to this number of servers, a set or map of them needs no memory from the heap.
inline constexpr std::size_t usual_servers = 8;
using ServerIds = boost::container::small_flat_set<ServerId, usual_servers>;

/// Tells which sets of an ensemble's voters are a quorum. As in ZooKeeper, that is a majority of
/// the voters (QuorumMaj), or a majority of the weights in a majority of the groups
/// (QuorumHierarchical). If there are two voters and an oracle, each of them alone is a quorum
/// (QuorumOracleMaj).
class QuorumSystem {
  public:
    /// All voters have weight one and are in one group.
    static QuorumSystem majority_of(const ServerIds& voters);
    explicit QuorumSystem(const cluster::Membership& membership);

    /// An oracle decides when one of two voters is gone.
    void add_oracle() { has_oracle_ = true; }

    const ServerIds& voters() const { return voters_; }
    /// The voters with a weight above 0.
    ServerIds voters_with_weight() const;
    /// Whether votes have different weights, or voters are in groups.
    bool weighted() const;
    /// Whether there are two voters, and one may go on alone if an oracle says so.
    bool asks_oracle() const { return has_oracle_ && voters_.size() == 2; }
    /// How many voters are a quorum, if all count the same and no oracle is asked.
    int majority() const { return static_cast<int>(voters_.size()) / 2 + 1; }

    bool has_quorum(const ServerIds& alive) const;

    /// How many voters can fail before the quorum is lost, if the worst ones fail. If the quorum is
    /// lost: minus the number of voters that must return. They are counted in the order of their
    /// ids, so with weights or groups fewer may be enough.
    int headroom(const ServerIds& alive) const;

  private:
    QuorumSystem() = default;
    bool lost_after(ServerIds alive, int failures) const;

    ServerIds voters_;
    boost::container::small_flat_map<ServerId, int, usual_servers> weight_;
    boost::container::small_flat_map<ServerId, int, usual_servers> group_;  ///< empty: one group
    bool has_oracle_ = false;
};

}  // namespace druidwatch::analysis
