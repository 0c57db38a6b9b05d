#pragma once

#include <optional>

#include <boost/describe/class.hpp>
#include <boost/json/object.hpp>

#include "stopping/request.hpp"

namespace druidwatch::stopping {

/// Of several objections, the last one in this order counts.
enum class Outcome { yes, not_now, unknown, no };

std::string_view name_of(Outcome outcome);

/// One reason against a stop. The texts are sentences.
struct Objection {
    Outcome outcome;
    std::string problem;   ///< what would be lost, or what is not known
    std::string impact{};  ///< what users would see
    std::string remedy{};
    std::optional<Risk> risk{};  ///< if it can be accepted
    /// Asking again is useless. A `no` is not final if discovery may still find another node.
    bool is_final = false;
};

struct Answer {
    std::vector<std::string> nodes{};
    std::vector<Objection> objections{};
    std::vector<std::string> effects{};        ///< what gets weaker, and which leader changes
    std::vector<std::string> empty_workers{};  ///< named in the request, and without a node

    Outcome outcome() const;
    /// Adds those whose problem it does not have yet.
    void object(const std::vector<Objection>& more);
};

/// What the program that restarts a node must know of it.
struct PlannedNode {
    std::string name;
    std::string kind;
    std::string host;
    std::string pod;
    bool is_disabled = false;  ///< a worker that takes no tasks
};
BOOST_DESCRIBE_STRUCT(PlannedNode, (), (name, kind, host, pod, is_disabled))

/// A part of a cluster with its answer: a step of a plan, a host or a zone.
struct Part {
    std::string cluster;
    std::string name;
    Answer answer;
    std::vector<PlannedNode> restarts{};  ///< of a step
};

/// The answer for a person.
std::string text_of(const Answer& answer);
boost::json::object json_of(const Answer& answer);
/// `whole` has the objections against the plan itself.
boost::json::object json_of(const Answer& whole, const std::vector<Part>& plan);

}  // namespace druidwatch::stopping
