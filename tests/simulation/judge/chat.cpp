#include "simulation/judge/chat.hpp"

#include <boost/json.hpp>
#include <fmt/ranges.h>

namespace druidwatch::simulation {

///     {"text": "*[FIRING] production: No Broker serves.*\n...The incident began at ..."}
void Chat::take(std::string_view body, Time now) {
    const std::string text(boost::json::parse(body).at("text").as_string());
    report_.tell(now, "    chat: " + text);
    const auto& word = first_words_.emplace_back(text.substr(2, text.find(']') - 2));
    if (text.contains("The incident began"))
        has_open_incident_ = word == "FIRING" || word == "UPDATE" || word == "REMINDER";
    if (word == "RESOLVED" && !text.contains("] druidwatch:")) all_clear_at_ = now;
}

void Chat::step(const watch::ClusterSnapshot* seen, Time now) {
    const auto pages = [](const alerting::Alert& alert) {
        return is_sent_as_firing(alert) && alert.is_violated() &&
               alert.severity == invariants::Severity::critical;
    };
    if (!seen || std::ranges::count(seen->recorded_states(), history::PartState::broken) == 0)
        whole_at_ = now;
    // Messages follow the agent's knowledge once a second.
    if (const auto sent = std::exchange(all_clear_at_, {}); sent && *sent - whole_at_ > 1500ms)
        report_.complain(now, "the chat gets an all-clear while a part is broken");
    if (!seen || has_open_incident_ || none_of(seen->alerts, pages)) told_at_ = now;
    // An alert waits up to 30 s for a pending cause.
    if (now - told_at_ > 38s) report_.complain(now, "the chat is not told of a critical fault");
}

std::string Chat::summary() const {
    return first_words_.empty() ? "no message" : fmt::format("{}", fmt::join(first_words_, ", "));
}

}  // namespace druidwatch::simulation
