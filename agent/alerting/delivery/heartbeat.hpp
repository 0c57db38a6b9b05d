#pragma once

#include <memory>
#include <optional>
#include <string>

#include "net/backoff.hpp"
#include "net/http/http.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::alerting {

/// Says when a heartbeat is due: once per interval, and only if `report_working` was called since
/// the last one. The agent calls it every second while the agent works. So an agent that hangs
/// sends no heartbeat, and the service that waits for it raises the alarm.
class HeartbeatSchedule {
  public:
    static constexpr milliseconds first_retry = 1s;
    static constexpr milliseconds longest_retry = 15s;

    explicit HeartbeatSchedule(milliseconds interval) : interval_(interval) {}

    void report_working() { alive_ = true; }

    /// When the next heartbeat is due. nullopt if `report_working` was not called since the last
    /// one.
    std::optional<Monotonic> next_due() const;

    void report_delivery(bool arrived, Monotonic now);

  private:
    milliseconds interval_;
    bool alive_ = false;
    net::Backoff backoff_{first_retry, longest_retry};
    Monotonic due_at_{};  ///< the first heartbeat is due at once
};

struct HeartbeatStatus {
    std::uint64_t sent = 0;
    std::uint64_t failed = 0;
    /// Never has the URL, which is a secret. Empty while heartbeats arrive.
    std::string last_error{};
};

/// Calls a URL in regular intervals, as services like healthchecks expect it. `HeartbeatSchedule`
/// says when.
///
/// Use it in the loop's thread only. The loop and the HTTP client must outlive it.
class Heartbeat {
  public:
    /// `credentials` names the proxy that leads to the URL, if there is one.
    Heartbeat(net::Loop& loop, net::HttpClient& http, std::string url, milliseconds interval,
              std::shared_ptr<const net::HttpCredentials> credentials = nullptr);
    ~Heartbeat();
    Heartbeat(const Heartbeat&) = delete;
    Heartbeat& operator=(const Heartbeat&) = delete;

    /// Tells that the agent works: its loop runs, and lately a check was answered or failed.
    void report_working();

    HeartbeatStatus status() const;

    static constexpr milliseconds deadline = 10s;

  private:
    class Sender;
    std::shared_ptr<Sender> sender_;
    net::TaskHandle task_;
};

}  // namespace druidwatch::alerting
