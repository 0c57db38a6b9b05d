#include "cluster/druid/router.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cluster/druid/permission.hpp"

namespace druidwatch::cluster {

std::string describe(const RouterBrokers& known) {
    std::vector<std::string> parts;
    parts.reserve(known.services.size());
    for (const auto& [name, brokers] : known.services) {
        parts.push_back(brokers.empty() ? name + ": no Broker"
                                        : fmt::format("{}: {}", name, fmt::join(brokers, ", ")));
    }
    return parts.empty() ? "no Broker" : fmt::format("{}", fmt::join(parts, "; "));
}

Result<RouterBrokers> parse_router_brokers(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto document = parse_json(body);
    const auto* services = document.if_object();
    if (!services) return std::unexpected(unreadable(body));
    RouterBrokers known;
    for (const auto& [name, brokers] : *services) {
        if (!brokers.is_array()) continue;
        RouterBrokers::Service service{.name = excerpt(name)};
        for (const auto& broker : brokers.get_array()) {
            if (broker.is_string()) service.brokers.push_back(excerpt(broker.get_string()));
        }
        // An empty list would say that the Router knows no Broker of this service.
        if (service.brokers.empty() && !brokers.get_array().empty()) continue;
        sort_without_doubles(service.brokers);
        known.services.push_back(std::move(service));
    }
    if (known.services.empty() && !services->empty()) return std::unexpected(unreadable(body));
    return known;
}

std::vector<std::string> Router::services_without_broker(Monotonic now) const {
    const auto* is_healthy = healthy.current(now);
    if (is_healthy && !*is_healthy) return {"a druid.service"};
    const auto* known = brokers.current(now);
    if (!is_healthy || !known) return {};
    std::vector<std::string> names;
    for (const auto& one : known->services) {
        if (one.brokers.empty()) names.push_back(one.name);
    }
    return names;
}

bool Router::knows_no_broker(Monotonic now) const {
    const auto* known = healthy.current(now) ? brokers.current(now) : nullptr;
    return known && std::ranges::all_of(known->services,
                                        [](const auto& one) { return one.brokers.empty(); });
}

}  // namespace druidwatch::cluster
