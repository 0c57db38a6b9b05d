#pragma once

#include <deque>
#include <map>
#include <optional>
#include <span>
#include <tuple>
#include <vector>

#include "alerting/alert.hpp"
#include "alerting/delivery/sent_by_peers.hpp"
#include "net/backoff.hpp"

namespace druidwatch::alerting {

/// The result of a request to an Alertmanager.
enum class Delivery {
    accepted,
    refused,  ///< an alert in it is not valid, so the same request would be refused again
    failed,   ///< no answer, or an error that may pass
};

/// Keeps what one Alertmanager has taken and what it must still be sent. It does no I/O: it gets
/// the alerts and the time, and says what to send and when to look again.
///
/// It keeps only the newest state of each alert, so nothing queues up while an Alertmanager is
/// away. If a request is refused, its alerts are sent again in smaller requests, until the invalid
/// alert goes alone.
///
/// No call goes over all alerts, because a large outage has thousands.
class Outbox {
  public:
    /// Alertmanager shows the text that it got last, and a rule of Prometheus sends the same alert
    /// every minute with a shorter text. With this interval, the last text before a notification is
    /// nearly always the agent's, which has the cause and the evidence.
    static constexpr milliseconds resend_every = 10s;
    /// An alert that was refused will probably be refused again.
    static constexpr milliseconds refused_again = 1min;
    /// How long an Alertmanager is notified that an alert has resolved.
    static constexpr milliseconds resolved_stays = 15min;
    static constexpr milliseconds first_retry = 1s;
    static constexpr milliseconds longest_retry = 15s;
    /// The same state is not sent again sooner than this.
    static constexpr milliseconds least_apart = 1s;
    static constexpr std::size_t batch_limit = 256;
    /// What is due within this time is sent together with what is due now. So there is one request
    /// every ten seconds instead of one for each alert.
    static constexpr milliseconds goes_along = 5s;

    /// Takes the current alerts of one cluster. It leaves out pending alerts, alerts in
    /// maintenance, alerts that are `unproved` after a restart, and resolved alerts whose end
    /// another agent must tell. An alert that was firing and is missing now has resolved.
    ///
    /// `firing_since` of what is sent is at least the time when this outbox first had the alert as
    /// firing. After a long stop of the agent, or at the end of a maintenance window, an older time
    /// would make Alertmanager notify of a consequence before its cause has arrived. After a short
    /// stop Alertmanager still has the alert, and keeps its earlier start.
    ///
    /// The end of an alert waits while `of_peers` has the same alert, because Alertmanager keeps
    /// the state that it got last: it would end the alert and let it fire again, in turns. The end
    /// also waits until every other agent was asked after it.
    ///
    /// A rule is such a sender, too, but nobody can ask it. So each end waits for `resolve_delay`.
    /// Meanwhile the alert is not sent at all, and the rule can end it.
    void update(const std::string& cluster, std::span<const Alert> alerts,
                const PeerAlerts& of_peers, Instant now, milliseconds resolve_delay = 0s);

    /// The alerts to send now, at most `batch_limit`: first the critical ones that Alertmanager has
    /// not taken, then those that changed, the most urgent first, then those that are due first.
    /// nullopt while the result of the last batch has not been reported.
    std::optional<std::vector<Alert>> next(Instant now);

    /// Tells the result of the last batch.
    void report(Delivery delivery, Instant now);

    /// When `next` will have something to send, if nothing changes before. nullopt while a batch is
    /// on its way.
    std::optional<Monotonic> next_due() const;

    /// How many alerts have a newest state that the Alertmanager has not taken. Ends that wait for
    /// other agents do not count.
    std::size_t waiting() const { return waiting_; }

    /// Whether an end that the Alertmanager has not taken waits for other agents.
    bool waits_for_peers() const { return waiting_for_peers_ > 0; }

  private:
    /// If the severity changes, Alertmanager takes it for another alert.
    using Key = std::pair<AlertKey, invariants::Severity>;

    struct Entry {
        Alert alert;
        WallTime fires_here_since;  ///< when this outbox first had it as firing
        std::uint64_t version = 0;  ///< of its state; no other entry has the same
        std::uint64_t tried = 0;    ///< the version last sent
        std::uint64_t taken = 0;    ///< the version last taken; 0 once a later request failed
        bool refused = false;  ///< it was refused when it was sent alone, so it is sent alone again
        bool may_fire_elsewhere = false;  ///< another agent or a rule may send it as firing
        bool is_present = false;          ///< during `update`: it is among the current alerts
        Monotonic sent_at;
        Monotonic changed_at;  ///< when its state changed
    };

    struct Sent {
        Key key;
        std::uint64_t version;
    };

    /// When an entry is due, and its order among those with the same time.
    using Place = std::tuple<Monotonic, invariants::Severity, std::uint64_t>;

    static bool must_wait(const Entry& entry);
    static Place place_of(const Entry& entry);
    /// Call these around each change that concerns `queue_` or the counts.
    void dequeue(const Entry& entry);
    void enqueue(Entry& entry);
    void put(const Alert& alert, Entry& entry, Instant now);
    void erase(const Key& key);
    void forget(Monotonic now);
    std::vector<Entry*> next_batch(Monotonic now) const;

    std::map<Key, Entry> entries_;
    std::map<Place, Entry*> queue_;  ///< without the ends that wait for other agents
    std::map<Place, Entry*>
        pages_;  ///< those of `queue_` that are critical, fire, and were not taken
    std::deque<std::pair<Monotonic, Sent>> ends_;  ///< with the time to forget each
    std::size_t waiting_ = 0;
    std::size_t waiting_for_peers_ = 0;
    std::vector<Sent> on_its_way_;
    std::uint64_t last_version_ = 0;
    std::size_t most_at_once_ = batch_limit;  ///< fewer after a refused request
    net::Backoff backoff_{first_retry, longest_retry};
    Monotonic retry_at_ = Monotonic::min();  ///< after a failed request
};

}  // namespace druidwatch::alerting
