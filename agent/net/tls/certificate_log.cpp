#include "net/tls/certificate_log.hpp"

#include <algorithm>

namespace druidwatch::net {

namespace {

/// A webhook gets a handshake only with a message.
constexpr auto unreached_server_stays = 24h;
/// If a handshake succeeds so long after the end, nobody checks the date. Some database images make
/// a self-signed certificate once, and never renew it.
constexpr auto unchecked_after = 24h;

/// Two weeks for a year, 4.5 days for 90 days, and 72 minutes for a day. With a larger share, the
/// warning would come before CloudNativePG renews: at 7 of 90 days.
WallTime renewal_due(const CertificateDates& certificate) {
    return certificate.to -
           std::min<WallTime::duration>((certificate.to - certificate.from) / 20, 14 * 24h);
}

std::int64_t unix_time(WallTime at) { return at.time_since_epoch() / 1s; }

CertificateEnd end_of_chain(const std::vector<CertificateDates>& chain, WallTime now) {
    CertificateEnd end{.first_end =
                           unix_time(std::ranges::min(chain, {}, &CertificateDates::to).to)};
    for (const auto& one : chain) {
        if (now < renewal_due(one) || now > one.to + unchecked_after) continue;
        if (end.is_expiring() && end.expiring_at <= unix_time(one.to)) continue;
        end.expiring_at = unix_time(one.to);
        end.expiring_authority = &one == &chain.front() ? "" : one.name;
    }
    return end;
}

/// Only a handshake can start a warning. So if a renewal is due in 90 minutes, the next handshake
/// comes then. Handshakes after 60 and 120 minutes would warn half an hour late.
WallTime::duration pause_after(const Handshake& handshake, WallTime now) {
    constexpr auto hour = CertificateLog::handshakes_apart;
    for (const auto* chain : {&handshake.server, &handshake.own}) {
        for (const auto& one : *chain) {
            if (const auto left = renewal_due(one) - now + 1s; left > hour && left < 2 * hour)
                return left;
        }
    }
    return hour;
}

/// The agent shows the same certificate to many servers. The one that ends first counts.
void add_ends(Certificates& all, const std::vector<CertificateEnd>& ends,
              const std::string& label) {
    all.ends.emplace_back(ends.front()).holder = label;
    const auto& own = ends.back();
    if (!own.is_own) return;
    const auto same = std::ranges::find_if(
        all.ends, [&](const auto& one) { return one.is_own && one.holder == own.holder; });
    if (same == all.ends.end()) {
        all.ends.push_back(own);
    } else if (std::pair(!own.is_expiring(), own.first_end) <
               std::pair(!same->is_expiring(), same->first_end)) {
        *same = own;
    }
}

}  // namespace

void CertificateLog::note(const Endpoint& server, const Handshake& handshake, Instant now) {
    if (handshake.server.empty()) {
        version_ += servers_.erase(server);
        return;
    }
    std::vector ends{end_of_chain(handshake.server, now.wall)};
    if (!handshake.own.empty()) {
        auto& own = ends.emplace_back(end_of_chain(handshake.own, now.wall));
        own.holder = handshake.own.front().name;
        own.is_own = true;
    }
    auto& entry = servers_[server];
    if (entry.ends != ends) ++version_;
    entry.ends = std::move(ends);
    entry.seen = now.mono;
    entry.next_turn = now.mono + pause_after(handshake, now.wall);
}

bool CertificateLog::take_turn(const Endpoint& server, Monotonic now) {
    const auto found = servers_.find(server);
    if (found == servers_.end() || now < found->second.next_turn) return false;
    found->second.next_turn = now + handshakes_apart;
    return true;
}

Certificates CertificateLog::of_cluster(const std::map<std::string, Endpoint>& servers) {
    Certificates all;
    for (const auto& [label, server] : servers) {
        const auto found = servers_.find(server);
        if (found == servers_.end()) continue;
        found->second.is_of_cluster = true;
        add_ends(all, found->second.ends, label);
    }
    return all;
}

Certificates CertificateLog::of_others() const {
    Certificates all;
    for (const auto& [server, entry] : servers_) {
        if (!entry.is_of_cluster) add_ends(all, entry.ends, to_string(server));
    }
    return all;
}

void CertificateLog::forget_old(Monotonic now) {
    version_ += std::erase_if(
        servers_, [&](const auto& one) { return now - one.second.seen > unreached_server_stays; });
}

}  // namespace druidwatch::net
