#include "alerting/peer_verdicts.hpp"

#include <algorithm>

namespace druidwatch::alerting {
namespace {

constexpr auto fresh_for = cluster::PeerObservation::fresh_for;

}  // namespace

bool PeerVerdicts::hear(const std::string& peer, Proved proved, Monotonic asked) {
    auto& report = reports_[peer];
    const bool changed = report.proved != proved || asked - report.asked > fresh_for;
    report = {std::move(proved), asked};
    return changed;
}

PeerVerdict PeerVerdicts::of(const AlertKey& key, Monotonic now) const {
    PeerVerdict verdict;
    for (const auto& [peer, report] : reports_) {
        const auto found = report.proved.find(key);
        if (now - report.asked > fresh_for || found == report.proved.end()) continue;
        using invariants::State;
        const auto said = found->second;
        if (verdict.state != State::violated ||
            (verdict.is_only_kept && said == PeerState::violated))
            verdict = {said == PeerState::holds ? State::holds : State::violated, peer,
                       said == PeerState::kept};
    }
    return verdict;
}

std::optional<Monotonic> PeerVerdicts::next_end(Monotonic now) const {
    std::optional<Monotonic> next;
    for (const auto& [peer, report] : reports_) {
        const auto ends = report.asked + fresh_for + 1ms;
        if (ends > now) next = std::min(next.value_or(ends), ends);
    }
    return next;
}

}  // namespace druidwatch::alerting
