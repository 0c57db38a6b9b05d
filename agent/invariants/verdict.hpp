#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "analysis/facts.hpp"
#include "analysis/rates/rates.hpp"
#include "cluster/evidence.hpp"

namespace druidwatch::invariants {

using namespace analysis;  // the rules are written in the terms of that layer

/// The hold of an outage if its nodes hang.
inline constexpr milliseconds hang_hold = longest_pause;

/// One good answer is no repair. So an outage stays proved for this time, and its alert stays. If
/// the outage goes on, its window soon proves that.
inline constexpr milliseconds after_outage = 5s;

/// How long an alert tells of something that happened once, such as a failover.
inline constexpr milliseconds event_lasts{15min};

BOOST_DEFINE_ENUM_CLASS(State, holds, violated, unknown)

std::string_view name_of(State state);

struct Invariant;

/// A longer hold for a violation with a weak proof. It applies while a peer finds that the
/// invariant holds, and no peer finds it violated.
struct DisputedHold {
    milliseconds hold{};
    /// If the peer still disputes the violation after the usual hold, the longer hold stays,
    /// whatever the peer finds later. If the peer then proves the violation, its own alert fires.
    bool stays = false;

    bool operator==(const DisputedHold&) const = default;
};

/// What the evidence says about one invariant, or about one node if the invariant is about single
/// nodes.
struct Verdict {
    State state = State::unknown;
    std::string node;  ///< empty if the invariant is about the whole tier
    std::string text;  ///< a sentence for a person: what is broken, or what could not be checked
    cluster::EvidenceList evidence;
    std::optional<milliseconds> hold;  ///< the hold for this case, if it differs from the row's
    std::optional<Instant> since;      ///< since when it is violated, if the evidence tells it
    /// When the answer came that proves the violation. Set it if that check has a long interval or
    /// may be left out: then the hold does not end on an old answer.
    std::optional<Monotonic> last_proof{};
    /// Only another agent has proved it. That agent must not take it as a second proof.
    bool by_peer = false;
    /// For `unknown`: the node that was down runs again, but does not let the agent check the rest.
    /// Its alert ends, because no other proof will come.
    bool ends_alert = false;
    /// For `holds`: the fault was not repaired, but counts as normal now. So its alert ends without
    /// an all-clear.
    bool is_accepted = false;
    bool is_all_clear = false;  ///< see `holds_again`
    /// All nodes of a service are silent, and nothing shows why.
    bool lacks_witness = false;
    std::optional<Series>
        series{};  ///< set if the service works at times, but fails most of the time
    DisputedHold if_disputed{};
    /// For `unknown`: the row whose violation is the reason; nullptr if there is none.
    const Invariant* explained_by = nullptr;
    /// For `violated`: the nodes to repair, such as the false leader. Empty if `node` says that, or
    /// if the evidence does not.
    std::vector<std::string> culprits{};
    /// For `violated`: the data sources that it is about, unless `node` says that.
    std::vector<std::string> data_sources{};
    /// For `violated`: `node` may only pass on the failure of another node. So it is no culprit,
    /// also if `culprits` is empty.
    bool may_pass_on = false;
    /// For `violated`: which case of its runbook this is, such as "connection"; empty if unknown.
    std::string_view runbook_case{};
    /// The label `datasource`: set if the verdict is only about this data source, and that has
    /// alerts of its own.
    std::string own_data_source{};

    bool operator==(const Verdict&) const = default;

    Verdict of(std::string which) && {
        node = std::move(which);
        return std::move(*this);
    }
    Verdict only_for(std::string data_source) && {
        own_data_source = std::move(data_source);
        return std::move(*this);
    }
    Verdict blaming(std::vector<std::string> nodes) && {
        culprits = std::move(nodes);
        return std::move(*this);
    }
    Verdict about(std::vector<std::string> its_data_sources) && {
        data_sources = std::move(its_data_sources);
        return std::move(*this);
    }
    Verdict in_case(std::string_view name) && {
        runbook_case = name;
        return std::move(*this);
    }
    Verdict after(milliseconds another_hold) && {
        hold = another_hold;
        return std::move(*this);
    }
    Verdict ending_alert(bool so = true) && {
        ends_alert = so;
        return std::move(*this);
    }
    Verdict proved_at(Monotonic time) && {
        last_proof = time;
        return std::move(*this);
    }
    template <class T>
    Verdict proved_by(const cluster::ObservationHistory<T>& check) && {
        return std::move(*this).proved_at(check.newest()->answered.mono);
    }
    Verdict from(Instant moment) && {
        since = moment;
        return std::move(*this);
    }
};

inline Verdict holds() { return {.state = State::holds}; }
/// If this verdict ends an alert, the all-clear has this sentence.
inline Verdict holds_again(std::string text) {
    return {.state = State::holds, .text = std::move(text), .is_all_clear = true};
}
/// The agent can't see the nodes themselves, but another node proves that they work.
Verdict holds_by_witness(std::string text, cluster::EvidenceList evidence);
Verdict violated(std::string text, cluster::EvidenceList evidence);
Verdict unknown(std::string text, cluster::EvidenceList evidence = {});

using Verdicts = std::vector<Verdict>;

/// Evaluates every node, and names the node in its verdict.
template <class Nodes, class Evaluate>
Verdicts evaluate_each(const Nodes& nodes, Evaluate evaluate) {
    Verdicts all;
    all.reserve(nodes.size());
    for (const auto& node : nodes) all.push_back(evaluate(node).of(node.node));
    return all;
}

/// Does the same for every master that has the role.
template <class Evaluate>
Verdicts evaluate_each_master(const cluster::ClusterView& view, cluster::Role role,
                              Evaluate evaluate) {
    Verdicts all;
    all.reserve(view.druid->masters.size());
    for (const auto& master : view.druid->masters) {
        if (master.role(role)) all.push_back(evaluate(master).of(master.node));
    }
    return all;
}

}  // namespace druidwatch::invariants
