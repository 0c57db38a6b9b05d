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
    auto told = parse_properties(status, body);
    if (!told) return std::unexpected(std::move(told.error()));
    if (told->host.empty()) {
        auto failure = unreadable("the Broker that answered does not tell its druid.host and port");
        failure.http_status = status;
        return std::unexpected(std::move(failure));
    }
    const int port = told->has_tls ? told->tls_port.value_or(tls_port_of_brokers)
                                   : told->plaintext_port.value_or(port_of_brokers);
    auto broker = to_string(Endpoint{told->host, static_cast<std::uint16_t>(port)});
    if (!parse_endpoint(broker)) return std::unexpected(unreadable("druid.host: " + told->host));
    return AnsweredBy{std::move(broker)};
}

std::string describe(const AnsweredBy& answerer) { return answerer.broker; }

bool Balancer::record_passage(Observation<bool> observation) {
    const bool passed = observation.answer && *observation.answer;
    const bool turned = passages.empty() || passages.front().passed != passed;
    passages.push_front({observation.answered, passed});
    if (passages.size() > passages_kept) passages.pop_back();
    return ready.record(std::move(observation)) || turned;
}

bool Balancer::record_answerer(Observation<AnsweredBy> observation) {
    if (observation.answer) {
        answerers.push_front(observation.answer->broker);
        if (answerers.size() > passages_kept) answerers.pop_back();
    }
    return answered_by.record(std::move(observation));
}

}  // namespace druidwatch::cluster
