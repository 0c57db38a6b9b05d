#include "net/http/http.hpp"

#include <algorithm>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/endpoint.hpp"
#include "base/url.hpp"
#include "net/http/curl_connection.hpp"
#include "net/http/http_logins.hpp"
#include "net/http/http_request.hpp"
#include "net/http/lean_connection.hpp"
#include "net/loop/loop.hpp"
#include "net/reason_of.hpp"

namespace druidwatch::net {
namespace {

// Firewalls and load balancers forget an idle connection without telling anybody. Azure's load
// balancer does so after 4 minutes. A request on such a connection would only time out.
constexpr milliseconds longest_idle = 2min;

// A process that seems to be dying is asked again after these pauses. Mostly the first try is
// enough, because the reset came when the kernel closed the listening socket.
constexpr milliseconds pauses_while_dying[] = {0ms, 5ms, 20ms, 50ms, 80ms};

/// Which connection a request may use.
enum class Connection {
    kept,    ///< an open one, or else a new one; it stays open
    fresh,   ///< a new one; it stays open
    single,  ///< a new one; it is closed after the answer
};

using Watcher = std::function<void(Loss)>;

/// Whether requests with these credentials may use the same connection.
bool connect_alike(const HttpCredentials* a, const HttpCredentials* b, bool is_https) {
    if (a == b) return true;
    static const HttpCredentials defaults;
    const auto& one = a ? *a : defaults;
    const auto& other = b ? *b : defaults;
    return one.proxies == other.proxies && (!is_https || one.tls == other.tls);
}

bool is_lean(const HttpRequest& request) {
    return request.is_poll && (!request.credentials || request.credentials->is_plain());
}

/// One server, for all requests with the same TLS files and the same proxy.
struct Origin {
    struct Kept {
        boost::asio::ip::address address;
        std::shared_ptr<HttpConnection> connection;
        Monotonic since;
    };

    Origin(Endpoint its_host, const Watcher& its_watcher)
        : host(std::move(its_host)), watcher(&its_watcher) {}
    Origin(const Origin&) = delete;
    Origin& operator=(const Origin&) = delete;
    ~Origin() { close_idle(); }

    /// Returns an idle connection to this address, or nullptr. It is the one that was used last, so
    /// that connections which were needed only once become too old.
    std::shared_ptr<HttpConnection> take(const boost::asio::ip::address& address, Instant now) {
        std::erase_if(idle, [&](const Kept& kept) {
            if (kept.connection->is_usable() && now.mono - kept.since <= longest_idle &&
                now.wall < kept.connection->certificate_end)
                return false;
            kept.connection->close();
            return true;
        });
        const auto found = std::ranges::find(idle.rbegin(), idle.rend(), address, &Kept::address);
        if (found == idle.rend()) return nullptr;
        auto connection = std::move(found->connection);
        idle.erase(std::next(found).base());
        return connection;
    }

    void give_back(Kept kept, std::size_t most_kept) {
        if (!kept.connection->is_usable()) return kept.connection->close();
        // The oldest one may lead to an address that the name does not have any more.
        while (idle.size() >= most_kept) {
            idle.front().connection->close();
            idle.erase(idle.begin());
        }
        idle.push_back(std::move(kept));
    }

    void close_idle() {
        for (const auto& kept : std::exchange(idle, {})) kept.connection->close();
    }

    void report_idle_close(Monotonic now) {
        if (watcher && *watcher) report(close_detector.closed(now));
    }

    void report(Loss loss) const {
        if (!watcher || !*watcher) return;
        const auto on_lost = *watcher;  // a copy, because the callback may call `forget`
        on_lost(loss);
    }

    Endpoint host;
    const Watcher* watcher;                                ///< nullptr after `forget`
    std::shared_ptr<const HttpCredentials> credentials{};  ///< of the last request
    bool is_lean = false;
    IdleCloseDetector close_detector{};
    std::optional<boost::asio::ip::address> last_good{};
    milliseconds connect_time{};  ///< of the newest connection, without TLS
    std::vector<Kept> idle{};
};

/// What a client keeps for one scheme, host and port.
struct KnownServer {
    Watcher watcher;
    std::vector<std::shared_ptr<Origin>> origins;

    /// A request in progress may still hold an origin.
    ~KnownServer() {
        for (const auto& origin : origins) {
            origin->watcher = nullptr;
            origin->close_idle();
        }
    }
};

std::string_view without_query(std::string_view path) {
    return path.substr(0, path.find_first_of("?#"));
}

}  // namespace

class HttpClient::Impl {
  public:
    Impl(Loop& loop, HttpLimits limits, std::shared_ptr<Impl> shared_pool)
        : loop_(loop), limits_(limits), shared_pool_(std::move(shared_pool)) {}

    static Task<Result<HttpResponse>> send(std::shared_ptr<Impl> self, HttpRequest request);

    void watch(const std::string& name, Watcher on_lost) {
        servers_[name].watcher = std::move(on_lost);
    }
    void forget(const std::string& name) { servers_.erase(name); }
    HttpLogins& logins() { return shared_pool_ ? shared_pool_->logins_ : logins_; }
    void forget_all() { servers_.clear(); }

  private:
    // One request in progress: where it goes, its deadline, and what its failures say.
    struct PendingRequest {
        HttpRequest request;
        std::shared_ptr<Origin> origin;
        Monotonic deadline;
        std::optional<Endpoint> proxy{};
        bool may_be_dying = false;  ///< the server has closed a connection, and not answered since
        bool was_accepted = false;  ///< the host of the server has accepted a new connection

        bool is_https() const { return request.url.starts_with("https:"); }
        const Endpoint& first_hop() const { return proxy ? *proxy : origin->host; }

        std::unexpected<Failure> failure(Reason reason, std::string answer) const {
            if (reason == Reason::timed_out) answer = timeout_text(request.deadline);
            const auto path = without_query(path_of_url(request.url));
            return std::unexpected(Failure{
                .reason = reason,
                .attempted = fmt::format("{} {}", request.method, path.empty() ? "/" : path),
                .target = to_string(origin->host),
                .answer = std::move(answer),
                .was_accepted = was_accepted && reason == Reason::timed_out});
        }
        std::unexpected<Failure> failure(const Failure& cause) const {
            auto failed = failure(cause.reason, cause.answer);
            failed.error().http_status = cause.http_status;
            failed.error().lack = cause.lack;
            return failed;
        }
        /// If the first hop is a proxy, nothing is known of the server.
        std::unexpected<Failure> failure_of_first_hop(const Failure& cause) const {
            if (!proxy || cause.reason == Reason::local) return failure(cause);
            return failure(Reason::not_allowed,
                           fmt::format("the proxy {}: {}", to_string(*proxy), cause.answer));
        }
    };

    struct Attempt {
        Result<HttpResponse> result;
        bool reused_connection = false;
        bool never_connected = false;

        bool dropped() const { return !result && is_disconnect(result.error().reason); }
        bool refused() const { return !result && result.error().reason == Reason::refused; }
    };

    Task<Result<HttpResponse>> ask_each_address(PendingRequest& pending, Addresses addresses);
    Task<Attempt> ask_address(PendingRequest& pending, boost::asio::ip::address address);
    Task<Attempt> ask(PendingRequest& pending, boost::asio::ip::address address, Connection choice);
    Task<Result<std::shared_ptr<HttpConnection>>> open(PendingRequest& pending,
                                                       boost::asio::ip::address address);
    Task<Result<Stream>> connect(PendingRequest& pending, boost::asio::ip::address address);
    Task<Result<std::shared_ptr<HttpConnection>>> begin_http(PendingRequest& pending,
                                                             Stream stream);

    /// Returns nullptr if the URL is not http or https.
    std::shared_ptr<Origin> origin(const HttpRequest& request);

    /// Requests that overlap leave several idle connections. With thousands of servers, these would
    /// take the file descriptors that the requests to hanging servers need.
    std::size_t kept_per_origin() const {
        const auto servers = (shared_pool_ ? *shared_pool_ : *this).servers_.size();
        return std::clamp<std::size_t>(descriptor_limit_ / (2 * servers + 1), 1, 3);
    }

    Loop& loop_;
    HttpLimits limits_;
    std::size_t descriptor_limit_ = os::descriptor_limit();
    HttpLogins logins_{loop_};
    std::shared_ptr<CurlMulti> curl_;  ///< made for the first use
    std::shared_ptr<Impl> shared_pool_;
    std::unordered_map<std::string, KnownServer> servers_;  ///< by `origin_of_url`
};

Task<Result<HttpResponse>> HttpClient::Impl::send(std::shared_ptr<Impl> self, HttpRequest request) {
    auto origin = self->origin(request);
    if (!origin) {
        co_return std::unexpected(
            Failure{Reason::protocol, request.method, request.url, "not an http or https URL"});
    }
    const auto deadline = self->loop_.in(request.deadline);
    PendingRequest pending{std::move(request), std::move(origin), deadline};
    if (const auto& credentials = pending.request.credentials) {
        const auto proxy = credentials->proxies.for_url(pending.request.url);
        if (!proxy.empty()) pending.proxy = endpoint_of_proxy(proxy);
        if (!proxy.empty() && !pending.proxy)
            co_return pending.failure(Reason::not_allowed, "the proxy is not a URL");
        // After the first request, tinyproxy passes all bytes on as they are. A second request
        // would bring the proxy's login to the server.
        if (proxy.starts_with("http") && !pending.is_https()) pending.request.new_connection = true;
    }
    // A new connection must show where the name leads now, for example to which load balancer.
    const auto max_age =
        pending.request.new_connection ? Resolver::fresh_for : Resolver::renew_after;
    auto addresses = co_await self->loop_.resolver().resolve(pending.first_hop().host,
                                                             pending.deadline, max_age);
    if (!addresses) {
        addresses.error().answer.insert(0, "look up: ");
        co_return pending.failure_of_first_hop(addresses.error());
    }
    auto result = co_await self->ask_each_address(pending, std::move(*addresses));
    if (result) {
        remove_secrets(*result, pending.request);
        result->location = redirect_of(pending.request.url, std::move(result->location));
        pending.origin->close_detector.answered();
    } else {
        pending.origin->close_detector.failed();
    }
    co_return result;
}

Task<Result<HttpResponse>> HttpClient::Impl::ask_each_address(PendingRequest& pending,
                                                              Addresses addresses) {
    auto& last_good = pending.origin->last_good;
    if (last_good) {
        const auto known = std::ranges::find(addresses, *last_good);
        if (known != addresses.end()) std::rotate(addresses.begin(), known, known + 1);
    }
    std::optional<Result<HttpResponse>> first;
    for (const auto& address : addresses) {
        auto attempt = co_await ask_address(pending, address);
        if (!attempt.never_connected) {
            last_good = address;
            co_return std::move(attempt.result);
        }
        // The failure at the first address says most. The other addresses are often of another IP
        // version, which nobody uses.
        if (!first) first = std::move(attempt.result);
        if (loop_.now().mono >= pending.deadline) break;
    }
    loop_.resolver().connection_failed(pending.first_hop().host);
    co_return pending.failure_of_first_hop(first->error());
}

Task<HttpClient::Impl::Attempt> HttpClient::Impl::ask_address(PendingRequest& pending,
                                                              boost::asio::ip::address address) {
    if (pending.is_https() &&
        loop_.certificates().take_turn(pending.origin->host, loop_.now().mono))
        pending.origin->close_idle();
    const auto first_choice =
        pending.request.new_connection ? Connection::single : Connection::kept;
    pending.may_be_dying = pending.origin->close_detector.has_unexplained_close();
    auto attempt = co_await ask(pending, address, first_choice);
    const bool has_lost_kept = attempt.dropped() && attempt.reused_connection;
    if (has_lost_kept) {
        // The server closed the connection between two requests. That does not tell how the server
        // is now.
        pending.may_be_dying = true;
        attempt = co_await ask(pending, address, Connection::fresh);
    }
    // When a process is killed, the kernel closes its connections first and its listening socket
    // last. A client that connects in between gets a reset. A moment later it gets a refusal.
    for (const auto pause : pauses_while_dying) {
        if (!pending.may_be_dying || !attempt.dropped() || loop_.in(pause) >= pending.deadline)
            break;
        if (pause > 0ms) co_await loop_.wheel().sleep_until(loop_.in(pause));
        attempt = co_await ask(pending, address, Connection::fresh);
    }
    // The watcher may have other requests for this server, and their answers are old now.
    if (has_lost_kept && attempt.refused()) pending.origin->report(Loss::unexpected);
    co_return attempt;
}

Task<HttpClient::Impl::Attempt> HttpClient::Impl::ask(PendingRequest& pending,
                                                      boost::asio::ip::address address,
                                                      Connection choice) {
    const auto origin = pending.origin;
    auto connection = choice == Connection::kept ? origin->take(address, loop_.now()) : nullptr;
    const bool is_reused = connection != nullptr;
    if (!connection) {
        auto opened = co_await open(pending, address);
        if (!opened) {
            const auto reason = opened.error().reason;
            const bool never_connected = reason == Reason::local || reason == Reason::refused ||
                                         reason == Reason::unreachable ||
                                         reason == Reason::timed_out;
            co_return Attempt{std::unexpected(std::move(opened.error())), false, never_connected};
        }
        connection = *std::move(opened);
    }

    const auto asked = loop_.now();
    auto response = co_await connection->ask(pending.request, origin->host, pending.deadline);
    if (!response) co_return Attempt{pending.failure(response.error()), is_reused};
    response->asked = asked;
    response->answered = loop_.now();
    response->reused_connection = is_reused;
    if (choice == Connection::single ||
        (!is_reused && !os::may_use(connection->descriptor(), limits_.kept_as))) {
        connection->close();
    } else {
        origin->give_back({address, std::move(connection), response->answered.mono},
                          kept_per_origin());
    }
    co_return Attempt{std::move(response), is_reused};
}

Task<Result<std::shared_ptr<HttpConnection>>> HttpClient::Impl::open(
    PendingRequest& pending, boost::asio::ip::address address) {
    auto stream = co_await connect(pending, address);
    pending.was_accepted = stream && !pending.proxy;
    if (!stream) co_return pending.failure(stream.error());
    auto connection = co_await begin_http(pending, *std::move(stream));
    if (!connection) co_return pending.failure(connection.error());
    (*connection)->start([&loop = loop_, kept_by = std::weak_ptr(pending.origin)] {
        if (const auto origin = kept_by.lock()) origin->report_idle_close(loop.now().mono);
    });
    co_return connection;
}

/// Linux may drop a SYN that comes while it closes the listening socket, and it repeats a SYN only
/// after a second. So the first try with a process that may be dying is short.
Task<Result<Stream>> HttpClient::Impl::connect(PendingRequest& pending,
                                               boost::asio::ip::address address) {
    const Endpoint hop{address.to_string(), pending.first_hop().port};
    auto& usual = pending.origin->connect_time;
    auto until = pending.deadline;
    if (pending.may_be_dying) until = std::min(until, loop_.in(2 * usual + TimerWheel::slot));
    for (;;) {
        const auto begun = loop_.now().mono;
        auto stream = co_await Stream::connect(
            loop_, hop, nullptr, until, {}, std::min(limits_.kept_as, os::DescriptorUse::request));
        if (stream) usual = std::chrono::round<milliseconds>(loop_.now().mono - begun);
        const bool is_silent = !stream && stream.error().reason == Reason::timed_out;
        if (!is_silent || until == pending.deadline) co_return stream;
        until = pending.deadline;
    }
}

/// Gives the stream to one of the two kinds of connections.
Task<Result<std::shared_ptr<HttpConnection>>> HttpClient::Impl::begin_http(PendingRequest& pending,
                                                                           Stream stream) {
    const auto& credentials = pending.request.credentials;
    const auto tls = credentials ? credentials->tls : TlsFiles{};
    if (pending.origin->is_lean) {
        if (pending.is_https()) {
            const auto started =
                co_await stream.start_tls(tls, pending.origin->host, pending.deadline);
            if (!started) co_return std::unexpected(started.error());
        }
        co_return std::make_shared<LeanConnection>(loop_, std::move(stream));
    }
    Result<TlsContext> context;
    if (pending.is_https() ||
        (pending.proxy && credentials->proxies.for_http.starts_with("https:")))
        context = co_await loop_.tls_contexts().of(tls, pending.deadline);
    if (!context) co_return std::unexpected(context.error());
    if (!curl_) curl_ = std::make_shared<CurlMulti>(loop_);
    std::function<void(const Handshake&)> on_handshake;
    if (pending.is_https())
        on_handshake = [&loop = loop_, server = pending.origin->host](const Handshake& seen) {
            loop.certificates().note(server, seen, loop.now());
        };
    co_return std::make_shared<CurlConnection>(curl_, std::move(stream), *std::move(context),
                                               std::move(on_handshake));
}

std::shared_ptr<Origin> HttpClient::Impl::origin(const HttpRequest& request) {
    // Most URLs begin with their `origin_of_url`, so they need no parsing here.
    std::string name(without_path(request.url));
    auto server = servers_.find(name);
    if (server == servers_.end()) {
        name = origin_of_url(request.url);
        const bool is_full = shared_pool_ && servers_.size() >= limits_.own_servers;
        if (is_full && !servers_.contains(name)) return shared_pool_->origin(request);
        server = servers_.try_emplace(name).first;
    }
    auto& [watcher, origins] = server->second;
    auto found = std::ranges::find_if(origins, [&](const auto& one) {
        return one->is_lean == is_lean(request) &&
               connect_alike(one->credentials.get(), request.credentials.get(),
                             name.starts_with("https:"));
    });
    if (found == origins.end()) {
        const auto host = endpoint_of_url(request.url);
        if (!host) return nullptr;
        found = origins.insert(found, std::make_shared<Origin>(*host, watcher));
        (*found)->is_lean = is_lean(request);
    }
    (*found)->credentials = request.credentials;
    return *found;
}

HttpClient::HttpClient(Loop& loop, HttpLimits limits, HttpClient* shared_pool)
    : impl_(std::make_shared<Impl>(loop, limits, shared_pool ? shared_pool->impl_ : nullptr)) {}

HttpClient::~HttpClient() { impl_->forget_all(); }

Task<Result<HttpResponse>> HttpClient::send(HttpRequest request) {
    if (!HttpLogins::is_needed_for(request)) return Impl::send(impl_, std::move(request));
    return impl_->logins().send(std::move(request), std::bind_front(Impl::send, impl_));
}

void HttpClient::watch_connection(std::string origin, std::function<void(Loss)> on_lost) {
    impl_->watch(origin_of_url(origin), std::move(on_lost));
}

void HttpClient::forget(const std::string& origin) { impl_->forget(origin_of_url(origin)); }

}  // namespace druidwatch::net
