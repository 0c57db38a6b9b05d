#include "probes/mysql/mariadb_positions.hpp"

#include <algorithm>

#include "base/answer_text.hpp"

namespace druidwatch::probes::mysql {
namespace {

using cluster::GtidPosition;

using Domains = GtidPosition::Domains;

std::uint64_t reached(const GtidPosition& position, std::uint32_t domain) {
    const auto* last = position.last_of(domain);
    return last ? last->sequence : 0;
}

/// Takes the position that is further ahead, for each domain.
std::optional<GtidPosition> ahead_of(const GtidPosition& one, const GtidPosition& other) {
    Domains domains = one.domains();
    for (const auto& [domain, last] : other.domains()) {
        if (last.sequence > reached(one, domain)) domains[domain] = last;
    }
    return domains.empty() ? std::nullopt : std::optional(GtidPosition(std::move(domains)));
}

/// Of the last transactions of each server, as in "0-1-102,0-2-101", returns those of this server.
GtidPosition written_by(std::uint32_t server, std::string_view last_of_each) {
    Domains own;
    while (!last_of_each.empty()) {
        const auto split = split_at_first(last_of_each, ',');
        const auto one = GtidPosition::parse(split ? split->before : last_of_each);
        last_of_each = split ? split->after : std::string_view{};
        if (!one) continue;
        for (const auto& [domain, last] : one->domains()) {
            if (last.server == server) own[domain] = last;
        }
    }
    return GtidPosition(std::move(own));
}

/// Whether a source has accepted this very transaction as the place to read on from.
bool is_known_to_a_source(const std::vector<ReplicaChannel>& channels, std::uint32_t domain,
                          const GtidPosition::Last& last) {
    return std::ranges::any_of(channels, [&](const ReplicaChannel& read) {
        const auto* asked =
            read.channel.receives && read.asked ? read.asked->last_of(domain) : nullptr;
        return asked && asked->server == last.server && asked->sequence >= last.sequence;
    });
}

}  // namespace

MariadbPositions positions_of(const Figures& identity) {
    const auto position = [&](const char* name) {
        return GtidPosition::parse(identity.text(name)).value_or(GtidPosition{});
    };
    MariadbPositions positions{
        .logged = position("binlog_pos"),
        .received = position("slave_pos"),
        .server = to_integer<std::uint32_t>(identity.text("server_id")).value_or(0)};
    positions.written = written_by(positions.server, identity.text("binlog_state"));
    positions.applied = ahead_of(position("current_pos"), positions.logged);
    return positions;
}

std::string errant(const MariadbPositions& positions, const std::vector<ReplicaChannel>& channels) {
    if (std::ranges::all_of(channels, &ReplicaChannel::at_rest)) return {};
    Domains found;
    for (const auto& [domain, last] : positions.logged.domains()) {
        if (last.server != positions.server) continue;
        if (last.sequence <= reached(positions.received, domain)) continue;
        if (is_known_to_a_source(channels, domain, last)) continue;
        found[domain] = last;
    }
    return GtidPosition(std::move(found)).to_string();
}

}  // namespace druidwatch::probes::mysql
