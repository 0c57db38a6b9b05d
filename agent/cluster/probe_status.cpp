#include "cluster/probe_status.hpp"

#include <utility>

namespace druidwatch::cluster {

std::string_view name_of(ProbeStatus reach) {
    switch (reach) {
        case ProbeStatus::answers:
            return "answers";
        case ProbeStatus::down:
            return "down";
        case ProbeStatus::rejected:
            return "rejected";
        case ProbeStatus::no_response:
            return "silent";
        case ProbeStatus::not_allowed:
            return "not_allowed";
        case ProbeStatus::unknown:
            return "unknown";
    }
    std::unreachable();
}

ProbeStatus probe_status_of(Reason reason) {
    switch (reason) {
        case Reason::refused:
            return ProbeStatus::down;
        case Reason::unreachable:
        case Reason::timed_out:
            return ProbeStatus::no_response;
        case Reason::tls:
        case Reason::authentication:
        case Reason::not_allowed:
        case Reason::too_large:  // the limit is the agent's own
            return ProbeStatus::not_allowed;
        case Reason::reset:
        case Reason::closed:
        case Reason::exhausted:
        case Reason::starting_up:
        case Reason::unavailable:
        case Reason::protocol:
        case Reason::expired:  // Druid's own clients refuse such a server, too
            return ProbeStatus::rejected;
        case Reason::local:
            return ProbeStatus::unknown;
    }
    std::unreachable();
}

}  // namespace druidwatch::cluster
