#pragma once

#include <vector>

#include "cluster/zookeeper/zookeeper_view.hpp"

namespace druidwatch::cluster {

/// Whether a configured member belongs to the ensemble, by the lists of servers that it and the
/// others tell.
enum class MembershipStatus {
    member,
    unreported,  ///< it does not tell its list, or does not answer
    removed,     ///< the ensemble's list of servers does not have it, or has another in its place
    standalone,  ///< it runs alone, although several members are configured
    duplicate,   ///< another member that answers has the same id
    /// It is in another ensemble than most configured members. Or there are two ensembles, and
    /// equally many configured members are in each.
    elsewhere,
};

/// Which configured members form one ensemble. This belongs to the view, not only to an invariant,
/// because it also decides whether a latch that was read through a member counts as read.
struct Memberships {
    std::vector<MembershipStatus> of;  ///< by index of the view's members
    /// The id of each member in the ensemble's list; `Membership::nobody` if the list does not have
    /// it, or if there is no list.
    std::vector<int> ids;
    /// The ensemble's own list of servers, of the highest version. nullptr if no member tells one,
    /// or if two ensembles have equally many of the members.
    const Membership* of_the_ensemble = nullptr;
};

/// Whether two members may be of the same ensemble, by their lists of servers. A reconfiguration
/// may lie between the lists. A member of ZooKeeper 3.4 tells its id but no list, which proves
/// nothing.
bool same_ensemble(const Membership& a, const Membership& b);

/// Whether two members may be of the same ensemble. They are if the znode at the base path was
/// created by the same transaction, and their logs are close together. Otherwise their lists of
/// servers decide.
bool same_ensemble(const ZooKeeperMember& a, const ZooKeeperMember& b, Monotonic now);

Memberships compare_memberships(const ZooKeeperView& view, Monotonic now);

/// Whether what is read through such a member is the ensemble's own data.
bool has_the_ensembles_data(MembershipStatus status);

/// Remembers which server of the ensemble's list the member is. Call it when the member answers.
void remember_server(ZooKeeperView& view, std::size_t index, Monotonic now);

}  // namespace druidwatch::cluster
