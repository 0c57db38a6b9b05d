#pragma once

#include "cluster/druid/druid_view.hpp"
#include "probes/gate/gates.hpp"
#include "probes/probe.hpp"

namespace druidwatch::probes::druid {

class SamplePlan;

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
    std::function<bool()> had_workers = [] { return false; };
    std::function<bool()> has_lost_primary = [] { return false; };
    /// See `IngestionState::next_round`. Empty: no supervisor is asked.
    std::function<std::vector<cluster::IngestionState::Question>(const std::string& last_asked)>
        next_supervisors{};
    bool lists_processes = false;        ///< the leading Coordinator is asked for them
    bool lists_through_routers = false;  ///< so are the Routers, while the agent reaches no leader
    std::vector<std::string> data_sources{};  ///< as the file names them; empty: none is queried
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

    bool queries_data() const { return view && (samples || !data_sources.empty()); }
};

/// Runs the table of checks of one node over HTTP. A kind of node needs a class of its own only for
/// checks that depend on earlier answers.
class HttpProbe : public Probe {
  public:
    template <class Node>
    HttpProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies, const Node& node)
        : HttpProbe(std::move(context), std::move(dependencies), Node::kind, node) {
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
        if (auto went = co_await send(check))
            report(check, round, observe(*std::move(went), check.parse));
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
    /// This probe's node; nullptr if discovery has removed it.
    template <class Node>
    const Node* find_in(const std::list<Node>& nodes) const {
        const auto found = std::ranges::find(nodes, target(), &Node::node);
        return found == nodes.end() ? nullptr : &*found;
    }

    /// For a check of settings: whether it has no answer from this process and this interval.
    template <class Node, class T>
    bool is_outdated(const cluster::Check<Node, T>& check, const Node& node) const {
        const auto now = loop().now().mono;
        return !check.of(node)->current(now, node.ready.timeline().since_restart() &
                                                 cluster::Epoch(now - interval_of(check).interval));
    }

    Gate& gate() const { return *gate_; }
    Dependencies& dependencies() const { return *dependencies_; }

  private:
    HttpProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
              const cluster::NodeKind& kind, const cluster::Process& node);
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
    std::vector<Poller*> liveness_pollers_;
    std::vector<Poller*> blocking_pollers_;
};

}  // namespace druidwatch::probes::druid
