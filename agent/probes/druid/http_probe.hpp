#pragma once

#include "cluster/changes/known_settings.hpp"
#include "cluster/druid/druid_view.hpp"
#include "cluster/ingestion/arrival_schedule.hpp"
#include "probes/druid/special_requests.hpp"
#include "probes/gate/gates.hpp"
#include "probes/probe.hpp"

namespace druidwatch::probes::druid {

class SamplePlan;

/// Parses the Brokers' answers from `sys.servers`, and remembers the last one. In a large cluster,
/// hundreds of Brokers send the same thousand rows.
class LastServerList {
  public:
    Result<cluster::ServersSeen> parse(const net::HttpResponse& response);

  private:
    net::HttpResponse response_;
    Result<cluster::ServersSeen> servers_;
};

/// What the HTTP probes of one cluster share. The functions say what the agent knows now.
struct Dependencies {
    Gates& gates;
    Caller caller;
    /// By the newest answers, even if they are old because the agent is late.
    std::function<bool(cluster::Role)> is_led{};
    std::function<bool()> is_any_missing{};  ///< a process of Druid has stopped answering lately
    /// The check about the data that this master should get now; else nullptr.
    std::function<const cluster::CheckInfo*(const std::string& node)> due_data_check =
        [](const auto&) { return nullptr; };
    /// The same by `cluster::due_check_of_sizes`.
    std::function<const cluster::CheckInfo*(const std::string& node)> due_check_of_sizes =
        [](const auto&) { return nullptr; };
    /// See `cluster::due_arrival_requests`.
    std::function<std::vector<cluster::ArrivalRequest>()> due_arrival_requests = [] {
        return std::vector<cluster::ArrivalRequest>();
    };
    std::function<bool()> had_workers = [] { return false; };
    std::function<bool()> has_lost_primary = [] { return false; };
    /// See `IngestionState::next_round`. Empty: no supervisor is asked.
    std::function<std::vector<cluster::IngestionState::Request>(const std::string& last_asked)>
        next_supervisors{};
    bool lists_processes = false;        ///< the leading Coordinator is asked for them
    bool lists_through_routers = false;  ///< so are the Routers, while the agent reaches no leader
    std::vector<std::string> data_sources{};  ///< as the file names them; empty: none is queried
    bool has_named_queries = false;
    /// For `check`: the leading Coordinator counts its segments once, and that proves its work,
    /// too.
    bool counts_once = false;
    /// See `cluster::is_last_run_current`.
    std::function<bool(const std::string& node)> is_last_run_current = [](const auto&) {
        return false;
    };
    /// Don't keep a reference into the view across a request: discovery may remove the node.
    std::function<const cluster::DruidView&()> view{};
    std::shared_ptr<SamplePlan> samples{};  ///< nullptr: no sample queries
    /// nullptr for a command, which ends before anything could change.
    std::shared_ptr<cluster::KnownSettings> known_settings{};
    LastServerList last_server_list{};

    bool queries_data() const { return view && (samples || !data_sources.empty()); }
};

/// Runs the table of checks of one node over HTTP. A kind of node needs a class of its own only for
/// checks that depend on earlier answers.
class HttpProbe : public Probe {
  public:
    template <class Node>
    HttpProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies, const Node& node)
        : HttpProbe(std::move(context), std::move(dependencies), Node::kind, node) {
        answer_about_own_failures_ = [](std::string label,
                                        cluster::Observation<cluster::OwnFailures> seen) {
            return cluster::Answer(checks::own_failures<Node>, std::move(label), std::move(seen));
        };
        if constexpr (requires { node.clock; }) {
            answer_about_clock_ = [](std::string label,
                                     cluster::Observation<cluster::ClockOffset> seen) {
                return cluster::Answer(checks::clock<Node>, std::move(label), std::move(seen));
            };
        }
        if constexpr (!Node::kind.is_proxy) {
            poll_new_connections(checks::new_connection<Node>);
            poll_own_settings<Node>();
        }
        for_each_check(cluster::checks_of<Node>, [this](const auto& check) {
            if (check.may_block() && blocking_interval_ == 0ms)
                blocking_interval_ = interval_of(check).interval;
            if (check.schedule == cluster::Schedule::always)
                poll(check, [this, &check](Round& round) { return run(check, round); });
        });
    }

    /// Runs the liveness checks at once.
    void ask_now(cluster::Trigger trigger = cluster::Trigger::poll);

  protected:
    /// Calls `ask` in the interval of the check.
    Poller& poll(const cluster::CheckInfo& check, Poller::Ask ask);

    /// Sends the request of the check, and reports the parsed answer.
    template <class Node, class T>
    net::Task<void> run(const cluster::Check<Node, T>& check, Round& round) {
        if (auto seen = co_await ask(check)) report(check, round, *std::move(seen));
    }

    /// Sends the request of the check, and parses the answer. nullopt if the gate refuses.
    template <class Node, class T>
    net::Task<std::optional<cluster::Observation<T>>> ask(const cluster::Check<Node, T>& check) {
        if (check.kind != cluster::RequestKind::special) return ask_once(check);
        return special_.ask<cluster::Observation<T>>(
            check, {}, [this, &check](Form form) { return ask_in(form, check); });
    }

    /// The gate refuses only a check that may block. The probe then runs these checks again as soon
    /// as the gate allows it, because their next round may be an hour away.
    net::Task<Passage> send(const cluster::CheckInfo& check) {
        return send(check.request, timeout());
    }
    net::Task<Passage> send(cluster::CheckRequest what, milliseconds within);

    void run_blocking_checks_now();
    /// Closes the kept connections, so that the next request opens a new one.
    void reconnect();

    /// For a check of settings: whether it has no answer from this process and this interval.
    template <class Node, class T>
    bool is_outdated(const cluster::Check<Node, T>& check, const Node& node) const {
        const auto now = loop().now().mono;
        return !check.of(node)->current(now, node.ready.timeline().since_restart() &
                                                 cluster::Epoch(now - interval_of(check).interval));
    }

    SpecialRequests& special() { return special_; }
    Gate& gate() const { return *gate_; }
    Dependencies& dependencies() const { return *dependencies_; }

  private:
    HttpProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
              const cluster::NodeKind& kind, const cluster::Process& node);

    template <class Node, class T>
    net::Task<std::optional<cluster::Observation<T>>> ask_once(
        const cluster::Check<Node, T>& check) {
        auto went = co_await send(check);
        if (!went) co_return std::nullopt;
        co_return observe(*std::move(went), check.parse);
    }
    net::Task<std::optional<cluster::Observation<cluster::ServersSeen>>> ask_once(
        const cluster::Check<cluster::Broker, cluster::ServersSeen>& check);

    template <class Node, class T>
    net::Task<std::optional<Reply<cluster::Observation<T>>>> ask_in(
        Form form, const cluster::Check<Node, T>& check) {
        const bool is_plain = form == Form::plain;
        auto went = co_await send(is_plain ? check.plain_request : check.request, timeout());
        if (!went) co_return std::nullopt;
        Reply<cluster::Observation<T>> reply{
            observe(*std::move(went), is_plain ? check.parse_plain : check.parse)};
        if (reply.result.answer) co_return reply;
        const auto& failure = reply.result.answer.error();
        // Behind a load balancer, Routers answer 404 for the readiness of a Broker.
        reply.kind =
            is_proxy_ && failure.http_status == 404 ? ReplyKind::explained : kind_of(failure);
        reply.error = failure.answer;
        reply.is_more_exact = failure.reason == Reason::not_allowed;
        co_return reply;
    }

    template <class Node>
    void poll_new_connections(const cluster::Check<Node, bool>& check) {
        if (!keeps_connections() || dependencies_->caller.is_command) return;
        new_connections_ = &ask_every(check, [this, &check](Round& round) -> net::Task<void> {
            if (auto went = co_await send_on_new_connection(check.request))
                report(check, round, observe(*std::move(went), check.parse));
        });
    }
    /// nullopt while the node does not answer on the kept connection either.
    net::Task<std::optional<HttpExchange>> send_on_new_connection(cluster::CheckRequest what);

    template <class Node>
    void poll_own_settings() {
        if (!dependencies_->known_settings) return;
        own_settings_ =
            &ask_every(checks::process_version<Node>, [this](Round& round) -> net::Task<void> {
                if (!may_ask_own_settings()) co_return;
                for (const auto* check :
                     {&checks::process_version<Node>, &checks::process_properties<Node>}) {
                    auto seen = observe(*co_await send(*check), check->parse);
                    if (!seen.answer && seen.answer.error().reason != Reason::not_allowed)
                        own_settings_->ask_again_within(4min);
                    report(*check, round, std::move(seen));
                }
            });
    }
    bool may_ask_own_settings();
    /// Call it with each result of a liveness check.
    void notice_new_process(const Result<net::HttpResponse>& response);

    void tell_own_failures();
    void tell_clock(const HttpExchange& went);
    void on_start() override;
    void on_stop() override;
    bool keeps_connections() const { return dependencies_->caller.sender == Sender::poll; }
    void watch_for_pauses(const Result<net::HttpResponse>& response, Monotonic now);
    void look_at_gate();
    void look_at_gate_later();

    std::shared_ptr<Dependencies> dependencies_;
    std::shared_ptr<Gate> gate_;
    bool is_proxy_;
    milliseconds blocking_interval_{};       ///< of its first check that may block
    std::unique_ptr<net::Timer> next_look_;  ///< set while a refused check waits for the gate
    milliseconds interval_after_pause_{};    ///< of the liveness checks
    Monotonic may_pause_until_{};
    bool is_alive_ = false;  ///< it has answered the last liveness check
    Poller* new_connections_ = nullptr;
    Poller* own_settings_ = nullptr;
    Monotonic own_settings_asked_{};
    /// Set while the node is away: so long after `own_settings_asked_`, it may be asked again.
    std::optional<milliseconds> own_settings_pause_;
    std::vector<Poller*> liveness_pollers_;
    std::vector<Poller*> blocking_pollers_;
    SpecialRequests special_{loop(), [this] { tell_own_failures(); }};
    cluster::Answer (*answer_about_own_failures_)(
        std::string, cluster::Observation<cluster::OwnFailures>) = nullptr;
    Poller* own_failures_ = nullptr;  ///< after the first one
    /// nullptr if the clock of this kind of node does not matter.
    cluster::Answer (*answer_about_clock_)(std::string,
                                           cluster::Observation<cluster::ClockOffset>) = nullptr;
    cluster::ClockOffset told_clock_{};
    Monotonic repeat_clock_at_{};
};

}  // namespace druidwatch::probes::druid
