#pragma once

#include <functional>
#include <limits>
#include <optional>

#include "alerting/webhooks/alert_selector.hpp"
#include "alerting/webhooks/chat_incident.hpp"
#include "alerting/webhooks/notification.hpp"
#include "alerting/webhooks/told_by_peers.hpp"

namespace druidwatch::alerting {

/// What became of one message.
struct SendResult {
    enum class Outcome {
        delivered,
        content_refused,  ///< a smaller message may be accepted
        throttled,        ///< all messages must wait
        not_delivered,
        uncertain,  ///< the receiver may have processed the message, as after a timeout
    };

    Outcome outcome = Outcome::delivered;
    seconds retry_after{};
    std::string error{};  ///< for people; never has the URL
};

/// Decides which message one webhook gets next, and when. It does no I/O.
///
/// It keeps no queue of messages. For each alert, it compares the current state with the state at
/// the receiver, and the differences make the next message. So no message can block the others, and
/// a receiver that was down gets nothing that is out of date.
class WebhookOutbox {
  public:
    static constexpr milliseconds longest_retry = 30s;
    /// The least time between two requests while the receiver is slow or fails.
    static constexpr milliseconds careful_spacing = 1s;
    /// How long a message waits for each peer that sends first. Agents see the end of a fault at
    /// times that differ more than those of its beginning.
    static constexpr milliseconds page_waits = 20s;
    static constexpr milliseconds other_message_waits = 1min;

    struct Settings {
        invariants::Severity least = invariants::Severity::warning;
        bool sends_resolved = true;
        bool repeats_firing = false;  ///< whether messages have `still_firing`
        milliseconds spacing{0};      ///< the service's rate, as the time between two requests
        std::function<bool(const Notification&)> fits;  ///< the service's size limit
        bool tells_incidents = false;                   ///< instead of their single alerts
        milliseconds reminds_after{0};                  ///< of a critical fault; 0: never
        LabelSet match{};                               ///< the labels that an alert must have
    };

    /// An alert that may be open at the receiver.
    struct OpenAlert {
        NotifiedAlert alert;
        bool is_confirmed = true;
    };

    void configure(Settings settings) { settings_ = std::move(settings); }
    /// For a corrected URL or format: what has failed is due at once, in its full size.
    void forget_failures();

    /// Takes the current alerts of one cluster, and the operator's labels for them. Call it every
    /// second. Returns true if `open_alerts` has changed. `incident` is the open or the last one.
    bool update(const std::string& cluster, std::span<const Alert> alerts,
                const LabelSet& own_labels, Monotonic now,
                const incidents::Incident* incident = nullptr, const ToldByPeers& peers = {});
    /// Resolves the alerts of all other clusters. At a webhook, an alert never expires.
    void keep_only(const std::set<std::string>& clusters);

    /// When `take` has a message, unless something changes.
    std::optional<Monotonic> next_due() const;
    /// The most urgent message that is due. The caller sends it, and then calls `report`.
    std::optional<Notification> take(Monotonic now);
    void report(const Notification& sent, const SendResult& result, Monotonic now);

    /// The number of alerts whose current state the receiver has not confirmed.
    std::size_t waiting() const;
    bool has_failed_alerts() const;
    bool has_open_requests() const { return open_requests_ > 0; }
    /// Whether a message waits for a peer.
    bool waits_for_peers(Monotonic now) const;
    /// For the peers.
    ToldByAlert told() const;

    /// What `restore` needs after a restart. Store it after `take` and `report`, and if `update`
    /// returns true.
    std::vector<OpenAlert> open_alerts(const std::string& cluster) const;
    void restore(const OpenAlert& open);

  private:
    static constexpr auto unlimited = std::numeric_limits<std::size_t>::max();

    struct Attempts {
        int failures = 0;
        Monotonic not_before{};
        std::size_t most_alerts = unlimited;  ///< in one message; 0: only this alert, and brief
    };

    struct Entry {
        NotifiedAlert alert;
        /// Empty: not known. An alert that was never sent counts as resolved.
        std::optional<AlertState> at_receiver = AlertState::resolved;
        Attempts attempts{};
        bool is_being_sent = false;  ///< as news
        int open_repetitions = 0;    ///< open requests that have the alert in `still_firing`

        Topics told{};         ///< of an incident
        bool is_held = false;  ///< its end waits for a broken part, or for related warnings
        Monotonic fired_until{};
        std::optional<Monotonic> told_at{};    ///< after a restart: the first update
        std::optional<Monotonic> due_since{};  ///< without the time in which its end was held
        Monotonic waits_for_peers_until{};
        std::int64_t next_number = 1;  ///< see `Told::number`

        bool needs_update() const {
            return alert.news && alert.state == AlertState::firing &&
                   !told.covers(alert.news->topics);
        }
        bool differs() const {
            return at_receiver != alert.state || needs_update() || alert.is_reminder;
        }
        bool may_be_open() const { return is_being_sent || at_receiver != AlertState::resolved; }
        void resolve(WallTime at, bool is_withdrawn);
    };

    /// The last message about an alert. It outlasts the alert, for a peer that sees its end later.
    struct LastMessage {
        static constexpr milliseconds kept_for = 1h;

        std::int64_t number = 0;
        Monotonic needed_at{};
    };

    struct Cluster {
        AlertSelector selector;
        std::map<LabelSet, Entry> entries;
        std::map<LabelSet, LastMessage> last_messages;
        ChatIncident incident;
        bool is_broken = false;
        bool owes_all_clear = false;
    };

    static bool update_incident(Cluster& cluster);
    static void join_ends_of_warnings(Cluster& cluster, Monotonic now);
    static bool follow_peers(Cluster& cluster, const ToldByPeers& peers, Monotonic now);
    void plan_reminders(Cluster& cluster, Monotonic now) const;
    std::optional<Monotonic> due_at(const Entry& entry) const;
    std::vector<const Entry*> most_urgent(Monotonic now) const;
    Notification compose(const std::vector<const Entry*>& entries) const;
    bool forget_finished(Cluster& cluster) const;

    Settings settings_;
    std::map<std::string, Cluster> clusters_;
    int open_requests_ = 0;
    bool has_ordinary_request_ = false;  ///< an open request without urgent alerts
    Monotonic last_request_{};
    Monotonic paused_until_{};
};

}  // namespace druidwatch::alerting
