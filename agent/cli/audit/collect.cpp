#include "cli/audit/collect.hpp"

#include <set>

#include "cli/audit/processes.hpp"
#include "cluster/changes/process_settings.hpp"
#include "cluster/druid/answers.hpp"
#include "cluster/druid/balancer.hpp"
#include "cluster/druid/properties.hpp"
#include "watch/druid_caller.hpp"

namespace druidwatch::cli::auditing {

/// One answer of `/status/properties`. If this type is in the unnamed namespace, GCC 16.2 crashes
/// in the coroutine `Gate::ask`.
struct BothViews {
    cluster::DruidProperties known;
    cluster::SettingList all;
};

namespace {

/// How many requests go through a balancer. A balancer that takes turns needs one request per
/// Broker. If it picks one of two Brokers at random, 16 requests miss one of them in 1 of 32,768
/// audits.
constexpr std::size_t requests_per_broker = 8;
constexpr std::size_t most_requests = 64;

Result<BothViews> parse_both(int status, std::string_view body) {
    auto known = cluster::parse_properties(status, body);
    if (!known) return std::unexpected(known.error());
    const auto all = cluster::parse_process_properties(status, body);
    return BothViews{*std::move(known), all ? all->settings : cluster::SettingList()};
}

/// Asks the processes and balancers of one cluster, and calls `finished` when all have answered.
class Inquiry {
  public:
    Inquiry(probes::Gates& gates, probes::Caller caller, const cluster::ClusterView& view,
            Instant taken, bool tls, milliseconds timeout)
        : gates_(gates),
          loop_(gates.loop()),
          caller_(std::move(caller)),
          view_(view),
          taken_(taken),
          tls_(tls),
          timeout_(timeout) {}

    net::Task<void> run(std::function<void()> finished) {
        const auto listed = co_await ask_listing();
        for (auto& process : known_processes(view_, listed, tls_, taken_.mono)) {
            answers_.processes.push_back({.process = std::move(process)});
        }
        for (const auto& balancer : view_.druid->balancers) {
            answers_.balancers.push_back({.node = balancer.node});
        }
        left_ = answers_.processes.size() + answers_.balancers.size();
        finished_ = std::move(finished);
        if (left_ == 0) finished_();
        for (auto& process : answers_.processes) loop_.spawn(ask_process(process));
        auto next = answers_.balancers.begin();
        for (const auto& balancer : view_.druid->balancers) {
            loop_.spawn(ask_balancer(balancer.url, *next++));
        }
    }

    AuditAnswers take() { return std::move(answers_); }

  private:
    template <class T>
    net::Task<cluster::Observation<T>> ask(std::string url, cluster::CheckRequest what,
                                           Result<T> (*read)(int, std::string_view)) {
        const auto gate = gates_.of(url);
        co_return co_await gate->ask(caller_, what, read, timeout_);
    }

    /// Asks the leading Coordinator for the processes that it knows. It also knows some that are
    /// not announced elsewhere.
    net::Task<cluster::Announcements> ask_listing() {
        for (const auto* master : view_.druid->claimants(cluster::Role::coordinator, taken_.mono)) {
            auto seen = co_await ask(master->url, cluster::checks::coordinator_processes.request,
                                     cluster::parse_cluster_listing);
            if (seen.answer) co_return std::move(*seen.answer);
        }
        co_return cluster::Announcements{};
    }

    net::Task<void> ask_process(ProcessAnswers& answers) {
        answers.version =
            co_await ask(answers.process.url, cluster::version_request, cluster::parse_version);
        const auto seen =
            co_await ask(answers.process.url, cluster::properties_request, parse_both);
        answers.properties = {.asked = seen.asked, .answered = seen.answered};
        if (seen.answer) {
            answers.properties.answer = seen.answer->known;
            answers.settings = seen.answer->all;
        } else {
            answers.properties.answer = std::unexpected(seen.answer.error());
        }
        one_is_done();
    }

    net::Task<void> ask_balancer(std::string url, BalancerAnswers& balancer) {
        const auto brokers = view_.druid->brokers.size();
        const auto most = std::min(requests_per_broker * brokers, most_requests);
        std::set<std::string> seen;
        while (balancer.answers.size() < most && seen.size() < brokers) {
            auto answer =
                co_await ask(url, cluster::properties_request, cluster::parse_answered_by);
            const bool answered = answer.answer.has_value();
            if (answered) seen.insert(answer.answer->broker);
            balancer.answers.push_back(std::move(answer));
            if (!answered) break;
        }
        one_is_done();
    }

    void one_is_done() {
        if (--left_ == 0) finished_();
    }

    probes::Gates& gates_;
    net::Loop& loop_;
    probes::Caller caller_;
    const cluster::ClusterView& view_;
    Instant taken_;
    bool tls_;  ///< for processes that are not configured
    milliseconds timeout_;
    AuditAnswers answers_;
    std::size_t left_ = 0;
    std::function<void()> finished_;
};

}  // namespace

net::Task<std::vector<AuditAnswers>> collect(probes::Gates& gates, const watch::Settings& settings,
                                             const watch::Snapshot& snapshot) {
    std::vector<std::unique_ptr<Inquiry>> inquiries;
    std::size_t left = 0;
    net::Waiter one_has_ended;
    for (std::size_t i = 0; i < snapshot.clusters.size(); ++i) {
        auto& inquiry = inquiries.emplace_back();
        const auto& cluster = settings.config.clusters[i];
        const auto& view = snapshot.clusters[i].view;
        if (!cluster.druid || !view.druid) continue;
        const bool has_quorum = watch::may_send_blocking_requests(view, snapshot.taken.mono);
        inquiry =
            std::make_unique<Inquiry>(gates,
                                      druid_caller(cluster, settings, probes::Sender::on_demand,
                                                   [has_quorum] { return has_quorum; }),
                                      view, snapshot.taken, cluster.druid->client.tls.has_value(),
                                      settings.config.global.poll_timeout);
        ++left;
        gates.loop().spawn(inquiry->run([&] {
            --left;
            one_has_ended.wake();
        }));
    }
    while (left > 0) co_await one_has_ended.wait();
    std::vector<AuditAnswers> answers;
    answers.reserve(inquiries.size());
    for (auto& inquiry : inquiries) answers.push_back(inquiry ? inquiry->take() : AuditAnswers{});
    co_return answers;
}

}  // namespace druidwatch::cli::auditing
