#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/http/http.hpp"
#include "net/loop/loop.hpp"
#include "probes/login_backoff.hpp"
#include "watch/peers/peer_report.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::watch {

/// The name of the agent with this base URL: host:port and path. Two agents may be behind one
/// address, each with its own path.
std::string name_of_peer(const std::string& url);

/// The URLs without those of this agent. All agents may have the same file, and perhaps this agent
/// can't reach itself at the address that the others use.
std::vector<std::string> urls_of_others(std::vector<std::string> peers, const std::string& agent);

/// Asks the other agents that watch the same clusters what they reach. Each peer has a coroutine of
/// its own.
///
/// Use it in the loop's thread only. The loop and the HTTP client must outlive it.
class Peers {
  public:
    /// Called with each report. `asked`: when the peer was asked.
    using Heard =
        std::function<void(const std::string& peer, const PeerReport& report, Instant asked)>;

    Peers(net::Loop& loop, net::HttpClient& http, Heard heard);
    ~Peers();
    Peers(const Peers&) = delete;
    Peers& operator=(const Peers&) = delete;

    /// Sets the peers to ask, by their base URLs without a slash at the end.
    void set_peers(const std::vector<std::string>& urls,
                   const std::shared_ptr<const net::HttpCredentials>& credentials = nullptr,
                   const std::shared_ptr<probes::LoginMemory>& logins =
                       std::make_shared<probes::LoginMemory>());

    /// Asks the peers more often while something looks wrong.
    void set_hurried(bool so);

    std::vector<PeerStatus> status() const;

    static constexpr milliseconds deadline = 4s;
    static constexpr std::size_t largest_answer = 16 << 20;  ///< bytes

  private:
    class Asker;
    struct Asked {
        std::shared_ptr<Asker> asker;
        net::TaskHandle task;
    };

    net::Loop& loop_;
    net::HttpClient& http_;
    Heard heard_;
    bool hurried_ = false;
    std::vector<Asked> asked_;
};

}  // namespace druidwatch::watch
