#include "stopping/answer.hpp"

#include <algorithm>

#include <boost/json/value_from.hpp>
#include <fmt/ranges.h>

#include "analysis/evidence_lines.hpp"
#include "base/text.hpp"

namespace druidwatch::stopping {

namespace {

namespace json = boost::json;

struct Wording {
    std::string_view name;
    std::string_view headline;
    int exit_status;
};

const Wording& wording_of(Outcome outcome) {
    static constexpr Wording all[] = {{"yes", "Yes: you may stop {}.", 0},
                                      {"not_now", "Not now: do not stop {} yet.", 1},
                                      {"unknown", "Unknown: do not stop {}.", 3},
                                      {"no", "No: do not stop {}.", 2}};
    return all[static_cast<std::size_t>(outcome)];
}

std::string remedy_of(const Objection& objection) {
    return objection.risk
               ? fmt::format("{} Or give --accept={}.", objection.remedy, name_of(*objection.risk))
               : objection.remedy;
}

}  // namespace

std::string_view name_of(Outcome outcome) { return wording_of(outcome).name; }

Outcome Answer::outcome() const {
    return objections.empty() ? Outcome::yes
                              : std::ranges::max(objections, {}, &Objection::outcome).outcome;
}

void Answer::object(const std::vector<Objection>& more) {
    for (const auto& one : more) {
        if (std::ranges::count(objections, one.problem, &Objection::problem) == 0)
            objections.push_back(one);
    }
}

std::string text_of(const Answer& answer) {
    const auto& names = answer.nodes.empty() ? answer.empty_workers : answer.nodes;
    auto text = fmt::format(fmt::runtime(wording_of(answer.outcome()).headline),
                            names.empty() ? "anything" : analysis::enumerate_some(names)) +
                "\n";
    for (const auto& objection : answer.objections) {
        text += fmt::format("  - {}\n", objection.problem);
        if (!objection.impact.empty()) text += fmt::format("    Users: {}\n", objection.impact);
        if (!objection.remedy.empty()) text += fmt::format("    To do: {}\n", remedy_of(objection));
    }
    if (!answer.objections.empty()) return text;
    for (const auto& effect : answer.effects) text += fmt::format("  - {}\n", effect);
    return text;
}

json::object json_of(const Answer& answer) {
    json::array objections;
    for (const auto& one : answer.objections)
        objections.push_back(json::object{{"answer", name_of(one.outcome)},
                                          {"problem", one.problem},
                                          {"impact", one.impact},
                                          {"remedy", remedy_of(one)},
                                          {"risk", one.risk ? name_of(*one.risk) : ""}});
    return {{"answer", name_of(answer.outcome())},
            {"exit_status", wording_of(answer.outcome()).exit_status},
            {"final", answer.objections.empty() ||
                          std::ranges::any_of(answer.objections, &Objection::is_final)},
            {"nodes", json::value_from(answer.nodes)},
            {"objections", std::move(objections)},
            {"effects", json::value_from(answer.effects)},
            {"text", text_of(answer)}};
}

json::object json_of(const Answer& whole, const std::vector<Part>& plan) {
    auto document = json_of(whole);
    if (!whole.objections.empty()) return document;
    json::array steps;
    std::string text =
        "Restart in this order, and ask again before each step. The nodes of a step may stop "
        "together.\n";
    for (const auto& [cluster, kind, answer, restarts] : plan) {
        if (steps.empty() || plan[steps.size() - 1].cluster != cluster)
            text += fmt::format("\n{}\n", cluster);
        auto& step = steps.emplace_back(json_of(answer)).as_object();
        step["cluster"] = cluster;
        step["tier"] = kind;
        step["restarts"] = json::value_from(restarts);
        text += fmt::format("{:3}. {:10}  {}\n", steps.size(), kind, fmt::join(answer.nodes, " "));
        for (const auto& one : answer.objections)
            text += fmt::format("{:17}{}\n", "", trimmed(one.problem + " " + remedy_of(one)));
    }
    document["steps"] = std::move(steps);
    document["text"] = text;
    return document;
}

}  // namespace druidwatch::stopping
