#include "base/endpoint.hpp"
#include "cluster/druid/balancer.hpp"
#include "fuzz/target.hpp"

namespace druidwatch::fuzz {

void examine(std::string_view bytes) {
    for (const int status : http_statuses) {
        const auto answered =
            parsed([&] { return cluster::parse_answered_by(status, bytes); }, http_failures);
        if (!answered) continue;
        require(parse_endpoint(answered->broker).has_value());
        require_one_line(answered->broker);
    }
}

}  // namespace druidwatch::fuzz
