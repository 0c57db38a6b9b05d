#include "analysis/node_status.hpp"

#include "analysis/evidence_lines.hpp"
#include "analysis/facts.hpp"
#include "analysis/lost_hosts.hpp"
#include "analysis/metadata/lost_databases.hpp"
#include "analysis/reported_processes.hpp"
#include "cluster/all_checks.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::ClusterView;
using cluster::Master;
using cluster::ProbeStatus;

/// A node that does not answer its liveness check, with all that the witnesses need.
struct Subject : NodeStatus {
    const cluster::Timeline* timeline = nullptr;  ///< of that check
    cluster::Epoch since_request{};
    bool has_ever_answered = false;
    // Only those of its kind are set.
    const Ensemble::Member* member = nullptr;
    const cluster::DatabaseNode* database = nullptr;
    const cluster::Process* process = nullptr;
    const Master* master = nullptr;
    const cluster::DataServer* historical = nullptr;  ///< as the Coordinator knows it
};

template <class T>
Subject subject_of(const auto& node, const cluster::ObservationHistory<T>& check, Monotonic now) {
    const auto* failure = check.failure(now);
    return {{.node = node.node,
             .since = check.failing_since().value_or(now),
             .check = probe_status(check, now),
             .failure = failure,
             .failed_at = failure ? check.newest()->answered.wall : WallTime(),
             .peer = node.reached_by(now)},
            &check.timeline(),
            check.since_request(),
            check.last_answer() != nullptr};
}

/// Of `ruok` and the request for a session, the newer one shows whether a member refuses. Returns
/// nullopt for a node that answers, like the two functions below.
std::optional<Subject> subject_of(const Facts& facts, const Ensemble::Member& member) {
    const auto& asked = *member.asked;
    const auto* ruok = asked.ruok.newest();
    const auto* session = asked.new_session.newest();
    const bool is_ruok_newer = ruok && (!session || ruok->answered.mono > session->answered.mono);
    const auto by_ruok = subject_of(asked, asked.ruok, facts.now);
    const auto by_session = subject_of(asked, asked.new_session, facts.now);
    auto subject = is_ruok_newer ? by_ruok : by_session;
    if (subject.check != ProbeStatus::down) {
        if (member.serves || by_ruok.check == ProbeStatus::answers ||
            by_session.check == ProbeStatus::answers)
            return {};
        if (by_session.check != ProbeStatus::down) subject = by_session;
    }
    subject.member = &member;
    return subject;
}

std::optional<Subject> subject_of(const Facts& facts, const cluster::DatabaseNode& node) {
    if (node.state.current(facts.now)) return {};
    auto subject = subject_of(node, node.state, facts.now);
    subject.database = &node;
    return subject;
}

bool is_pod_ready(const ClusterView& view, std::string_view node) {
    const auto* pod = view.pod_of(node);
    return pod && pod->state == cluster::PodState::ready && view.kubernetes->is_current();
}

/// A proxy in the pod answers every request with 503, and for the readiness this means "not ready".
/// A Broker that is not ready would answer the request for its properties.
bool does_only_a_proxy_answer(const Facts& facts, const cluster::Broker& broker) {
    const auto* failure = broker.settings.failure(facts.now);
    return !*broker.ready.current(facts.now) && failure && is_server_error(*failure) &&
           !broker.settings.last_answer() && is_pod_ready(facts.view, broker.node);
}

/// A master has a liveness check for each role. The result counts that tells most.
template <class Node>
std::optional<Subject> subject_of(const Facts& facts, const Node& node) {
    const auto checks = liveness_checks(node);
    const auto& check = **std::ranges::min_element(
        checks, {}, [&](const auto* one) { return probe_status(*one, facts.now); });
    if (check.current(facts.now)) {
        if constexpr (std::same_as<Node, cluster::Broker>) {
            if (does_only_a_proxy_answer(facts, node))
                return subject_of(node, node.settings, facts.now);
        }
        return {};
    }
    auto subject = subject_of(node, check, facts.now);
    subject.process = &node;
    if constexpr (std::same_as<Node, Master>) subject.master = &node;
    if constexpr (std::same_as<Node, cluster::Historical>) {
        if (const auto* server = facts.druid().server_of(node))
            subject.historical = &server->second;
    }
    return subject;
}

/// Whether the process is announced by any of its names; nullopt if it never was. Without
/// ZooKeeper, the last list counts that the leading Coordinator or DNS gave.
std::optional<bool> announced(const Facts& facts, const cluster::Process& process) {
    if (!facts.view.zookeeper) {
        return process.was_listed() ? std::optional(!process.unannounced_since) : std::nullopt;
    }
    auto found = facts.view.zookeeper->announced(process.node, facts.now);
    for (const auto& name : process.also) {
        const auto also = facts.view.zookeeper->announced(name, facts.now);
        if (also && (!found || *also)) found = also;
    }
    // While ZooKeeper can't write, a process that has started again can't announce itself.
    if (found == false && !facts.ensemble->proven) return {};
    return found;
}

/// Whether another master has taken the lock of this leader since it fell silent. On Kubernetes,
/// only this shows a frozen master: its announcement is a label, which stays as long as the pod.
bool has_lost_the_lock(const Facts& facts, const Master& master) {
    if (facts.druid().discovery_type() != "k8s") return false;
    return std::ranges::any_of(cluster::both_roles, [&](cluster::Role role) {
        const auto* its = master.role(role);
        if (!its || !its->leads_since) return false;
        return std::ranges::any_of(
            facts.druid().claimants(role, facts.now), [&](const Master* leader) {
                return leader->role(role)->leads_since->mono > its->leads.failing_since();
            });
    });
}

/// Whether another process on the host has answered while this one was silent. A frozen process
/// stops accepting connections when its backlog is full. It also loses its announcement, unlike a
/// process behind a firewall. So this counts only if there is no list of processes.
bool does_neighbour_answer(const Facts& facts, const Subject& subject) {
    const auto& view = facts.view;
    const bool has_list =
        view.zookeeper || (view.druid->is_led(cluster::Role::coordinator, facts.now) &&
                           reported_processes(view, facts.now));
    if (has_list || subject.failure->reason != Reason::timed_out) return false;
    const auto host = view.host_of(subject.process->node);
    bool answers = false;
    for_each_history(view, [&](const cluster::CheckId& asked, const auto& history) {
        answers = answers || (asked.node != subject.node &&
                              history.current(facts.now, subject.since_request) &&
                              view.host_of(asked.node) == host);
    });
    return answers && !host.empty();
}

bool is_unlisted(const ClusterView& view, std::string_view database) {
    return std::ranges::any_of(view.servers->databases, [&](const auto& one) {
        return one.node == database && one.unlisted_since;
    });
}

/// An announcement has the true port.
bool is_asked_at_guessed_port(const ClusterView& view, const Subject& node) {
    const auto* pod = view.pod_of(node.node);
    return pod && pod->is_port_guessed && pod->state != cluster::PodState::failing &&
           !node.has_ever_answered && !(node.process && node.process->was_announced);
}

/// One row of the table of witnesses.
struct Witness {
    Status status;
    std::string_view says;  ///< after the name of the node; empty if the failed check says it all
    bool (*applies)(const Facts& facts, const Subject& node);
};

/// The first row that applies gives the status. ARCHITECTURE.md has the same table.
// clang-format off
constexpr Witness witnesses[] = {
    {Status::reached_by_peer, "answers another agent",
     [](auto&, auto& node) { return node.peer != nullptr; }},
    {Status::not_checked, "was not asked lately",
     [](auto&, auto& node) { return node.check == ProbeStatus::unknown; }},
    {Status::not_checked, "",  // the agent's login, rights, CA or limits
     [](auto&, auto& node) { return node.check == ProbeStatus::not_allowed; }},
    {Status::not_checked, "is asked at a guessed port: declare the port in its container",
     [](auto& facts, auto& node) { return is_asked_at_guessed_port(facts.view, node); }},
    // A service mesh may let only its own members in, and answer all others with an error.
    {Status::not_checked, "is in a pod that is ready, but has never answered this agent",
     [](auto& facts, auto& node) {
         return !node.has_ever_answered && node.check != ProbeStatus::down &&
                node.failure->reason != Reason::expired && is_pod_ready(facts.view, node.node);
     }},
    // Druid keeps its sessions, and by default its driver checks no certificate.
    {Status::not_checked, "runs, but gives this agent no session",
     [](auto&, auto& node) {
         return node.database && node.check == ProbeStatus::rejected &&
                !is_disconnect(node.failure->reason);
     }},
    {Status::silent, "may be among the followers that its leader counts",
     [](auto&, auto& node) { return node.member && node.member->may_be_counted; }},
    {Status::down, "",  // its host refuses the connection
     [](auto&, auto& node) { return node.check == ProbeStatus::down; }},
    {Status::failing, "runs, but fails requests",
     [](auto&, auto& node) { return is_server_error(*node.failure); }},
    {Status::failing, "has an expired certificate",
     [](auto&, auto& node) { return node.failure->reason == Reason::expired; }},
    {Status::silent, "gives no usable answer",
     [](auto&, auto& node) { return node.check == ProbeStatus::rejected; }},

    // From here on, nothing has come back from the node.
    {Status::down, "is in a pod that is not ready",
     [](auto& facts, auto& node) { return facts.view.is_pod_unready(node.node); }},
    {Status::down, "is not announced any more",
     [](auto& facts, auto& node) {
         return node.process && announced(facts, *node.process) == false;
     }},
    {Status::down, "has lost its lock to another master",
     [](auto& facts, auto& node) { return node.master && has_lost_the_lock(facts, *node.master); }},
    {Status::down, "is not listed by the Coordinator any more",
     [](auto&, auto& node) { return node.historical && !node.historical->is_listed; }},
    {Status::down, "hangs, although the Coordinator lists it",
     [](auto&, auto& node) {
         return node.historical && node.timeline->was_accepted_while_silent();
     }},
    {Status::down, "is lost to the other members",
     [](auto&, auto& node) { return node.member && node.member->is_lost; }},
    {Status::down, "is not listed by the name server",
     [](auto& facts, auto& node) { return node.database && is_unlisted(facts.view, node.node); }},
    {Status::down, "is on a host whose other nodes are down",
     [](auto& facts, auto& node) {
         return node.database && is_host_lost(facts, node.database->node);
     }},
    {Status::down, "is lost to the nodes that it replicated with",
     [](auto& facts, auto& node) {
         return node.database && have_others_lost(facts.store(), *node.database, facts.now);
     }},
    {Status::failing, "accepts connections, but does not answer",
     [](auto&, auto& node) { return node.timeline->was_accepted_while_silent(); }},
    {Status::failing, "does not answer, but another process on its host does",
     [](auto& facts, auto& node) { return node.process && does_neighbour_answer(facts, node); }},
    {Status::silent, "", [](auto&, auto&) { return true; }},
};
// clang-format on

}  // namespace

Facts::Facts(const ClusterView& cluster, Monotonic time) : view(cluster), now(time) {
    const auto add = [this](Tier tier, const auto& node) {
        auto subject = subject_of(*this, node);
        if (!subject) return Status::answers;
        const auto& witness = *std::ranges::find_if(
            witnesses, [&](const Witness& one) { return one.applies(*this, *subject); });
        subject->status = witness.status;
        subject->witness = witness.says;
        statuses_.try_emplace({tier, subject->node}, *subject);
        return witness.status;
    };
    if (view.zookeeper) {
        ensemble = assess(*view.zookeeper, now);
        for (auto& member : ensemble->members) member.status = add(Tier::zookeeper, member);
    }
    if (view.druid) {
        for_each_kind(*view.druid, [&](const auto& nodes) {
            for (const auto& node : nodes) add(node.kind.tier, node);
        });
    }
    // The databases come last, because the other nodes on their hosts are witnesses.
    if (!view.metadata) return;
    for (const auto& node : view.metadata->nodes) add(Tier::metadata, node);
}

NodeStatus Facts::status_of(Tier tier, std::string_view node) const {
    const auto found = statuses_.find({tier, node});
    return found == statuses_.end() ? NodeStatus{.node = node} : found->second;
}

bool Facts::is_any_down() const {
    return std::ranges::any_of(statuses_,
                               [](const auto& one) { return one.second.status == Status::down; });
}

bool Facts::has_left(const cluster::Process& process) const {
    return announced(*this, process) == false;
}

std::vector<const cluster::Process*> Facts::unannounced(Tier tier) const {
    std::vector<const cluster::Process*> found;
    const auto* listed = reported_processes(view, now);
    if (!listed || !listed->whole) return found;
    const auto add = [&]<class Node>(const cluster::NodesOfKind<Node>& nodes) {
        const bool lacks_any =
            std::ranges::count(listed->processes, Node::kind.announced_as.front(),
                               &cluster::Announcement::role) < std::ssize(nodes);
        for (const auto& node : nodes) {
            const auto* is_ready = node.ready.current(now);
            // Without a service, only DNS has listed the node.
            const bool may_be_gone =
                view.zookeeper ? lacks_any || node.unannounced_since : !node.service.empty();
            if (may_be_gone && is_ready && *is_ready && has_left(node)) found.push_back(&node);
        }
    };
    if (tier == Tier::broker) add(druid().brokers);
    if (tier == Tier::historical) add(druid().historicals);
    return found;
}

const NewestResults& Facts::newest_results() const {
    if (!newest_results_) newest_results_ = find_newest_results(view, now);
    return *newest_results_;
}

cluster::EvidenceList NodeStatus::evidence() const {
    cluster::EvidenceList lines;
    if (failure) lines.push_back({std::string(node), describe(*failure), failed_at});
    if (peer) {
        lines.push_back(said_by(*peer, std::string(node)));
    } else if (failure && !witness.empty()) {
        lines.push_back({std::string(node), std::string(witness), failed_at});
    }
    return lines;
}

}  // namespace druidwatch::analysis
