#include "probes/balancer/answered_by.hpp"

#include "base/endpoint.hpp"
#include "probes/answer_text.hpp"
#include "probes/druid/properties.hpp"

namespace druidwatch::probes::balancer {
namespace {

// Druid's default ports of a Broker (CliBroker.java).
constexpr int port_of_brokers = 8082;
constexpr int tls_port_of_brokers = 8282;

}  // namespace

Result<cluster::AnsweredBy> parse_answered_by(int status, std::string_view body) {
    auto told = druid::parse_properties(status, body);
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
    return cluster::AnsweredBy{std::move(broker)};
}

}  // namespace druidwatch::probes::balancer
