#include "watch/roll_claims.hpp"

#include <boost/json/value.hpp>

#include "config/values.hpp"

namespace druidwatch::watch {

std::optional<RollClaim> RollClaims::claim(RollClaim wanted, Monotonic now) {
    std::erase_if(own_, [&](const auto& one) { return now - one.second.renewed > lasts; });
    wanted.since = floor<milliseconds>(wanted.since);  // as the peers have it
    const auto held = own_.find(wanted.cluster);
    const bool is_renewal = held != own_.end();
    if (is_renewal && held->second.claim.run != wanted.run) return held->second.claim;
    if (is_renewal) wanted = held->second.claim;
    for (const auto& [peer, report] : reports_) {
        if (now - report.asked > lasts) continue;
        for (const auto& other : report.claims) {
            if (other.cluster != wanted.cluster || other.run == wanted.run) continue;
            if (is_renewal && std::tie(wanted.since, wanted.run) < std::tie(other.since, other.run))
                continue;
            own_.erase(wanted.cluster);
            return other;
        }
    }
    own_[wanted.cluster] = {wanted, now};
    return {};
}

void RollClaims::release(const std::string& cluster, const std::string& run) {
    const auto held = own_.find(cluster);
    if (held != own_.end() && held->second.claim.run == run) own_.erase(held);
}

void RollClaims::hear(const std::string& peer, std::vector<RollClaim> claims, Monotonic asked) {
    reports_[peer] = {std::move(claims), asked};
}

std::vector<RollClaim> RollClaims::own(Monotonic now) const {
    std::vector<RollClaim> claims;
    for (const auto& [cluster, granted] : own_) {
        if (now - granted.renewed <= lasts) claims.push_back(granted.claim);
    }
    return claims;
}

boost::json::array json_of(const std::vector<RollClaim>& claims) {
    boost::json::array written;
    for (const auto& [cluster, run, author, since] : claims)
        written.push_back(boost::json::object{
            {"cluster", cluster}, {"run", run}, {"by", author}, {"since", rfc3339(since)}});
    return written;
}

std::vector<RollClaim> read_roll_claims(const boost::json::value& written) {
    std::vector<RollClaim> claims;
    for (const auto& one : written.as_array()) {
        const auto text = [&](std::string_view key) {
            return std::string(one.at(key).as_string());
        };
        claims.push_back({text("cluster"), text("run"), text("by"),
                          config::parse_wall_time(text("since")).value()});
    }
    return claims;
}

}  // namespace druidwatch::watch
