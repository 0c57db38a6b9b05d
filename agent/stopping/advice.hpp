#pragma once

#include "stopping/stop.hpp"
#include "watch/snapshot.hpp"

// Puts the answers about all clusters of a request together. It does no I/O.

namespace druidwatch::stopping {

struct Advice {
    Answer answer;
    std::optional<std::vector<Part>> plan{};  ///< `answer` then has the objections against the plan
};

/// As the API and `--format=json` have it.
boost::json::object json_of(const Advice& advice);

using DetailsByCluster = std::map<std::string, Details>;

/// One cluster that a request is about.
struct Subject {
    const cluster::ClusterView& view;
    const config::Cluster& config;
    Details& details;
    Monotonic now;

    Nodes all() const { return nodes_of(view, config, details, now); }
    Nodes named_by(const Request& request) const { return chosen(all(), request, details); }
};

std::vector<Subject> subjects_of(const Request& request, const watch::Snapshot& snapshot,
                                 DetailsByCluster& details);

/// A sentence for each name in the request that no cluster has.
std::vector<std::string> unmatched_names(const Request& request,
                                         const std::vector<Subject>& subjects);

/// `judge` or `judge_without_segments`.
using Judge = Answer (*)(Situation&, const Details&, const Nodes&, const Request&);

Advice advise(const Request& request, const std::vector<Subject>& subjects, Judge judge_nodes);

/// Judges the loss of each host and each zone.
std::vector<Part> advise_on_losses(const Subject& subject);

/// The answer about one node from the view alone, for the page; nullopt if it is no node that can
/// stop.
std::optional<Answer> advise_from_view(Situation& situation, const std::string& node);

}  // namespace druidwatch::stopping
