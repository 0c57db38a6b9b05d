#pragma once

#include "cluster/data/size_history.hpp"

namespace druidwatch::watch {

/// The sizes of one cluster's data sources, which the agent compares with after its next start.
struct RememberedSizes {
    std::string sizes_of;                   ///< the name of the cluster
    std::vector<std::string> coordinators;  ///< as its configuration names them
    cluster::SizeHistory history;

    bool operator==(const RememberedSizes&) const = default;
};
BOOST_DESCRIBE_STRUCT(RememberedSizes, (), (sizes_of, coordinators, history))

}  // namespace druidwatch::watch
