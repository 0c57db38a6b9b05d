#include "probes/druid/named_query_probe.hpp"

#include <fmt/format.h>

#include "cluster/named_queries/recent_rounds.hpp"
#include "cluster/samples/sampling.hpp"
#include "cluster/samples/virtual_storage.hpp"

namespace druidwatch::probes::druid {

using cluster::QueryTry;

namespace {

/// A round ends after so many failures. A query that times out counts twice, because it adds to a
/// load that may be the cause.
constexpr int most_failures = 3;
constexpr std::size_t most_suspects = 2;

}  // namespace

NamedQueryProbe::NamedQueryProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
                                 config::NamedQuery query)
    : Probe(std::move(context), Tier::broker, query.name),
      dependencies_(std::move(dependencies)),
      query_(std::move(query)),
      poller_(ask_every({query_.interval, query_.interval}, Cadence::phase_of(query_.name),
                        [this](Round& round) { return ask_in_turn(round); })) {}

const cluster::NamedQuery* NamedQueryProbe::known() const {
    const auto& all = dependencies_->view().named_queries;
    const auto found = std::ranges::find(all, query_.name, &cluster::NamedQuery::node);
    return found == all.end() ? nullptr : &*found;
}

std::vector<NamedQueryProbe::Target> NamedQueryProbe::targets_in_order() const {
    const auto& view = dependencies_->view();
    const auto now = loop().now().mono;
    std::vector<Target> targets;
    for (const auto& one : view.brokers) {
        if (takes_sample_queries(one, now)) targets.push_back({one.node, one.url, one.group()});
    }
    const auto add_entry_points = [&](const auto& nodes) {
        for (const auto& one : nodes) {
            if (one.query.current(now)) targets.push_back({one.node, one.url});
        }
    };
    if (view.brokers.empty()) add_entry_points(view.routers);
    if (view.brokers.empty()) add_entry_points(view.balancers);
    std::set<std::string_view> suspects;
    const cluster::RecentRounds recent(view, *known());
    if (!recent.all().empty() && recent.all().front().has_right_answer) {
        for (const auto* one : recent.all().front().failures | std::views::take(most_suspects))
            suspects.insert(one->node);
    }
    for (auto& one : targets) one.is_suspect = suspects.contains(one.node);
    std::ranges::sort(targets, {}, [&](const Target& one) {
        return std::tuple(!one.is_suspect, one.node <= last_in_turn_, std::string_view(one.node));
    });
    return targets;
}

/// The agent does not parse SQL. So each data source counts whose name is in the text.
bool NamedQueryProbe::may_need_virtual_storage() const {
    const auto& view = dependencies_->view();
    const auto on_disk = servers_on_disk(view, loop().now().mono);
    if (on_disk.are_all) return false;
    auto used =
        view.data->sources | std::views::keys |
        std::views::filter([&](const std::string& name) { return query_.sql.contains(name); });
    return used.empty() || std::ranges::any_of(used, [&](const std::string& name) {
               return !on_disk.have_all_of(name, *view.data);
           });
}

net::Task<void> NamedQueryProbe::ask_in_turn(Round& round) {
    cluster::Observation<cluster::QueryRound> seen{.asked = loop().now()};
    if (!known() || seen.asked.mono < paused_until_) co_return;
    auto targets = targets_in_order();
    const bool is_early = seen.asked.mono < waits_for_properties_until_;
    if (targets.empty() ||
        (is_early && (are_properties_awaited(dependencies_->view()) || may_need_virtual_storage())))
        co_return poller_.ask_again_within(is_early ? 100ms : 1s);
    if (may_need_virtual_storage()) {
        seen.answer->tries.push_back(
            {.outcome = QueryTry::Outcome::unusable,
             .error = "not sent, because it may reach a Historical with virtual storage",
             .node = targets.front().node});
    } else {
        seen.answer = co_await ask_until_decided(std::move(targets));
    }
    if (seen.answer->tries.empty()) co_return poller_.ask_again_within(5s);
    seen.answered = loop().now();
    report(checks::named_query, round, seen);
    if (known()) plan_next_round(*seen.answer);
}

net::Task<cluster::QueryRound> NamedQueryProbe::ask_until_decided(std::vector<Target> targets) {
    cluster::QueryRound round;
    std::set<std::string> groups_without_data;
    int failures = 0;
    for (const auto& target : targets) {
        if (groups_without_data.contains(target.group)) continue;
        const auto one = co_await ask(target);
        if (!known()) break;
        if (!one) continue;
        round.tries.push_back(*one);
        if (!target.is_suspect) last_in_turn_ = target.node;
        if (one->outcome == QueryTry::Outcome::right) {
            if (!target.is_suspect) break;
        } else if (!known()->counts(target.group)) {
            groups_without_data.insert(target.group);
        } else if (!target.is_suspect) {
            failures += one->outcome == QueryTry::Outcome::times_out ? 2 : 1;
        }
        if (failures >= most_failures) break;
    }
    co_return round;
}

net::Task<std::optional<QueryTry>> NamedQueryProbe::ask(Target target) {
    const auto gate = dependencies_->gates.of(target.url);
    auto what = checks::named_query.request;
    what.sql = query_.sql;
    what.named_query = &query_;
    // Druid's own error says more than a timeout of the agent.
    SendOptions options{.timeout = query_.timeout + timeout()};
    const auto went = co_await gate->send(dependencies_->caller, what, std::move(options));
    if (!went) co_return std::nullopt;
    QueryTry one{QueryTry::Outcome::fails};
    if (went->response) {
        one =
            cluster::parse_named_query(query_.expect, went->response->status, went->response->body);
    } else if (const auto& failure = went->response.error();
               failure.reason == Reason::refused ||
               loop().may_have_missed(failure, went->asked.mono, went->answered.mono)) {
        co_return std::nullopt;
    } else if (failure.reason == Reason::too_large && failure.http_status != 0) {
        one = cluster::parse_named_query(query_.expect, failure.http_status, "");
    } else if (failure.reason == Reason::too_large) {
        one = {QueryTry::Outcome::unusable,
               fmt::format("the answer has more than {} KiB: add a LIMIT", what.max_body >> 10)};
    } else if (failure.reason == Reason::timed_out) {
        one = {QueryTry::Outcome::times_out, "no answer in time"};
    } else {
        one.error = failure.answer.empty() ? std::string(name_of(failure.reason)) : failure.answer;
    }
    one.node = std::move(target.node);
    one.group = std::move(target.group);
    one.took = std::chrono::round<milliseconds>(went->answered.mono - went->asked.mono);
    co_return one;
}

/// After a failure, the next rounds show whether it lasts, or comes and goes.
void NamedQueryProbe::plan_next_round(const cluster::QueryRound& last) {
    const auto& query = *known();
    const cluster::RecentRounds recent(dependencies_->view(), query);
    const auto is_mistake = [&](const auto& one) { return recent.is_mistake(one); };
    if (recent.all().size() == recent.most && std::ranges::all_of(recent.all(), is_mistake)) {
        paused_until_ = loop().in(query.after_mistake - query_.interval);
    } else if (recent.has_failed_lately()) {
        milliseconds spent{};
        for (const auto& one : last.tries) spent += one.took;
        poller_.ask_again_within(
            std::max<milliseconds>({query.after_failure, query_.interval / 6, 2 * spent}));
    }
}

}  // namespace druidwatch::probes::druid
