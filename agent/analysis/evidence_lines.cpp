#include "analysis/evidence_lines.hpp"

namespace druidwatch::analysis {

std::string describe(const Failure& failure) {
    return (failure.attempted + ": ")
        .append(failure.answer.empty() ? name_of(failure.reason)
                                       : std::string_view(failure.answer));
}

cluster::Evidence said_by(const cluster::PeerObservation& peer, const std::string& node) {
    return {peer.peer, "reaches " + node, peer.answered.wall};
}

std::string enumerate(const std::vector<std::string>& names) {
    if (names.empty()) return "nobody";
    std::string text = names.front();
    for (std::size_t i = 1; i < names.size(); ++i) {
        text += (i + 1 == names.size() ? " and " : ", ") + names[i];
    }
    return text;
}

std::string enumerate_some(std::vector<std::string> names) {
    constexpr std::size_t shown = 5;
    if (names.size() > shown + 1) {
        names[shown] = std::to_string(names.size() - shown) + " more";
        names.resize(shown + 1);
    }
    return enumerate(names);
}

}  // namespace druidwatch::analysis
