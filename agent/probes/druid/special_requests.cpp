#include "probes/druid/special_requests.hpp"

#include <ranges>

namespace druidwatch::probes::druid {
namespace {

constexpr auto fault_counts_for = 1min;

}  // namespace

ReplyKind kind_of(const Failure& failure) {
    const auto status = failure.http_status;
    const bool is_redirect = status / 100 == 3;
    const bool is_of_proxy_or_start = status >= 502 && status <= 504;
    const bool is_unknown = (failure.reason == Reason::protocol && !is_redirect) ||
                            (failure.reason == Reason::unavailable && !is_of_proxy_or_start);
    return is_unknown ? ReplyKind::unexplained : ReplyKind::explained;
}

cluster::OwnFailures SpecialRequests::own_failures(bool also_new) {
    std::erase_if(failures_, [&](const auto& one) {
        return one.second.backoff.is_abandoned(loop_.now().mono);
    });
    cluster::OwnFailures found;
    for (const auto& [failure, backoff, is_new] : failures_ | std::views::values) {
        const bool is_listed =
            std::ranges::count(found.all, failure.check, &cluster::OwnFailure::check) > 0;
        if (!is_listed && (also_new || !is_new)) found.all.push_back(failure);
    }
    return found;
}

void SpecialRequests::note_own_failure(const Key& key, cluster::OwnFailure failure) {
    const auto [entry, is_new] = failures_.try_emplace(key, KnownFailure{std::move(failure)});
    entry->second.is_new = is_new;
    entry->second.backoff.begin_pause(loop_.now().mono, 30s, 15min);
    on_change_();
}

/// The node has a fault, which may also be why the special request has failed.
void SpecialRequests::note_failure_of_plain(const Key& key) {
    const auto now = loop_.now().mono;
    std::erase_if(failures_of_plain_,
                  [&](const auto& one) { return now - one.second.at >= fault_counts_for; });
    failures_of_plain_[key] = {now};
    if (const auto found = failures_.find(key); found != failures_.end())
        found->second.backoff.end_pause(now);
}

void SpecialRequests::note_success(const Key& key) {
    if (const auto found = failures_of_plain_.find(key); found != failures_of_plain_.end())
        found->second.has_special_worked_since = true;
    if (failures_.erase(key) > 0) on_change_();
}

/// Both forms have failed lately, and the special one can work. So the cause is known to be the
/// node, and plain requests would only add to its load.
bool SpecialRequests::fails_now_and_then(const Key& key) const {
    const auto found = failures_of_plain_.find(key);
    return found != failures_of_plain_.end() && found->second.has_special_worked_since &&
           loop_.now().mono - found->second.at < fault_counts_for;
}

}  // namespace druidwatch::probes::druid
