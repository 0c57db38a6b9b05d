#include "probes/gate/gate.hpp"

#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "base/endpoint.hpp"
#include "base/text.hpp"
#include "cluster/druid/data_queries.hpp"
#include "cluster/druid/master.hpp"
#include "cluster/named_queries/query_round.hpp"
#include "probes/gate/gates.hpp"
#include "probes/http_login_pause.hpp"

namespace druidwatch::probes {

using cluster::CheckRequest;
using cluster::Cost;

namespace {

constexpr std::string_view sql_path = "/druid/v2/sql";

/// As in `attempted_by`.
std::string name_of_request(const CheckRequest& what) {
    if (!what.sql.empty()) return fmt::format("POST {}", sql_path);
    return fmt::format("{} {}", what.native_query.empty() ? "GET" : "POST", what.path);
}

/// Whether Druid has answered a query of a system table with:
///
///     400 {"errorMessage":"Cannot query table(s) [sys.servers] with SQL engine [msq-dart]"}
bool wants_native_engine(const Passage& went) {
    return went && went->response && went->response->status == 400 &&
           went->response->body.contains("with SQL engine");
}

}  // namespace

std::string_view describe(Refusal refusal) {
    switch (refusal) {
        case Refusal::no_quorum:
            return "it is not proved that ZooKeeper has a quorum";
        case Refusal::unheard:
            return "the node has not answered a quick request yet";
        case Refusal::busy:
            return "the node is slow with an earlier request";
        case Refusal::not_polling:
            return "the Coordinator lists no duties";
        case Refusal::no_run_yet:
            return "the Coordinator has not begun to run its duties";
        case Refusal::count_is_open:
            return "an earlier run of this command got no answer to this request";
    }
    std::unreachable();
}

Gate::Gate(Gates& gates, std::string url)
    : gates_(gates), url_(std::move(url)), scheme_(gates.loop()) {}

net::Task<Passage> Gate::send(Caller& caller, CheckRequest what, SendOptions options) {
    if (what.cost == Cost::query_of_data || what.cost == Cost::query_of_samples ||
        what.cost == Cost::further_query || what.cost == Cost::named_query)
        return send_query_of_data(caller, what, std::move(options));
    if (what.cost != Cost::from_memory) return send_blocking(caller, what, std::move(options));
    return send_quick(caller, what, std::move(options));
}

net::Task<Passage> Gate::send_quick(Caller& caller, CheckRequest what, SendOptions options) {
    if (!what.sql.empty() && !queries_) queries_ = std::make_unique<QueryLimiter>(gates_.loop());
    // The failure of a further connection says nothing about the kept one.
    const bool is_liveness = !what.needs_login && !(options.new_connection && is_watched_);
    auto request = request_for(caller, what, std::move(options));
    auto paused = pause_of_login(caller, what, request);
    if (paused && what.needs_login) co_return *std::move(paused);
    // A proxy wants a login for a liveness check, too. A node that is down must still be noticed.
    if (paused)
        request.credentials =
            std::make_shared<net::HttpCredentials>(caller.credentials->without_login());

    auto& client = client_for(caller.sender, what.cost);
    auto sending = what.sql.empty() ? exchange(gates_.loop(), client, std::move(request))
                                    : queries_->ask(client, std::move(request));
    auto went = co_await std::move(sending);
    if (!paused) note_answer_to_login(caller, what, went);
    if (what.path == cluster::properties_request.path && went.response)
        caller.query_timeout.note_limit(cluster::longest_timeout_in_properties(went.response->body),
                                        went.answered.mono);
    if (is_liveness) {
        if (went.response) {
            scheme_.note_answer(went.answered.mono);
        } else if (!caller.credentials || caller.credentials->proxies.for_url(url_).empty()) {
            co_await scheme_.explain(url_, went.response.error());
        }
        note_liveness(caller.sender, went.response.has_value());
    }
    co_return went;
}

net::HttpRequest Gate::request_for(const Caller& caller, const CheckRequest& what,
                                   SendOptions options) {
    const bool is_poll = caller.sender == Sender::poll;
    net::HttpRequest request{.url = concatenate(url_, what.sql.empty() ? what.path : sql_path),
                             .deadline = gates_.loop().with_own_delay(options.timeout),
                             .max_body = what.max_body,
                             .new_connection = options.new_connection || !is_poll,
                             .credentials = caller.credentials,
                             .is_poll = is_poll,
                             .waits_for_token = caller.is_command,
                             .take_body = std::move(options.take_body)};
    if (what.sql.empty() && what.native_query.empty()) return request;
    request.method = "POST";
    request.content_type = "application/json";
    if (what.sql.empty()) {
        const auto id = gates_.next_query_id();
        const auto now = gates_.loop().now().mono;
        const auto priority =
            now < has_users_priority_until_ ? cluster::Priority::of_users : cluster::Priority::low;
        request.body = what.is_plain ? cluster::with_id(what.native_query, id)
                                     : cluster::with_limits(what.native_query, id,
                                                            caller.query_timeout.at(now), priority);
        return request;
    }
    if (const auto* query = what.named_query) {
        request.body = cluster::body_of_named_query(
            *query, gates_.next_query_id(),
            caller.query_timeout.limited(query->timeout, gates_.loop().now().mono),
            caller.names_native_engine);
        return request;
    }
    // Queries that wait in another engine say nothing about this one.
    if (caller.names_native_engine && !std::exchange(names_native_engine_, true) && queries_)
        queries_->forget_open();
    // With druid.auth.authorizeQueryContextParams, `engine` needs a permission. So it is sent only
    // where it is needed. `sqlQueryId` needs none (AuthConfig.java).
    request.body =
        fmt::format(R"({{"query":"{}","context":{{"sqlQueryId":"{}"{}}}}})", what.sql,
                    gates_.next_query_id(), names_native_engine_ ? R"(,"engine":"native")" : "");
    return request;
}

net::HttpClient& Gate::client_for(Sender sender, Cost cost) {
    if (sender == Sender::on_demand) return gates_.on_demand_;
    return cost == Cost::from_memory ? gates_.quick_polls_ : gates_.blocking_polls_;
}

std::string Gate::node() const { return address_of_url(url_); }

HttpExchange Gate::as_failure(Refusal refusal, const CheckRequest& what) const {
    const auto now = gates_.loop().now();
    return {name_of_request(what), now, now,
            std::unexpected(Failure{Reason::exhausted, name_of_request(what), node(),
                                    fmt::format("not sent, because {}", describe(refusal))})};
}

/// Only the polls show an interruption. A visitor of `/probe` can choose any timeout.
void Gate::note_liveness(Sender sender, bool answers) {
    has_answered_ |= answers;
    if (sender != Sender::poll || std::exchange(answers_polls_, answers) || !answers) return;
    if (blocking_) blocking_->note_interruption();
    for (auto& limiter : data_queries_ | std::views::values) limiter.note_interruption();
    if (named_queries_) named_queries_->note_interruption();
    // Behind a load balancer, this answer and the open queries may be of different processes.
    if (queries_ && is_watched_) queries_->forget_open();
}

void Gate::note_new_term() {
    if (blocking_) blocking_->note_interruption();
}

// Refused logins

/// The login at this node, and the login for this request. The first name pauses all requests after
/// a wrong password. The second one is for a node that refuses only some requests, such as a Router
/// whose Brokers don't know the user. A liveness check says nothing about the other requests.
std::array<std::string, 2> Gate::login_names(const Caller& caller, const CheckRequest& what) const {
    auto at_node = fmt::format("{} at {}", caller.cluster, url_);
    auto of_request = fmt::format("{}: {}", at_node, what.sql.empty() ? what.path : what.sql);
    return {what.needs_login ? std::move(at_node) : of_request, of_request};
}

std::optional<HttpExchange> Gate::pause_of_login(const Caller& caller, const CheckRequest& what,
                                                 const net::HttpRequest& request) const {
    if (!caller.credentials || !caller.credentials->has_login() || !caller.logins->is_any_failing())
        return {};
    for (const auto& name : login_names(caller, what)) {
        if (auto paused = paused_login(*caller.logins, name, request, gates_.loop().now()))
            return paused;
    }
    return {};
}

void Gate::note_answer_to_login(const Caller& caller, const CheckRequest& what,
                                const HttpExchange& went) const {
    if (!caller.credentials || !caller.credentials->has_login()) return;
    if (!is_unauthorized(went) && !caller.logins->is_any_failing()) return;
    for (const auto& name : login_names(caller, what)) note_login(*caller.logins, name, went);
}

// Queries of data

/// The agent does not read the properties of tasks, and may not read those of other processes. So
/// it also learns their limit from an error.
net::Task<Passage> Gate::send_query_of_data(Caller& caller, CheckRequest what,
                                            SendOptions options) {
    auto went = co_await send_query_once(caller, what, options);
    const auto* error =
        went && went->response && went->response->status >= 400 ? &went->response->body : nullptr;
    if (error && caller.query_timeout.note_limit(cluster::longest_timeout_in_error(*error),
                                                 went->answered.mono))
        went = co_await send_query_once(caller, what, options);
    co_return went;
}

net::Task<Passage> Gate::send_query_once(const Caller& caller, CheckRequest what,
                                         SendOptions options) {
    if (what.named_query) co_return co_await send_named_query(caller, what, std::move(options));
    auto& limiter = data_queries_.try_emplace(what.cost, gates_.loop()).first->second;
    const auto turn =
        co_await limiter.wait_for_turn(caller.sender, gates_.loop().in(options.timeout));
    if (turn) co_await limiter.wait_for_place();
    if (!turn || !limiter.allows(caller.sender, what.cost)) {
        auto hanging = limiter.hanging(name_of_request(what));
        co_return hanging ? Passage(*std::move(hanging)) : std::unexpected(Refusal::busy);
    }
    const auto interval = options.interval;
    auto request = request_for(caller, what, std::move(options));
    if (auto paused = pause_of_login(caller, what, request)) co_return *std::move(paused);
    auto went = co_await limiter.send(caller.sender, client_for(caller.sender, what.cost),
                                      std::move(request), what.cost, interval);
    note_answer_to_login(caller, what, went);
    if (went.response && went.response->status == 504) limiter.note_timeout_in_druid();
    if (went.response ? went.response->status == 504
                      : went.response.error().reason == Reason::timed_out)
        has_users_priority_until_ = gates_.loop().in(5min);
    co_return went;
}

net::Task<Passage> Gate::send_named_query(const Caller& caller, CheckRequest what,
                                          SendOptions options) {
    if (!named_queries_) named_queries_ = std::make_unique<NamedQueryLimiter>(gates_.loop());
    // After a reload with another text, a request that hangs says nothing about the query.
    const auto query = fmt::format("{} {} {}", caller.cluster, what.named_query->name, what.sql);
    // Within this time, a similar query that gets a 504 gives its place back.
    const auto deadline =
        gates_.loop().in(options.timeout + BlockingRequestPolicy::taken_after_timeout);
    if (!co_await named_queries_->wait_for_place(query, what.named_query->is_critical, deadline)) {
        auto hanging = named_queries_->hanging(query);
        co_return hanging ? Passage(*std::move(hanging)) : std::unexpected(Refusal::busy);
    }
    auto request = request_for(caller, what, std::move(options));
    if (auto paused = pause_of_login(caller, what, request)) co_return *std::move(paused);
    auto went = co_await named_queries_->send(query, client_for(caller.sender, what.cost),
                                              std::move(request));
    note_answer_to_login(caller, what, went);
    co_return went;
}

// Requests that may block

std::optional<Refusal> Gate::refusal_of_blocking(const Caller& caller, Cost cost) {
    if (!has_answered_) return Refusal::unheard;
    if (blocking_ && !blocking_->allows(caller.sender, cost)) return Refusal::busy;
    if (!caller.has_quorum()) return Refusal::no_quorum;
    return {};
}

net::Task<Passage> Gate::send_blocking(Caller& caller, CheckRequest what, SendOptions options) {
    if (!blocking_) blocking_ = std::make_unique<BlockingRequestLimiter>(gates_.loop());
    // One turn for the proof and the count, so that no time passes between them.
    const auto turn =
        co_await blocking_->wait_for_turn(caller.sender, gates_.loop().in(options.timeout));
    if (const auto refusal = turn ? refusal_of_blocking(caller, what.cost) : Refusal::busy)
        co_return hanging_or(*refusal, what);
    if (what.precondition == cluster::Precondition::polls_segments) {
        if (auto objection = co_await objection_to_count(caller, options))
            co_return *std::move(objection);
    }
    auto went = co_await send_in_turn(caller, what, options);
    if (!what.sql.empty() && wants_native_engine(went) &&
        !std::exchange(caller.names_native_engine, true))
        went = co_await send_in_turn(caller, what, options);
    co_return went;
}

net::Task<Passage> Gate::send_in_turn(const Caller& caller, CheckRequest what,
                                      SendOptions options) {
    if (const auto refusal = refusal_of_blocking(caller, what.cost))
        co_return hanging_or(*refusal, what);
    const auto key = key_if_left_open(what.cost);
    if (gates_.open_counts_.holds_back(key, gates_.loop().now().mono))
        co_return std::unexpected(Refusal::count_is_open);
    const auto interval = options.interval;
    auto request = request_for(caller, what, std::move(options));
    if (auto paused = pause_of_login(caller, what, request)) co_return *std::move(paused);
    auto went = co_await blocking_->send(caller.sender, client_for(caller.sender, what.cost),
                                         std::move(request), what.cost, interval);
    note_answer_to_login(caller, what, went);
    if (went.response) gates_.open_counts_.note_answer(key);
    co_return went;
}

/// A count also hangs if the request for its proof does.
Passage Gate::hanging_or(Refusal refusal, const CheckRequest& what) const {
    auto hanging = blocking_->hanging(name_of_request(what));
    if (!hanging && what.precondition == cluster::Precondition::polls_segments)
        hanging = blocking_->hanging(name_of_request(cluster::checks::duties.request));
    return hanging ? Passage(*std::move(hanging)) : std::unexpected(refusal);
}

std::optional<HttpExchange> Gate::hanging_poll(std::string_view path) const {
    if (!blocking_) return {};
    const auto longer_than_a_slow_answer = gates_.loop().in(-5s);
    for (const auto& one : blocking_->open()) {
        if (one->sender == Sender::poll && one->asked < longer_than_a_slow_answer &&
            one->cost == Cost::may_block && one->what.contains(path) &&
            !one->what.ends_with("/leader"))
            return blocking_->hanging(one->what);
    }
    return {};
}

bool Gate::is_any_open() {
    return (blocking_ && !blocking_->open().empty()) ||
           std::ranges::any_of(data_queries_,
                               [](auto& one) { return !one.second.open().empty(); }) ||
           (named_queries_ && !named_queries_->open().empty()) ||
           (queries_ && queries_->is_any_open());
}

bool Gate::has_new_request_open(milliseconds within) {
    const auto since = gates_.loop().in(-within);
    const auto has_one = [&](auto& limiter) {
        return !limiter.open().empty() && limiter.open().back()->asked > since;
    };
    return (blocking_ && has_one(*blocking_)) ||
           std::ranges::any_of(data_queries_ | std::views::values, has_one) ||
           (named_queries_ && has_one(*named_queries_)) || (queries_ && has_one(*queries_));
}

std::string Gate::key_if_left_open(Cost cost) const {
    if (cost == Cost::tests_store) return url_ + "#store";
    return cost == Cost::grows_with_data ? url_ : "";
}

/// A command may also end while a request is on its way.
void Gate::note_left_open(OpenCounts& counts) {
    if (!blocking_) return;
    const auto now = gates_.loop().now().mono;
    for (const auto& one : blocking_->open()) {
        const auto key = key_if_left_open(one->cost);
        if (!key.empty() && now - one->asked > 1s) counts.note_left_open(key, now);
    }
}

// Connections

void Gate::watch_connection(std::function<void()> on_lost) {
    is_watched_ = true;
    gates_.quick_polls_.watch_connection(url_, [on_lost = std::move(on_lost)](net::Loss loss) {
        if (loss == net::Loss::unexpected) on_lost();
    });
}

void Gate::close_connections() {
    is_watched_ = false;
    gates_.quick_polls_.forget(url_);
    gates_.blocking_polls_.forget(url_);
}

}  // namespace druidwatch::probes
