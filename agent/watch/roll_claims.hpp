#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/json/array.hpp>

#include "base/time.hpp"

namespace druidwatch::watch {

/// That one run of `druidwatch roll` restarts the nodes of a cluster.
struct RollClaim {
    std::string cluster;
    std::string run;  ///< a random text
    std::string author;
    WallTime since;
};

/// Gives each cluster to at most one run of `druidwatch roll`. A run renews its claim every second,
/// so the claim of a run that was killed expires, and a claim outlasts a restart of the agent.
///
/// Two agents may each grant a claim before they hear of the other one. Then the older claim stays.
class RollClaims {
  public:
    static constexpr milliseconds lasts = 30s;

    /// Grants or renews the claim. Or returns the claim of the other run that has the cluster.
    std::optional<RollClaim> claim(RollClaim wanted, Monotonic now);
    void release(const std::string& cluster, const std::string& run);

    void hear(const std::string& peer, std::vector<RollClaim> claims, Monotonic asked);
    /// Those that this agent has granted.
    std::vector<RollClaim> own(Monotonic now) const;

  private:
    struct Granted {
        RollClaim claim;
        Monotonic renewed;
    };
    struct Report {
        std::vector<RollClaim> claims;
        Monotonic asked;
    };

    std::map<std::string, Granted> own_;     ///< by cluster
    std::map<std::string, Report> reports_;  ///< the last of each peer
};

boost::json::array json_of(const std::vector<RollClaim>& claims);
/// Reads what `json_of` has written. Throws if a field is missing or has another type.
std::vector<RollClaim> read_roll_claims(const boost::json::value& written);

}  // namespace druidwatch::watch
