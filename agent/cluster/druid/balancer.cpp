#include "cluster/druid/balancer.hpp"

#include "base/answer_text.hpp"
#include "base/endpoint.hpp"

namespace druidwatch::cluster {

namespace {

// Druid's default ports of a Broker (CliBroker.java).
constexpr int port_of_brokers = 8082;
constexpr int tls_port_of_brokers = 8282;

}  // namespace

Result<AnsweredBy> parse_answered_by(int status, std::string_view body) {
    auto reported = parse_properties(status, body);
    if (!reported) return std::unexpected(std::move(reported.error()));
    if (reported->host.empty()) {
        auto failure = unreadable("the Broker that answered does not tell its druid.host and port");
        failure.http_status = status;
        return std::unexpected(std::move(failure));
    }
    const int port = reported->has_tls ? reported->tls_port.value_or(tls_port_of_brokers)
                                       : reported->plaintext_port.value_or(port_of_brokers);
    auto broker = to_string(Endpoint{reported->host, static_cast<std::uint16_t>(port)});
    if (!parse_endpoint(broker))
        return std::unexpected(unreadable("druid.host: " + reported->host));
    return AnsweredBy{std::move(broker)};
}

std::string describe(const AnsweredBy& answerer) { return answerer.broker; }

bool Balancer::record_request(Observation<bool> observation) {
    const bool passed = observation.answer && *observation.answer;
    const bool turned = recent_requests.empty() || recent_requests.front().passed != passed;
    recent_requests.push_front({observation.answered, passed});
    if (recent_requests.size() > requests_kept) recent_requests.pop_back();
    return ready.record(std::move(observation)) || turned;
}

bool Balancer::record_backend(Observation<AnsweredBy> observation) {
    if (observation.answer) {
        recent_backends.push_front(observation.answer->broker);
        if (recent_backends.size() > requests_kept) recent_backends.pop_back();
    }
    return answered_by.record(std::move(observation));
}

}  // namespace druidwatch::cluster
