#pragma once

#include "invariants/verdict.hpp"
#include "stopping/answer.hpp"
#include "stopping/situation.hpp"

namespace druidwatch::stopping {

/// Judges whether these nodes may stop together. A yes needs the proof that each part of the
/// cluster works afterwards, with nodes that serve now and are not ending. It does no I/O.
Answer judge(Situation& situation, const Details& details, const Nodes& nodes,
             const Request& request);

/// The same without the rules about Historicals, which need the lists of segments. So only an
/// objection in the result counts, not its yes.
Answer judge_without_segments(Situation& situation, const Details& details, const Nodes& nodes,
                              const Request& request);

/// One stop while it is judged. The functions below ask the rules of the alerts about `after`, and
/// add to `answer`.
struct Stop {
    Situation& situation;
    const analysis::Facts& before;
    /// Here the nodes refuse all connections. So do others that are just leaving, or not back yet.
    const analysis::Facts& after;
    const Details& details;
    const Nodes& nodes;
    const Request& request;
    Monotonic now;
    bool judges_segments = true;
    Answer answer{};
    NodeNames names{nodes};

    bool has(const std::string& node) const;
    /// Whether the node is in a pod that starts, ends or fails. Then nothing may rely on the node.
    bool is_pod_unready(const std::string& node) const;
    /// If its risk is accepted, the objection becomes an effect.
    void object(Objection objection);
    void note(std::string effect) {
        if (std::ranges::count(answer.effects, effect) == 0)
            answer.effects.push_back(std::move(effect));
    }
    /// Objects unless the verdict holds. Returns whether it does. Without a `remedy`, the objection
    /// names the verdict's culprits.
    bool require(const invariants::Verdict& verdict, std::string impact, std::string remedy = {});
    /// Says how many more nodes of this kind may then fail. `kind` is "Broker", for example.
    void note_spares(std::string_view kind, int spares);
    /// Objects because the nodes that stay would be too few, even if all of them worked.
    void lose_tier(std::string problem, std::string impact, std::size_t stopped,
                   bool are_all_known);
    /// Objects because these nodes stay, but don't serve.
    void wait_for(const std::vector<std::string>& others, std::string problem, std::string impact);
    /// What to do about nodes that don't serve. A node that is down does not return by itself.
    std::string remedy_for(const std::vector<std::string>& others) const;
};

// In stop_leaders.cpp.
void judge_zookeeper(Stop& stop);
void judge_role(Stop& stop, cluster::Role role);
void require_no_election(Stop& stop);
// In stop_database.cpp.
void judge_metadata(Stop& stop);
/// For a stop without a database node. The primary shows only later that it has lost a standby.
void require_commits(Stop& stop);
// In stop_queries.cpp.
void judge_brokers(Stop& stop);
void judge_routers(Stop& stop);
void judge_balancers(Stop& stop);
// In stop_data.cpp.
void judge_historicals(Stop& stop);
// In stop_workers.cpp.
void judge_tasks(Stop& stop);
void judge_workers(Stop& stop);

}  // namespace druidwatch::stopping
