#include "exporters/web/api/describe_answer.hpp"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "analysis/metadata/databases.hpp"

namespace druidwatch::exporters {

std::string describe(bool answer) { return answer ? "yes" : "no"; }

std::string describe(const cluster::NewSession& session) {
    if (session.wants_authentication) return "granted, but the member requires authentication";
    return session.read_only ? "granted, read-only" : "granted";
}

std::string describe(const cluster::ServerState& state) {
    std::string description(cluster::name_of(state.mode));
    if (!state.version.empty()) description += fmt::format(", {}", state.version);
    if (state.synced_followers)
        description += fmt::format(", {} synced followers", *state.synced_followers);
    if (state.outstanding_requests) {
        description += fmt::format(", {} requests wait", *state.outstanding_requests);
    }
    return description + fmt::format(" (from {})", state.told_by);
}

std::string describe(const cluster::Membership& membership) {
    if (membership.servers.empty()) return "it lists no servers";
    std::vector<std::string> servers;
    for (const auto& server : membership.servers) {
        servers.push_back(fmt::format("{}={}{}", server.id, server.address,
                                      server.participant ? "" : " (observer)"));
    }
    return fmt::format("{}", fmt::join(servers, ", "));
}

std::string describe(const cluster::Latch& latch) {
    std::vector<std::string> urls;
    for (const auto& contender : latch.contenders) urls.push_back(contender.url);
    return urls.empty() ? "nobody" : fmt::format("{}", fmt::join(urls, ", "));
}

std::string describe(const cluster::Announcements& announcements) {
    return fmt::format("announced processes: {}", announcements.processes.size());
}

std::string describe(
    const cluster::DatabaseState& state) {  // A replica of MySQL accepts writes by default. One
                                            // answer does not show whether it is the primary.
    if (!state.writable || (!state.standby && state.stopped_channels.empty()))
        return analysis::description(state);
    auto replica = state;
    replica.writable = false;
    replica.standby = true;
    if (!state.standby) replica.channels = state.stopped_channels;
    return analysis::description(replica) + ", accepts writes";
}

std::string describe(std::uint64_t zxid) { return fmt::format("zxid {:#x}", zxid); }

std::string describe(const cluster::NodeCreation& creation) {
    return fmt::format("czxid {:#x}", creation.czxid);
}

}  // namespace druidwatch::exporters
