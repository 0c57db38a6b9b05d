#include <fmt/format.h>

#include "analysis/metadata/store_access.hpp"
#include "analysis/zookeeper/ensemble.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/masters/role_evidence.hpp"

// The rows about a leader that says it leads but does not do a leader's work.

namespace druidwatch::invariants::role {
namespace {

using cluster::ClusterView;
using cluster::DruidProperties;
using cluster::DutyProgress;
using cluster::EvidenceList;
using cluster::LeaderRequest;
using cluster::Master;
using cluster::ProbeStatus;

constexpr int runs_tolerated = 3;
constexpr milliseconds least_tolerated = 30s;
// A first run may be long, and its usual time is not known yet.
constexpr milliseconds first_run_tolerated = 5min;
// Before Druid 32 the usual time of a run is never known.
constexpr milliseconds unseen_run_tolerated = 10min;

/// What a leader answers instead of doing its work; nullopt if it does it.
std::optional<std::string> what_it_lacks(const Result<LeaderRequest>& result) {
    if (!result) {
        const auto status = cluster::probe_status_of(result.error().reason);
        const bool is_its_fault =
            status == ProbeStatus::no_response || status == ProbeStatus::rejected;
        return is_its_fault ? std::optional(describe(result.error())) : std::nullopt;
    }
    switch (result->fate) {
        case LeaderRequest::Status::answered:
            return {};
        case LeaderRequest::Status::nowhere:
            return "answers 503";
        case LeaderRequest::Status::redirected:
            return "redirects to " + result->location;
    }
    return {};
}

/// When the agent last saw that the request for the leader's work hangs, or a later blocking
/// request about this role. Meanwhile it can't ask again, and the reason is the leader itself.
std::optional<Monotonic> request_hangs_at(const Master& master, Role role, Monotonic now) {
    std::optional<Monotonic> last;
    for_each_check(cluster::checks_of<Master>, [&](const auto& check) {
        // A count may be slow, and its last result stays for hours.
        if (check.request.cost != cluster::Cost::may_block || check.tier != tier_of(role)) return;
        const auto* seen =
            check.of(master)->evidence(now, master.role(role)->request.since_request());
        if (seen && !seen->answer && seen->answer.error().reason == Reason::timed_out)
            last = std::max(last, std::optional(seen->answered.mono));
    });
    return last;
}

milliseconds start_delay_of(const Master& master) {
    const auto* reported = master.properties.last_answer();
    return reported ? reported->answer->start_delay : DruidProperties{}.start_delay;
}

/// Whether this leader is new and may still read its segments. A new Coordinator answers
/// `loadstatus` only after it has read all segments from the database, which can take minutes
/// (SqlSegmentsMetadataManager.java). Druid itself begins the duties of a new leader only after
/// druid.coordinator.startDelay. Without a primary there is nothing to read. A database that is not
/// watched may work.
bool may_still_read_segments(const ClusterView& view, Role role, const Master& master,
                             Monotonic now) {
    const auto& answers = *master.role(role);
    const auto time_to_read = std::min(start_delay_of(master), cluster::longest_delay_by_server);
    const bool is_new = answers.leads_since && now < answers.leads_since->mono + time_to_read;
    const bool may_read = !view.metadata || view.metadata->primary(now);
    return role == Role::coordinator && is_new && may_read && request_hangs_at(master, role, now);
}

/// Druid always has a default rule. But a Coordinator of Druid 33 that loses the database during
/// its election never reads the rules. It answers all requests, and loads no segment.
Verdict has_rules(const ClusterView& view, const Master& leader, Monotonic now) {
    const auto* rules = leader.rules.current(now, leader.coordinator_term());
    if (!rules || !rules->is_empty()) return holds();
    return violated(fmt::format("Coordinator {} leads, but has not read its rules, so it loads no "
                                "segments. Restart it.",
                                leader.node),
                    {said(leader.node, *leader.rules.newest(), "no rules")})
        .after(failover_budget(view))
        .proved_by(leader.rules);
}

/// Evaluates whether a master that says it leads also does the leader's work.
Verdict work_of_leader(const ClusterView& view, Role role, const Master& master, Monotonic now) {
    const auto& answers = *master.role(role);
    const auto* newest = answers.request.newest();
    const auto lack = newest ? what_it_lacks(newest->answer) : std::nullopt;
    const bool works = newest && newest->answer && !lack;
    // A failure while the master was frozen or out of sight may be over.
    const auto& timeline = answers.leads.timeline();
    const auto undisturbed =
        works ? cluster::Epoch() : timeline.since_silence() & timeline.since_freeze();
    const auto epoch = answers.term() & undisturbed;
    const auto hangs_at = lack ? request_hangs_at(master, role, now) : std::nullopt;
    const auto* seen =
        hangs_at && epoch.contains(*newest) ? newest : answers.request.evidence(now, epoch);
    if (!seen) {
        return unknown(fmt::format("It was not checked yet whether {} does the leader's work.{}",
                                   master.node,
                                   role == Role::coordinator && master.waits_for_first_run(now)
                                       ? " It is a new leader, and has not begun to run its duties."
                                       : ""));
    }
    if (cluster::probe_status(answers.request, now) == ProbeStatus::not_allowed) {
        return unknown(describe(seen->answer.error()));
    }
    if (!lack) return role == Role::coordinator ? has_rules(view, master, now) : holds();
    if (may_still_read_segments(view, role, master, now)) {
        return unknown(
            fmt::format("{} is a new leader. It may still read its segments.", master.node),
            {said(master.node, *seen, *lack)});
    }
    EvidenceList evidence{said(master.node, *seen, *lack)};
    for (auto& line : evidence_of_all(view, role)) evidence.push_back(std::move(line));
    return violated(
               fmt::format("{} {} says that it leads, but does not do its work: {}.{}",
                           display_name(role), master.node, *lack, failed_read_of(master, now)),
               std::move(evidence))
        .after(failover_budget(view))
        .proved_at(hangs_at.value_or(seen->answered.mono));
}

/// Whether the master has several entries in the latch. A process that has started again joins the
/// latch anew. The entry of its earlier session stays until that session has ended.
bool has_older_entry(const ClusterView& view, Role role, const Master& master, Monotonic now) {
    const auto* latch = latch_of(view, role)->current(now);
    return latch && std::ranges::count_if(latch->contenders, [&](const auto& contender) {
                        return master.is_at(contender.url);
                    }) > 1;
}

Verdict initialized(const Facts& facts, Role role, const Master& master) {
    const auto& view = facts.view;
    const auto now = facts.now;
    const auto* leads = master.role(role)->leads.current(now);
    // The process has ended. After its next start, the hold begins again.
    if (cluster::probe_status(master.role(role)->leads, now) == ProbeStatus::down) return holds();
    if (!leads) return unknown(fmt::format("{} did not say whether it leads.", master.node));
    if (*leads) return work_of_leader(view, role, master, now);
    const auto place = place_in_latch(view, role, master, now);
    if (const auto unseen = unknown_if_unseen(place)) {
        const bool another_leads = !view.druid->claimants(role, now).empty();
        return another_leads ? holds() : *unseen;
    }
    if (place != LatchPlace::first) return holds();
    // The first entry is of an earlier session, so this process still waits.
    if (has_older_entry(view, role, master, now)) return holds();
    auto evidence = evidence_of_all(view, role);
    add_latch(evidence, view, role);
    if (!facts.ensemble->proven) {
        return unknown(fmt::format("While ZooKeeper can't write, the first entry of {} may be of a "
                                   "session that has ended.",
                                   master.node),
                       std::move(evidence));
    }
    return violated(fmt::format("{} {} holds the latch but says that it does not lead: it does not "
                                "become ready.",
                                display_name(role), master.node),
                    std::move(evidence))
        .after(failover_budget(view));
}

milliseconds tolerated(const cluster::DutyGroup& group) {
    const auto least = group.last_run_end.empty() ? first_run_tolerated : least_tolerated;
    return std::max({runs_tolerated * group.period, runs_tolerated * group.usual_distance, least});
}

/// Whether a group of duties has not ended a run for too long. Only our own clock is used, so a
/// wrong clock of Druid does no harm. Duties begin druid.coordinator.startDelay after the election,
/// or after a start of the process. Then no run has ended yet.
bool is_overdue(const DutyProgress& progress, const Master& master, const Instant& last_look) {
    const auto& elected = master.role(Role::coordinator)->leads_since;
    const auto delay = start_delay_of(master);
    const bool is_first_run = progress.group.last_run_end.empty();
    const auto since = std::max(progress.moved.mono + (is_first_run ? delay : 0ms),
                                elected ? elected->mono + delay : Monotonic{});
    return !progress.group.paused && last_look.mono - since > tolerated(progress.group);
}

Verdict duties_of(const Master& master, Monotonic now) {
    const auto* leads = master.role(Role::coordinator)->leads.current(now);
    if (leads && !*leads) return holds();
    const auto* seen = master.duties.evidence(now);
    if (!leads || !seen || !seen->answer) {
        return unknown(seen && !seen->answer ? describe(seen->answer.error())
                                             : "It did not report its duties.");
    }
    if (seen->answer->groups.empty()) {
        return violated(fmt::format("{} is the leading Coordinator but has no duties: it does not "
                                    "do its work. Restart it.",
                                    master.node),
                        {said(master.node, *seen, "no groups of duties")})
            .after(no_duties_hold)
            .proved_by(master.duties);
    }
    std::vector<std::string> late;
    auto unfinished = milliseconds::max();
    EvidenceList evidence;
    for (const auto& progress : master.duty_progress) {
        if (!is_overdue(progress, master, seen->answered)) continue;
        late.push_back(progress.group.name);
        unfinished = std::min(unfinished, tolerated(progress.group));
        evidence.push_back(
            {master.node,
             fmt::format(
                 "{}: every {}, last run ended {}", progress.group.name,
                 human(progress.group.period),
                 progress.group.last_run_end.empty() ? "never" : progress.group.last_run_end),
             seen->answered.wall});
    }
    if (late.empty()) return holds();
    return violated(
               fmt::format(
                   "Duties of the leading Coordinator {} have not finished for more than {}: {}.",
                   master.node, human(unfinished), enumerate(late)),
               std::move(evidence))
        .proved_by(master.duties);
}

/// For a leader that does not list its duties. Queues that match prove nothing, because they stay
/// as they are while a run hangs.
std::optional<Verdict> stopped_runs_of(const Master& master, Monotonic now) {
    const auto* properties = master.properties.last_answer();
    const auto* seen = master.load_queues.last_answer();
    if (!properties || !seen || !master.coordinator_term().contains(*seen)) return {};
    // The start delay always counts: the agent may have missed that this master was elected again.
    const auto runs = runs_tolerated * properties->answer->coordinator_period;
    const auto limit = std::max(unseen_run_tolerated,
                                start_delay_of(master) + std::max(runs, first_run_tolerated));
    const auto oldest =
        std::ranges::max_element(master.queue_mismatches, {}, &cluster::QueueMismatch::lasted);
    if (oldest == master.queue_mismatches.end() || oldest->lasted <= limit) return {};
    if (!master.load_queues.current(now) || !master.servers.current(now) ||
        !master.dynamic_config.current(now))
        return unknown(
            fmt::format("It is not known whether {} runs its duties again.", master.node));
    const auto sign = oldest->has_queue
                          ? fmt::format("has a load queue for {}, which is gone", oldest->server)
                          : fmt::format("has no load queue for the Historical {}", oldest->server);
    return violated(fmt::format("The leading Coordinator {} has not begun to run its duties for "
                                "more than {}: it {}.",
                                master.node, human(limit), sign),
                    {said(master.node, *seen, sign)})
        .proved_by(master.load_queues);
}

}  // namespace

Verdicts leader_not_initialized(const Facts& facts, Role role) {
    return evaluate_each_master(facts.view, role, [&](const cluster::Master& master) {
        return initialized(facts, role, master);
    });
}

bool is_work_unknown(const ClusterView& view, Role role, Monotonic now) {
    const auto* leader = view.druid->sole_leader(role, now);
    if (!leader) return false;
    const auto& answers = *leader->role(role);
    return !answers.request.current(now, answers.term()) &&
           probe_status(answers.request, now) != cluster::ProbeStatus::not_allowed;
}

bool lists_no_duties(const ClusterView& view, Monotonic now) {
    return std::ranges::any_of(view.druid->masters, [&](const Master& master) {
        const auto* duties = master.duties.current(now);
        return duties && !duties->are_listed && master.claims(Role::coordinator, now);
    });
}

Verdicts duties_stale(const ClusterView& view, Role role, Monotonic now) {
    if (lists_no_duties(view, now)) {
        Verdicts stopped;
        for (const auto* leader : view.druid->claimants(role, now)) {
            if (auto verdict = stopped_runs_of(*leader, now))
                stopped.push_back(std::move(*verdict).of(leader->node));
        }
        return stopped;
    }
    return evaluate_each_master(
        view, role, [&](const cluster::Master& master) { return duties_of(master, now); });
}

}  // namespace druidwatch::invariants::role
