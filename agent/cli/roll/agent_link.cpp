#include "cli/roll/agent_link.hpp"

#include <boost/json/value_to.hpp>

#include "base/json_fields.hpp"

namespace druidwatch::cli::rolling {
namespace {

/// Boost.JSON throws if a field is missing or has another type.
template <class Read>
auto read_reply(const Reply& reply, Read read)
    -> std::expected<decltype(read(boost::json::value())), std::string> {
    if (!reply) return std::unexpected(reply.error());
    try {
        return read(parse_json(*reply));
    } catch (const std::exception&) {
        return std::unexpected("The answer is not from an agent of this release.");
    }
}

Advice read_advice(const boost::json::value& whole) {
    Advice advice{.answer = std::string(whole.at("answer").as_string()),
                  .is_final = whole.at("final").as_bool(),
                  .text = std::string(whole.at("text").as_string()),
                  .whole = whole};
    for (const auto& objection : whole.at("objections").as_array()) {
        advice.risks.emplace(objection.at("risk").as_string());
        if (!advice.problems.empty()) advice.problems += ' ';
        advice.problems += objection.at("problem").as_string();
    }
    return advice;
}

}  // namespace

std::string AgentLink::in_cluster(const std::string& query) const {
    return state_.cluster.empty() ? query : query + parameter("cluster", state_.cluster);
}

net::Task<Trouble> AgentLink::renew() {
    const auto reply = co_await outside_.post(
        in_cluster("/api/v1/roll?run=" + run_ + parameter("window", window_)));
    auto state = read_reply(
        reply, [](const auto& value) { return boost::json::value_to<stopping::RollState>(value); });
    if (!state) co_return state.error();
    state_ = *std::move(state);
    co_return state_.refusal.empty() ? Trouble() : state_.refusal;
}

net::Task<void> AgentLink::release() {
    // If this fails, the claim expires.
    std::ignore = co_await outside_.post(in_cluster("/api/v1/roll?over=true&run=" + run_));
}

net::Task<Advice> AgentLink::ask(std::string query, std::set<stopping::Risk> accepted) {
    for (const auto risk : accepted) query += parameter("accept", name_of(risk));
    const auto reply = co_await outside_.get("/api/v1/ok-to-stop?" + in_cluster(query));
    const auto advice = read_reply(reply, read_advice);
    co_return advice ? *advice : Advice{.text = advice.error(), .problems = advice.error()};
}

net::Task<Trouble> AgentLink::begin_window(std::string nodes, std::string terms) {
    // The agent may begin the window although its answer gets lost, or Ctrl-C comes first.
    const auto query = in_cluster(nodes);
    open_windows_.insert(query);
    const auto reply = co_await outside_.post("/api/v1/maintenance/begin?" + query + terms);
    const auto id = read_reply(reply, [](const auto& value) {
        return std::string(value.at("windows").at(0).at("id").as_string());
    });
    if (!id) co_return id.error();
    window_ = *id;
    co_return std::nullopt;
}

net::Task<Trouble> AgentLink::end_windows() {
    bool has_failed = false;
    for (const auto& query : std::set(open_windows_)) {
        const auto reply = co_await outside_.post("/api/v1/maintenance/end?" + query);
        has_failed = has_failed || !reply;
        open_windows_.erase(query);
    }
    // The agent also refuses to end a window that has ended by itself.
    if (!has_failed || window_.empty() || has_window_ended()) co_return std::nullopt;
    co_await renew();
    if (has_window_ended()) co_return std::nullopt;
    co_return fmt::format(
        "The window may still be open. To end it: druidwatch maintenance --end {}", window_);
}

}  // namespace druidwatch::cli::rolling
