#include "cli/audit/inquiry.hpp"

#include <set>

#include "cli/audit/processes.hpp"
#include "cluster/druid/answers.hpp"
#include "cluster/druid/balancer.hpp"
#include "cluster/druid/properties.hpp"
#include "net/loop/loop.hpp"
#include "probes/http_exchange.hpp"
#include "watch/reload/credentials.hpp"

namespace druidwatch::cli::auditing {
namespace {

/// How many requests go through a balancer. A balancer that takes turns needs one request per
/// Broker. If it picks one of two Brokers at random, 16 requests miss one of them in 1 of 32,768
/// audits.
constexpr std::size_t requests_per_broker = 8;
constexpr std::size_t most_requests = 64;

/// Asks the processes and balancers of one cluster, and calls `finished` when all have answered.
class Inquiry {
  public:
    Inquiry(net::Loop& loop, net::HttpClient& http, const watch::ClusterSnapshot& snapshot,
            Instant taken, std::shared_ptr<const net::HttpCredentials> credentials, bool tls,
            milliseconds timeout)
        : loop_(loop),
          http_(http),
          view_(snapshot.view),
          taken_(taken),
          credentials_(std::move(credentials)),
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
    net::Task<cluster::Observation<T>> ask(std::string url, std::string_view path,
                                           std::size_t limit,
                                           Result<T> (*read)(int, std::string_view),
                                           bool new_connection = false) {
        return probes::ask_once(loop_, {http_, std::move(url), credentials_}, path, limit, timeout_,
                                read, new_connection);
    }

    /// Asks the leading Coordinator for the processes that it knows. It also knows some that are
    /// not announced elsewhere.
    net::Task<cluster::Announcements> ask_listing() {
        for (const auto* master : view_.druid->claimants(cluster::Role::coordinator, taken_.mono)) {
            auto seen = co_await ask(master->url, cluster::cluster_path, cluster::cluster_limit,
                                     cluster::parse_cluster_listing);
            if (seen.answer) co_return std::move(*seen.answer);
        }
        co_return cluster::Announcements{};
    }

    net::Task<void> ask_process(ProcessAnswers& answers) {
        answers.version = co_await ask(answers.process.url, cluster::status_path,
                                       cluster::status_limit, cluster::parse_version);
        answers.properties = co_await ask(answers.process.url, cluster::properties_path,
                                          cluster::properties_limit, cluster::parse_properties);
        one_is_done();
    }

    net::Task<void> ask_balancer(std::string url, BalancerAnswers& balancer) {
        const auto brokers = view_.druid->brokers.size();
        const auto most = std::min(requests_per_broker * brokers, most_requests);
        std::set<std::string> seen;
        while (balancer.answers.size() < most && seen.size() < brokers) {
            auto answer = co_await ask(url, cluster::properties_path, cluster::properties_limit,
                                       cluster::parse_answered_by, true);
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

    net::Loop& loop_;
    net::HttpClient& http_;
    const cluster::ClusterView& view_;
    Instant taken_;
    std::shared_ptr<const net::HttpCredentials> credentials_;
    bool tls_;  ///< for processes that are not configured
    milliseconds timeout_;
    AuditAnswers answers_;
    std::size_t left_ = 0;
    std::function<void()> finished_;
};

}  // namespace

std::vector<AuditAnswers> inquire(const Startup& startup, const watch::Snapshot& snapshot) {
    net::Loop loop;
    net::HttpClient http(loop);
    std::vector<std::unique_ptr<Inquiry>> inquiries;
    std::size_t left = 0;
    for (std::size_t i = 0; i < snapshot.clusters.size(); ++i) {
        auto& inquiry = inquiries.emplace_back();
        const auto& druid = startup.config.clusters[i].druid;
        if (!druid || !snapshot.clusters[i].view.druid) continue;
        inquiry = std::make_unique<Inquiry>(
            loop, http, snapshot.clusters[i], snapshot.taken,
            watch::credentials_of(druid->client, startup.secrets.values),
            druid->client.tls.has_value(), startup.config.global.poll_timeout);
        ++left;
        loop.spawn(inquiry->run([&] {
            if (--left == 0) loop.stop();
        }));
    }
    if (left > 0) loop.run();
    std::vector<AuditAnswers> answers;
    for (auto& inquiry : inquiries) answers.push_back(inquiry ? inquiry->take() : AuditAnswers{});
    return answers;
}

}  // namespace druidwatch::cli::auditing
