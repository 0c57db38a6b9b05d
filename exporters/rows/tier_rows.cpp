#include "exporters/rows/tier_rows.hpp"

#include <utility>

namespace druidwatch::exporters {
namespace {

using cluster::ProbeStatus;

NodeState state_of(ProbeStatus reach) {
    switch (reach) {
        case ProbeStatus::answers:
            return NodeState::up;
        case ProbeStatus::down:
            return NodeState::down;
        case ProbeStatus::rejected:
            return NodeState::rejected;
        case ProbeStatus::no_response:
            return NodeState::silent;
        case ProbeStatus::not_allowed:
            return NodeState::not_allowed;
        case ProbeStatus::unknown:
            return NodeState::unknown;
    }
    std::unreachable();
}

std::string readable_name(Reason reason) {
    std::string description(druidwatch::name_of(reason));
    std::ranges::replace(description, '_', ' ');
    return description;
}

}  // namespace

int NodeStatusSummary::firmness(ProbeStatus reach) {
    switch (reach) {
        case ProbeStatus::answers:
            return 5;
        case ProbeStatus::down:
            return 4;
        case ProbeStatus::rejected:
            return 3;
        case ProbeStatus::no_response:
            return 2;
        case ProbeStatus::not_allowed:
            return 1;
        case ProbeStatus::unknown:
            return 0;
    }
    std::unreachable();
}

NodeRow NodeStatusSummary::row(std::string node) const {
    NodeRow row{.node = std::move(node), .state = state_of(reach_), .last_answer = last_answer_};
    if (failure_) {
        row.note = readable_name(failure_->reason);
        row.said = to_string(*failure_);
        if (failure_->reason == Reason::too_large)
            row.state = NodeState::rejected;  // access is not denied
    } else if (!answers()) {
        row.note = last_answer_ ? "no recent answer" : "not asked yet";
    }
    return row;
}

}  // namespace druidwatch::exporters
