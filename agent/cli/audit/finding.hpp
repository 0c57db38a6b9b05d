#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cluster/evidence.hpp"
#include "stopping/answer.hpp"
#include "watch/gaps/gap_list.hpp"

namespace druidwatch::cli::auditing {

/// Whether a cluster meets a requirement.
enum class Compliance { kept, broken, unknown };

std::string_view name_of(Compliance compliance);

/// Whether one requirement is kept, with the evidence.
struct Outcome {
    Compliance compliance = Compliance::unknown;
    std::string text;  ///< a sentence: what is broken, what could not be checked, or how it is kept
    cluster::EvidenceList evidence{};
    std::string_view remedy{};  ///< a literal, if the usual remedy of the requirement does not fit
};

/// One requirement of the audit and its result. The texts are literals.
struct Finding {
    std::string_view id;           ///< "zookeeper.size"; never changes, because programs use it
    std::string_view source;       ///< the document that demands it
    std::string_view requirement;  ///< what the cluster must be like: a sentence
    Outcome outcome;
    std::string_view remedy;  ///< what a person can do; empty if it is kept
};

struct ClusterAudit {
    std::string cluster;
    std::vector<Finding> findings;
    std::vector<stopping::Part>
        losses{};           ///< of each host and zone; they don't change the exit status
    watch::GapList gaps{};  ///< nor do these
    /// Nor these, by node: hosts may differ on purpose. See `cluster::differences_from_peers`.
    std::map<std::string, std::vector<std::string>> differences{};

    std::size_t count(Compliance compliance) const;
};

/// 0 all are kept, 1 one is broken, 3 none is broken but one is unknown.
int exit_status(const std::vector<ClusterAudit>& audits);

}  // namespace druidwatch::cli::auditing
