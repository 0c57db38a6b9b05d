#include "net/http/http.hpp"

#include "base/url.hpp"
#include "simulation/transports/network.hpp"

namespace druidwatch::net {

using simulation::Network;

/// Like the real client, it keeps connections, and tells when a server closes an idle one.
class HttpClient::Impl {
  public:
    struct Origin {
        Endpoint endpoint;
        std::vector<Network::Connection> idle{};
        std::function<void(Loss)> on_lost{};
    };

    explicit Impl(Loop& loop) : loop_(loop) {}

    /// A request in progress keeps its origin after `forget`.
    std::shared_ptr<Origin> origin_of(std::string_view url) {
        const auto known = origins_.find(without_path(url));
        if (known != origins_.end()) return known->second;
        // An announced name may give no valid URL. No server of the model has the empty name.
        auto origin = std::make_shared<Origin>(Origin{endpoint_of_url(url).value_or(Endpoint{})});
        return origins_.emplace(without_path(url), std::move(origin)).first->second;
    }

    void forget(const std::string& url) {
        origin_of(url)->on_lost = nullptr;
        origins_.erase(std::string(without_path(url)));
    }

    static Task<Result<HttpResponse>> send(std::shared_ptr<Impl> self, HttpRequest request) {
        const auto kept = self->origin_of(request.url);
        auto& origin = *kept;
        const auto asked = self->loop_.now();
        const auto& host = origin.endpoint.host;
        const bool is_of_cluster =
            host != "alertmanager" && host != "chat" && !host.starts_with("agent");
        auto response =
            co_await (is_of_cluster ? self->ask(origin, request, asked.mono + request.deadline)
                                    : self->ask_monitoring(host, request));
        if (response) {
            response->asked = asked;
            response->answered = self->loop_.now();
        } else {
            response.error().attempted =
                fmt::format("{} {}", request.method, path_of_url(request.url));
            response.error().target = to_string(origin.endpoint);
        }
        co_return response;
    }

  private:
    Task<Result<HttpResponse>> ask_monitoring(const std::string& host, const HttpRequest& request) {
        Result<HttpResponse> response;
        co_await network_.wait(loop_, loop_.in(request.deadline), [&] {
            response = network_.monitoring(host, request);
            return response || response.error().reason != Reason::timed_out;
        });
        co_return response;
    }

    Task<Result<HttpResponse>> ask(Origin& origin, const HttpRequest& request, Monotonic deadline) {
        if (loop_.certificates().take_turn(origin.endpoint, loop_.now().mono)) origin.idle.clear();
        const bool is_reused = !request.new_connection && !origin.idle.empty();
        Result<Network::Connection> connection;
        if (is_reused) {
            connection = origin.idle.back();
            origin.idle.pop_back();
        } else {
            connection = co_await network_.connect(loop_, origin.endpoint, deadline);
        }
        if (!connection) co_return std::unexpected(connection.error());
        if (!is_reused && network_.world.setup.has_tls) shake_hands(origin, *connection->server);

        Exchange exchange{request, {path_of_url(request.url), request.body}, network_.world.now};
        simulation::HttpAnswer response;
        const auto due = std::max(network_.answers_at(*connection->server),
                                  network_.world.now + wait_for_database(exchange.at_server.path));
        const bool has_ended = co_await network_.wait(loop_, deadline, [&] {
            const auto& server = *connection->server;
            const bool is_in_backlog = !is_reused && server.is_of_druid() &&
                                       server.has(simulation::Defect::stuck_listener);
            if (network_.is_served(*connection) && !is_in_backlog && network_.world.now >= due)
                response = answer(*connection->server, exchange);
            return response || network_.is_closed(*connection);
        });
        if (response) {
            if (!request.new_connection) origin.idle.push_back(*connection);
            const bool is_late = connection->server->defect == simulation::Defect::late_clock;
            response->date =
                floor<seconds>(simulation::story_begins + network_.world.now) - (is_late ? 1h : 0h);
            response->body = network_.world.secrets.in_body(std::move(response->body));
            if (request.take_body && response->status == 200)
                request.take_body(std::exchange(response->body, {}));
            co_return *std::move(response);
        }
        if (has_ended && is_reused) {
            if (origin.on_lost) origin.on_lost(Loss::unexpected);
            co_return co_await ask(origin, request, deadline);
        }
        auto failed = simulation::failure(has_ended ? Reason::reset : Reason::timed_out);
        failed.error().was_accepted = !has_ended && !is_reused;
        co_return failed;
    }

    milliseconds wait_for_database(std::string_view path) const {
        auto& world = network_.world;
        const bool is_slow =
            world.databases.used_by_druid().server.has(simulation::Defect::full_load) &&
            path.contains("/history?");
        return is_slow ? world.random.between(5s, 30s) : 0s;
    }

    void shake_hands(const Origin& origin, const simulation::Server& server) {
        const auto days = server.defect == simulation::Defect::old_certificate ? 7 : 300;
        const WallTime end = simulation::story_begins + days * 24h;
        loop_.certificates().note(origin.endpoint, {{{server.name, end - 365 * 24h, end}}},
                                  loop_.now());
    }

    struct Exchange {
        const HttpRequest& request;
        simulation::Request at_server;
        simulation::Time began;
        std::uint64_t version = 0;  ///< of a watch: what it has sent
        std::optional<bool> is_kept{};
    };

    simulation::HttpAnswer answer(const simulation::Server& server, Exchange& exchange) const {
        auto& world = network_.world;
        const auto path = exchange.at_server.path;
        if (server.kind == simulation::Kind::database)
            return answer_of_patroni(world, server, path);
        if (server.kind != simulation::Kind::api_server) {
            if (!exchange.is_kept.has_value())
                exchange.is_kept = world.keeps_request &&
                                   world.keeps_request(server, path, exchange.at_server.body);
            if (*exchange.is_kept) return std::nullopt;
            return world.suffix_of_names.empty()
                       ? answer_of_druid(world, server, exchange.at_server)
                       : answer_with_new_names(world, server, exchange.at_server);
        }
        if (!path.contains("watch=true"))
            return simulation::http(
                200,
                fmt::format(R"({{"metadata":{{"resourceVersion":"{}"}},"items":[{}]}})",
                            world.version(), fmt::join(objects_of_kubernetes(world, path), ",")));
        if (std::exchange(exchange.version, world.version()) != world.version()) {
            if (!world.deleted_pod.empty() && path.contains("/pods?"))
                exchange.request.take_body(fmt::format(
                    R"({{"type":"DELETED","object":{{"metadata":{{"name":"{}","resourceVersion":"{}"}}}}}})"
                    "\n",
                    world.deleted_pod, world.version()));
            for (const auto& object : objects_of_kubernetes(world, path))
                exchange.request.take_body(R"({"type":"MODIFIED","object":)" +
                                           world.secrets.in_body(object) + "}\n");
        }
        return world.now - exchange.began < 50s ? simulation::HttpAnswer() : simulation::http(200);
    }

    void notice_closed_connections() {
        for (auto& [name, origin] : origins_) {
            const auto closed = std::erase_if(
                origin->idle, [&](const auto& one) { return network_.is_closed(one); });
            if (closed > 0 && origin->on_lost) origin->on_lost(Loss::unexpected);
        }
    }

    Loop& loop_;
    Network& network_ = *Network::current;
    std::map<std::string, std::shared_ptr<Origin>, std::less<>> origins_;
    Network::Watch watch_{network_, [this] { notice_closed_connections(); }};
};

HttpClient::HttpClient(Loop& loop, HttpLimits, HttpClient*) : impl_(std::make_shared<Impl>(loop)) {}

HttpClient::~HttpClient() = default;

Task<Result<HttpResponse>> HttpClient::send(HttpRequest request) {
    return Impl::send(impl_, std::move(request));
}

void HttpClient::watch_connection(std::string origin, std::function<void(Loss)> on_lost) {
    impl_->origin_of(origin)->on_lost = std::move(on_lost);
}

void HttpClient::forget(const std::string& origin) { impl_->forget(origin); }

}  // namespace druidwatch::net
